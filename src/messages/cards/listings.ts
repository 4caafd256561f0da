/** Text of `members`, `instances`, `warnings`, `operations` and `logs`. */
import { UPDATE_PROGRAM_COMMAND } from '../../text/member-program.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { lxdCommand, richText, type RichText } from '../../domain/common/rich-text.ts';
import type { ListedMember } from '../../domain/listings/members.ts';
import type { ReadFailure } from '../../domain/listings/records.ts';
import { inflect, listTruncated, plural } from '../../text/grammar.ts';
import { formatSetupCommand } from '../member-access.ts';
import { formatDuration, formatElapsed, clockTime, shortTime } from '../../text/time.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export type ListingSubject = 'instances' | 'warnings' | 'operations' | 'log';

/** Each completes the sentence "Cannot read the instances from m1: …". */
export const LISTING_READ_ERRORS = {
  timedOut: () => 'the request timed out on the member',
  noDump: () => 'the member has no readable database dump',
  tooLong: () => 'the result is larger than 4 MiB',
  unparsable: () => 'the response is in a format that Lockstep does not know',
} as const;

export function formatReadFailure(
  cluster: string,
  subject: ListingSubject,
  failure: ReadFailure,
  pkg: Packaging,
): { readonly text: string; readonly next: RichText } {
  const cannot = `Cannot read the ${subject} from ${failure.member ?? cluster}`;
  const explain = lxdCommand(`explain ${cluster}`);
  switch (failure.kind) {
    case 'no-source':
      return {
        text:
          subject === 'operations'
            ? 'Only an online member with a working database can list operations, and Lockstep found none.'
            : 'The database does not answer, and no reachable member has a readable dump of it.',
        next: explain,
      };
    case 'not-online':
      return { text: `${cannot}: ${pkg.product} is no longer online there.`, next: explain };
    case 'ssh-failed':
    case 'failed':
      return { text: `${cannot}: ${failure.text}`, next: explain };
    case 'program-missing':
      return {
        text: `${cannot}: lockstep-member is not installed there.`,
        next: richText`Install it on each member: ${formatSetupCommand(cluster)}`,
      };
    case 'program-outdated':
      return {
        text: `${cannot}: its lockstep-member is too old for this command.`,
        next: richText`Update it: ${UPDATE_PROGRAM_COMMAND}`,
      };
    default:
      return assertNever(failure);
  }
}

export const LISTING_CARD = {
  scope: (cluster: string, member: string | null) => (member === null ? cluster : `${member} in ${cluster}`),
  unknown: (scope: string, subject: ListingSubject) => `${scope}: the ${subject} are unknown`,
  ago: (ms: number) => `${formatElapsed(ms)} ago`,
  moreRows: (shown: number, total: number) =>
    shown < total
      ? `Showing ${shown} of ${total} rows. The attached file has all of them.`
      : 'Long text is shortened. The attached file has all of it.',
  incomplete: (subject: ListingSubject) =>
    `This list is incomplete, because there are more ${subject} than Lockstep reads or some could not be parsed.`,
  fromDump: (subject: ListingSubject, member: string, at: number | null) =>
    `The database does not answer. These are the ${subject} as last recorded on ${member}${at === null ? '' : `, at ${clockTime(at)}`}.`,
  checked: (time: string, member: string | null) => `Checked ${time}${member === null ? '' : ` · read from ${member}`}`,
  explain: () => 'Explain',
  status: () => 'Status',
  logs: (member: string) => `Logs of ${member}`,
} as const;

export function getMembersCard(pkg: Packaging) {
  return {
    columns: ['Name', 'Address', 'Role', 'State', 'Heartbeat', pkg.product, 'Instances'],
    running: (count: number) => `${count} running`,
    title: (cluster: string, online: number, total: number, unknown: number) =>
      `${cluster}: ${online} of ${plural(total, 'member')} online${unknown === 0 ? '' : `, ${unknown} unknown`}`,
    lateHeartbeats: (members: readonly ListedMember[]) =>
      `No heartbeat from ${listTruncated(members.map(({ name, heartbeatAgeMs }) => `${name} for ${formatElapsed(heartbeatAgeMs ?? 0)}`))}.`,
    unreachable: () => '? unreachable',
    notConfigured: () => '? not in clusters.yaml',
    noDatabase: () =>
      'The database does not answer. Roles are as last recorded, and leader and heartbeats are unknown.',
  } as const;
}

