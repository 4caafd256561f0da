# Does nothing. Lockstep sends it over a new connection, so its answer shows that the host still accepts logins.

define_check_login() {
  describe any read
}

run_check_login() { finish_done; }

check_check_login() { not_done; }
