/** Derives each member's condition from a diagnosis. Headlines, tables, the timeline and the metrics all start from it. */
import { type MemberName, memberNames } from '../common/ids.ts';
import type { FindingKind } from '../finding/finding-kinds.ts';
import type { DaemonPhase } from '../observation/observation.ts';
import { listDownHosts, listHalfUpgradedMembers, listMembersWithoutQuorum, listSlowHosts } from './health.ts';
import type { Diagnosis, MemberAssessment } from './types.ts';

/** The phase of the member's daemon, unless the findings say more. */
export type MemberCondition =
  | DaemonPhase
  /** The host responds, but Lockstep is not set up to read it. */
  | 'not-probed'
  | 'unreachable'
  /** Neither Lockstep nor the cluster gets an answer from the host. */
  | 'down'
  | 'slow'
  | 'frozen'
  | 'half-upgraded'
  /** The daemon runs, and cannot reach a majority of the voters. */
  | 'no-quorum'
  /** The daemon runs, and gets no answer from the database for another reason. */
  | 'no-database';

export interface MemberStateEntry {
  readonly member: MemberName;
  readonly condition: MemberCondition;
}

/** Findings about members that respond, but on which Lockstep is not set up to read the state of LXD. */
const SETUP_KINDS: readonly FindingKind[] = ['not-root', 'program-missing', 'program-refused'];

export function listMemberStates(diagnosis: Diagnosis): readonly MemberStateEntry[] {
  const listNamed = (...kinds: readonly FindingKind[]): readonly MemberName[] =>
    diagnosis.findings.flatMap(({ kind, members }) => (kinds.includes(kind) ? members : []));
  const notSetUp = listNamed(...SETUP_KINDS);
  const down = listDownHosts(diagnosis);
  const slow = memberNames(listSlowHosts(diagnosis));
  const frozen = listNamed('daemon-hung');
  const halfUpgraded = listHalfUpgradedMembers(diagnosis);
  const withoutQuorum = listMembersWithoutQuorum(diagnosis);
  const cutOff = listNamed('peer-unreachable');
  const findCondition = ({ member, reachable, phase, lacksDatabase }: MemberAssessment): MemberCondition => {
    if (!reachable && notSetUp.includes(member)) return 'not-probed';
    if (down.includes(member)) return 'down';
    if (slow.includes(member)) return 'slow';
    if (!reachable) return 'unreachable';
    if (frozen.includes(member)) return 'frozen';
    if (withoutQuorum.includes(member)) return 'no-quorum';
    if (lacksDatabase === true || (phase === 'waiting' && cutOff.includes(member))) return 'no-database';
    return halfUpgraded.includes(member) && phase === 'serving' ? 'half-upgraded' : phase;
  };
  return diagnosis.members.map((one) => ({ member: one.member, condition: findCondition(one) }));
}

/** Whether the member answers requests. */
export function isServing({ condition }: MemberStateEntry): boolean {
  return condition === 'serving' || condition === 'half-upgraded';
}

/** The conditions in which a member may serve requests, for all that Lockstep knows. */
const UNVERIFIED: ReadonlySet<MemberCondition> = new Set(['not-probed', 'unreachable', 'slow', 'unknown']);

export function isKnownToBeOut(state: MemberStateEntry): boolean {
  return !isServing(state) && !UNVERIFIED.has(state.condition);
}

/**
 * Whether no member serves requests. That is not known if the members that Lockstep cannot read could have a quorum
 * among themselves.
 */
export function isApiDown(diagnosis: Diagnosis, states: readonly MemberStateEntry[]): boolean {
  if (states.some(isServing)) return false;
  const hasNoQuorum = diagnosis.findings.some(
    ({ kind, says }) => kind === 'quorum-lost' && (says.of === 'apart' || says.unseen.length < says.needed),
  );
  return hasNoQuorum || states.every(isKnownToBeOut);
}
