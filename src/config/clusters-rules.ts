/**
 * Validates what the `clusters.yaml` schema cannot express: constraints between values, and
 * warnings. Each rule checks whichever values are valid, regardless of other errors, so that all problems are reported
 * at once.
 */
import { isIPv4, isIPv6 } from 'node:net';
import { CLUSTER_NAME_PATTERN } from '../domain/common/ids.ts';
import { CHATS, limitMentions, MAX_MENTIONS } from '../domain/common/person.ts';
import { quoteForError } from '../domain/common/quoting.ts';
import type { ChangeWindow, UpdateSchedule } from '../domain/observation/cluster-config.ts';
import { foldName, SHARED_ACCOUNTS } from '../domain/policy/identity.ts';
import {
  CHANGE_WINDOW,
  CLUSTER_NAME,
  DEFAULT_PORT,
  HOST,
  MEMBER_NAME,
  MEMBER_SHORTHAND,
  PORT,
  REQUIRED_APPROVALS,
  WEEKDAY,
} from './clusters-schema.ts';
import { CLUSTER_CONFIG_ERRORS, type DuplicateMemberField } from './messages/clusters.ts';
import { formatEmptyKey } from './messages/yaml.ts';
import { IDENTITY, mentionEntrySchema, type People, readPeople, roleEntrySchema } from './people.ts';
import { checkSsh, type HostContext } from './ssh-rules.ts';
import { findScheduleProblem, toUpdateSchedule, UPDATE_SCHEDULE } from './update-schedule.ts';
import { isIndividual } from './values.ts';
import { reportError, reportWarning, type ParseContext } from './yaml-document.ts';
import { type Field, findField } from './yaml-fields.ts';
import { tryParseField, parseValidItems } from './yaml-schema.ts';

/**
 * Cluster keys, and their nested keys, that restrict access or name recipients. An empty value is an error, because
 * commenting out the contents would silently apply a default that may mean the opposite.
 */
const NEVER_EMPTY: Readonly<Record<string, readonly string[]>> = {
  channels: CHATS,
  notify: [],
  roles: ['viewers'],
  guests: [],
  upgradeAfter: [],
  approvals: ['required', 'console'],
  changeWindow: ['days', 'timezone'],
  updateSchedule: ['timezone', 'security', 'only', 'noReboot'],
};

export function checkRules(context: ParseContext, root: Field, hostContext: HostContext): void {
  rejectEmptyKeys(context, root, ['people']);
  checkPeople(context, findField(root, 'people'));
  const people = readPeople(root);
  const clusters = findField(root, 'clusters');
  if (!(clusters?.value instanceof Map)) return;
  if (clusters.keys.size === 0) {
    reportError(context, clusters, {
      text: 'No clusters are defined.',
      next: 'Add a cluster. See deploy/clusters.example.yaml.',
    });
  }
  for (const [name, cluster] of clusters.keys) {
    if (!CLUSTER_NAME_PATTERN.test(name)) reportError(context, cluster, CLUSTER_CONFIG_ERRORS.name(name));
    rejectEmptyKeys(context, cluster, Object.keys(NEVER_EMPTY));
    for (const [key, nestedKeys] of Object.entries(NEVER_EMPTY))
      rejectEmptyKeys(context, findField(cluster, key), nestedKeys);
    rejectEmptyKeys(context, findField(cluster, 'ssh'), ['access']);
    checkMembers(context, cluster);
    checkSsh(context, cluster, hostContext);
    warnAboutWildcardRoles(context, cluster, people);
    warnAboutExcessMentions(context, findField(cluster, 'notify'), people);
    checkApprovers(context, cluster, people);
    checkDays(context, findField(cluster, 'changeWindow'));
    checkUpgradeOrder(context, name, clusters);
    checkUpdateSchedule(context, cluster, clusters);
  }
}

function rejectEmptyKeys(
  context: ParseContext,
  field: Field | undefined,
  keys: readonly string[] | 'identities',
): void {
  const isIdentity = keys === 'identities';
  for (const { key, hasComment, ...position } of field?.emptyKeys ?? []) {
    if (isIdentity || keys.includes(key))
      reportError(context, position, formatEmptyKey(key, { isIdentity, hasComment }));
  }
}

