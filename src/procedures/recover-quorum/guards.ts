/** The reasons against a quorum recovery, at planning and again before each of its stages. */
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { findHostLife } from '../../domain/maintenance/signs-of-life.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import { isListening, type MemberObservation, type RaftNode } from '../../domain/observation/observation.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import { guardDisk, guardStopScript } from '../shared/guard-health.ts';
import { guardHosts } from '../shared/guard-members.ts';
import { isSameBinary, type PlannerContext, type ReachedMember } from '../shared/planner-context.ts';
import { type Reason, refuseIf, refuseMembersIf } from '../shared/reasons.ts';
import { findRaftLog, findSource, listLogHolders, listNewest, selectSurvivors } from './survivors.ts';
import { isDeclaredDead, listLiving, isRewritten } from '../../domain/cluster/history.ts';
import { findVoters, getAddressHost, selectVoters, isRaftEntryOf, findRaftEntry } from '../../domain/cluster/raft.ts';
import { selectFence } from '../../domain/diagnosis/shared/fence.ts';
import { isErased } from '../../domain/diagnosis/diagnosis-context.ts';
import { guardStart } from '../shared/start.ts';
import { servesDatabase } from '../../domain/cluster/liveness.ts';
import { toSingleLine } from '../../domain/common/truncate.ts';

type Dead = readonly MemberName[];

/** Returns the reasons of the first group of guards that has any. Each group relies on those before it. */
export function findQuorumBlockers(context: PlannerContext, { members: dead }: OperationRequest): readonly Reason[] {
  const survivors = selectSurvivors(context, dead);
  return findFirstReasons(
    // A database that the dead members serve is no reason against the recovery. That they are running is.
    () =>
      guardDead(
        context,
        memberNames(context.members.filter(isDeclaredDead)).filter((one) => dead.includes(one)),
      ),
    () => guardLeaderless(survivors),
    () => guardSurvivingHosts(survivors),
    () => guardRaftNodes(context, survivors),
    () => guardDamage(survivors),
    () => [...guardMajority(context, survivors), ...guardDead(context, dead)],
    () => guardConnectionTests(survivors),
    () => guardStart(survivors, memberNames(survivors.reached)),
    () => guardSurvivors(survivors),
    () => guardSource(survivors),
  );
}

/**
 * Every gate requires that the dead are still dead. `no-leader` comes before the stop, and `source-is-newest` before the
 * rewrite, when the logs can no longer change.
 */
export function checkQuorumGate(
  context: PlannerContext,
  { check }: StageGate,
  { members: dead, details: { source } }: PlannedOperation<'recover-quorum'>,
): readonly Reason[] {
  const survivors = selectSurvivors(context, dead);
  const returned = guardDead(context, dead);
  if (returned.length > 0 || check === 'still-dead') return returned;
  if (check === 'no-leader') return guardLeaderless(survivors);
  return findFirstReasons(
    () => guardHosts(survivors),
    () => guardRaftNodes(context, survivors),
    () => guardConnectionTests(survivors),
    () => guardDamage(survivors),
    () => guardSource(survivors),
    () => guardIsNewest(survivors, source),
  );
}

function findFirstReasons(...guards: readonly (() => readonly Reason[])[]): readonly Reason[] {
  return guards.reduce<readonly Reason[]>((reasons, guard) => (reasons.length > 0 ? reasons : guard()), []);
}

function guardLeaderless({ reached }: PlannerContext): readonly Reason[] {
  return refuseMembersIf(reached, servesDatabase, 'quorum-not-lost', 'quorum-has-leader');
}

function guardSurvivingHosts(survivors: PlannerContext): readonly Reason[] {
  if (survivors.members.length === 0) return [{ code: 'no-survivor', says: { of: 'quorum-no-survivor' } }];
  return guardHosts(survivors).map(({ code, says }) =>
    says.of === 'unread' && says.why === 'member-unreachable'
      ? { code, says: { of: 'quorum-unnamed', members: says.members } }
      : { code, says },
  );
}

