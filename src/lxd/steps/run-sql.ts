/** Step that corrects the recorded API extension counts with SQL on the live database of an online member. */
import type { PatchParams } from '../../domain/enums/step-kinds.ts';
import { requireRunId, RUN_ID_PATTERN } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatBoundedInt, type ScriptBody, type LibraryPart } from '../shell/build.ts';
import { DEADLINE_CLAUSE, buildRowCondition, MAX_PATCH_TTL_S } from '../shell/sql-guard.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { CallArguments } from '../call.ts';
import { formatLifetime, requireLiveUpdates } from '../step-sql.ts';
import type { StepType } from './step-definition.ts';

type RunSqlParams = StepParamsOf<'run-sql'>;

export const runSql: StepType<RunSqlParams> = {
  effect: 'once',
  timeoutMs: ({ statements }) => waitTimeoutMs({ waitS: Math.max(...statements.map(({ lifetimeS }) => lifetimeS)) }),
  trustsEarlyCheck: true,
  buildArguments,
  buildScript,
  buildCheck,
};

function buildArguments({ run, statements }: RunSqlParams): CallArguments {
  const updates = requireLiveUpdates(statements).map(
    ({ target, schema, rows, old }) => `${target}:${schema}:${rows}:${old}`,
  );
  return { run: requireRunId(run), updates: updates.join('/'), lifetime: formatLifetime(statements) };
}

const USES: readonly LibraryPart[] = ['state', 'ready', 'sql'];

/**
 * Formats one line per SQL statement: target API extension count, number of rows, schema version, row IDs and WHERE
 * condition. None of these needs quoting in JSON or inside double quotes.
 */
function formatStatementLines(statements: readonly PatchParams[]): string {
  if (statements.length === 0 || statements.length > 100) throw new Error('expected 1 to 100 SQL statements');
  return statements
    .map((patch) => {
      if (patch.oldCounts.includes(patch.target))
        throw new Error('the target API extension count equals one of the old counts');
      const target = formatBoundedInt(patch.target, 1, 99_999);
      const rows = formatBoundedInt(new Set(patch.rowIds).size, 1, 1000);
      return `${target} ${rows} ${formatBoundedInt(patch.schema, 1, 99_999)} ${patch.rowIds.map((id) => formatBoundedInt(id, 1, 999_999_999)).join(',')} ${buildRowCondition(patch)}\n`;
    })
    .join('');
}

/**
 * Defines `survey`, which counts the rows of the nodes table that have the target API extension count (`$right`), those
 * that are still as observed during planning (`$old`), and all affected rows (`$total`).
 */
function buildSurvey(statements: readonly PatchParams[]): string {
  return `statements() {
cat <<'STATEMENTS'
${formatStatementLines(statements)}STATEMENTS
}
survey() {
  right=0 old=0 total=0
  while read -r target rows schema ids guard; do
    total=$((total + rows))
    count_of "api_extensions=$target AND schema=$schema AND id IN ($ids)" || return 1
    right=$((right + number))
    count_of "$guard" || return 1
    old=$((old + number))
  done <<LINES
$(statements)
LINES
}
`;
}

function buildScript({ run, statements }: RunSqlParams): ScriptBody {
  if (!RUN_ID_PATTERN.test(run)) throw new Error('invalid run ID');
  const ttl = formatBoundedInt(Math.min(...statements.map(({ lifetimeS }) => lifetimeS)), 1, MAX_PATCH_TTL_S);
  return {
    uses: USES,
    body: `notes="$C/lockstep/${run}"
${buildSurvey(statements)}is_ready || refused reason=not-serving
survey || failed reason=read
[ "$right" = "$total" ] && already rows=$right
[ $((right + old)) = "$total" ] || refused reason=rows-changed right=$right old=$old of=$total
now=$(date +%s)
case $now in ''|*[!0-9]*) failed reason=clock ;; esac
deadline=$((now + ${ttl}))
mkdir -p "$notes" || failed reason=notes
while read -r target rows schema ids guard; do
  statement="UPDATE nodes SET api_extensions=$target WHERE $guard ${DEADLINE_CLAUSE} $deadline"
  echo "$statement" >>"$notes/live.sql" || failed reason=notes
  ask_sql "$statement" || { echo; finish 1 unknown reason=no-answer; }
  echo
done <<LINES
$(statements)
LINES
survey || finish 1 unknown reason=read
[ "$right" = "$total" ] || finish 1 unknown right=$right old=$old of=$total
finish_done rows=$right
`,
  };
}

function buildCheck({ statements }: RunSqlParams): ScriptBody {
  return {
    uses: USES,
    body: `${buildSurvey(statements)}is_ready || finish 0 unknown reason=not-serving
survey || finish 0 unknown reason=read
[ "$right" = "$total" ] && finish_done rows=$right
[ $((right + old)) = "$total" ] && finish 0 not-done right=$right old=$old
finish 0 unknown right=$right old=$old of=$total
`,
  };
}