/** Approvals take two entries for two people, so no entry may share an account or its name with another person. */
function checkPeople(context: ParseContext, people: Field | undefined): void {
  rejectEmptyKeys(context, people, 'identities');
  const owners = new Map<string, string>();
  const spellings = new Map<string, string>();
  for (const [name, entry] of people?.keys ?? []) {
    const folded = foldName(name);
    const similar = spellings.get(folded);
    if (similar === undefined) spellings.set(folded, name);
    else reportError(context, entry, CLUSTER_CONFIG_ERRORS.similarNames(similar, name));
    const identities = parseValidItems(entry, IDENTITY);
    const shared = identities.filter((identity) => SHARED_ACCOUNTS.includes(identity));
    if (shared.length > 0 && shared.length < identities.length)
      reportError(context, entry, CLUSTER_CONFIG_ERRORS.sharedAccount(name, shared));
    for (const principal of identities) {
      const owner = owners.get(principal);
      if (owner !== undefined) {
        reportError(context, entry, {
          text: `${principal} is listed for both ${JSON.stringify(owner)} and ${JSON.stringify(name)}.`,
          next: 'List each identity only once.',
        });
      }
      owners.set(principal, name);
    }
  }
}

function checkMembers(context: ParseContext, cluster: Field): void {
  const members = findField(cluster, 'members');
  if (!Array.isArray(members?.value)) return;
  if (members.items.length === 0) {
    reportError(context, members, {
      text: 'A cluster must have at least one member.',
      next: 'Add a member, for example: - {name: m1, host: 10.0.0.1}',
    });
  }
  const firstLines = new Map<string, number>();
  for (const member of members.items) {
    warnAboutLikelyTypos(context, member);
    for (const uniqueValue of listUniqueValues(member, cluster)) {
      const firstLine = firstLines.get(JSON.stringify(uniqueValue));
      if (firstLine === undefined) firstLines.set(JSON.stringify(uniqueValue), member.line);
      else reportError(context, member, CLUSTER_CONFIG_ERRORS.duplicateMember(uniqueValue, firstLine));
    }
  }
}

/** Returns the values that must be unique among a cluster's members: the name, and the host with its port. */
function listUniqueValues(member: Field, cluster: Field): readonly DuplicateMemberField[] {
  const shorthand = tryParseField(member, MEMBER_SHORTHAND);
  const name = shorthand?.name ?? tryParseField(findField(member, 'name'), MEMBER_NAME);
  const host = shorthand?.host ?? tryParseField(findField(member, 'host'), HOST);
  const port = tryParseField(
    findField(member, 'port') ?? findField(cluster, 'ssh', 'port'),
    PORT.default(DEFAULT_PORT),
  );
  if (name === undefined || host === undefined || port === undefined) return [];
  return [
    { of: 'name', name },
    { of: 'host', host: host.toLowerCase().replace(/\.$/, ''), port },
  ];
}

function warnAboutLikelyTypos(context: ParseContext, member: Field): void {
  const shorthand = tryParseField(member, MEMBER_SHORTHAND)?.host ?? '';
  // Compiling the pattern of IPv6 would cost every command 5 ms.
  if (shorthand.includes(':') ? isIPv6(shorthand) : isIPv4(shorthand)) {
    reportWarning(context, member, {
      text: `The address ${shorthand} is also used as the member's name.`,
      next: `Write {name: NAME, host: "${shorthand}"}, with the name shown by "lxc cluster list".`,
    });
  }
  for (const [key, field] of member.keys) {
    const name = key === 'name' ? (tryParseField(field, MEMBER_NAME) ?? '') : '';
    if (/\s/.test(name)) {
      reportWarning(context, field, {
        text: `The member name ${quoteForError(name)} contains whitespace.`,
        next: 'Check the name against the output of "lxc cluster list".',
      });
    }
    const host = key === 'host' ? (tryParseField(field, HOST) ?? '') : '';
    if (/^\d+(?:\.\d+){0,2}$/.test(host)) {
      reportWarning(context, field, {
        text: `${host} is an incomplete IPv4 address. The system would insert zeros before the last number.`,
        next: 'Specify all four octets.',
      });
    }
  }
}

