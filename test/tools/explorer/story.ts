/** A story is a seeded list of faults, writes and operator actions. Every action is valid in every state. */
import { hash } from 'node:crypto';
import { inspect, isDeepStrictEqual } from 'node:util';
import type { SiteCheckName } from '../../../src/domain/observation/maintenance-facts.ts';
import type { AptFault } from '../../../src/simulator/model/types.ts';
import type { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { type BadUpdate, HARMS } from '../../simulator/bad-updates.ts';

const HOST_FAULTS = ['partition', 'firewall', 'ssh lost', 'hang', 'crash', 'damaged log', 'full disk'] as const;
export type HostFault =
  | (typeof HOST_FAULTS)[number]
  | 'power loss'
  | 'return'
  | 'reboot required'
  | 'staged file changed';

/** A power cycle hits the member of the last step. */
export const INTERRUPTIONS = ['kill', 'lost answer', 'lost request', 'power cycle'] as const;

export interface HostSetup {
  readonly updates: readonly (keyof typeof UPDATES)[];
  readonly isRebootRequired?: boolean;
  readonly nextApt?: AptFault;
  /** Its boot loader's default is the kernel that it runs now. */
  readonly bootsOldKernel?: boolean;
  /** The host has both checks, and the named one fails its first call. */
  readonly siteChecks?: 'pass' | SiteCheckName;
}

const REQUESTS = [
  'restart prod',
  'restart prod MEMBER',
  'resync prod MEMBER',
  'remove prod MEMBER',
  'recover-quorum prod SILENT',
  'recover prod',
  'evacuate prod MEMBER',
  'restore prod MEMBER',
  'reboot prod MEMBER --move-instances',
  'renew-certificate prod',
  'unhold prod',
];

export interface Workload {
  /** On a cluster that is never idle, every member always has a running task. */
  readonly load: 'light' | 'never idle';
  /** `core.shutdown_timeout`. With 0, every daemon cuts operations off, as LXD does from 5.21.4 on. */
  readonly shutdownTimeoutMin: number;
}

/** A rolling run that is approved after `approvalS`. The cluster must be healthy, so it can only be a story's first action. */
export interface PlannedWork {
  readonly kind: 'planned work';
  readonly line: string;
  readonly approvalS: number;
  readonly fault?: { readonly kind: 'a stop ends the instances' | 'an instance dies'; readonly member: string };
  /** A user moves this instance as soon as the run has stopped it. */
  readonly movedInstance?: string;
}

/** A run that an action starts or continues goes on for `steps` steps before the next action. */
export type Action =
  | PlannedWork
  | { readonly kind: 'fault'; readonly fault: HostFault; readonly members: readonly string[]; readonly waitS: number }
  | { readonly kind: 'write'; readonly member: string }
  | { readonly kind: 'user stops'; readonly instance: string }
  | { readonly kind: 'wait'; readonly waitS: number }
  | { readonly kind: 'follow status'; readonly usesShell: boolean; readonly steps: number }
  | { readonly kind: 'follow card'; readonly choice: number; readonly steps: number }
  | { readonly kind: 'request'; readonly line: string; readonly steps: number }
  | { readonly kind: 'interruption'; readonly how: (typeof INTERRUPTIONS)[number] }
  /** On each host that runs the bad update, the operator removes it or only selects the old kernel, and reboots. */
  | { readonly kind: 'go back'; readonly how: 'removal' | 'boot menu' }
  | { readonly kind: 'abort' | 'kill Lockstep' | 'read status' | 'paste late' };

export interface Story {
  /** Seeds the simulator's own random choices, such as the winner of an election. */
  readonly seed: number;
  readonly size: number;
  /** An LXD series from the snap, or Debian's Incus. `5.21` is 5.21.3. */
  readonly series: '5.0' | '5.21' | '5.21.5' | 'incus';
  readonly hasHealing: boolean;
  /** Monitoring's interval, or null without monitoring, which makes a story several times faster. */
  readonly watchEveryS: number | null;
  readonly yieldsToOldLeader: boolean;
  /** The hosts that stay off if they are off when the faults end. */
  readonly neverReturning: readonly string[];
  /** Without this, the cluster has no users. */
  readonly users?: Workload;
  /** A host that is not listed has no updates and no site checks. */
  readonly hosts?: Readonly<Record<string, HostSetup>>;
  /** Every host is offered it, or has it. */
  readonly badUpdate?: BadUpdate;
  /** Users leave each host's first instances alone, so that those run until the story changes them. */
  readonly keepsFirstInstances?: boolean;
  readonly actions: readonly Action[];
}

/** The settings that an entry of `regressions.ts` leaves out. */
export const DEFAULT_SETTINGS: Omit<Story, 'seed' | 'actions'> = {
  size: 3,
  series: '5.21',
  hasHealing: false,
  watchEveryS: null,
  yieldsToOldLeader: false,
  neverReturning: [],
};

/** Returns a function that draws integers below its argument. */
export function createRandom(seed: number | string): (below: number) => number {
  let draws = 0;
  return (below) => hash('sha256', `${seed}:${(draws += 1)}`, 'buffer').readUInt32LE() % below;
}

/** A `mixed` story draws single actions. An `aftermath` starts with a lost quorum, and draws related actions together. */
type Genre = 'mixed' | 'aftermath';

/**
 * Adds users to the story of this seed. Of five stories, one is about the hosts' updates and one about a bad update. Half
 * of the others have planned work before their first action.
 */
export function createStory(seed: number): Story {
  const story = createIdleStory(seed);
  const random = createRandom(`workload ${seed}`);
  const pick = <T>(values: readonly T[]): T => values[random(values.length)];
  const users: Workload = { load: pick(['light', 'light', 'never idle']), shutdownTimeoutMin: pick([5, 5, 1, 0]) };
  if (seed % 5 === 0) return { ...createUpdateStory(story), users };
  if (seed % 5 === 3) return { ...createBadUpdateStory(story), users };
  const restart = { kind: 'planned work', line: 'restart prod', approvalS: pick([0, 20, 120]) } as const;
  const reboot = { ...restart, line: 'reboot prod' };
  const fault = {
    kind: pick(['a stop ends the instances', 'an instance dies'] as const),
    member: `m${1 + random(story.size)}`,
  };
  const work = random(2) === 0 ? [pick([restart, reboot, { ...restart, fault }])] : [];
  return { ...story, users, actions: [...work, ...story.actions] };
}

/** Replaces the story's actions with a host update or a conditional reboot that meets a few faults. */
function createUpdateStory(story: Story): Story {
  const random = createRandom(`updates ${story.seed}`);
  const pick = <T>(values: readonly T[]): T => values[random(values.length)];
  const sometimes = <T>(values: readonly T[]): T | undefined => (random(3) === 0 ? pick(values) : undefined);
  const names = Array.from({ length: story.size }, (_, index) => `m${index + 1}`);
  const createHost = (): HostSetup => ({
    updates: pick([[], ['withoutReboot'], ['withoutReboot', 'leftOut'], ['library'], ['withoutReboot', 'kernel']]),
    isRebootRequired: random(4) === 0,
    nextApt: sometimes(['locked', 'boot-full', 'dkms', 'no-initrd']),
    siteChecks: sometimes(['pass', 'before-stop', 'after-start']),
  });
  const steps = (): number => 1 + random(4 * story.size);
  const line = pick(['update-hosts prod', 'update-hosts prod --security', 'reboot prod --needed']);
  const request = (): Action => ({ kind: 'request', line, steps: steps() });
  const fault = (kind: HostFault, member: string): Action => ({
    kind: 'fault',
    fault: kind,
    members: [member],
    waitS: pick([0, 5, 30, 90]),
  });
  const disturbances: readonly ((member: string) => readonly Action[])[] = [
    () => [{ kind: 'interruption', how: pick(INTERRUPTIONS) }],
    () => [{ kind: 'interruption', how: pick(INTERRUPTIONS) }],
    (member) => [fault(pick(['power loss', 'partition', 'ssh lost']), member), fault('return', member)],
    (member) => [fault(pick(['crash', 'hang', 'full disk']), member)],
    (member) => [fault(pick(['reboot required', 'staged file changed']), member)],
    () => [{ kind: 'abort' }, request()],
  ];
  const disturb = (): readonly Action[] => [
    ...pick(disturbances)(pick(names)),
    { kind: 'follow card', choice: 0, steps: steps() },
  ];
  return {
    ...story,
    neverReturning: [],
    hosts: Object.fromEntries(names.map((name) => [name, createHost()])),
    actions: [request(), ...Array.from({ length: 1 + random(4) }, disturb).flat()],
  };
}

/** Replaces the story's actions with a run that meets a bad update, and an operator who tries to get past it. */
function createBadUpdateStory(story: Story): Story {
  const random = createRandom(`bad update ${story.seed}`);
  const pick = <T>(values: readonly T[]): T => values[random(values.length)];
  const names = Array.from({ length: story.size }, (_, index) => `m${index + 1}`);
  const badUpdate: BadUpdate = {
    carrier: pick(['kernel', 'library']),
    harm: pick(HARMS),
    isInstalled: random(3) === 0,
  };
  const createHost = (): HostSetup => ({ updates: pick([[], ['withoutReboot']]), bootsOldKernel: random(6) === 0 });
  const steps = (): number => pick([Infinity, Infinity, 1 + random(12)]);
  const request = (line: string): Action => ({ kind: 'request', line, steps: steps() });
  const reboot = (line: string): Action => request(line);
  const first = badUpdate.isInstalled ? 'reboot prod --needed' : 'update-hosts prod';
  const retry = (): Action => ({ kind: 'follow card', choice: 0, steps: steps() });
  const goBack = (): Action => ({ kind: 'go back', how: pick(['removal', 'boot menu']) });
  const powerCycle = (member: string): readonly Action[] =>
    (['power loss', 'return'] as const).map((fault) => ({ kind: 'fault', fault, members: [member], waitS: 30 }));
  const reactions: readonly ((member: string) => readonly Action[])[] = [
    () => [retry()],
    () => [goBack(), retry()],
    () => [{ kind: 'abort' }, goBack(), reboot(first)],
    () => [{ kind: 'abort' }, { kind: 'follow status', usesShell: random(2) === 0, steps: steps() }],
    (member) => [
      { kind: 'abort' },
      reboot(pick([first, 'reboot prod', `reboot prod ${member}`, `update-hosts prod ${member}`])),
    ],
    (member) => [{ kind: 'abort' }, request(pick(['restart prod', `restore prod ${member}`]))],
    () => [{ kind: 'interruption', how: pick(INTERRUPTIONS) }, retry()],
  ];
  const byHand = badUpdate.isInstalled && random(4) === 0 ? powerCycle(pick(names)) : [];
  return {
    ...story,
    neverReturning: [],
    hosts: Object.fromEntries(names.map((name) => [name, createHost()])),
    badUpdate,
    keepsFirstInstances: story.seed % 2 === 0,
    actions: [
      ...byHand,
      reboot(first),
      ...Array.from({ length: 1 + random(3) }, () => pick(reactions)(pick(names))).flat(),
    ],
  };
}

/** Faults are correlated, as in a rack: most of them hit the same hosts. Each story uses only some kinds. */
export function createIdleStory(seed: number): Story {
  const genre: Genre = seed % 3 === 0 ? 'aftermath' : 'mixed';
  const random = createRandom(seed);
  const pick = <T>(values: readonly T[]): T => values[random(values.length)];
  const size = pick([3, 3, 5]);
  const names = Array.from({ length: size }, (_, index) => `m${index + 1}`);
  const rack = [...names];
  const majority = (size + 1) / 2;
  for (const count = genre === 'mixed' ? pick([1, majority, majority]) : majority; rack.length > count; )
    rack.splice(random(rack.length), 1);
  const others = names.filter((name) => !rack.includes(name));
  const faults = [pick(HOST_FAULTS), pick(HOST_FAULTS), 'power loss'] as const;
  const hosts = () => pick([rack, rack, [pick(rack)], [pick(names)]]);
  const steps = () => pick([Infinity, 1 + random(2 * size)]);
  const fault = (kind: HostFault, members = hosts()): Action => ({
    kind: 'fault',
    fault: kind,
    members,
    waitS: pick([0, 5, 30, 30, 90]),
  });
  const followStatus = (): Action => ({ kind: 'follow status', usesShell: random(3) === 0, steps: steps() });
  const weighted: readonly (readonly [number, () => Action])[] = [
    [3, () => fault(pick(faults))],
    [3, () => fault('return')],
    [2, () => ({ kind: 'write', member: pick(names) })],
    [1, () => ({ kind: 'wait', waitS: pick([30, 120]) })],
    [4, followStatus],
    [1, () => ({ kind: 'follow card', choice: random(6), steps: steps() })],
    [3, () => ({ kind: 'request', line: pick(REQUESTS).replace('MEMBER', pick(names)), steps: steps() })],
    [2, () => ({ kind: 'abort' })],
    [1, () => ({ kind: 'kill Lockstep' })],
  ];
  const makers = weighted.flatMap(([weight, make]) => Array.from({ length: weight }, () => make));
  const single = (): readonly Action[] => [pick(makers)()];
  const phrases: readonly (() => readonly Action[])[] = [
    single,
    single,
    () => [fault('return', rack), { kind: 'abort' }],
    () => [{ kind: 'abort' }, { kind: 'follow card', choice: random(6), steps: steps() }],
    () => [{ kind: 'request', line: pick(REQUESTS.slice(0, 3)).replace('MEMBER', pick(others)), steps: steps() }],
    () => [fault(pick(faults), pick([others, [pick(others)]]))],
    () => {
      const member = pick(others);
      const reboot = [fault('power loss', [member]), fault('return', [member])];
      return [{ kind: 'read status' }, ...pick([reboot, single()]), { kind: 'write', member }, { kind: 'paste late' }];
    },
  ];
  const outage: readonly HostFault[] =
    genre === 'mixed'
      ? pick([[], ['power loss'], ['power loss'], [faults[0]], faults.slice(0, 2)])
      : [pick(['power loss', 'power loss', 'partition'])];
  const opening = outage.length === 0 ? [] : [...outage.map((kind) => fault(kind, rack)), followStatus()];
  const snapSeries = pick(['5.0', '5.21', '5.21'] as const);
  // Three consecutive seeds have both genres.
  const series = Math.floor(seed / 3) % 3 === 1 ? 'incus' : snapSeries;
  return {
    seed,
    size,
    series,
    hasHealing: series !== '5.0' && random(3) === 0,
    watchEveryS: seed % 4 === 1 ? 30 : null,
    yieldsToOldLeader: random(2) === 0,
    neverReturning: pick([[], rack, names]),
    actions: [
      ...opening,
      ...(genre === 'mixed'
        ? Array.from({ length: 2 + random(8) }, single)
        : Array.from({ length: 2 + random(4) }, () => pick(phrases)())
      ).flat(),
    ],
  };
}

/** Leaves out every action without which the story still fails. */
export async function shortenStory(story: Story, fails: (story: Story) => Promise<boolean>): Promise<Story> {
  let shortest = story;
  for (const action of story.actions.toReversed()) {
    const shorter = { ...shortest, actions: shortest.actions.filter((one) => one !== action) };
    if (await fails(shorter)) shortest = shorter;
  }
  return shortest;
}

/** Returns an entry of `regressions.ts`. */
export function formatStory(story: Story, name: string, reaches: readonly string[]): string {
  const format = (value: unknown): string => inspect(value, { breakLength: Infinity, depth: null, compact: true });
  const { actions, ...settings } = story;
  const changed = Object.entries(settings).filter(([key, value]) => !isDeepStrictEqual(value, DEFAULT_SETTINGS[key]));
  return [
    '{',
    `  name: ${format(name)},`,
    `  reaches: ${format(reaches)},`,
    '  story: {',
    ...changed.map(([key, value]) => `    ${key}: ${format(value)},`),
    '    actions: [',
    ...actions.map((action) => `      ${format(action)},`),
    '    ],',
    '  },',
    '},',
  ].join('\n');
}
