/** The members of a cluster: names, hosts, ports, and that none of them stands twice. */
import type { Member } from '../domain/facts/cluster.ts';
import { MEMBER_NAME_PATTERN, requireMemberName } from '../domain/base/ids.ts';
import { checked } from './checked.ts';
import { parseHost } from './values.ts';
import { CLUSTER_FAULTS, type Second } from '../words/configuration/clusters.ts';
import { report, warn, type Reading } from './yaml-document.ts';
import { type Field, readFields, readInteger, readList, readText } from './yaml-fields.ts';

const SHAPE = { required: ['name', 'host'], optional: ['port'] };

export function readMembers(reading: Reading, field: Field): readonly Member[] {
  const items = readList(reading, field);
  if (items === null) return [];
  if (items.length === 0) {
    report(reading, field.line, field.where, CLUSTER_FAULTS.noMember());
  }
  const seen = new Map<string, number>();
  const members: Member[] = [];
  for (const item of items) {
    const member = readMember(reading, item);
    if (member === null) continue;
    const { name, host, port } = member;
    refuseSecond(reading, item, seen, { of: 'name', name });
    refuseSecond(reading, item, seen, { of: 'host', host: host.toLowerCase().replace(/\.$/, ''), port });
    members.push(member);
  }
  return members;
}

function readMember(reading: Reading, item: Field): Member | null {
  const fields = readFields(reading, item, SHAPE);
  if (fields === null) return null;
  const name = readName(reading, fields.get('name'));
  const hostField = fields.get('host');
  const host = checked(reading, hostField, parseHost);
  if (hostField !== undefined && host !== null && /^\d+(?:\.\d+){0,2}$/.test(host)) {
    warn(reading, hostField.line, hostField.where, CLUSTER_FAULTS.shortAddress(host));
  }
  const portField = fields.get('port');
  const port = portField === undefined ? 22 : readInteger(reading, portField, { least: 1, most: 65_535 });
  return name === null || host === null || port === null ? null : { name, host, port };
}

function readName(reading: Reading, field: Field | undefined): Member['name'] | null {
  const text = field === undefined ? null : readText(reading, field);
  if (field === undefined || text === null) return null;
  if (MEMBER_NAME_PATTERN.test(text)) {
    if (/\s/.test(text)) warn(reading, field.line, field.where, CLUSTER_FAULTS.blankInName(text));
    return requireMemberName(text);
  }
  report(reading, field.line, field.where, CLUSTER_FAULTS.memberName(text));
  return null;
}

function refuseSecond(reading: Reading, item: Field, seen: Map<string, number>, second: Second): void {
  const key = JSON.stringify(second);
  const before = seen.get(key);
  if (before === undefined) seen.set(key, item.line);
  else report(reading, item.line, item.where, CLUSTER_FAULTS.secondMember(second, before));
}
