/** What a run's steps report about the instances, and which of them its result names as changed meanwhile. */
import { groupBy } from '../common/group-by.ts';
import type { StepKind } from '../plan/step-kinds.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import { INSTANCE_CHANGES, type InstanceChange } from '../timeline/run-details.ts';
import { listNamedInstances } from '../run/instance-causes.ts';
import type { Run } from '../run/run.ts';
import { type InstanceOutcome, traceInstances } from './instances.ts';
import type { InstanceEvidence } from './types.ts';

const MAX_NAMES = 10;
/** LXD's limit on the names of a project and an instance. It is enforced here because they come from the process table. */
const MAX_NAME_LENGTH = 127;

/** The changes that a step makes itself. The first kind that the plan has applies. */
const OWN_CHANGES: readonly (readonly [StepKind, readonly InstanceChange[]])[] = [
  ['reboot', ['restarted']],
  ['evacuate', ['restarted', 'moved', 'started']],
  ['restore', ['restarted', 'moved', 'started']],
  ['rescue-instances', ['moved', 'started']],
  ['stop-plain', ['restarted', 'stopped']],
];

/** LXD 5.0 moves an instance by copying it to this name, deleting the original, and renaming the copy. */
const MOVE_COPY = /(?:^|_)lxd-move-of-[0-9a-f-]{36}$/;

/** Returns the events that name the instances which the daemons started, the steps repaired, or others changed. */
export function reportInstanceChanges(
  { plan, steps }: Pick<Run, 'plan' | 'steps'>,
  evidence: InstanceEvidence,
): readonly RunEvent[] {
  const kinds = new Set(plan.stages.flatMap((stage) => stage.steps.map(({ call }) => call.kind)));
  const own = OWN_CHANGES.find(([kind]) => kinds.has(kind))?.[1] ?? [];
  // After a reboot, no step has seen when the daemon became ready.
  const outcomes = traceInstances(evidence).map(
    (one): InstanceOutcome => (one.outcome === 'autostarted' && own.length > 0 ? { ...one, outcome: 'started' } : one),
  );
  const unplanned = outcomes.filter(({ outcome }) => !own.some((one) => one === outcome));
  const changes = INSTANCE_CHANGES.flatMap((change) => {
    const matching = unplanned.filter(({ outcome }) => outcome === change);
    return matching.length === 0 ? [] : [{ change, ...summarize(matching) }];
  });
  const started = groupBy(
    outcomes.filter(({ outcome }) => outcome === 'autostarted'),
    ({ member }) => member,
  ).flatMap((group) => (group[0] === undefined ? [] : [{ member: group[0].member, ...summarize(group) }]));
  return [
    ...(started.length === 0 ? [] : [{ code: 'instances-started', started } as const]),
    ...reportRepairs(steps, 'ended'),
    ...reportRepairs(steps, 'started'),
    ...(changes.length === 0 ? [] : [{ code: 'instances-changed', changes } as const]),
    ...reportMoveCopies(evidence),
  ];
}

/** A user's move is cut off if its target stops meanwhile, or has just started and still counts as offline. */
function reportMoveCopies({ observation }: InstanceEvidence): readonly RunEvent[] {
  const records = observation.members.find(({ facts }) => facts?.records !== undefined)?.facts?.records ?? [];
  const copies = records.flatMap(({ names }) => names.filter((name) => MOVE_COPY.test(name)).map((name) => ({ name })));
  return copies.length === 0 ? [] : [{ code: 'move-copies', ...summarize(copies) }];
}

/** An evacuation or a restore also starts an instance that has died while it was away, or that a user has moved. */
function reportRepairs(steps: Run['steps'], repair: RunEvent<'instances-repaired'>['repair']): readonly RunEvent[] {
  const repaired = steps.flatMap((step) => listNamedInstances(step, repair)).map((name) => ({ name }));
  return repaired.length === 0 ? [] : [{ code: 'instances-repaired', repair, ...summarize(repaired) }];
}

function summarize(outcomes: readonly Pick<InstanceOutcome, 'name'>[]): {
  readonly names: readonly string[];
  readonly all: number;
} {
  const names = [...new Set(outcomes.map(({ name }) => name))];
  return { names: names.slice(0, MAX_NAMES).map((name) => name.slice(0, MAX_NAME_LENGTH)), all: names.length };
}
