/**
 * What a schema does not say of `clusters.yaml`: how its values go together, the files that they name, and warnings. Each rule looks at
 * the values that can be read, whatever is wrong beside them, so that all problems are told at once.
 */
import { CLUSTER_NAME_PATTERN } from '../domain/common/ids.ts';
import { CHATS, limitMentions, MAX_MENTIONS } from '../domain/policy/person.ts';
import { CLUSTER_FAULTS, type Second } from '../messages/configuration/clusters.ts';
import { FILE_FAULTS } from '../messages/configuration/files.ts';
import { emptyKey } from '../messages/configuration/yaml.ts';
import {
  type Folders,
  HOST,
  IDENTITY,
  MEMBER_NAME,
  pathSchema,
  PORT,
  PRINCIPAL,
  REQUIRED_APPROVALS,
  WEEKDAY,
} from './clusters-schema.ts';
import type { ConfigFiles } from './files.ts';
import { findKeyProblem } from './key-file.ts';
import { isOnePerson } from './values.ts';
import { report, reportAbsence, warn, type Reading } from './yaml-document.ts';
import { type Field, findField } from './yaml-fields.ts';
import { FLAG, valueOf, itemsOf } from './yaml-schema.ts';

export interface Surroundings extends Folders {
  readonly files: ConfigFiles;
  /** SSH_AUTH_SOCK, or null. */
  readonly agentSocket: string | null;
}

/**
 * Keys of a cluster, and keys within them, that restrict or address somebody. With its lines commented out, such a key must not become
 * the opposite of what it said.
 */
const NEVER_EMPTY: Readonly<Record<string, readonly string[]>> = {
  channels: CHATS,
  notify: [],
  roles: ['viewers'],
  guests: [],
  approvals: ['required', 'console'],
  changeWindow: ['days', 'timezone'],
};

export function checkRules(reading: Reading, top: Field, around: Surroundings): void {
  refuseEmpty(reading, top, ['people']);
  checkPeople(reading, findField(top, 'people'));
  const clusters = findField(top, 'clusters');
  if (!(clusters?.value instanceof Map)) return;
  if (clusters.keys.size === 0) report(reading, clusters.line, clusters.where, CLUSTER_FAULTS.none());
  for (const [name, cluster] of clusters.keys) {
    if (!CLUSTER_NAME_PATTERN.test(name)) report(reading, cluster.line, cluster.where, CLUSTER_FAULTS.name(name));
    refuseEmpty(reading, cluster, Object.keys(NEVER_EMPTY));
    for (const [key, within] of Object.entries(NEVER_EMPTY)) refuseEmpty(reading, findField(cluster, key), within);
    checkMembers(reading, findField(cluster, 'members'));
    checkLogin(reading, findField(cluster, 'ssh'), around);
    checkKnownHosts(reading, findField(cluster, 'ssh', 'knownHosts'), around);
    warnOfEverybody(reading, cluster);
    warnOfUnmentioned(reading, findField(cluster, 'notify'));
    checkApprovers(reading, cluster);
    checkDays(reading, findField(cluster, 'changeWindow'));
  }
}

function refuseEmpty(reading: Reading, field: Field | undefined, keys: readonly string[] | 'identities'): void {
  const isIdentity = keys === 'identities';
  for (const { key, line, where, hasComment } of field?.emptyKeys ?? []) {
    if (isIdentity || keys.includes(key)) report(reading, line, where, emptyKey(key, { isIdentity, hasComment }));
  }
}

function checkPeople(reading: Reading, people: Field | undefined): void {
  refuseEmpty(reading, people, 'identities');
  const owners = new Map<string, string>();
  for (const [name, entry] of people?.keys ?? []) {
    for (const principal of itemsOf(entry, IDENTITY)) {
      const owner = owners.get(principal);
      if (owner !== undefined) report(reading, entry.line, entry.where, CLUSTER_FAULTS.identityTwice(principal, owner));
      owners.set(principal, name);
    }
  }
}

function checkMembers(reading: Reading, members: Field | undefined): void {
  if (!Array.isArray(members?.value)) return;
  if (members.items.length === 0) report(reading, members.line, members.where, CLUSTER_FAULTS.noMember());
  const seen = new Map<string, number>();
  for (const member of members.items) {
    warnOfSlips(reading, member);
    for (const second of uniqueOf(member)) {
      const before = seen.get(JSON.stringify(second));
      if (before === undefined) seen.set(JSON.stringify(second), member.line);
      else report(reading, member.line, member.where, CLUSTER_FAULTS.secondMember(second, before));
    }
  }
}