export const INSTANCES_CARD = {
  columns: ['Instance', 'Project', 'Member', 'Type', 'State'],
  title: (scope: string, total: number, counts: readonly (readonly [state: string, count: number])[]) =>
    `${scope}: ${plural(total, 'instance')} (${counts.map(([state, count]) => `${count === total && total > 1 ? 'all' : count} ${state}`).join(', ')})`,
  none: (scope: string, isFiltered: boolean) => `${scope}: no ${isFiltered ? 'matching ' : ''}instances`,
  lastRecorded: (state: string, recorded: string) => `${state} (last recorded: ${recorded})`,
  failed: (state: string) => `${state} (failed)`,
  onlyRunning: () => 'Only running instances are listed, from the process tables of the reachable members.',
  statesAreCurrent: () => 'The states are current: they come from the process tables of the members.',
  notProbed: (members: readonly string[]) =>
    `Lockstep could not probe ${listTruncated(members)}, so the state of ${inflect(members.length, 'its', 'their')} instances is unknown.`,
} as const;

export const WARNINGS_CARD = {
  columns: ['Warning', 'Raised on', 'Count', 'Last seen', 'Message'],
  title: (scope: string, count: number) => `${scope}: ${count === 0 ? 'no warnings' : plural(count, 'warning')}`,
  cgroups: (count: number) => `Missing cgroup features (${plural(count, 'warning')})`,
  acknowledged: (type: string) => `${type} (acknowledged)`,
  hidden: (count: number) =>
    `${plural(count, 'acknowledged warning')} ${inflect(count, 'is', 'are')} shown only with --all.`,
} as const;

/**
 * The names of the type codes in LXD's database (`lxd/db/warningtype`). The codes 1 to 12 are about cgroups. The member
 * program adds 1000 to the types that only Incus has.
 */
const WARNING_TYPES: Readonly<Record<string, string>> = {
  13: 'Time skew detected between leader and local',
  14: 'AppArmor support has been disabled',
  15: 'Missing virtiofsd',
  16: 'Unable to connect to MAAS',
  17: 'Skipping AppArmor for dnsmasq due to raw.dnsmasq being set',
  18: 'IPv6 networks with a prefix larger than 64 are not properly supported by dnsmasq',
  19: 'Proxy bridge netfilter not enabled',
  20: 'Network unavailable',
  21: 'Offline cluster member',
  22: 'Failed to autostart instance',
  23: 'Instance type not operational',
  24: 'Storage pool unavailable',
  25: 'Unable to update cluster certificate',
  26: 'Failed applying OIDC settings',
  1025: 'SELinux support has been disabled',
};
const CGROUP_WARNING_TYPE = 'Could not find a CGroup controller';

export function formatWarningType(code: number): string {
  return code >= 1 && code <= 12 ? CGROUP_WARNING_TYPE : (WARNING_TYPES[code] ?? `Type ${code % 1000}`);
}

export const OPERATIONS_CARD = {
  columns: ['Operation', 'Member', 'Status', 'Started', 'ID'],
  title: (scope: string, count: number) =>
    `${scope}: ${count === 0 ? 'no operations' : plural(count, 'operation')} in progress`,
  tokens: (count: number) =>
    `${plural(count, 'unused token')}, such as a join token, ${inflect(count, 'is', 'are')} not listed.`,
  unknownMembers: (members: readonly string[]) =>
    `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} not online, so any operations there are missing.`,
} as const;

export const LOG_CARD = {
  title: (scope: string, count: number, sinceMs: number | null) =>
    `${scope}: ${count === 0 ? 'no log lines' : plural(count, 'log line')}${sinceMs === null ? '' : ` in the last ${formatDuration(sinceMs)}`}`,
  failed: (scope: string) => `${scope}: the log is not available`,
  range: (from: number, to: number) => `From ${clockTime(from)} to ${clockTime(to, from)}.`,
  filtered: (pkg: Packaging) => `Journal of ${pkg.service}. Debug lines are omitted and secrets are redacted.`,
  truncated: {
    lines: 'Older lines are not shown. Use --lines to get more.',
    size: 'Older lines were not read, because the log is larger than the limit.',
    time: 'Older lines were not read, because reading the journal timed out.',
  },
  repeats: (lines: number, count: number, since: number) =>
    `-- The next ${lines === 1 ? 'line' : `${lines} lines`} occurred ${count} times since ${shortTime(since)} --`,
  excerpt: (member: string) => `Last log lines of ${member}.`,
} as const;