function warnAboutWildcardRoles(context: ParseContext, cluster: Field, people: People): void {
  const privilegedRoles = [
    findField(cluster, 'roles', 'operators'),
    findField(cluster, 'roles', 'approvers'),
    findField(cluster, 'approvals', 'breakGlass'),
  ];
  for (const field of privilegedRoles.filter((one) => one !== undefined)) {
    if (parseValidItems(field, roleEntrySchema(people)).flat().includes('*')) {
      reportWarning(context, field, {
        text: '"*" allows anyone who can message the bot to change this cluster.',
        next: 'List specific users, groups or roles instead.',
      });
    }
  }
}

function warnAboutExcessMentions(context: ParseContext, notify: Field | undefined, people: People): void {
  const principals = parseValidItems(notify, mentionEntrySchema(people)).flat();
  const mentioned = new Set(limitMentions(principals));
  const unmentioned = principals.filter((principal) => !mentioned.has(principal));
  if (notify === undefined || unmentioned.length === 0) return;
  reportWarning(context, notify, CLUSTER_CONFIG_ERRORS.tooManyMentions(MAX_MENTIONS, unmentioned));
}

/**
 * Checks that there are enough approvers for the required number of approvals. Skipped if an approver is a group or
 * role, whose size is unknown.
 */
function checkApprovers(context: ParseContext, cluster: Field, people: People): void {
  const rules = [...(findField(cluster, 'approvals', 'operations')?.keys.values() ?? [])];
  for (const section of [findField(cluster, 'approvals'), ...rules]) {
    checkRequiredApprovals(context, findField(section, 'required'), cluster, people);
  }
}

function checkRequiredApprovals(context: ParseContext, field: Field | undefined, cluster: Field, people: People): void {
  const required = tryParseField(field, REQUIRED_APPROVALS);
  // A name from `people` is one approver, however many identities it has.
  const approvers = parseValidItems(findField(cluster, 'roles', 'approvers'), roleEntrySchema(people)).flatMap(
    (entry) => entry.slice(0, 1),
  );
  if (field === undefined || required === undefined || !approvers.every(isIndividual)) return;
  const { size } = new Set(approvers);
  if (size > 0 && size < required) {
    reportError(context, field, {
      text: `${required} approvals are required, but only ${size} approver${size === 1 ? ' is' : 's are'} configured.`,
      next: 'Add users to roles.approvers, or lower approvals.required.',
    });
  }
}

function checkDays(context: ParseContext, window: Field | undefined): void {
  if (window?.keys.has('days') !== true || parseValidItems(findField(window, 'days'), WEEKDAY).length > 0) return;
  reportError(context, window, {
    text: 'The maintenance window has no days, so changes would never be allowed.',
    next: 'List the days, for example days: [mon, tue], or omit days.',
  });
}

/** A cluster must follow one that exists, and never itself through the others. */
function checkUpgradeOrder(context: ParseContext, name: string, clusters: Field): void {
  const findFollowed = (cluster: string): string | undefined =>
    tryParseField(findField(clusters, cluster, 'upgradeAfter'), CLUSTER_NAME);
  const field = findField(clusters, name, 'upgradeAfter');
  const first = findFollowed(name);
  if (field === undefined || first === undefined) return;
  if (!clusters.keys.has(first))
    return reportError(context, field, CLUSTER_CONFIG_ERRORS.unknownFollowed(first, [...clusters.keys.keys()]));
  const chain = new Set<string>();
  for (let next: string | undefined = first; next !== undefined && !chain.has(next); next = findFollowed(next))
    chain.add(next);
  if (chain.has(name)) reportError(context, field, CLUSTER_CONFIG_ERRORS.upgradeCycle([name, ...chain]));
}

function checkUpdateSchedule(context: ParseContext, cluster: Field, clusters: Field): void {
  const field = findField(cluster, 'updateSchedule');
  const schedule = findSchedule(cluster);
  if (field === undefined || schedule === undefined) return;
  const first = findField(clusters, tryParseField(findField(cluster, 'upgradeAfter'), CLUSTER_NAME) ?? '');
  const problem = findScheduleProblem(schedule, findWindow(cluster), first && findSchedule(first));
  if (problem !== null) reportError(context, field, problem);
}

function findSchedule(cluster: Field): UpdateSchedule | undefined {
  const entry = tryParseField(findField(cluster, 'updateSchedule'), UPDATE_SCHEDULE);
  return entry && toUpdateSchedule(entry, findWindow(cluster));
}

function findWindow(cluster: Field): ChangeWindow | undefined {
  return tryParseField(findField(cluster, 'changeWindow'), CHANGE_WINDOW);
}