/** The survivors must agree on the raft members, except for their roles, and each of those must be configured. */
function guardRaftNodes({ members: configured }: PlannerContext, { reached }: PlannerContext): readonly Reason[] {
  const original = reached.filter((member) => !isRewritten(member));
  const tables = new Set(original.map(({ facts }) => formatRaftNodes(facts.raft ?? [])));
  const unconfigured = (original[0]?.facts.raft ?? [])
    .filter((node) => !configured.some((member) => isRaftEntryOf(member, node) || node.name === member.member))
    .map(({ name, address }) => toSingleLine(name || address));
  return findFirstReasons(
    () =>
      refuseMembersIf(
        reached,
        (member) => findRaftEntry(member) === null,
        'probe-incomplete',
        'quorum-raft-nodes-unread',
      ),
    () =>
      refuseIf(tables.size > 1 || reached.length - original.length > 1, 'inventory-mismatch', {
        of: 'quorum-raft-nodes-differ',
        members: memberNames(reached),
      }),
    () => refuseIf(unconfigured.length > 0, 'inventory-mismatch', { of: 'quorum-unconfigured', names: unconfigured }),
  );
}

/** Names are left out, because members learn them only from heartbeats. */
function formatRaftNodes(nodes: readonly RaftNode[]): string {
  return JSON.stringify(nodes.toSorted((a, b) => a.id - b.id).map(({ id, address }) => [id, getAddressHost(address)]));
}

/**
 * Refuses if the voters whose hosts respond are a majority, not counting fenced or erased ones. The roles are those that the
 * survivor with the newest log knows, because another may have missed a promotion.
 */
function guardMajority(context: PlannerContext, survivors: PlannerContext): readonly Reason[] {
  if (survivors.reached.some(isRewritten)) return [];
  const informed = findSource(survivors) ?? listLogHolders(survivors)[0] ?? survivors.reached[0];
  const voters = findVoters(informed === undefined ? [] : [informed], context.members.length);
  const isUsable = (name: MemberName): boolean =>
    memberNames(survivors.reached).includes(name) || guardSilence(listObserved(context), [name]).length > 0;
  const usable = listLiving(context.reached).filter((node) => isUsable(node.member) && !isErased(node));
  const reachable = selectVoters(voters, usable);
  const stopped = reachable.filter(({ phase }) => phase === 'stopped');
  return refuseIf(reachable.length >= voters.needed, 'quorum-not-lost', {
    of: 'quorum-restart-suffices',
    reachable: memberNames(reachable),
    voters: voters.total,
    restart: memberNames(stopped.length > 0 ? stopped : usable),
  });
}

function guardDead(context: PlannerContext, dead: Dead): readonly Reason[] {
  return dead.flatMap((member) =>
    findFirstReasons(
      () => guardSilence(listObserved(context), [member]),
      () => guardAddress(context, dead, member),
    ),
  );
}

function listObserved({ input, staleEntries }: PlannerContext): readonly MemberObservation[] {
  return [...input.observation.members, ...staleEntries];
}

/** Each of these hosts must be unreachable, or verifiably unable to start LXD. */
export function guardSilence(members: readonly MemberObservation[], names: Dead): readonly Reason[] {
  return members.flatMap((observed): readonly Reason[] => {
    const { member } = observed;
    const life = names.includes(member) ? findHostLife(observed) : null;
    return life === null
      ? []
      : [
          {
            code: 'member-not-dead',
            says: { of: 'quorum-host-answers', member, sign: life.kind, fence: selectFence(observed) },
          },
        ];
  });
}

/**
 * A survivor may reach a host that Lockstep cannot. A refused connection also shows that the host is up, and is accepted
 * only if the probe has found it fenced.
 */
