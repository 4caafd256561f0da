# What the program reports about itself: the user that it runs as, its code hash and the member's policy.
. probe/frame.sh

# Sets $effective_uid. The process table has it, which saves starting a process.
read_effective_uid() {
  if [ -r "$PROC/self/status" ]; then
    while read -r key _ effective_uid _; do
      [ "$key" != Uid: ] || return 0
    done <"$PROC/self/status"
  fi
  effective_uid=$(id -u)
}

print_program_facts() {
  read_effective_uid
  printf 'uid %s\ncode %s\n' "$effective_uid" "$CODE_HASH"
  print_policy
}

collect_program() {
  print_program_facts >"$parts_dir/program"
  add_part program 0
}
