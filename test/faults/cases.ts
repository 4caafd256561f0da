/** The faults, as data: in which recovery, at which failpoint, what happens, and what may come of it. */
import type { HoldPoint } from '../matrix/child.ts';
import type { World } from './world.ts';

export interface FaultCase {
  readonly name: string;
  readonly scenario: 'downgraded-all' | 'stale-while-serving';
  readonly strategy: 'patch-in-place' | 'stop-patch-start' | 'sql-live';
  /** The fault strikes while the run is held here. */
  readonly at: HoldPoint;
  /** Instead, it strikes once the step has reached its member, where it is held before its first line. */
  readonly isInFlight?: true;
  readonly strike: (world: World, run: PlanOf) => Promise<void> | void;
  /** The process that met the fault is killed after so many seconds, where it would wait for as long as its markers live. */
  readonly killAfterS?: number;
  /** Takes the fault away; what is not said here is mended before every case. */
  readonly undo?: (world: World, run: PlanOf) => Promise<void> | void;
  /** How the run may stand when the process that met the fault has ended. */
  readonly ends: readonly ('succeeded' | 'paused' | 'running' | 'failed')[];
  /** What the card of a run must name that paused or failed. */
  readonly says: RegExp;
  /** After the fault is gone and a person said "retry"; what failed is drafted and approved anew. */
  readonly then: readonly ('succeeded' | 'paused')[];
}

export interface PlanOf {
  /** Members that get a patch or a statement. */
  readonly writers: readonly string[];
  readonly members: readonly string[];
}

const BACK_UP = { failpoint: 'after-intent', step: 'back-up' } as const;
const WRITE = { failpoint: 'after-intent', step: 'write-patch' } as const;
const WRITTEN = { failpoint: 'after-outcome', step: 'write-patch' } as const;
/** The daemon alone: the monitors of instances run the same binary. */
const KILL = 'kill -KILL $(cat /var/snap/lxd/common/lxd.pid)';
const VERIFY = { failpoint: 'before-verify' } as const;

