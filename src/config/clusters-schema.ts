/**
 * Schema of `clusters.yaml`: every key with its type and default. Constraints that span several values are in
 * `clusters-rules.ts`.
 */
import { join } from 'node:path';
import * as z from 'zod';
import {
  ACCESS_MODES,
  APPROVAL_SUBJECTS,
  type ApprovalPolicy,
  type ApprovalRule,
  type BackupPolicy,
  type ChangeWindow,
  type ClusterConfig,
  DEFAULT_REBOOT_SETTINGS,
  DEFAULT_SSH_TIMEOUT_MS,
  type Member,
  type RebootSettings,
  type Roles,
  SSH_CLIENTS,
  type SshSettings,
} from '../domain/observation/cluster-config.ts';
import { DAY_MS } from '../domain/time/units.ts';
import { expandPath } from './paths.ts';
import { IDENTITY, mentionEntrySchema, type People, principalListSchema, roleEntrySchema } from './people.ts';
import { toUpdateSchedule, UPDATE_SCHEDULE } from './update-schedule.ts';
import {
  parseChoice,
  parseClusterName,
  parseJumpHosts,
  parseMemberShorthand,
  parseBoundedDuration,
  parseDiscordChannel,
  parseHost,
  parseMemberName,
  parseSlackChannel,
  parseTimeOfDay,
  parseTimeZone,
  parseUser,
  parseWeekday,
  WEEKDAYS,
} from './values.ts';
import { FLAG, integer, orDefaults, scalarOr, section, TEXT, textAs } from './yaml-schema.ts';

/** The directories against which paths in `clusters.yaml` are resolved. */
export interface BaseDirs {
  readonly home: string;
  /** Directory that contains clusters.yaml. */
  readonly base: string;
}

/** How long Lockstep retains its own records, in ms. Null retains them indefinitely. */
export interface RetentionPolicy {
  readonly runsMs: number | null;
  readonly exportsMs: number | null;
}

export const RETAIN_ALL: RetentionPolicy = { runsMs: null, exportsMs: null };

export const MEMBER_NAME = textAs(parseMemberName);
export const CLUSTER_NAME = textAs(parseClusterName);
export const HOST = textAs(parseHost);
export const PORT = integer(1, 65_535);
export const DEFAULT_PORT = 22;
export const SSH_CLIENT = textAs((text) => parseChoice(text, SSH_CLIENTS)).default('node-ssh');
export const MEMBER_SHORTHAND = textAs(parseMemberShorthand);
export const WEEKDAY = textAs(parseWeekday);
export const SLACK_CHANNEL = textAs(parseSlackChannel);
export const DISCORD_CHANNEL = textAs(parseDiscordChannel);
export const REQUIRED_APPROVALS = integer(1, 10).default(1);

/** One jump host, or a chain as a list or separated by commas. */
export const JUMP: z.ZodType<string> = scalarOr(
  textAs(parseJumpHosts),
  z.array(textAs(parseJumpHosts)).transform((hops) => hops.join(',')),
);

/** A member as written. Without a port, it takes the cluster's. */
type MemberEntry = Omit<Member, 'port'> & { readonly port?: number };

const MEMBER: z.ZodType<MemberEntry> = scalarOr<MemberEntry>(
  MEMBER_SHORTHAND,
  section({ name: MEMBER_NAME, host: HOST, port: PORT.exactOptional(), user: textAs(parseUser).exactOptional() }),
);

/** By default, the cluster's channel has read access and no one can make changes. */
function rolesSchema(principals: z.ZodType<readonly string[]>): z.ZodType<Roles> {
  return section({
    viewers: principals.exactOptional(),
    operators: principals.default([]),
    approvers: principals.default([]),
  });
}

const APPROVAL_RULE: z.ZodType<ApprovalRule> = section({
  required: integer(1, 10).exactOptional(),
  allowRequester: FLAG.exactOptional(),
});

const APPROVAL_RULES: z.ZodType<NonNullable<ApprovalPolicy['operations']>> = section(
  Object.fromEntries(APPROVAL_SUBJECTS.map((subject) => [subject, APPROVAL_RULE.exactOptional()])),
);

function approvalsSchema(principals: z.ZodType<readonly string[]>): z.ZodType<ApprovalPolicy> {
  return section({
    required: REQUIRED_APPROVALS,
    allowRequester: FLAG.default(false),
    expires: durationSchema('1m', '7d').optional(),
    console: FLAG.default(true),
    breakGlass: principals.default([]),
    operations: APPROVAL_RULES.exactOptional(),
  }).transform(({ expires, ...rest }) => ({
    ...rest,
    expiresMs: expires ?? 15 * 60_000,
    scheduledExpiresMs: expires ?? DAY_MS,
  }));
}

export const CHANGE_WINDOW: z.ZodType<ChangeWindow> = section({
  from: textAs(parseTimeOfDay),
  to: textAs(parseTimeOfDay),
  days: z.array(WEEKDAY).default([...WEEKDAYS]),
  timezone: textAs(parseTimeZone).default('UTC'),
  exemptRepairs: FLAG.default(false),
});

const BACKUPS: z.ZodType<BackupPolicy> = section({
  keep: integer(1, 1000).default(5),
  olderThan: durationSchema('1d', '3650d').default(30 * DAY_MS),
}).transform(({ keep, olderThan }) => ({ keep, olderThanMs: olderThan }));

