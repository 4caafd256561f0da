/** Step that corrects the recorded API extension counts with SQL on the live database of an online member. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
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
};

function buildArguments({ run, statements }: RunSqlParams): CallArguments {
  const updates = requireLiveUpdates(statements).map(
    ({ target, schema, rows, old }) => `${target}:${schema}:${rows}:${old}`,
  );
  return { run: requireRunId(run), updates: updates.join('/'), lifetime: formatLifetime(statements) };
}
