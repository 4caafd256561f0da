# Finds an open LXD client session, which prevents snapd from changing the snap. The result is `done` with the command,
# PID and user of the first session, `already` if there is none, and `failed` if that is unknown.
. lib/client-sessions.sh

define_sessions() {
  describe none read
}

run_sessions() {
  find_session
  case $? in
    0) finish_done "$session" ;;
    1) already ;;
    *) failed reason=processes ;;
  esac
}
