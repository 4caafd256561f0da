/** What a run's steps have changed. */
import { getStepTraits } from '../plan/step-table.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import type { LeftChange } from '../timeline/run-details.ts';
import type { Run } from './run.ts';
import { listRunSteps, mayHaveTakenEffect, type RunStep } from './steps.ts';

type Change = LeftChange['change'];

/** The cleanup at the end of a run removes these files, and reports those that remain. */
export function isTemporary(change: string): boolean {
  return change === 'copies' || change === 'healing-patch';
}

export function hasChangedNothing(run: Run): boolean {
  return listRunSteps(run).every(({ call, record }) => {
    const change = getStepTraits(call.kind).leaves;
    return change === null || isTemporary(change ?? '') || !mayHaveTakenEffect(record);
  });
}

/** Lists the run's changes in the order in which it made them. A stop that a start has followed is left out. */
export function listStepChanges(run: Run): readonly RunEvent<'left-changed'>[] {
  const sent = listRunSteps(run).filter(({ record }) => mayHaveTakenEffect(record));
  const started = sent
    .filter(({ call, record }) => call.kind === 'start' && record.state === 'done')
    .map(({ member }) => member);
  const steps = sent.filter(
    ({ call, member }) => getStepTraits(call.kind).leaves !== 'stopped' || !started.includes(member),
  );
  return [...new Set(steps.map(({ call }) => getStepTraits(call.kind).leaves))].flatMap((change) =>
    change == null || change === 'own-report'
      ? []
      : describe(
          run,
          change,
          steps.filter(({ call }) => getStepTraits(call.kind).leaves === change),
        ),
  );
}

function describe(run: Run, change: Change, steps: readonly RunStep[]): readonly RunEvent<'left-changed'>[] {
  const event = { code: 'left-changed', change, ...findDetail(run, change) } as const;
  // LXD may or may not have applied a patch file.
  const isDone = ({ call, record }: RunStep): boolean => record.state === 'done' && call.kind !== 'write-patch';
  if (change === 'removed' || change === 'counts')
    return [{ ...event, members: run.plan.operation?.members ?? [], isSure: steps.some(isDone) }];
  const listMembers = ({ call, member }: RunStep): LeftChange['members'] =>
    call.kind === 'update-certificate' ? run.plan.baseline.targets.map((target) => target.member) : [member];
  return [true, false]
    .map((isSure) => ({
      ...event,
      isSure,
      members: [...new Set(steps.filter((step) => isDone(step) === isSure).flatMap(listMembers))],
    }))
    .filter(({ members }) => members.length > 0);
}

function findDetail({ id, steps }: Run, change: Change): Pick<LeftChange, 'detail'> {
  if (change === 'dump' || change === 'copies') return { detail: id };
  const [detail] = steps.flatMap(({ note }) => (note?.code === 'answer' ? (note.values['fingerprint'] ?? []) : []));
  return change === 'certificate' && detail !== undefined ? { detail } : {};
}