/** What no second member may have. */
function uniqueOf(member: Field): readonly Second[] {
  const name = valueOf(findField(member, 'name'), MEMBER_NAME);
  const host = valueOf(findField(member, 'host'), HOST);
  const port = valueOf(findField(member, 'port'), PORT);
  if (name === undefined || host === undefined || port === undefined) return [];
  return [
    { of: 'name', name },
    { of: 'host', host: host.toLowerCase().replace(/\.$/, ''), port },
  ];
}

function warnOfSlips(reading: Reading, member: Field): void {
  for (const [key, field] of member.keys) {
    const name = key === 'name' ? (valueOf(field, MEMBER_NAME) ?? '') : '';
    if (/\s/.test(name)) warn(reading, field.line, field.where, CLUSTER_FAULTS.blankInName(name));
    const host = key === 'host' ? (valueOf(field, HOST) ?? '') : '';
    if (/^\d+(?:\.\d+){0,2}$/.test(host)) warn(reading, field.line, field.where, CLUSTER_FAULTS.shortAddress(host));
  }
}

function checkLogin(reading: Reading, ssh: Field | undefined, around: Surroundings): void {
  if (!(ssh?.value instanceof Map)) return;
  const key = findField(ssh, 'key');
  const agent = findField(ssh, 'agent');
  const usesAgent = agent !== undefined && valueOf(agent, FLAG) === true;
  if (usesAgent && around.agentSocket === null) report(reading, agent.line, agent.where, FILE_FAULTS.noAgent());
  if (key === undefined) {
    if (!usesAgent) reportAbsence(reading, ssh.line, ssh.where, FILE_FAULTS.noLogin());
    return;
  }
  const path = valueOf(key, pathSchema(around));
  const problem = path === undefined ? undefined : findKeyProblem(around.files, path);
  if (problem !== undefined) report(reading, key.line, key.where, problem);
}

/** One that isn't there yet is a warning only: `lockstep trust` makes it. */
function checkKnownHosts(reading: Reading, field: Field | undefined, around: Surroundings): void {
  const path = valueOf(field, pathSchema(around));
  if (field === undefined || path === undefined) return;
  const facts = around.files.look(path);
  if (facts.kind === 'missing') {
    warn(reading, field.line, field.where, FILE_FAULTS.noKnownHosts(path));
  } else if (facts.kind === 'other' || !facts.readable) {
    const why = facts.kind === 'other' ? facts.reason : 'not-ours';
    report(reading, field.line, field.where, FILE_FAULTS.knownHosts(path, why));
  }
}

function warnOfEverybody(reading: Reading, cluster: Field): void {
  const mayChange = [
    findField(cluster, 'roles', 'operators'),
    findField(cluster, 'roles', 'approvers'),
    findField(cluster, 'approvals', 'breakGlass'),
  ];
  for (const field of mayChange.filter((one) => one !== undefined)) {
    if (itemsOf(field, PRINCIPAL).includes('*')) warn(reading, field.line, field.where, CLUSTER_FAULTS.everybody());
  }
}

function warnOfUnmentioned(reading: Reading, notify: Field | undefined): void {
  const named = itemsOf(notify, PRINCIPAL);
  const mentioned = new Set(limitMentions(named));
  const rest = named.filter((principal) => !mentioned.has(principal));
  if (notify === undefined || rest.length === 0) return;
  warn(reading, notify.line, notify.where, CLUSTER_FAULTS.unmentioned(MAX_MENTIONS, rest));
}

/** People who are named one by one can be counted; a group or a role can't. */
function checkApprovers(reading: Reading, cluster: Field): void {
  const field = findField(cluster, 'approvals', 'required');
  const required = valueOf(field, REQUIRED_APPROVALS);
  const approvers = itemsOf(findField(cluster, 'roles', 'approvers'), PRINCIPAL);
  if (field === undefined || required === undefined || !approvers.every(isOnePerson)) return;
  const { size } = new Set(approvers);
  if (size > 0 && size < required)
    report(reading, field.line, field.where, CLUSTER_FAULTS.tooFewApprovers(required, size));
}

function checkDays(reading: Reading, window: Field | undefined): void {
  if (window?.keys.has('days') !== true || itemsOf(findField(window, 'days'), WEEKDAY).length > 0) return;
  report(reading, window.line, window.where, CLUSTER_FAULTS.noDay());
}
