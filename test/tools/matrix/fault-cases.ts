/** The fault cases as data: the recovery, the failpoint, the injected fault and the acceptable outcomes. */
import type { HoldPoint } from './child.ts';
import type { ProxiedLab } from './proxied-lab.ts';

export interface FaultCase {
  readonly name: string;
  readonly scenario: 'downgraded-all' | 'stale-while-serving';
  readonly strategy: 'patch-in-place' | 'stop-patch-start' | 'sql-live';
  /** The fault is injected while the run is held at this failpoint. */
  readonly at: HoldPoint;
  /**
   * Inject the fault later instead: once the step has reached its member, but before the first line of its script runs.
   */
  readonly isInFlight?: true;
  readonly strike: (world: ProxiedLab, run: PlanMembers) => Promise<void> | void;
  /** Kill Lockstep after this many seconds. Used where it would otherwise wait until its lease expires. */
  readonly killAfterS?: number;
  /** Removes the fault. Anything that this does not undo is reset before the next case. */
  readonly undo?: (world: ProxiedLab, run: PlanMembers) => Promise<void> | void;
  /** Acceptable states of the run after the Lockstep process that hit the fault has exited. */
  readonly ends: readonly ('succeeded' | 'paused' | 'running' | 'failed')[];
  /** A pattern that the card must match if the run paused or failed. */
  readonly says: RegExp;
  /**
   * Acceptable states after the fault is removed and the run is retried. A failed run is planned and approved again.
   */
  readonly then: readonly ('succeeded' | 'paused')[];
}

export interface PlanMembers {
  /** Members that receive a patch file or a SQL statement. */
  readonly writers: readonly string[];
  readonly members: readonly string[];
}

const BACK_UP = { failpoint: 'after-intent', step: 'back-up' } as const;
const WRITE = { failpoint: 'after-intent', step: 'write-patch' } as const;
const WRITTEN = { failpoint: 'after-outcome', step: 'write-patch' } as const;
/** Kills the daemon by PID, because instance monitors run the same binary. */
const KILL = 'kill -KILL $(cat /var/snap/lxd/common/lxd.pid)';
const VERIFY = { failpoint: 'before-verify' } as const;

