/**
 * Scripts that acquire, release and inspect the lock file on a member. Its single line records which Lockstep
 * installation is working on the member, for which run, and until when. The file is named `marker`, is outside LXD's
 * database directory, and is accessible only to root. Writers hold `flock` on its directory, so only one of two
 * competing runs takes over an expired lock, and the kernel releases the `flock` if a script is killed. Deadlines are
 * written and compared on the member's clock only.
 *
 * A second file records the run's plan, for anyone who must take over from a lost installation. Every script that
 * changes a member checks the lock file first, so a run that has lost its lease without noticing changes nothing.
 */
import { STRATEGIES, type Strategy } from '../../domain/enums/strategy-names.ts';
import { buildPatchHeader, requireRunId, RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';
import { buildMemberScript, EXIT_CODES, formatBoundedInt } from './build.ts';

export interface LockOwner {
  /** The installation ID. Must match `[A-Za-z0-9.-]{1,64}`. */
  readonly installation: string;
  readonly run: RunId;
}

export interface LockClaim extends LockOwner {
  /**
   * The requester of the run, shown to anyone whom the lock blocks. Any string is accepted and is sanitized to a single
   * token.
   */
  readonly by: string;
  /** The lease TTL in seconds, counted on the member's clock. At most 6 hours. */
  readonly ttlS: number;
  /** A run of the same installation that is known to have ended. Its lock may be replaced before it expires. */
  readonly replaces: RunId | null;
  /** Only extend this run's own unexpired lock. If there is none, the script refuses with `marker-gone`. */
  readonly renewOnly?: boolean;
  /**
   * Runs of other installations that an operator decided to take over. Their locks may be replaced before they expire.
   */
  readonly preempts?: readonly LockOwner[];
  /** A summary of the plan, saved on the member for anyone who has to take over from this run. */
  readonly planned?: { readonly strategy: Strategy; readonly healingS: number | null };
}

/** The names that identify the lease scripts in their `lockstep-result` output line. */
export const ACQUIRE_LOCK_KIND = 'take-marker';
export const RELEASE_LOCK_KIND = 'drop-marker';
export const READ_LEFTOVERS_KIND = 'read-traces';

export const MAX_LOCK_TTL_S = 21_600;
const INSTALLATION_PATTERN = /^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$/;
const TIMEOUT_S = 15;
/**
 * A lock deadline more than this many seconds ahead is invalid: either the clock was wrong or Lockstep did not write
 * the lock file.
 */
const MAX_DEADLINE_AHEAD_S = 86_400;

/**
 * `holds` parses the lock file into its fields and sets `$there` to `no`, `yes` or `damaged`. A file that does not
 * match the format exactly is damaged.
 */
const READ_LOCK = `holds() {
  there=no inst= holder= until= since= by=
  { [ -e "$marker" ] || [ -L "$marker" ]; } || return 0
  there=damaged
  [ -f "$marker" ] && [ ! -L "$marker" ] || return 0
  read -r head version inst holder until since by rest <"$marker" || return 0
  [ "$head $version" = 'lockstep-marker 1' ] && [ -z "$rest" ] || return 0
  case $inst in ''|*[!A-Za-z0-9.-]*) return 0 ;; esac
  case $holder in r[0-9a-z][0-9a-z][0-9a-z][0-9a-z][0-9a-z][0-9a-z]) ;; *) return 0 ;; esac
  case $until in ''|*[!0-9]*|?????????????*) return 0 ;; esac
  case $by in ''|*[!A-Za-z0-9@._:+-]*) return 0 ;; esac
  [ "$until" -le $((now + ${String(MAX_DEADLINE_AHEAD_S)})) ] || return 0
  there=yes
}
`;

const LOCK_SETUP = `[ -d "$C" ] || refused reason=no-lxd
folder="$C/lockstep" marker="$C/lockstep/marker"
command -v flock >/dev/null || refused reason=no-flock
now=$(date +%s)
case $now in ''|*[!0-9]*) failed reason=clock ;; esac
`;

function buildOwnerSetup({ installation, run }: LockOwner): string {
  if (!INSTALLATION_PATTERN.test(installation)) throw new Error('invalid installation ID');
  if (!RUN_ID_PATTERN.test(run)) throw new Error('invalid run ID');
  return `${LOCK_SETUP}${READ_LOCK}me=${installation} run=${run}
own() { [ "$there" = yes ] && [ "$inst" = "$me" ] && [ "$holder" = "$run" ]; }
`;
}

function buildPreemptionTest(owners: readonly LockOwner[]): string {
  if (owners.length === 0) return 'outranked() { return 1; }\n';
  const patterns = owners.map(({ installation, run }) => {
    if (!INSTALLATION_PATTERN.test(installation) || !RUN_ID_PATTERN.test(run)) throw new Error('invalid lock owner');
    return `'${installation} ${run}'`;
  });
  return `outranked() { case "$inst $holder" in ${patterns.join('|')}) return 0 ;; esac; return 1; }\n`;
}

/** Returns the first line of a patch file for the run whose ID is in the given shell variable. */
function buildPatchMarkTemplate(variable: string): string {
  const placeholder = requireRunId('r000000');
  return buildPatchHeader(placeholder).replace(placeholder, variable);
}

/**
 * `clear RUN` removes the files of that run that could still take effect: its unconsumed `patch.global.sql` and the
 * temporary file from which that is created.
 */
const CLEAR_PATCH_FILES = `clear() {
  patch="$D/patch.global.sql" mark="${buildPatchMarkTemplate('$1')}"
  rm -f "$D/.lockstep.$1.sql"
  own_patch || return 0
  rm -f "$patch"
}
`;

function buildPlanRecord({ run, planned }: LockClaim): string {
  if (planned === undefined) return '';
  if (!STRATEGIES.includes(planned.strategy)) throw new Error('unknown strategy');
  const healing = planned.healingS === null ? 'none' : formatBoundedInt(planned.healingS, 1, 999_999_999);
  return `echo ${run} ${planned.strategy} ${healing} >"$folder/planned" || :\n  `;
}

/**
 * Refuses to renew a missing or expired lock. An unexpired lock of another run passes this check and is then reported
 * with its owner.
 */
const RENEW_ONLY = `[ "$there" = damaged ] || { [ "$there" = yes ] && [ "$until" -gt "$now" ]; } || refused reason=marker-gone
  `;

/**
 * Builds the script that acquires the lock. The script creates the lock file, renews it if it belongs to this run, or
 * takes it over if it has expired. A lock that another run holds is reported as `foreign`.
 */
export function buildAcquireLockScript(claim: LockClaim): string {
  const ttl = formatBoundedInt(claim.ttlS, 60, MAX_LOCK_TTL_S);
  if (claim.replaces !== null && !RUN_ID_PATTERN.test(claim.replaces)) throw new Error('invalid run ID');
  return buildMemberScript({
    kind: ACQUIRE_LOCK_KIND,
    seconds: TIMEOUT_S,
    uses: ['patch'],
    body: `${buildOwnerSetup(claim)}${buildPreemptionTest(claim.preempts ?? [])}${CLEAR_PATCH_FILES}replaces=${claim.replaces ?? 'none'} draft="$folder/.marker.$run"
mkdir -p "$folder" && chmod 0700 "$folder" || failed reason=folder
{
  flock -w 8 9 || failed reason=locked
  holds
  ${claim.renewOnly === true ? RENEW_ONLY : ''}deadline=$((now + ${ttl})) begun=$now
  case $there in
    no) how=placed ;;
    damaged) foreign reason=unreadable ;;
    yes)
      if own; then
        how=renewed
        case $since in ''|*[!0-9]*) ;; *) begun=$since ;; esac
        [ "$until" -le "$deadline" ] || deadline=$until
      elif [ "$inst" = "$me" ] && [ "$holder" = "$replaces" ]; then how=replaced
      elif outranked; then how=outranked
      elif [ "$until" -gt "$now" ]; then
        foreign reason=held installation=$inst run=$holder by=$by until=$until now=$now
      else how=taken-over
      fi ;;
  esac
  rm -f "$draft"
  printf 'lockstep-marker 1 %s %s %s %s %s\\n' "$me" "$run" "$deadline" "$begun" ${toShellToken(claim.by)} >"$draft" && chmod 0600 "$draft" && sync "$draft" || { rm -f "$draft"; failed reason=write; }
  if [ "$how" = placed ]; then
    ln "$draft" "$marker" || { rm -f "$draft"; failed reason=link; }
    rm -f "$draft"
  else
    mv -f "$draft" "$marker" || { rm -f "$draft"; failed reason=rename; }
  fi
  ${buildPlanRecord(claim)}if [ "$how" = outranked ]; then clear "$holder" || failed reason=remove; fi
  finish_done how=$how until=$deadline now=$now
} 9<"$folder"
failed reason=folder
`,
  });
}

/** Builds the script that releases the lock. The script removes the lock file only if it belongs to this run. */
export function buildReleaseLockScript(owner: LockOwner): string {
  return buildMemberScript({
    kind: RELEASE_LOCK_KIND,
    seconds: TIMEOUT_S,
    uses: [],
    body: `${buildOwnerSetup(owner)}[ -d "$folder" ] || already
{
  flock -w 8 9 || failed reason=locked
  rm -f "$folder/.marker.$run"
  holds
  own || already there=$there
  rm -f "$marker" "$folder/planned" || failed reason=remove
  finish_done
} 9<"$folder"
failed reason=folder
`,
  });
}

/**
 * Builds a read-only script that reports since when the member has been locked, what the owning run planned, and which
 * artifacts that run left behind.
 */
export function buildReadLeftoversScript(): string {
  return buildMemberScript({
    kind: READ_LEFTOVERS_KIND,
    seconds: TIMEOUT_S,
    uses: [],
    body: `${LOCK_SETUP}${READ_LOCK}holds
[ "$there" = yes ] || already there=$there
case $since in ''|*[!0-9]*) since=unknown ;; esac
planned=unknown healing=none backup=no patch=none hold=no
if [ -f "$folder/planned" ]; then
  read -r of what seconds rest <"$folder/planned" || :
  if [ "$of" = "$holder" ]; then
    case $what in ''|*[!a-z-]*) ;; *) planned=$what ;; esac
    case $seconds in ''|*[!0-9]*) ;; *) healing=$seconds ;; esac
  fi
fi
[ -s "$folder/$holder/database.tgz" ] && backup=yes
last=
[ -f "$folder/$holder/patch.log" ] && while read -r word _; do last=$word; done <"$folder/$holder/patch.log"
[ "$last" = written ] && patch=taken
patch_file="$D/patch.global.sql"
[ -f "$patch_file" ] && [ "$(first_line "$patch_file")" = "${buildPatchMarkTemplate('$holder')}" ] && patch=unread
[ -e "$folder/hold" ] && hold=yes
finish_done since=$since now=$now planned=$planned healing=$healing backup=$backup patch=$patch hold=$hold
`,
  });
}

export interface GuardedStep {
  readonly kind: string;
  /**
   * A cleanup step undoes the run's own preparations. It may run after the lease has expired, as long as no other run
   * has locked the member.
   */
  readonly isCleanup: boolean;
}

/**
 * Builds the lock check that runs before a step's script in the same shell, so that the step runs only if this run
 * still holds the lock. `kind` is the step's kind, so that a refusal has the form of that step's result line.
 */
export function buildLockGuardScript({ installation, run }: LockOwner, { kind, isCleanup }: GuardedStep): string {
  if (!INSTALLATION_PATTERN.test(installation) || !RUN_ID_PATTERN.test(run)) throw new Error('invalid lock owner');
  const expired = isCleanup ? '' : ` || ! [ "$until" -gt "$(date +%s)" ] 2>/dev/null`;
  return `R=\${LOCKSTEP_ROOT:-} inst= holder= until=
[ -f "$R/var/snap/lxd/common/lockstep/marker" ] && read -r _ _ inst holder until _ <"$R/var/snap/lxd/common/lockstep/marker"
if [ "$inst $holder" != '${installation} ${run}' ]${expired}; then
  echo 'lockstep-result ${kind} status=refused reason=taken-over'
  exit ${String(EXIT_CODES.refused)}
fi
`;
}

/** Sanitizes text into one token that is safe unquoted in a script and as a value in the result line. */
function toShellToken(text: string): string {
  const token = text
    .replace(/[^A-Za-z0-9@._:+-]+/g, '_')
    .replace(/^_+|_+$/g, '')
    .slice(0, 80);
  return token === '' ? 'unknown' : token;
}
