/** Builds what the members of a cluster report about the dead m3, in the format of `removal-facts`. */
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type { MaintenanceObservation, Reading } from '../../../src/domain/observation/maintenance-facts.ts';
import type { RecordKind, RemovalFacts } from '../../../src/domain/observation/removal-facts.ts';
import { parseRemovalFacts } from '../../../src/lxd/parse/removal.ts';

export function hex(text: string): string {
  return Buffer.from(text).toString('hex').toUpperCase();
}

export function recordEntry(
  kind: RecordKind,
  name: string,
  { owner = 0, project = 'default', place = '' } = {},
): string {
  return `record:${kind}:${owner}:${hex(project)}:${hex(place)}:${hex(name)}`;
}

/** By default a running instance on Ceph. */
export function instanceEntries(
  id: number,
  name: string,
  { driver = 'ceph', power = 1, volume = 0, architecture = 2, groups = '', project = 'default', type = 0 } = {},
): readonly string[] {
  return [
    recordEntry('instance', name, { owner: id, project }),
    `instance:${id}:${architecture}:${power}:${volume}:${hex(driver)}:${hex(groups)}:${type}`,
  ];
}

export function memberEntry(
  name: string,
  { ageS = 3, instances = 0, scheduler = '', groups = 'default' } = {},
): string {
  return `member:${hex(name)}:${ageS}:2:${instances}:${hex(scheduler)}:${hex(groups)}`;
}

export interface RemovalSpec {
  /** The age of m3's heartbeat. Null if it has no row. */
  readonly ageS?: number | null;
  readonly port?: string;
  readonly entries?: readonly string[];
  readonly members?: readonly string[];
  readonly microcloud?: number;
}

export function parseRemovalText(text: string): Reading<RemovalFacts> {
  return parseRemovalFacts(new Map([['removal', { code: 0, bytes: Buffer.from(text) }]]));
}

export function buildRemovalFacts(spec: RemovalSpec = {}): Reading<RemovalFacts> {
  const { ageS = 7200, port = 'silent', entries = [], microcloud = 0 } = spec;
  const lines = [
    ...(ageS === null ? [] : [`row:3:${ageS}:20:${hex('m3')}:10.0.0.3:8443`]),
    `port:${port}:10.0.0.3:8443`,
    ...entries.toSorted(),
    ...(spec.members ?? [memberEntry('m1'), memberEntry('m2'), memberEntry('m3', { ageS: 7200 })]),
    `microcloud:${microcloud}`,
  ];
  return parseRemovalText(`${lines.join('\n')}\n`);
}

/** Builds the answers of m1 and m2, which agree unless `ofM2` is given. */
export function buildRemovalAnswers(spec: RemovalSpec = {}, ofM2 = buildRemovalFacts(spec)): MaintenanceObservation {
  return [
    { member: requireMemberName('m1'), removal: buildRemovalFacts(spec) },
    { member: requireMemberName('m2'), removal: ofM2 },
  ];
}
