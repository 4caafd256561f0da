/** Setup functions that put the fake cluster into the states that the different recovery strategies handle. */
import type { FakeCluster } from './fake-cluster.ts';
import type { FakeMember } from './fake-lxd.ts';

type MemberOverrides = Partial<Pick<FakeMember, 'build' | 'daemon' | 'row' | 'dead' | 'held'>>;

function arrangeMembers(...overrides: readonly MemberOverrides[]): (cluster: FakeCluster) => void {
  return (cluster) => {
    for (const [index, override] of overrides.entries()) Object.assign(cluster.members[index]!, override);
  };
}

const LOOPING = { build: '5.21.2', daemon: 'crash-looping', row: 402 } as const;
const STOPPED = { ...LOOPING, daemon: 'stopped' } as const;
const ONLINE = { build: '5.21.2', daemon: 'serving', row: 387 } as const;
const AHEAD = { build: '5.21.3', daemon: 'serving', row: 402 } as const;
const WAITING = { ...AHEAD, daemon: 'waiting' } as const;

export const arrangeAllCrashLooping = arrangeMembers(LOOPING, LOOPING, LOOPING);
export const arrangeAllStopped = arrangeMembers(STOPPED, { ...STOPPED, held: false }, STOPPED);
/**
 * m1 is online with the older version. m2 and m3 were reverted, but their rows still record the newer API extension
 * count.
 */
export const arrangeTwoReverted = arrangeMembers(ONLINE, LOOPING, LOOPING);
/** Only m3 was downgraded. */
export const arrangeOneDowngraded = arrangeMembers(AHEAD, AHEAD, LOOPING);
/** m2 and m3 were upgraded and are waiting. m1 is online with the older version. */
export const arrangeTwoUpgraded = arrangeMembers(ONLINE, WAITING, WAITING);
/** All members are online with the newer version. Snap refreshes are not held on m2. */
export const arrangeAllUpgraded = arrangeMembers(AHEAD, { ...AHEAD, held: false }, AHEAD);
/** m3 is dead, and only its row records the newer API extension count. */
export const arrangeDeadMemberAhead = arrangeMembers(
  { ...LOOPING, row: 387 },
  { ...LOOPING, row: 387 },
  { ...STOPPED, dead: true },
);
/**
 * m3 was downgraded and the database was patched manually. All members are online, and every row records m3's lower API
 * extension count.
 */
export const arrangeManuallyPatched = arrangeMembers({ ...AHEAD, row: 387 }, { ...AHEAD, row: 387 }, ONLINE);
