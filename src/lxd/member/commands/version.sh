# Reports the program's code hash. A successful call shows that the key, the forced command and sudo all work.

define_version() {
  describe none read
}

run_version() {
  finish_done "code=$CODE_HASH"
}
