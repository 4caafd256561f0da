/**
 * Writing the file with the guarded statement, which LXD runs when it starts next. It is created with `ln`, which never overwrites; it
 * carries a deadline, so that a forgotten one does nothing; a foreign file is never touched.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import type { PatchParams } from '../../domain/plan/step.ts';
import { wholeBackup } from '../shell/backup-folder.ts';
import { DEADLINE, guardOf, LONGEST_LIFE_S } from '../shell/guard.ts';
import { thresholdText } from '../shell/healing.ts';
import { patchFile } from '../shell/patch-file.ts';
import { databaseMs, shortMs } from '../timeouts.ts';
import { wholeNumber, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'write-patch'>;

export const writePatch: Verb<Call> = {
  effect: 'once',
  /** It checks the copy's hash once more. */
  timeoutMs: (_call, member) => Math.max(shortMs(), Math.round(shortMs() / 2 + databaseMs(member))),
  believedEarly: true,
  leavesTraces: true,
  text,
  look,
};

function text({ run, patch }: Call): Body {
  const life = wholeNumber(patch.lifetimeS, 1, LONGEST_LIFE_S);
  const healing = healingStatement(patch);
  const more = healing === null ? '' : ' "$healing $deadline;"';
  return {
    uses: ['patch'],
    body: `${patchFile(run)}statement="${guardedStatement(patch)}"
${healing === null ? '' : `healing="${healing}"\n`}[ -d "$D" ] || refused reason=no-database
[ -e "$D/patch.local.sql" ] && refused reason=patch-local
[ -e "$D/lxd_recovery_db.tar.gz" ] && refused reason=recovery-tarball
${wholeBackup(run)}whole || refused reason=no-verified-backup
now=$(date +%s)
case $now in ''|*[!0-9]*) failed reason=clock ;; esac
if own_patch; then
  { IFS= read -r _; IFS= read -r line; } <"$patch"
  until=\${line#"$statement "}
  until=\${until%;}
  case $until in ''|*[!0-9]*) foreign reason=other-statement ;; esac
  [ "$until" -gt "$now" ] && already deadline=$until
  rm -f "$patch" || failed reason=remove-expired
elif some_patch; then
  foreign reason=patch-exists
fi
deadline=$((now + ${life}))
mkdir -p "$notes" && echo "writing $deadline" >>"$notes/patch.log" || failed reason=notes
rm -f "$draft"
printf '%s\\n' "$mark" "$statement $deadline;"${more} >"$draft" || failed reason=write
chmod 0600 "$draft" && sync "$draft" || { rm -f "$draft"; failed reason=write; }
cp "$draft" "$notes/patch.sql" || { rm -f "$draft"; failed reason=notes; }
if ! ln "$draft" "$patch"; then
  rm -f "$draft"
  own_patch && already deadline=$deadline
  if some_patch; then foreign reason=patch-exists; else failed reason=link; fi
fi
rm -f "$draft"
echo "written $deadline" >>"$notes/patch.log"
finish_done deadline=$deadline
`,
  };
}

/** The statement up to its deadline. Throws on values that would not be a guard. */
export function guardedStatement(patch: PatchParams): string {
  if (patch.oldCounts.includes(patch.target)) throw new Error('an old count is the target');
  if (patch.mayRaise !== true && patch.oldCounts.some((count) => count < patch.target)) {
    throw new Error('an old count is not above the target');
  }
  return [
    `UPDATE nodes SET api_extensions=${wholeNumber(patch.target, 1, 99_999)}`,
    `WHERE ${guardOf(patch)}`,
    DEADLINE,
  ].join(' ');
}

/** The line after it: healing off while members come back one after the other. Null when there is nothing to switch off. */
function healingStatement({ healingS }: PatchParams): string | null {
  if (healingS === undefined) return null;
  return `UPDATE config SET value='0' WHERE key='cluster.healing_threshold' AND value='${thresholdText(healingS)}' ${DEADLINE}`;
}

/** The file is there: done. Gone, but known to have been written: done too, it was taken. Half way: nobody can tell. */
function look({ run }: Call): Body {
  return {
    uses: ['patch'],
    body: `${patchFile(run)}[ -d "$D" ] && [ -x "$D" ] || finish 0 unknown reason=no-database
own_patch && finish_done file=there
some_patch && finish 0 not-done file=foreign
last=
[ -f "$notes/patch.log" ] && while read -r word _; do last=$word; done <"$notes/patch.log"
case $last in
  written) finish_done file=gone ;;
  writing) finish 0 unknown file=gone ;;
  *) finish 0 not-done file=none ;;
esac
`,
  };
}
