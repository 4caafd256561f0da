# The unprivileged entry point of the installed program. sshd starts it as `lockstep-member --ssh`, whatever the client
# asked for, and passes the client's command line in SSH_ORIGINAL_COMMAND. That line is split at spaces and never
# executed. Only the same program is started as root, so sudo's log shows the whole request.
#
# With `--allow=GROUP,...` before `--ssh`, the key may run only those of the member's step groups. A program that does
# not know this option refuses the whole call.

usage_error() {
  printf 'lockstep-member: %s\n' "$1" >&2
  exit 64
}

ENTRY=direct KEY_LIMIT=
case ${1:-} in
  --allow=*)
    KEY_LIMIT=$1
    shift
    ;;
esac
case ${1:-} in
  --ssh)
    request=${SSH_ORIGINAL_COMMAND:-}
    case $request in
      'lockstep-member '[a-z]*) ;;
      *) usage_error 'this key can only run lockstep-member commands' ;;
    esac
    case $request in *[!A-Za-z0-9@._:+,/=%' '-]*) usage_error 'the request contains a forbidden character' ;; esac
    # shellcheck disable=SC2086 # The request is split on purpose, and it contains no wildcards.
    set -- --forced ${request#lockstep-member }
    ;;
  --version)
    printf '%s %s\n' "$VERSION" "$CODE_HASH"
    exit 0
    ;;
  '' | -h | --help)
    printf 'usage: lockstep-member COMMAND [key=value...]\n\ncommands: %s\n\nsteps: %s\n' "$OTHER_COMMANDS" "$STEPS"
    exit 0
    ;;
esac
[ "$(id -u)" = 0 ] || exec sudo -n -- "$PROGRAM" ${KEY_LIMIT:+"$KEY_LIMIT"} "$@"
if [ "$1" = --forced ]; then
  ENTRY=--forced
  shift
fi
