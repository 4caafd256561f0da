/**
 * Finds the storage pools or networks that an online daemon cannot offer. Where the probe did not measure one, the log
 * stands in, because LXD logs each failed retry.
 */
import { getMemberTime } from '../../cluster/freshness.ts';
import { servesDatabase } from '../../cluster/liveness.ts';
import { groupBy } from '../../common/group-by.ts';
import { type MemberName, memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { UnavailableResource } from '../../finding/shared-params.ts';
import type { LogFact, ResourceFacts } from '../../observation/observation.ts';
import type { LocalPool } from '../../observation/storage-facts.ts';
import { type DiagnosisContext, getDaemonAgeMs, type ReachableMember } from '../diagnosis-context.ts';
import { findDaemonStartTime, pickNewestLine } from '../facts/log-analysis.ts';
import { apiEvidence, getErrorText, logEvidence } from './rule-helpers.ts';
import { listPoolUsers } from './pool-state.ts';
import { listFailedPools } from './pools.ts';

export const POOLS = { kind: 'pool-unavailable', fact: 'pools', pattern: 'pool_unavailable' } as const;
export const NETWORKS = { kind: 'network-unavailable', fact: 'networks', pattern: 'network_unavailable' } as const;
type ResourceType = typeof POOLS | typeof NETWORKS;

/** LXD retries a minute after each round, and a round can run into several timeouts. */
const RETRY_MAX_AGE_MS = 5 * 60_000;

/** LXD retries every minute, so after this many attempts, waiting is no longer the answer. */
const LASTING_ATTEMPTS = 10;

interface Failure {
  readonly member: MemberName;
  readonly resource: UnavailableResource;
  /** The creation has not succeeded on this member. */
  readonly isPending: boolean;
  readonly attempts: number;
  readonly evidence: Evidence;
  /** Set for a local pool that has instances on the member. */
  readonly used?: LocalPool | undefined;
}

/** Each pool or network is in one finding, which it shares with those that fail in the same way on the same members. */
export function checkResources(context: DiagnosisContext, type: ResourceType): readonly Finding[] {
  // Without its database, LXD fails to load every pool and network.
  const online = context.reached.filter(servesDatabase);
  const errored = new Set(
    online
      .flatMap((node) => node.facts[type.fact] ?? [])
      .flatMap((one) => (one.state === 'errored' || one.hasFailed ? getResourceKey(one) : [])),
  );
  const failures = online.flatMap((node) => {
    const measured = node.facts[type.fact];
    return measured == null ? listLoggedFailures(node, type) : listMeasuredFailures(node, type, measured, errored);
  });
  const summaries = groupBy(failures, ({ resource }) => getResourceKey(resource)).map((all) => {
    const pending = all.filter(({ isPending }) => isPending);
    const affected = pending.length > 0 ? pending : all;
    const attempts = Math.max(...all.map((one) => one.attempts));
    return { affected, attempts, createdOn: memberNames(all.filter((one) => !affected.includes(one))) };
  });
  return groupBy(summaries, ({ affected, attempts }) =>
    [affected[0]?.resource.isErrored, attempts >= LASTING_ATTEMPTS, ...memberNames(affected)].join(),
  ).map((group) => {
    const { affected = [], createdOn = [], attempts = 0 } = group[0] ?? {};
    const isEverywhere = online.length > 1 && affected.length === online.length;
    const used = group.flatMap((one) => one.affected.flatMap((failure) => failure.used ?? []));
    const says = {
      resources: group.flatMap((one) => one.affected[0]?.resource ?? []),
      ...(createdOn.length > 0 && { createdOn }),
      ...(attempts >= LASTING_ATTEMPTS && { lasting: { attempts, isEverywhere } }),
      ...(used.length > 0 && { users: listPoolUsers(used) }),
    };
    const evidence = group.flatMap((one) => one.affected.map((failure) => failure.evidence));
    const subjects = group.flatMap((one) =>
      one.affected.map((failure) => ({
        member: failure.member,
        subject: getResourceKey(failure.resource),
        severity: failure.used === undefined ? ('warning' as const) : ('critical' as const),
      })),
    );
    return createFinding(
      { kind: type.kind, members: memberNames(affected), says },
      { severity: used.length > 0 ? 'critical' : 'warning', subjects, evidence },
    );
  });
}

export function getResourceKey({ project, name }: Pick<ResourceFacts, 'project' | 'name'>): string {
  return project === null || project === 'default' ? name : `${project}/${name}`;
}

/** A pending pool or network is still being defined, unless the cluster has recorded that its creation failed. */
function listMeasuredFailures(
  node: ReachableMember,
  { kind }: ResourceType,
  resources: readonly ResourceFacts[],
  errored: ReadonlySet<string>,
): readonly Failure[] {
  const warnings = (node.facts.warnings ?? []).filter(({ type }) => type === kind);
  const counts = new Map(
    warnings.map(({ project, entity, count }) => [getResourceKey({ project, name: entity ?? '' }), count]),
  );
  const isPool = kind === 'pool-unavailable';
  const reported = isPool ? listFailedPools(node.facts).map(({ pool }) => pool.name) : [];
  const usedPools = isPool ? (node.facts.poolSpace ?? []).filter(({ instanceCount }) => instanceCount > 0) : [];
  return resources
    .filter((one) => (one.state === 'unavailable' || errored.has(getResourceKey(one))) && !reported.includes(one.name))
    .map(({ name, project, state, error, driver, source, isOvn }) => ({
      member: node.member,
      resource: {
        name: toSingleLine(name),
        project: project === null ? null : toSingleLine(project),
        isErrored: state !== 'unavailable',
        said: error === null ? null : toSingleLine(error),
        driver: driver === undefined ? null : toSingleLine(driver),
        source: source === undefined ? null : toSingleLine(source),
        ...(isOvn && { isOvn }),
      },
      isPending: state === 'pending',
      // The count includes earlier failures, but a start of the daemon ends a series of retries.
      attempts: Math.min(
        counts.get(getResourceKey({ project, name })) ?? 0,
        Math.ceil((getDaemonAgeMs(node) ?? Infinity) / 60_000),
      ),
      evidence: apiEvidence(node, { shows: 'resource', name, state, text: error }),
      used: usedPools.find((pool) => pool.name === name),
    }));
}

function listLoggedFailures(node: ReachableMember, { pattern }: ResourceType): readonly Failure[] {
  const since = Math.max(
    getMemberTime(node.observation) - RETRY_MAX_AGE_MS,
    (findDaemonStartTime(node.facts) ?? 0) - 999,
  );
  const lines = node.facts.log.filter((line) => line.pattern === pattern && line.at !== null && line.at >= since);
  return groupBy(lines, ({ captures }) => captures.join('/')).flatMap((group) => {
    const line = pickNewestLine(group);
    if (line === null) return [];
    const { member } = node;
    return [
      { member, resource: toLoggedResource(line), isPending: false, attempts: 0, evidence: logEvidence(member, line) },
    ];
  });
}

function toLoggedResource(line: LogFact): UnavailableResource {
  const [name = '', project = ''] = line.captures.map(toSingleLine);
  return {
    name,
    project: project === '' ? null : project,
    isErrored: false,
    said: getErrorText(line),
    driver: null,
    source: null,
  };
}
