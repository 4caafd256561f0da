/**
 * The marker on a member: which installation of Lockstep works on it, in which run, and until when. Owns its place, its one line and
 * its three verbs. It lies outside LXD's database directory, root's alone. Writing happens under `flock` on its folder, so that of
 * two that find an expired one exactly one takes it; the kernel lets the lock go when a text is killed. Deadlines are written and
 * judged on the member's own clock: what clocks elsewhere say plays no part.
 *
 * Beside it lies what the run had planned, for whoever has to take over from an installation that is gone. Every text that changes a
 * member begins with a look at the marker, so that who lost it, and does not know yet, changes nothing.
 */
import { patchMark, requireRunId, RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';
import { STRATEGIES, type Strategy } from '../../domain/strategies/index.ts';
import { buildText, EXIT_CODES, wholeNumber } from './build.ts';

export interface MarkerOwner {
  /** `[A-Za-z0-9.-]{1,64}`. */
  readonly installation: string;
  readonly run: RunId;
}

export interface MarkerClaim extends MarkerOwner {
  /** Who asked for the run, for whoever is refused. Anything; written as one word. */
  readonly by: string;
  /** Life in s from now on the member's clock, at most 6 h. */
  readonly lifeS: number;
  /** A run of the same installation that is known to have ended: its marker gives way before its deadline. */
  readonly replaces: RunId | null;
  /** Only extend the run's own unexpired marker. Refused as `marker-gone` if there is none. */
  readonly renewOnly?: boolean;
  /** Runs of other installations that a person decided to take over from: their markers give way before their deadlines. */
  readonly outranks?: readonly MarkerOwner[];
  /** For whoever may have to take over from this run. */
  readonly planned?: { readonly strategy: Strategy; readonly healingS: number | null };
}

/** Result kinds of the texts. */
export const TAKE_MARKER = 'take-marker';
export const DROP_MARKER = 'drop-marker';
export const READ_TRACES = 'read-traces';

export const LONGEST_MARKER_S = 21_600;
const INSTALLATION_PATTERN = /^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$/;
const SECONDS = 15;
/** A deadline further ahead than any run's, in s: a clock that was wrong, or not our writing. */
const IMPLAUSIBLE_S = 86_400;

/**
 * Leaves `there` (no, yes, damaged) and the fields of a marker that is there. Nothing that does not match exactly is believed.
 */
const HOLDS = `holds() {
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
  [ "$until" -le $((now + ${String(IMPLAUSIBLE_S)})) ] || return 0
  there=yes
}
`;

const OPENING = `[ -d "$C" ] || refused reason=no-lxd
folder="$C/lockstep" marker="$C/lockstep/marker"
command -v flock >/dev/null || refused reason=no-flock
now=$(date +%s)
case $now in ''|*[!0-9]*) failed reason=clock ;; esac
`;

function places({ installation, run }: MarkerOwner): string {
  if (!INSTALLATION_PATTERN.test(installation)) throw new Error('not an installation');
  if (!RUN_ID_PATTERN.test(run)) throw new Error('not a run id');
  return `${OPENING}${HOLDS}me=${installation} run=${run}
own() { [ "$there" = yes ] && [ "$inst" = "$me" ] && [ "$holder" = "$run" ]; }
`;
}

function outranked(owners: readonly MarkerOwner[]): string {
  if (owners.length === 0) return 'outranked() { return 1; }\n';
  const known = owners.map(({ installation, run }) => {
    if (!INSTALLATION_PATTERN.test(installation) || !RUN_ID_PATTERN.test(run)) throw new Error('not an owner');
    return `'${installation} ${run}'`;
  });
  return `outranked() { case "$inst $holder" in ${known.join('|')}) return 0 ;; esac; return 1; }\n`;
}

/** The mark of a patch file, of the run that the shell's variable names. */
function markOf(variable: string): string {
  const any = requireRunId('r000000');
  return patchMark(any).replace(any, variable);
}

/** What that run left to act later: its unread patch file, and a half-written one. */
const CLEAR = `clear() {
  patch="$D/patch.global.sql" mark="${markOf('$1')}"
  rm -f "$D/.lockstep.$1.sql"
  own_patch || return 0
  rm -f "$patch"
}
`;

function plannedLine({ run, planned }: MarkerClaim): string {
  if (planned === undefined) return '';
  if (!STRATEGIES.includes(planned.strategy)) throw new Error('not a strategy');
  const healing = planned.healingS === null ? 'none' : wholeNumber(planned.healingS, 1, 999_999_999);
  return `echo ${run} ${planned.strategy} ${healing} >"$folder/planned" || :\n  `;
}

/** An unexpired marker of another run passes this line, and is then reported with its holder. */
const RENEW_ONLY = `[ "$there" = damaged ] || { [ "$there" = yes ] && [ "$until" -gt "$now" ]; } || refused reason=marker-gone
  `;

/** Placed, renewed when it is this run's own, taken over when its deadline has passed; refused as `foreign` otherwise. */
export function takeMarkerText(claim: MarkerClaim): string {
  const life = wholeNumber(claim.lifeS, 60, LONGEST_MARKER_S);
  if (claim.replaces !== null && !RUN_ID_PATTERN.test(claim.replaces)) throw new Error('not a run id');
  return buildText({
    kind: TAKE_MARKER,
    seconds: SECONDS,
    uses: ['patch'],
    body: `${places(claim)}${outranked(claim.outranks ?? [])}${CLEAR}replaces=${claim.replaces ?? 'none'} draft="$folder/.marker.$run"
mkdir -p "$folder" && chmod 0700 "$folder" || failed reason=folder
{
  flock -w 8 9 || failed reason=locked
  holds
  ${claim.renewOnly === true ? RENEW_ONLY : ''}deadline=$((now + ${life})) begun=$now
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
  printf 'lockstep-marker 1 %s %s %s %s %s\\n' "$me" "$run" "$deadline" "$begun" ${oneWord(claim.by)} >"$draft" && chmod 0600 "$draft" && sync "$draft" || { rm -f "$draft"; failed reason=write; }
  if [ "$how" = placed ]; then
    ln "$draft" "$marker" || { rm -f "$draft"; failed reason=link; }
    rm -f "$draft"
  else
    mv -f "$draft" "$marker" || { rm -f "$draft"; failed reason=rename; }
  fi
  ${plannedLine(claim)}if [ "$how" = outranked ]; then clear "$holder" || failed reason=remove; fi
  finish_done how=$how until=$deadline now=$now
} 9<"$folder"
failed reason=folder
`,
  });
}

/** Takes this run's own away, and nobody else's. */
export function dropMarkerText(owner: MarkerOwner): string {
  return buildText({
    kind: DROP_MARKER,
    seconds: SECONDS,
    uses: [],
    body: `${places(owner)}[ -d "$folder" ] || already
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

/** Read only: since when the member is held, what that run had planned, and what lies there of it. */
export function readTracesText(): string {
  return buildText({
    kind: READ_TRACES,
    seconds: SECONDS,
    uses: [],
    body: `${OPENING}${HOLDS}holds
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
[ -f "$patch_file" ] && [ "$(first_line "$patch_file")" = "${markOf('$holder')}" ] && patch=unread
[ -e "$folder/hold" ] && hold=yes
finish_done since=$since now=$now planned=$planned healing=$healing backup=$backup patch=$patch hold=$hold
`,
  });
}

export interface GuardedStep {
  readonly kind: string;
  /** Undoing the run's own preparations is allowed after the deadline, as long as nobody else has taken the member. */
  readonly isCleanup: boolean;
}

/**
 * Goes before the text of a step, in the same shell: nothing of the step runs unless the member is still this run's. `kind` is the
 * step's, so that the refusal reads like one of its own.
 */
export function guardText({ installation, run }: MarkerOwner, { kind, isCleanup }: GuardedStep): string {
  if (!INSTALLATION_PATTERN.test(installation) || !RUN_ID_PATTERN.test(run)) throw new Error('not an owner');
  const expired = isCleanup ? '' : ` || ! [ "$until" -gt "$(date +%s)" ] 2>/dev/null`;
  return `R=\${LOCKSTEP_ROOT:-} inst= holder= until=
[ -f "$R/var/snap/lxd/common/lockstep/marker" ] && read -r _ _ inst holder until _ <"$R/var/snap/lxd/common/lockstep/marker"
if [ "$inst $holder" != '${installation} ${run}' ]${expired}; then
  echo 'lockstep-result ${kind} status=refused reason=taken-over'
  exit ${String(EXIT_CODES.refused)}
fi
`;
}

/** Safe unquoted in a text and as a value of the result line. */
function oneWord(text: string): string {
  const word = text
    .replace(/[^A-Za-z0-9@._:+-]+/g, '_')
    .replace(/^_+|_+$/g, '')
    .slice(0, 80);
  return word === '' ? 'unknown' : word;
}
