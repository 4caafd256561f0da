/** Parses the output of the member command `removal-facts`. One malformed entry makes the whole answer an error. */
import { err, ok } from '../../domain/common/result.ts';
import type { Reading } from '../../domain/observation/maintenance-facts.ts';
import {
  MAX_MEMBER_RECORDS,
  type MemberRecord,
  RECORD_KINDS,
  type RemovalFacts,
  type StrandedInstance,
} from '../../domain/observation/removal-facts.ts';
import { clipText, decodeText } from './bytes.ts';
import type { ProbeParts } from './part.ts';
import { normalizeAddress } from '../../domain/observation/cluster-address.ts';
import { REMOVAL_READ_ERRORS } from '../../messages/probe-errors.ts';

const HEX = '(?:[0-9A-F]{2})*';
const ENTRY = new RegExp(
  `^(?:${[
    String.raw`row(?::\d+){3}:${HEX}:\S*`,
    String.raw`port:(?:answers|refused|silent|unknown):\S*`,
    String.raw`record:(?:${RECORD_KINDS.join('|')}):\d+(?::${HEX}){3}`,
    String.raw`instance(?::\d+){4}(?::${HEX}){2}(?::\d+)?`,
    String.raw`member:${HEX}(?::\d+){3}(?::${HEX}){2}`,
    String.raw`microcloud:\d+`,
  ].join('|')})$`,
);
const PORT_STATES = ['answers', 'refused', 'silent'] as const;

type Fields = readonly string[];

export function parseRemovalFacts(parts: ProbeParts): Reading<RemovalFacts> {
  if (parts.has('not-online')) return err(REMOVAL_READ_ERRORS.notOnline());
  const part = parts.get('removal');
  if (part?.code !== 0) {
    return err(clipText(decodeText(parts.get('error')?.bytes ?? new Uint8Array())) || REMOVAL_READ_ERRORS.noAnswer());
  }
  const lines = new TextDecoder().decode(part.bytes).trimEnd().split('\n');
  // The last entry shows that the answer is complete.
  if (!lines.every((line) => ENTRY.test(line)) || !lines.at(-1)?.startsWith('microcloud:')) {
    return err(REMOVAL_READ_ERRORS.malformed());
  }
  const select = (kind: string): readonly Fields[] =>
    lines.filter((line) => line.startsWith(`${kind}:`)).map((line) => line.split(':').slice(1));
  const records = select('record').flatMap(parseRecord);
  const owners = new Map(records.filter(({ kind }) => kind === 'instance').map((one) => [one.instance, one]));
  const instances = select('instance').flatMap((fields) => parseInstance(fields, owners));
  // The two lists come from separate queries.
  const isConsistent = instances.length === owners.size && instances.length === select('instance').length;
  if (!isConsistent && records.length <= MAX_MEMBER_RECORDS) return err(REMOVAL_READ_ERRORS.changed());
  const [row] = select('row').map(([id, age, threshold]) => ({
    id: Number(id),
    heartbeatAgeS: Number(age),
    offlineThresholdS: Number(threshold),
  }));
  return ok({
    row: row ?? null,
    ports: select('port').map(([state, ...address]) => ({
      address: normalizeAddress(clipText(address.join(':'))),
      recordedAs: clipText(address.join(':')),
      state: PORT_STATES.find((known) => known === state) ?? 'unknown',
    })),
    records,
    instances,
    members: select('member').map(parseMember),
    isMicroCloud: lines.at(-1) !== 'microcloud:0',
  });
}

function parseRecord(fields: Fields): readonly MemberRecord[] {
  const [kindText, owner, project, place, name] = fields;
  return RECORD_KINDS.filter((kind) => kind === kindText).map((kind) => ({
    kind,
    instance: Number(owner) || null,
    project: decodeHex(project),
    place: decodeHex(place),
    name: decodeHex(name),
    entry: ['record', ...fields].join(':'),
  }));
}

function parseInstance(fields: Fields, owners: ReadonlyMap<number | null, MemberRecord>): readonly StrandedInstance[] {
  const [id, architecture, power, volume, driver, groups, type] = fields;
  const record = owners.get(Number(id));
  if (record === undefined) return [];
  return [
    {
      id: Number(id),
      project: record.project,
      name: record.name,
      architecture: Number(architecture),
      isVm: type === '1',
      wasRunning: power === '1',
      usesLocalVolume: volume === '1',
      sharedDriver: decodeHex(driver) || null,
      allowedGroups: groups === '' ? null : decodeList(groups),
    },
  ];
}

function parseMember([name, age, architecture, instances, scheduler, groups]: Fields): RemovalFacts['members'][number] {
  return {
    name: decodeHex(name),
    heartbeatAgeS: Number(age),
    architecture: Number(architecture),
    instances: Number(instances),
    scheduler: decodeHex(scheduler),
    groups: decodeList(groups),
  };
}

function decodeHex(hex: string | undefined): string {
  return clipText(Buffer.from(hex ?? '', 'hex').toString());
}

function decodeList(hex: string | undefined): readonly string[] {
  return Buffer.from(hex ?? '', 'hex')
    .toString()
    .split(',')
    .flatMap((item) => item.trim() || []);
}
