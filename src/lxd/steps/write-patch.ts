/** Step that writes `patch.global.sql`, which LXD runs on its next start. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { PatchParams } from '../../domain/enums/step-kinds.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { buildBackupCheck } from '../shell/backup-folder.ts';
import { formatBoundedInt, type ScriptBody } from '../shell/build.ts';
import { formatThreshold } from '../shell/healing.ts';
import { buildPatchVariables } from '../shell/patch-file.ts';
import { DEADLINE_CLAUSE, buildRowCondition, MAX_PATCH_TTL_S } from '../shell/sql-guard.ts';
import { estimateDatabaseReadMs, shortTimeoutMs } from '../timeouts.ts';
import type { CallArguments } from '../call.ts';
import { formatHealingThreshold, formatLifetime, requirePatchUpdate } from '../step-sql.ts';
import type { StepType } from './step-definition.ts';

type WritePatchParams = StepParamsOf<'write-patch'>;

export const writePatch: StepType<WritePatchParams> = {
  effect: 'once',
  /**
   * Includes time to verify the hash of the run's database backup, which the script does before it writes the patch.
   */
  timeoutMs: (_params, member) =>
    Math.max(shortTimeoutMs(), Math.round(shortTimeoutMs() / 2 + estimateDatabaseReadMs(member))),
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments,
  buildScript,
  buildCheck,
};

function buildArguments({ run, patch }: WritePatchParams): CallArguments {
  return {
    run: requireRunId(run),
    ...requirePatchUpdate(patch),
    'may-raise': patch.mayRaise === true ? 'yes' : undefined,
    lifetime: formatLifetime([patch]),
    healing: patch.healingS === undefined ? undefined : formatHealingThreshold(patch.healingS),
  };
}

function buildScript({ run, patch }: WritePatchParams): ScriptBody {
  const ttl = formatBoundedInt(patch.lifetimeS, 1, MAX_PATCH_TTL_S);
  const healing = buildHealingStatement(patch);
  const healingArgument = healing === null ? '' : ' "$healing $deadline;"';
  return {
    uses: ['patch'],
    body: `${buildPatchVariables(run)}statement="${buildGuardedStatement(patch)}"
${healing === null ? '' : `healing="${healing}"\n`}[ -d "$D" ] || refused reason=no-database
[ -e "$D/patch.local.sql" ] && refused reason=patch-local
[ -e "$D/lxd_recovery_db.tar.gz" ] && refused reason=recovery-tarball
${buildBackupCheck(run)}whole || refused reason=no-verified-backup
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
deadline=$((now + ${ttl}))
mkdir -p "$notes" && echo "writing $deadline" >>"$notes/patch.log" || failed reason=notes
rm -f "$draft"
printf '%s\\n' "$mark" "$statement $deadline;"${healingArgument} >"$draft" || failed reason=write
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

/**
 * Builds the UPDATE statement for the nodes table. The script appends the Unix time after which it has no effect.
 * Throws on counts that would make its WHERE condition ineffective.
 */
function buildGuardedStatement(patch: PatchParams): string {
  if (patch.oldCounts.includes(patch.target))
    throw new Error('the target API extension count equals one of the old counts');
  if (patch.mayRaise !== true && patch.oldCounts.some((count) => count < patch.target)) {
    throw new Error('the target API extension count is higher than one of the old counts');
  }
  return [
    `UPDATE nodes SET api_extensions=${formatBoundedInt(patch.target, 1, 99_999)}`,
    `WHERE ${buildRowCondition(patch)}`,
    DEADLINE_CLAUSE,
  ].join(' ');
}

/**
 * Builds the patch file's second statement, which disables cluster healing while the members come back one by one.
 * Returns null if there is nothing to disable.
 */
function buildHealingStatement({ healingS }: PatchParams): string | null {
  if (healingS === undefined) return null;
  return `UPDATE config SET value='0' WHERE key='cluster.healing_threshold' AND value='${formatThreshold(healingS)}' ${DEADLINE_CLAUSE}`;
}

/**
 * Reports `done` if the patch file exists, or if it is gone but logged as written, which means that LXD consumed it.
 * Reports `unknown` if the log shows an unfinished write.
 */
function buildCheck({ run }: WritePatchParams): ScriptBody {
  return {
    uses: ['patch'],
    body: `${buildPatchVariables(run)}[ -d "$D" ] && [ -x "$D" ] || finish 0 unknown reason=no-database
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