function guardAddress({ members, reached }: PlannerContext, dead: Dead, name: MemberName): readonly Reason[] {
  const target = members.find(({ member }) => member === name);
  const isFenced = target !== undefined && target.facts !== null;
  const answers = reached
    .filter(({ member }) => !dead.includes(member))
    .flatMap(({ member: from, facts }) => (facts.connectivity?.peers ?? []).map((peer) => ({ from, ...peer })))
    .filter((peer) => peer.name === name || peer.address === target?.row?.address)
    .filter(({ result }) => isListening(result) || (result === 'refused' && !isFenced));
  return answers.slice(0, 1).map(({ from, address, result }) => ({
    code: 'member-not-dead',
    says: { of: 'quorum-address-answers', member: name, address, from, isListening: isListening(result) },
  }));
}

function guardConnectionTests({ reached }: PlannerContext): readonly Reason[] {
  return refuseMembersIf(
    reached.filter((member) => !isRewritten(member)),
    ({ facts }) => facts.connectivity?.peers?.some(({ result }) => result === 'unknown') ?? true,
    'probe-incomplete',
    'quorum-untested',
  );
}

function guardSurvivors(survivors: PlannerContext): readonly Reason[] {
  const { reached } = survivors;
  const members = memberNames(reached);
  const isSameBuild = reached.every((one) => reached.every((other) => one === other || isSameBinary(one, other)));
  return [
    ...refuseIf(listLogHolders(survivors).length === 0, 'no-survivor', { of: 'quorum-only-spares', members }),
    ...refuseIf(!isSameBuild, 'mixed-binaries', { of: 'quorum-builds-differ', members }),
    ...refuseMembersIf(reached, hasOtherRowId, 'inventory-mismatch', 'quorum-raft-ids-differ'),
    ...refuseMembersIf(
      reached,
      ({ facts }) => (facts.unitLoad?.service ?? 'loaded') !== 'loaded' || facts.unitLoad?.socket === 'masked',
      'strategy-not-available',
      'restart-unit-unusable',
    ),
    ...guardStopScript(reached.filter(({ phase }) => phase !== 'stopped')),
    ...refuseMembersIf(
      reached,
      ({ facts, installed }) =>
        facts.certificates?.serverFingerprint === undefined || (installed?.schema ?? null) === null,
      'probe-incomplete',
      'quorum-identity-unread',
    ),
    ...guardDisk(survivors),
    ...refuseMembersIf(reached, ({ facts }) => facts.instances === null, 'probe-incomplete', 'processes-unread'),
  ];
}

/** The new leader adds each member under the ID of its row, which must be the raft ID with which it starts. */
function hasOtherRowId(member: ReachedMember): boolean {
  return member.row !== null && member.row.id !== findRaftEntry(member)?.id;
}

/** A damaged log may be the newest one, so it cannot simply be overwritten. */
function guardDamage(survivors: PlannerContext): readonly Reason[] {
  return listLogHolders(survivors).flatMap(({ member, observation }): readonly Reason[] => {
    const log = findRaftLog(survivors, member);
    if (log?.kind !== 'damaged') return [];
    const { file, damage } = log;
    const fence = selectFence(observation);
    return [{ code: 'raft-damaged', says: { of: 'quorum-log-damaged', member, file, damage, fence } }];
  });
}

function guardSource(survivors: PlannerContext): readonly Reason[] {
  const holders = listLogHolders(survivors);
  const unread = holders.flatMap(({ member }): readonly Reason[] => {
    const log = findRaftLog(survivors, member);
    if (log !== null && log.kind !== 'unknown') return [];
    return [{ code: 'probe-incomplete', says: { of: 'quorum-log-unread', member, error: log?.text ?? null } }];
  });
  if (unread.length > 0) return unread;
  if (findSource(survivors) === null) {
    return [{ code: 'no-survivor', says: { of: 'quorum-logs-empty', members: memberNames(holders) } }];
  }
  return holders.filter(isRewritten).flatMap(({ member }) => guardIsNewest(survivors, member));
}

function guardIsNewest(survivors: PlannerContext, source: MemberName): readonly Reason[] {
  const newest = memberNames(listNewest(survivors));
  const [first = source] = newest;
  return refuseIf(!newest.includes(source), 'stale', {
    of: 'quorum-source-outdated',
    source,
    newest: first,
    isRewritten: survivors.reached.some((one) => one.member === source && isRewritten(one)),
  });
}
