/** The format of `clusters.yaml`: every key with its type and its default. What concerns several values is in `clusters-rules.ts`. */
import { z } from 'zod';
import { err } from '../domain/common/result.ts';
import type {
  ApprovalPolicy,
  BackupPolicy,
  ChangeWindow,
  ClusterConfig,
  Member,
  Roles,
  SshSettings,
} from '../domain/observation/cluster.ts';
import { VALUE_FAULTS } from '../messages/configuration/values.ts';
import { expandPath } from './paths.ts';
import {
  checkJump,
  parseBoundedDuration,
  parseCalled,
  parseDiscordChannel,
  parseHost,
  parseIdentity,
  parseMemberName,
  parsePrincipal,
  parseSlackChannel,
  parseTimeOfDay,
  parseTimeZone,
  parseUser,
  parseWeekday,
  WEEKDAYS,
} from './values.ts';
import { FLAG, integer, orDefaults, section, TEXT, textAs } from './yaml-schema.ts';

/** What the paths in the file are relative to. */
export interface Folders {
  readonly home: string;
  /** Folder of clusters.yaml. */
  readonly base: string;
}

/** How long Lockstep keeps its own records, in ms; null keeps all of them. */
export interface KeepPolicy {
  readonly runsMs: number | null;
  readonly exportsMs: number | null;
}

export const KEEP_ALL: KeepPolicy = { runsMs: null, exportsMs: null };

export const MEMBER_NAME = textAs(parseMemberName);
export const HOST = textAs(parseHost);
export const PORT = integer(1, 65_535).default(22);
export const PRINCIPAL = textAs(parsePrincipal);
export const IDENTITY = textAs(parseIdentity);
export const WEEKDAY = textAs(parseWeekday);
export const SLACK_CHANNEL = textAs(parseSlackChannel);
export const DISCORD_CHANNEL = textAs(parseDiscordChannel);
export const CONSOLE_COUNTS = FLAG.default(true);
export const REQUIRED_APPROVALS = integer(1, 10).default(1);

const MEMBER: z.ZodType<Member> = section({ name: MEMBER_NAME, host: HOST, port: PORT });

/** Without roles everybody may look and nobody may change. */
const ROLES: z.ZodType<Roles> = section({
  viewers: z.array(PRINCIPAL).default(['*']),
  operators: z.array(PRINCIPAL).default([]),
  approvers: z.array(PRINCIPAL).default([]),
});

const APPROVALS: z.ZodType<ApprovalPolicy> = section({
  required: REQUIRED_APPROVALS,
  allowRequester: FLAG.default(false),
  expires: spanMs('1m', '7d').default(15 * 60_000),
  console: CONSOLE_COUNTS,
  breakGlass: z.array(PRINCIPAL).default([]),
}).transform(({ expires, ...rest }) => ({ ...rest, expiresMs: expires }));

const CHANGE_WINDOW: z.ZodType<ChangeWindow> = section({
  from: textAs(parseTimeOfDay),
  to: textAs(parseTimeOfDay),
  days: z.array(WEEKDAY).default([...WEEKDAYS]),
  timezone: textAs(parseTimeZone).default('UTC'),
});

const BACKUPS: z.ZodType<BackupPolicy> = section({
  keep: integer(1, 1000).default(5),
  olderThan: spanMs('1d', '3650d').default(30 * 86_400_000),
}).transform(({ keep, olderThan }) => ({ keep, olderThanMs: olderThan }));

const CHANNELS: z.ZodType<ClusterConfig['channels']> = section({
  slack: orNull(SLACK_CHANNEL),
  discord: orNull(DISCORD_CHANNEL),
});

const KEEP: z.ZodType<KeepPolicy> = section({
  // What the watch and "status --since" look back on stays.
  runs: orNull(spanMs('30d', '3650d')),
  exports: orNull(spanMs('1d', '3650d')),
}).transform(({ runs, exports }) => ({ runsMs: runs, exportsMs: exports }));

function sshSchema(folders: Folders): z.ZodType<SshSettings> {
  return section({
    user: textAs(parseUser),
    knownHosts: pathSchema(folders),
    key: orNull(pathSchema(folders)),
    agent: FLAG.default(false),
    sudo: FLAG.default(false),
    jump: orNull(textAs(checkJump)),
    timeout: spanMs('1s', '5m').default(10_000),
  }).transform(({ knownHosts, key, timeout, ...rest }) => ({
    ...rest,
    knownHostsPath: knownHosts,
    keyPath: key,
    timeoutMs: timeout,
  }));
}

type ClusterEntry = Omit<ClusterConfig, 'name' | 'people'>;

function clusterSchema(folders: Folders): z.ZodType<ClusterEntry> {
  return section({
    members: z.array(MEMBER),
    ssh: sshSchema(folders),
    description: orNull(TEXT),
    channels: orDefaults(CHANNELS),
    notify: z.array(textAs(parseCalled)).exactOptional(),
    roles: orDefaults(ROLES),
    guests: FLAG.exactOptional(),
    approvals: orDefaults(APPROVALS),
    changeWindow: orNull(CHANGE_WINDOW),
    backups: orDefaults(BACKUPS),
    watch: orNull(section({ every: spanMs('10s', '1d') })),
  }).transform(({ watch, ...rest }) => ({ ...rest, watchEveryMs: watch?.every ?? null }));
}

interface Sections {
  readonly clusters: ReadonlyMap<string, ClusterEntry>;
  /** Which identities are one human, so that nobody approves their own plan from another platform. */
  readonly people: ReadonlyMap<string, readonly string[]>;
  readonly keep: KeepPolicy;
}

export function fileSchema(folders: Folders): z.ZodType<Sections> {
  return section({
    clusters: z.map(z.string(), clusterSchema(folders)),
    people: orDefaults(z.map(z.string(), z.array(IDENTITY))),
    keep: orDefaults(KEEP),
  });
}

export function pathSchema({ base, home }: Folders): z.ZodType<string> {
  return textAs((text) => {
    const path = expandPath(text, base, home);
    return path.ok ? path : err(VALUE_FAULTS.path(text, path.error));
  });
}

function spanMs(least: string, most: string): z.ZodType<number> {
  return textAs((text) => parseBoundedDuration(text, { least, most }));
}

function orNull<Value>(schema: z.ZodType<Value>): z.ZodType<Value | null> {
  return schema.nullable().default(null);
}
