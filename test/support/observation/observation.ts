/**
 * Builds cluster observations for diagnosis and planner tests. A test specifies only what differs from a healthy
 * member. `buildObservation({members: […]})` gives each member a build, a daemon state and a row in the nodes table,
 * and derives the dependent facts (readiness, log, table) as LXD would produce them. `facts` overrides any of these.
 */
import { extractLogMessage } from '../../../src/lxd/parse/log-message.ts';
import { type ClusterName, requireClusterName, requireMemberName } from '../../../src/domain/common/ids.ts';
import type {
  ClusterObservation,
  LogFact,
  MemberObservation,
  NodeRow,
  NodesTable,
  Reachability,
} from '../../../src/domain/observation/observation.ts';
import { BUILDS } from './builds.ts';
import { buildMemberFacts } from './member-facts.ts';
import { memberAddressAt, type MemberSpec, type ObservationSpec } from './observation-spec.ts';

/** The timestamp of every test observation: 2026-11-23T04:40:00Z. */
export const NOW = Date.UTC(2026, 10, 23, 4, 40, 0);

/** Returns specs for m1, m2 and m3, with per-member overrides applied on top of `all`. */
export function threeMemberSpecs(
  all: Omit<MemberSpec, 'name'>,
  perMember: Readonly<Record<string, Omit<MemberSpec, 'name'>>> = {},
): readonly MemberSpec[] {
  return ['m1', 'm2', 'm3'].map((name) => ({ ...all, ...perMember[name], name }));
}

export function buildObservation(spec: ObservationSpec): ClusterObservation {
  const cluster: ClusterName = requireClusterName(spec.cluster ?? 'prod');
  const table = buildNodesTable(spec);
  const members = spec.members.map((member, index) => buildMemberObservation(spec, member, index, table));
  return {
    cluster,
    configured: members.map(({ member, host, port }) => ({ name: member, host, port })),
    startedAt: NOW - 2_000,
    endedAt: NOW,
    members,
  };
}

/** Builds a recognized log line written `ago` milliseconds before the observation. */
export function logLine(pattern: string, severity: string, text: string, ago = 3_000): LogFact {
  return { pattern, severity, at: NOW - ago, text, said: extractLogMessage(text), captures: [], source: 'lxd.log' };
}

export const UNREACHABLE: Reachability = { kind: 'unreachable', text: 'connect EHOSTUNREACH' };

function buildMemberObservation(
  spec: ObservationSpec,
  member: MemberSpec,
  index: number,
  table: NodesTable | null,
): MemberObservation {
  const reach: Reachability = member.reach ?? { kind: 'answered' };
  return {
    member: requireMemberName(member.name),
    host: `192.0.2.${index + 1}`,
    port: 22,
    reach,
    at: NOW,
    facts: reach.kind === 'answered' ? buildMemberFacts(spec, member, index, NOW, table) : null,
  };
}

function buildNodesTable(spec: ObservationSpec): NodesTable | null {
  if (spec.rows === null) return null;
  const rows = spec.members.flatMap((member, index) => {
    const override = spec.row?.[member.name];
    return override === null ? [] : [{ ...buildDefaultRow(spec, member, index), ...override }];
  });
  const live = spec.members.some(({ daemon, reach }) => reach === undefined && (daemon ?? 'serving') === 'serving');
  const source = spec.source ?? (live ? 'live' : 'disk');
  const databaseSchema = spec.databaseSchema ?? Math.max(...rows.map((row) => row.schema), 0);
  return { source, at: source === 'live' ? NOW : NOW - 3_600_000, rows, databaseSchema };
}

function buildDefaultRow(spec: ObservationSpec, member: MemberSpec, index: number): NodeRow {
  const build = BUILDS[member.build ?? '5.0.2'];
  const count = typeof spec.rows === 'number' ? spec.rows : spec.rows?.[member.name];
  return {
    id: index + 1,
    name: member.name,
    address: memberAddressAt(index),
    schema: build.schema,
    apiExtensions: count ?? build.extensions,
    heartbeatMs: NOW - 4_000,
    state: 'created',
  };
}

/** The lock of another installation, valid until 12:00 UTC on the day of the observation. */
export const FOREIGN_LOCK = {
  kind: 'held',
  installation: 'ops2-bb',
  run: 'r999zzz',
  by: 'slack:U01BOB',
  isOurs: false,
  until: Date.UTC(2026, 10, 23, 12),
  isOver: false,
} as const;

/** Lets every member's probe end this much later. */
export function withSlowProbe(observation: ClusterObservation, delayMs: number): ClusterObservation {
  return { ...observation, members: observation.members.map((one) => ({ ...one, at: one.at + delayMs })) };
}
