# Handles one request: COMMAND [key=value...].
#
# The file of a command NAME defines these functions, with underscores for hyphens:
#
#   define_NAME   calls `describe`, then claims its arguments with `required` and `optional`. It changes nothing.
#                 Standard input is empty unless it sets READS_INPUT=yes.
#   run_NAME      does the work and ends with a result line.
#   check_NAME    for plan steps only: the read-only postcondition check, used when a step's outcome was lost.
#
# Every command also accepts these arguments:
#
#   mode=check             run the postcondition check instead of the step
#   mode=cleanup           undo the run's own preparations, which is allowed after its lock has expired
#   timeout=SECONDS        the time limit, which `timeout` enforces from outside this shell
#   code=SHA256            refuse unless this is the code that was approved
#   lock=INSTALLATION:RUN  refuse a change unless this run holds the member's lock
#   approver=NAME,...      who approved the run, as reported by Lockstep; written to the journal
. core/environment.sh
. core/result.sh
. core/arguments.sh

# describe GROUP EFFECT
#
# GROUP is the step group that the member must allow, `any` if any one group is enough, or `none` if the command is
# available in read-only mode. EFFECT is `read`, `change`, or `unlocked-change` if the run need not hold the lock.
describe() {
  GROUP=$1 EFFECT=$2
}

# parse_request COMMAND [key=value...]: validates the whole request, and sets $HANDLER to the function that serves it.
parse_request() {
  COMMAND=unknown
  case ${1:-} in '' | *[!a-z-]*) reject 'unknown command' reason=unknown-command ;; esac
  [ "${#1}" -le 40 ] || reject 'unknown command' reason=unknown-command
  COMMAND=$1
  shift
  ARGUMENTS=$*
  load_arguments "$@"
  # The code is compared first, because a command or argument that is unknown here may exist in the approved code.
  if optional code is_sha256 && [ "$value" != "$CODE_HASH" ]; then
    reject 'this is not the version that was approved; update it with lockstep update-program' reason=outdated
  fi
  case " $STEPS $OTHER_COMMANDS " in *" $COMMAND "*) ;; *) reject 'unknown command' reason=unknown-command ;; esac
  optional mode is_one_of check cleanup
  MODE=${value:-run}
  optional timeout is_integer 1 86400
  TIME_LIMIT=$value
  optional lock is_lock_owner
  LOCK_OWNER=$value
  optional approver is_list_of 10 is_person

  suffix=$COMMAND
  while [ "${suffix#*-}" != "$suffix" ]; do suffix="${suffix%%-*}_${suffix#*-}"; done
  READS_INPUT=no
  "define_$suffix"
  reject_unclaimed
  HANDLER="run_$suffix"
  [ "$MODE" = check ] || return 0
  case " $STEPS " in *" $COMMAND "*) ;; *) reject 'only steps have a check' reason=bad-argument key=mode ;; esac
  HANDLER="check_$suffix" EFFECT='read'
}

# A run that has lost its lock without noticing must change nothing.
require_lock() {
  lock_installation='' lock_run='' lock_until=''
  if [ -f "$LOCK_FILE" ]; then read -r _ _ lock_installation lock_run lock_until _ <"$LOCK_FILE"; fi
  [ "$lock_installation:$lock_run" = "$LOCK_OWNER" ] || refused reason=taken-over
  [ "$MODE" = cleanup ] || [ "$lock_until" -gt "$(date +%s)" ] 2>/dev/null || refused reason=taken-over
}

# The line is written before the change, so that it exists even if the command is killed. A broken journal must not
# block a recovery, so errors are ignored.
log_change() {
  timeout -k 1 2 logger -t lockstep-member -p auth.notice -- "$COMMAND $ARGUMENTS" 2>/dev/null || :
}

serve_request() {
  if [ "$EFFECT" = change ] && [ -n "$LOCK_OWNER" ]; then require_lock; fi
  if [ "$EFFECT" != read ] && has_several_clusters; then refused reason=several-clusters; fi
  [ "$EFFECT" = read ] || log_change
  if [ "$READS_INPUT" = yes ]; then "$HANDLER"; else "$HANDLER" </dev/null; fi
  exit
}