export const FAULTS: readonly FaultCase[] = [
  network('FIN while the patch is written', (world, { writers }) => each(writers, (name) => world.cable(name).fin())),
  network('RST while the patch is written', (world, { writers }) => each(writers, (name) => world.cable(name).rst())),
  {
    ...network('black hole while the patch is written', (world, { writers }) =>
      each(writers, (name) => world.cable(name).hole()),
    ),
    says: /m\d/,
  },
  {
    ...base('a slow line (0.3 s for every KiB)'),
    strike: (world, { members }) => each(members, (name) => world.cable(name).pinch(300)),
    at: BACK_UP,
  },
  {
    ...base('noise on standard error of every command'),
    at: BACK_UP,
    strike: (world, { members }) => greet(world, members, 'head -c 20000 /dev/urandom | base64 >&2'),
    undo: (world, { members }) => greet(world, members, null),
    ends: ['succeeded'],
  },
  {
    ...base('20 MB on standard output before every answer'),
    at: BACK_UP,
    strike: (world, { members }) => greet(world, members, 'head -c 15000000 /dev/urandom | base64'),
    undo: (world, { members }) => greet(world, members, null),
    ends: ['succeeded'],
  },
  {
    ...base('the host key changes in the middle'),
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
    ...base('sudo is withdrawn in the middle'),
    at: WRITE,
    strike: (world, { writers }) =>
      all(writers, (name) => world.lab.must(name, 'mv /etc/sudoers.d/ops /lab/state/ops')),
    undo: (world, { writers }) => all(writers, (name) => world.lab.must(name, 'mv /lab/state/ops /etc/sudoers.d/ops')),
    ends: ['paused'],
    says: /sudo/i,
  },
  {
    ...base('the disk is full at the backup'),
    at: BACK_UP,
    strike: (world, { members }) => all(members, (name) => fillUp(world, name)),
    undo: (world, { members }) => all(members, (name) => world.lab.must(name, 'rm -f /var/snap/filler*')),
    // Nothing was changed yet, so there is nothing to go on with.
    ends: ['failed'],
    says: /space|disk|room/i,
  },
  {
    ...base('the disk is full at the patch'),
    at: WRITE,
    strike: (world, { writers }) => all(writers, (name) => fillUp(world, name)),
    undo: (world, { writers }) => all(writers, (name) => world.lab.must(name, 'rm -f /var/snap/filler*')),
    ends: ['paused'],
    says: /space|disk|room/i,
  },
  ...[6, 60].map((seconds) =>
    ownTrouble(`the disk of Lockstep itself is full for ${seconds} s`, (world) => {
      world.fillData();
      setTimeout(() => world.makeRoom(), seconds * 1000);
    }),
  ),
  {
    ...ownTrouble('the disk of Lockstep itself is full for good, until somebody ends it and makes room', (world) =>
      world.fillData(),
    ),
    killAfterS: 60,
    undo: (world) => world.makeRoom(),
    ends: ['running'],
  },
  ...[1, 8, 60].map((seconds) =>
    ownTrouble(`another process locks Lockstep's database for ${seconds} s`, (world) => {
      const release = world.lockData();
      setTimeout(release, seconds * 1000);
    }),
  ),
  {
    ...base('a member loses its power between stop and start'),
    strategy: 'stop-patch-start',
    at: WRITE,
    strike: async ({ lab }) => lab.powerCycle('m2'),
    ends: ['paused'],
    says: /m2/,
    then: ['paused'],
  },
  {
    ...base('a cable is pulled during the verification'),
    at: VERIFY,
    strike: async ({ lab }) => lab.partition('m3'),
    undo: async ({ lab }) => lab.heal('m3'),
    ends: ['paused'],
    says: /m3/,
  },
  {
    ...base('the leader changes while the patch is consumed'),
    at: WRITTEN,
    strike: async ({ lab }, { members, writers }) => {
      for (const name of members.filter((member) => !writers.includes(member))) {
        await lab.sh(name, `${KILL}; sleep 1; ${KILL}`);
      }
    },
    ends: ['succeeded', 'paused'],
  },
  {
    ...base('the serving member is killed while the rows are written'),
    scenario: 'stale-while-serving',
    strategy: 'sql-live',
    at: { failpoint: 'after-intent', step: 'run-sql' },
    isInFlight: true,
    strike: async ({ lab }) => void (await lab.sh('m1', KILL)),
    ends: ['succeeded', 'paused'],
    then: ['succeeded', 'paused'],
  },
  {
    ...base('somebody starts LXD by hand in the middle'),
    strategy: 'stop-patch-start',
    at: WRITE,
    strike: async ({ lab }) => {
      await lab.must('m2', 'systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service');
    },
    ends: ['succeeded', 'paused'],
    then: ['succeeded', 'paused'],
  },
];

function base(name: string): FaultCase {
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

/** Right after every LXD was stopped, where a run that strands does the most harm. */
function ownTrouble(name: string, strike: FaultCase['strike']): FaultCase {
  return {
    ...base(name),
    strategy: 'stop-patch-start',
    at: { failpoint: 'before-intent', step: 'back-up' },
    strike,
    ends: ['succeeded'],
  };
}

function network(name: string, strike: FaultCase['strike']): FaultCase {
  return { ...base(name), isInFlight: true, strike };
}

/** To the last block: what is left after the bulk is filled by writing until it fails. */
async function fillUp({ lab }: World, name: string): Promise<void> {
  await lab.fillDisk(name, 4096);
  await lab.sh(
    name,
    'dd if=/dev/zero of=/var/snap/filler.rest bs=4k 2>/dev/null; dd if=/dev/zero of=/var/snap/filler.end bs=1 2>/dev/null',
  );
}

/** Runs on each of these members whenever somebody logs in; null takes it away. */
export async function greet({ lab }: World, members: readonly string[], command: string | null): Promise<void> {
  await all(members, (name) =>
    command === null
      ? lab.must(name, 'rm -f /lab/state/greeting')
      : lab.must(
          name,
          `printf '#!/bin/sh\\n%s\\n' '${command}' > /lab/state/greeting && chmod 755 /lab/state/greeting`,
        ),
  );
}

function each(names: readonly string[], act: (name: string) => void): void {
  for (const name of names) act(name);
}

async function all(names: readonly string[], act: (name: string) => Promise<unknown>): Promise<void> {
  await Promise.all(names.map(act));
}
