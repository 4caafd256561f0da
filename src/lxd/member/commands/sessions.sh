# Finds an open LXD client session, which prevents snapd from changing the snap. The result is `done` with the command,
# PID and user of the first session, or `already` if there is none.
. lib/client-sessions.sh

define_sessions() {
  describe none read
}

run_sessions() {
  if find_session; then finish_done "$session"; fi
  already
}