export const FAULTS: readonly FaultCase[] = [
  networkFault('FIN while the patch is written', (world, { writers }) =>
    forEachMember(writers, (name) => world.cable(name).fin()),
  ),
  networkFault('RST while the patch is written', (world, { writers }) =>
    forEachMember(writers, (name) => world.cable(name).rst()),
  ),
  {
    ...networkFault('black hole while the patch is written', (world, { writers }) =>
      forEachMember(writers, (name) => world.cable(name).hole()),
    ),
    says: /m\d/,
  },
  {
    ...baseCase('a slow connection (0.3 s for every KiB)'),
    strike: (world, { members }) => forEachMember(members, (name) => world.cable(name).pinch(300)),
    at: BACK_UP,
  },
  {
    ...baseCase('noise on standard error of every command'),
    at: BACK_UP,
    strike: (world, { members }) => setLoginHook(world, members, 'head -c 20000 /dev/urandom | base64 >&2'),
    undo: (world, { members }) => setLoginHook(world, members, null),
    ends: ['succeeded'],
  },
  {
    ...baseCase('20 MB on standard output before every answer'),
    at: BACK_UP,
    strike: (world, { members }) => setLoginHook(world, members, 'head -c 15000000 /dev/urandom | base64'),
    undo: (world, { members }) => setLoginHook(world, members, null),
    ends: ['succeeded'],
  },
  {
    ...baseCase('the host key changes during the run'),
    at: WRITE,
    strike: async (world, { writers }) => {
      for (const name of writers) {
        await world.lab.must(
          name,
          'cp /lab/state/hostkey /lab/state/was && cp /lab/state/hostkey.pub /lab/state/was.pub',
        );
        await world.lab.changeHostKey(name);
        world.cable(name).rst();
      }
    },
    undo: async (world, { writers }) => {
      for (const name of writers) {
        await world.lab.must(
          name,
          'cp /lab/state/was /lab/state/hostkey && cp /lab/state/was.pub /lab/state/hostkey.pub && labctl sshd-restart',
        );
      }
    },
    ends: ['paused'],
    says: /host key/i,
  },
  {
    ...baseCase('sudo is revoked during the run'),
    at: WRITE,
    strike: (world, { writers }) =>
      onAllMembers(writers, (name) => world.lab.must(name, 'mv /etc/sudoers.d/ops /lab/state/ops')),
    undo: (world, { writers }) =>
      onAllMembers(writers, (name) => world.lab.must(name, 'mv /lab/state/ops /etc/sudoers.d/ops')),
    ends: ['paused'],
    says: /sudo/i,
  },
  {
    ...baseCase('the disk is full at the backup'),
    at: BACK_UP,
    strike: (world, { members }) => onAllMembers(members, (name) => fillDiskCompletely(world, name)),
    undo: (world, { members }) => onAllMembers(members, (name) => world.lab.must(name, 'rm -f /var/snap/filler*')),
    // Nothing has been changed yet, so the run fails instead of pausing.
    ends: ['failed'],
    says: /space|disk/i,
  },
  {
    ...baseCase('the disk is full at the patch'),
    at: WRITE,
    strike: (world, { writers }) => onAllMembers(writers, (name) => fillDiskCompletely(world, name)),
    undo: (world, { writers }) => onAllMembers(writers, (name) => world.lab.must(name, 'rm -f /var/snap/filler*')),
    ends: ['paused'],
    says: /space|disk/i,
  },
  localFault('the disk of Lockstep itself is full for 60 s', (world) => {
    world.fillData();
    setTimeout(() => world.makeRoom(), 60_000);
  }),
  {
    ...localFault('the disk of Lockstep itself stays full until the process is killed and space is freed', (world) =>
      world.fillData(),
    ),
    killAfterS: 60,
    undo: (world) => world.makeRoom(),
    ends: ['running'],
  },
  localFault("another process locks Lockstep's database for 60 s", (world) => {
    setTimeout(world.lockData(), 60_000);
  }),
  {
    ...baseCase('a member loses its power between stop and start'),
    strategy: 'stop-patch-start',
    at: WRITE,
    strike: async ({ lab }) => lab.powerCycle('m2'),
    ends: ['paused'],
    says: /m2/,
    then: ['paused'],
  },
  {
    ...baseCase('a cable is pulled during the verification'),
    at: VERIFY,
    strike: async ({ lab }) => lab.partition('m3'),
    undo: async ({ lab }) => lab.heal('m3'),
    ends: ['paused'],
    says: /m3/,
  },
  {
    ...baseCase('the leader changes while the patch is consumed'),
    at: WRITTEN,
    strike: async ({ lab }, { members, writers }) => {
      for (const name of members.filter((member) => !writers.includes(member))) {
        await lab.sh(name, `${KILL}; sleep 1; ${KILL}`);
      }
    },
    ends: ['succeeded', 'paused'],
  },
  {
    ...baseCase('the online member is killed while the rows are written'),
    scenario: 'stale-while-serving',
    strategy: 'sql-live',
    at: { failpoint: 'after-intent', step: 'run-sql' },
    isInFlight: true,
    strike: async ({ lab }) => void (await lab.sh('m1', KILL)),
    ends: ['succeeded', 'paused'],
    then: ['succeeded', 'paused'],
  },
  {
    ...baseCase('an administrator starts LXD during the run'),
    strategy: 'stop-patch-start',
    at: WRITE,
    strike: async ({ lab }) => {
      await lab.must('m2', 'systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service');
    },
    ends: ['succeeded', 'paused'],
    then: ['succeeded', 'paused'],
  },
];

function baseCase(name: string): FaultCase {
  return {
    name,
    scenario: 'downgraded-all',
    strategy: 'patch-in-place',
    at: WRITE,
    strike: () => undefined,
    ends: ['succeeded', 'paused'],
    says: /./,
    then: ['succeeded'],
  };
}

/**
 * A fault on Lockstep's own host. It is injected right after LXD was stopped on all members, where an orphaned run does
 * the most harm.
 */
function localFault(name: string, strike: FaultCase['strike']): FaultCase {
  return {
    ...baseCase(name),
    strategy: 'stop-patch-start',
    at: { failpoint: 'before-intent', step: 'back-up' },
    strike,
    ends: ['succeeded'],
  };
}

function networkFault(name: string, strike: FaultCase['strike']): FaultCase {
  return { ...baseCase(name), isInFlight: true, strike };
}

/** Fills the disk completely: allocates most of the free space, then writes until a write fails. */
async function fillDiskCompletely({ lab }: ProxiedLab, name: string): Promise<void> {
  await lab.fillDisk(name, 4096);
  await lab.sh(
    name,
    'dd if=/dev/zero of=/var/snap/filler.rest bs=4k 2>/dev/null; dd if=/dev/zero of=/var/snap/filler.end bs=1 2>/dev/null',
  );
}

/** Installs a command that runs on every login to these members. Pass null to remove it. */
export async function setLoginHook(
  { lab }: ProxiedLab,
  members: readonly string[],
  command: string | null,
): Promise<void> {
  await onAllMembers(members, (name) =>
    command === null
      ? lab.must(name, 'rm -f /lab/state/greeting')
      : lab.must(
          name,
          `printf '#!/bin/sh\\n%s\\n' '${command}' > /lab/state/greeting && chmod 755 /lab/state/greeting`,
        ),
  );
}

function forEachMember(names: readonly string[], action: (name: string) => void): void {
  for (const name of names) action(name);
}

async function onAllMembers(names: readonly string[], action: (name: string) => Promise<unknown>): Promise<void> {
  await Promise.all(names.map(action));
}
