/**
 * Rules for what an online member offers to its instances: storage pools and networks, and LXD's own warnings. Where
 * the probe did not measure a pool or network, the log stands in, because LXD logs each failed retry.
 */
import { type Evidence, type Finding, createFinding } from '../../finding/finding.ts';
import type { UnavailableResource } from '../../message-params/finding-params.ts';
import type { LogFact, LxdWarning, ResourceFacts } from '../../observation/observation.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { findDaemonStartTime, pickNewestLine } from '../facts/log-analysis.ts';
import { apiEvidence, getErrorText, logEvidence } from '../rule-helpers.ts';
import { servesDatabase } from '../../cluster/liveness.ts';
import { getMemberTime } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { groupBy } from '../../common/group-by.ts';

export function resourceRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkResources(context, POOLS), ...checkResources(context, NETWORKS), ...checkWarnings(context)];
}

const POOLS = { kind: 'pool-unavailable', fact: 'pools', pattern: 'pool_unavailable' } as const;
const NETWORKS = { kind: 'network-unavailable', fact: 'networks', pattern: 'network_unavailable' } as const;
type ResourceType = typeof POOLS | typeof NETWORKS;

/** LXD retries a minute after each round, and a round can run into several timeouts. */
const RETRY_MAX_AGE_MS = 5 * 60_000;

interface Failure {
  readonly resource: UnavailableResource;
  readonly evidence: Evidence;
}

function checkResources(context: DiagnosisContext, type: ResourceType): readonly Finding[] {
  // Without its database, LXD fails to load every pool and network.
  const online = context.reached.filter(servesDatabase);
  const affected = online.flatMap((node) => {
    const measured = node.facts[type.fact];
    const failures = measured == null ? listLoggedFailures(node, type) : listMeasuredFailures(node, measured);
    return failures.length === 0 ? [] : [{ ...node, failures }];
  });
  const getKey = ({ resource }: Failure): string => `${resource.project}/${resource.name}`;
  return groupBy(affected, ({ failures }) => failures.map(getKey).toSorted().join(' ')).map((group) =>
    createFinding(
      {
        kind: type.kind,
        members: memberNames(group),
        says: { resources: (group[0]?.failures ?? []).map(({ resource }) => resource) },
      },
      {
        severity: 'warning',
        evidence: group.flatMap(({ failures }) => failures.map(({ evidence }) => evidence)),
      },
    ),
  );
}

/** A pending pool or network is still being defined, and nothing can use it yet. */
function listMeasuredFailures(node: ReachableMember, resources: readonly ResourceFacts[]): readonly Failure[] {
  return resources
    .filter(({ state }) => state === 'unavailable' || state === 'errored')
    .map(({ name, project, state, error, driver, source }) => ({
      resource: {
        name: toSingleLine(name),
        project: project === null ? null : toSingleLine(project),
        isErrored: state === 'errored',
        said: error === null ? null : toSingleLine(error),
        driver: driver === undefined ? null : toSingleLine(driver),
        source: source === undefined ? null : toSingleLine(source),
      },
      evidence: apiEvidence(node, { shows: 'resource', name, state, text: error }),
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
    return line === null ? [] : [{ resource: toLoggedResource(line), evidence: logEvidence(node.member, line) }];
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

/**
 * The warnings that report a fault which no check measures. The others are either measured, such as an offline member,
 * or describe what the host lacks, such as support for virtual machines.
 */
const REPORTED_WARNINGS = ['autostart-failed', 'certificate-update-failed'] as const;

function checkWarnings(context: DiagnosisContext): readonly Finding[] {
  return REPORTED_WARNINGS.flatMap((type) => {
    const raised = context.reached.flatMap((node) =>
      (node.facts.warnings ?? [])
        .filter((warning) => warning.type === type && !warning.isAcknowledged && !hasStartedSince(node, warning))
        .map((warning) => ({ node, warning })),
    );
    const [first] = raised;
    if (first === undefined) return [];
    return createFinding(
      {
        kind: 'lxd-warning',
        members: [...new Set(raised.map(({ node }) => node.member))],
        says: {
          type,
          entities: [...new Set(raised.flatMap(({ warning }) => warning.entity ?? []))].map(toSingleLine),
          said: toSingleLine(first.warning.message),
        },
      },
      {
        severity: 'warning',
        evidence: raised.map(({ node, warning }) => apiEvidence(node, { shows: 'quote', text: warning.message })),
      },
    );
  });
}

/** LXD keeps the warning about a failed autostart after the instance was started manually. */
function hasStartedSince({ facts }: ReachableMember, { type, entity, project }: LxdWarning): boolean {
  const isRunning = facts.instances?.running.some(({ name }) => name === entity || name === `${project}_${entity}`);
  return type === 'autostart-failed' && isRunning === true;
}