const REBOOT: z.ZodType<RebootSettings> = section({
  returnTimeout: durationSchema('30s', '2h').default(DEFAULT_REBOOT_SETTINGS.returnTimeoutS * 1000),
  settleTime: durationSchema('0s', '1h').default(DEFAULT_REBOOT_SETTINGS.settleS * 1000),
  evacuationTimeout: durationSchema('1m', '12h').default(DEFAULT_REBOOT_SETTINGS.evacuationTimeoutS * 1000),
}).transform(({ returnTimeout, settleTime, evacuationTimeout }) => ({
  returnTimeoutS: Math.ceil(returnTimeout / 1000),
  settleS: Math.ceil(settleTime / 1000),
  evacuationTimeoutS: Math.ceil(evacuationTimeout / 1000),
}));

const CHANNELS: z.ZodType<ClusterConfig['channels']> = section({
  slack: orNull(SLACK_CHANNEL),
  discord: orNull(DISCORD_CHANNEL),
});

const RETENTION: z.ZodType<RetentionPolicy> = section({
  // Runs are kept for at least 30 days, which preserves the history that monitoring and `status --since` rely on.
  runs: orNull(durationSchema('30d', '3650d')),
  exports: orNull(durationSchema('1d', '3650d')),
}).transform(({ runs, exports }) => ({ runsMs: runs, exportsMs: exports }));

interface SshEntry {
  readonly settings: SshSettings;
  /** The port of the members that have none of their own. */
  readonly port: number | null;
}

/** Which keys are required depends on the client, and is checked in `ssh-rules.ts`. */
function sshSchema(dirs: BaseDirs): z.ZodType<SshEntry> {
  return section({
    client: SSH_CLIENT,
    access: textAs((text) => parseChoice(text, ACCESS_MODES)).default('shell'),
    user: orNull(textAs(parseUser)),
    port: orNull(PORT),
    knownHosts: orNull(pathSchema(dirs)),
    key: orNull(pathSchema(dirs)),
    agent: FLAG.default(false),
    sudo: FLAG.default(false),
    jump: orNull(JUMP),
    config: orNull(pathSchema(dirs)),
    timeout: durationSchema('1s', '5m').default(DEFAULT_SSH_TIMEOUT_MS),
  }).transform(({ port, knownHosts, key, jump, config, timeout, ...rest }) => ({
    port,
    settings: {
      ...rest,
      knownHostsPath: knownHosts ?? join(dirs.home, '.ssh', 'known_hosts'),
      ...(knownHosts === null ? { inheritsKnownHosts: true } : {}),
      ...(config === null ? {} : { configPath: config }),
      keyPath: key,
      jump: jump === '' ? null : jump,
      timeoutMs: timeout,
    },
  }));
}

function toMember(entry: MemberEntry, ssh: SshEntry): Member {
  const port = entry.port ?? ssh.port;
  if (port !== null) return { ...entry, port };
  return { ...entry, port: DEFAULT_PORT, ...(ssh.settings.client === 'openssh' ? { inheritsPort: true } : {}) };
}

type ClusterEntry = Omit<ClusterConfig, 'name' | 'people'>;

function clusterSchema(dirs: BaseDirs, people: People): z.ZodType<ClusterEntry> {
  const principals = principalListSchema(roleEntrySchema(people));
  return section({
    members: z.array(MEMBER),
    ssh: sshSchema(dirs),
    description: orNull(TEXT),
    channels: orDefaults(CHANNELS),
    notify: principalListSchema(mentionEntrySchema(people)).exactOptional(),
    roles: orDefaults(rolesSchema(principals)),
    guests: FLAG.exactOptional(),
    approvals: orDefaults(approvalsSchema(principals)),
    changeWindow: orNull(CHANGE_WINDOW),
    upgradeAfter: CLUSTER_NAME.exactOptional(),
    updateSchedule: UPDATE_SCHEDULE.optional(),
    backups: orDefaults(BACKUPS),
    reboot: REBOOT.exactOptional(),
    watch: orNull(section({ every: durationSchema('10s', '1d') })),
  }).transform(({ members, ssh, watch, updateSchedule, ...rest }) => ({
    ...rest,
    ...(updateSchedule && { updateSchedule: toUpdateSchedule(updateSchedule, rest.changeWindow) }),
    members: members.map((member) => toMember(member, ssh)),
    ssh: ssh.settings,
    watchEveryMs: watch?.every ?? null,
  }));
}

interface ClustersFileSections {
  readonly clusters: ReadonlyMap<string, ClusterEntry>;
  /**
   * Groups the identities that belong to one person, so that approvals from another platform can be told from the
   * requester's.
   */
  readonly people: ReadonlyMap<string, readonly string[]>;
  readonly keep: RetentionPolicy;
}

export function clustersFileSchema(dirs: BaseDirs, people: People): z.ZodType<ClustersFileSections> {
  return section({
    clusters: z.map(z.string(), clusterSchema(dirs, people)),
    people: orDefaults(z.map(z.string(), z.array(IDENTITY))),
    keep: orDefaults(RETENTION),
  });
}

export function pathSchema({ base, home }: BaseDirs): z.ZodType<string> {
  return textAs((text) => expandPath(text, base, home));
}

function durationSchema(min: string, max: string): z.ZodType<number> {
  return textAs((text) => parseBoundedDuration(text, { min, max }));
}

function orNull<Value>(schema: z.ZodType<Value>): z.ZodType<Value | null> {
  return schema.nullable().default(null);
}
