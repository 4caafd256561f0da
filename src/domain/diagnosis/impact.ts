/** Decides which instances a diagnosis affects, in time linear in their number. */
import { fromProcessName, groupCopies, readPlacement, toProcessName } from '../cluster/instances.ts';
import type { FindingKind } from '../finding/finding-kinds.ts';
import {
  toInstanceGroup,
  type ImpactGroup,
  type InstanceGroup,
  type InstanceImpact,
} from '../message-params/impact.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import { listDownHosts } from './health.ts';
import type { Diagnosis, MemberAssessment } from './types.ts';
import { isDown } from '../cluster/liveness.ts';
import { getLastKnown, hasLiveRead, isLive } from '../cluster/freshness.ts';
import { memberNames } from '../common/ids.ts';
import { toSingleLine } from '../common/truncate.ts';

/** The daemons of these findings' members cannot serve requests, even if they report that they are ready. */
const UNUSABLE_KINDS: readonly FindingKind[] = [
  'quorum-lost',
  'database-silent',
  'daemon-hung',
  'daemon-stopping',
  'socket-missing',
  'member-unresponsive',
];

type Copies = ReturnType<typeof groupCopies>;

export function assessImpact(observation: ClusterObservation, diagnosis: Diagnosis): InstanceImpact {
  const copies = groupCopies(observation.members.filter(({ reach }) => reach.kind === 'answered'));
  const { locations } = readPlacement(observation.members.filter(({ member }) => member === diagnosis.rows?.member));
  const fates = new Map<string, Fate>(diagnosis.members.map((one) => [one.member, getFate(one, diagnosis)]));
  const groups = new Map<string, ImpactGroup>();

  for (const { name, member, isCertain } of listExpected(observation, diagnosis, locations)) {
    const fate = fates.get(member) ?? null;
    if (fate !== null && !copies.has(name)) groups.set(name, isCertain ? fate : 'unknown');
  }
  const leftStoppedOn = listMembers(diagnosis, 'instance-left-stopped');
  for (const { name } of observation.interrupted ?? []) {
    if (!copies.has(name) && leftStoppedOn.has(locations.get(name) ?? '')) groups.set(name, 'down');
  }
  const unusable = listMembers(diagnosis, ...UNUSABLE_KINDS);
  const reading = memberNames(observation.members.filter(hasLiveRead));
  const isCutOff = ({ member, isSilent }: MemberAssessment): boolean => isSilent === true && !reading.includes(member);
  const offline = new Set(memberNames(diagnosis.members.filter((one) => isDown(one) || isCutOff(one))));
  for (const [name, all] of copies) {
    if (all.some(({ member }) => offline.has(member) || unusable.has(member))) groups.set(name, 'unmanaged');
  }
  for (const name of listDuplicated(copies, diagnosis)) groups.set(name, 'duplicated');

  // If no member responds, the problem is more likely Lockstep's own connection.
  const lacksRecords = diagnosis.rows === null && diagnosis.members.some(({ reachable }) => reachable);
  const unlisted = lacksRecords ? [...listMembers(diagnosis, 'member-unreachable', 'declared-dead')] : [];
  const collect = (wanted: ImpactGroup): InstanceGroup =>
    toInstanceGroup([...groups].flatMap(([name, group]) => (group === wanted ? [toDisplayName(name)] : [])));
  return {
    down: collect('down'),
    unknown: collect('unknown'),
    duplicated: collect('duplicated'),
    unmanaged: collect('unmanaged'),
    ...(unlisted.length > 0 && { unlisted }),
  };
}

/** What it means if an instance that should run on a member runs on no host that was read. Null: nothing is wrong. */
type Fate = 'down' | 'unknown' | null;

function getFate(assessment: MemberAssessment, diagnosis: Diagnosis): Fate {
  const { member, reachable, instances, isSilent, row } = assessment;
  if (listDownHosts(diagnosis).includes(member) || listMembers(diagnosis, 'declared-dead').has(member)) return 'down';
  if (reachable) {
    if (!isDown(assessment) || instances === null) return null;
    if (row !== null && getLastKnown(row).state === 'evacuated') return isLive(diagnosis.rows) ? null : 'unknown';
    // A database dump on disk can list instances that have since been stopped on purpose or deleted, unless none runs.
    return isLive(diagnosis.rows) || instances === 0 ? 'down' : 'unknown';
  }
  const hasUnknownHeartbeat = diagnosis.findings.some(
    (one) =>
      one.kind === 'member-unreachable' &&
      one.members.includes(member) &&
      !one.says.heard.some((heartbeat) => heartbeat.member === member),
  );
  return isLive(diagnosis.rows) && isSilent !== true && !hasUnknownHeartbeat ? null : 'unknown';
}

interface ExpectedInstance {
  readonly name: string;
  readonly member: string;
  /** False if the instance may have been stopped on purpose. */
  readonly isCertain: boolean;
}

/**
 * Lists the instances that should run: those that LXD would start. The probe truncates that list, which is ordered by
 * member ID, so any recorded instance of the members from the cut onward may be one of them.
 */
function listExpected(
  { members }: ClusterObservation,
  { rows }: Diagnosis,
  locations: ReadonlyMap<string, string>,
): readonly ExpectedInstance[] {
  const autostart = members.find(({ member }) => member === rows?.member)?.facts?.autostart ?? null;
  const listed = autostart?.rows ?? [];
  const ids = new Map(rows?.rows.map(({ name, id }) => [name, id]));
  const cut = autostart?.more === false ? Number.POSITIVE_INFINITY : (ids.get(listed.at(-1)?.member ?? '') ?? 0);
  return [
    ...[...locations].flatMap(([name, member]) =>
      (ids.get(member) ?? 0) >= cut ? [{ name, member, isCertain: false }] : [],
    ),
    ...listed.map((row) => ({ name: toProcessName(row), member: row.member, isCertain: true })),
  ];
}

/** A finding names only the first copies. The rules do not look at a member that was declared dead and runs again. */
function listDuplicated(copies: Copies, diagnosis: Diagnosis): readonly string[] {
  const reported = diagnosis.findings.flatMap((one) => (one.kind === 'instance-duplicated' ? [one] : []));
  const named = new Set(reported.flatMap(({ says }) => says.copies.map(({ name }) => name)));
  const hosts = new Set<string>([
    ...reported.flatMap(({ says, members }) =>
      says.count > new Set(says.copies.map(({ name }) => name)).size ? members : [],
    ),
    ...listMembers(diagnosis, 'dead-member-running'),
  ]);
  return [...copies].flatMap(([name, all]) =>
    all.length > 1 && (named.has(toSingleLine(name)) || all.some(({ member }) => hosts.has(member))) ? [name] : [],
  );
}

function listMembers({ findings }: Diagnosis, ...kinds: readonly FindingKind[]): ReadonlySet<string> {
  return new Set(findings.flatMap(({ kind, members }) => (kinds.includes(kind) ? members : [])));
}

function toDisplayName(processName: string): string {
  const { project, name } = fromProcessName(toSingleLine(processName));
  return project === 'default' ? name : `${project}/${name}`;
}
