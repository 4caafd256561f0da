/** Derives each member's state from a diagnosis, once for both the headline and the member table of a card. */
import type { MemberState } from '../cluster/member-state.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import type { FindingKind } from '../finding/finding-kinds.ts';
import { listDownHosts, listHalfUpgradedMembers, listSlowHosts } from './health.ts';
import type { Diagnosis, MemberAssessment } from './types.ts';

export interface MemberStateEntry {
  readonly member: string;
  readonly state: MemberState;
  /** Whether the host of an unreachable member is down. */
  readonly isDown?: boolean;
  readonly isSlow?: boolean;
}

/** What the findings say about a member, beyond the phase of its daemon. */
export type MemberCondition = 'not-probed' | 'down' | 'slow' | 'frozen' | 'half-upgraded' | 'no-quorum' | 'no-database';

export interface DiagnosedMemberState extends MemberStateEntry {
  readonly condition: MemberCondition | null;
}

/** Findings about members that respond, but on which Lockstep is not set up to read the state of LXD. */
export const SETUP_KINDS: readonly FindingKind[] = ['not-root', 'program-missing', 'program-refused'];

export function listMemberStates(diagnosis: Diagnosis): readonly DiagnosedMemberState[] {
  const listNamed = (...kinds: readonly FindingKind[]): readonly MemberName[] =>
    diagnosis.findings.flatMap(({ kind, members }) => (kinds.includes(kind) ? members : []));
  const notSetUp = listNamed(...SETUP_KINDS);
  const down = listDownHosts(diagnosis);
  const slow = memberNames(listSlowHosts(diagnosis));
  const frozen = listNamed('daemon-hung');
  const halfUpgraded = listHalfUpgradedMembers(diagnosis);
  const leaderless = listNamed('quorum-lost');
  const findCondition = ({ member, reachable, phase, lacksDatabase }: MemberAssessment): MemberCondition | null => {
    if (!reachable && notSetUp.includes(member)) return 'not-probed';
    if (down.includes(member)) return 'down';
    if (slow.includes(member)) return 'slow';
    if (frozen.includes(member)) return 'frozen';
    if (halfUpgraded.includes(member)) return 'half-upgraded';
    if (phase === 'serving' && leaderless.includes(member)) return 'no-quorum';
    return lacksDatabase === true ? 'no-database' : null;
  };
  return diagnosis.members.map((node) => ({
    member: node.member,
    state: node.reachable ? node.phase : 'unreachable',
    isDown: down.includes(node.member),
    isSlow: slow.includes(node.member),
    condition: findCondition(node),
  }));
}
