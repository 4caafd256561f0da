/**
 * Parsers for individual configuration values, such as durations, hosts, principals and times of day. Each returns the
 * value or an error with a hint.
 */
import { isIPv4, isIPv6 } from 'node:net';
import { quoteForError } from '../domain/common/quoting.ts';
import { parseDuration } from '../domain/time/duration.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import { isChatPrincipal } from '../domain/common/person.ts';
import type { Member } from '../domain/observation/cluster-config.ts';
import type { Weekday } from '../domain/time/calendar.ts';
import { parseHop } from '../domain/observation/ssh-route.ts';
import {
  CLUSTER_NAME_PATTERN,
  type ClusterName,
  MEMBER_NAME_PATTERN,
  requireClusterName,
  requireMemberName,
  type MemberName,
} from '../domain/common/ids.ts';
import { LXD_API_PORT } from '../domain/observation/cluster-address.ts';
import type { Hint } from '../text/hint.ts';
import { CLUSTER_CONFIG_ERRORS } from './messages/clusters.ts';
import { CONFIG_VALUE_ERRORS } from './messages/values.ts';

export interface DurationBounds {
  /** Bounds are written as in the configuration, such as `1s` or `5m`. */
  readonly min: string;
  readonly max: string;
}

/** Parses a duration to ms and checks its bounds. A number without a unit is rejected as ambiguous. */
export function parseBoundedDuration(text: string, bounds: DurationBounds): Result<number, Hint> {
  const ms = parseDuration(text);
  if (!ms.ok) return err(CONFIG_VALUE_ERRORS.duration(text, ms.error, bounds));
  const isWithin = ms.value >= requireDurationMs(bounds.min) && ms.value <= requireDurationMs(bounds.max);
  return isWithin ? ms : err(CONFIG_VALUE_ERRORS.duration(text, null, bounds));
}

function requireDurationMs(text: string): number {
  const bound = parseDuration(text);
  if (!bound.ok) throw new Error(`invalid duration bound: ${text}`);
  return bound.value;
}

const HOST_NAME = /^(?=.{1,253}$)[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,62})(?:\.[A-Za-z0-9_][A-Za-z0-9_-]{0,62})*\.?$/;

/** Matches text that the system resolver treats as a numeric address rather than a host name. */
const NUMERIC_ADDRESS = /^(?:0x[\da-f]+|\d+)(?:\.(?:0x[\da-f]+|\d+))*\.?$/i;

/** Parses a host name, IPv4 address or IPv6 address. Brackets are removed; a zone such as in `fe80::1%eth0` is kept. */
export function parseHost(text: string): Result<string, Hint> {
  const unbracketed = /^\[(.*)\]$/.exec(text)?.[1] ?? text;
  if (NUMERIC_ADDRESS.test(text) && !/^(?:0|[1-9]\d*)$/.test(text)) return parseIpv4(text.replace(/\.$/, ''));
  if ((unbracketed === text && HOST_NAME.test(text)) || isIPv6(unbracketed)) return ok(unbracketed);
  const apiHost = findLxdApiHost(text);
  if (apiHost !== null) {
    return err({
      text: `${quoteForError(text)} is the address of LXD's API, but Lockstep connects with SSH.`,
      next: `Use host: ${apiHost.includes(':') ? `"${apiHost}"` : apiHost}, without the API port. Set port: only if sshd does not listen on port 22.`,
    });
  }
  if (text.includes('://')) return err(CONFIG_VALUE_ERRORS.host(text, 'scheme'));
  if (text.includes('@')) return err(CONFIG_VALUE_ERRORS.host(text, 'user'));
  return err(CONFIG_VALUE_ERRORS.host(text, /:\d+$/.test(text) ? 'port' : 'other'));
}

/** Returns the host of an address of LXD's API, such as `https://10.0.0.1:8443`, or null for any other text. */
function findLxdApiHost(text: string): string | null {
  const [, scheme, address = ''] = /^(https?:\/\/)?([^/]*)\/?$/i.exec(text) ?? [];
  const hop = parseHop(address);
  if (hop === null || !(isIPv6(hop.host) || HOST_NAME.test(hop.host))) return null;
  return scheme !== undefined || hop.port === LXD_API_PORT ? hop.host : null;
}

/**
 * Parses a numeric address. Octal and hexadecimal parts are rejected, because the system would read 010.0.0.1 as
 * 8.0.0.1.
 */
function parseIpv4(text: string): Result<string, Hint> {
  if (isIPv4(text)) return ok(text);
  const parts = text.split('.');
  if (parts.some((part) => /^0\d/.test(part))) {
    return err({
      text: `${quoteForError(text)} has leading zeros.`,
      next: `The system interprets such numbers as octal. Use ${parts.map(Number).join('.')} if that is the address you mean.`,
    });
  }
  if (parts.length < 4 && parts.every((part) => /^\d+$/.test(part))) return ok(text);
  return err({
    text: `${quoteForError(text)} is not a valid IPv4 address.`,
    next: 'Use four numbers from 0 to 255, for example 10.0.0.1.',
  });
}

/** Parses a comma-separated chain of `[user@]host[:port]`, with IPv6 addresses in brackets, and removes the spaces. */
export function parseJumpHosts(text: string): Result<string, Hint> {
  const hops = text.split(',').map((hop) => hop.trim());
  const invalid = hops.find((hop) => !parseHost(parseHop(hop)?.host ?? '').ok);
  return invalid === undefined ? ok(hops.join(',')) : err(CONFIG_VALUE_ERRORS.jump(invalid === '' ? text : invalid));
}

export function parseChoice<Choice extends string>(text: string, choices: readonly Choice[]): Result<Choice, Hint> {
  const choice = choices.find((each) => each === text);
  if (choice !== undefined) return ok(choice);
  return err({ text: `${quoteForError(text)} is not a valid value.`, next: `Use one of: ${choices.join(', ')}.` });
}

const PRINCIPAL_PATTERNS: readonly RegExp[] = [
  /^\*$/,
  /^slack:[UW][A-Z0-9]{2,}$/,
  /^slack:group:S[A-Z0-9]{2,}$/,
  /^discord:\d{1,20}$/,
  /^discord:role:\d{1,20}$/,
  /^console:[A-Za-z0-9_][A-Za-z0-9._@\\-]{0,63}$/,
];

/** Parses a principal: `slack:U…`, `slack:group:S…`, `discord:ID`, `discord:role:ID`, `console:LOGIN` or `*`. */
export function parsePrincipal(text: string): Result<string, Hint> {
  const name = text.replace(/\s*:\s*/g, ':');
  if (PRINCIPAL_PATTERNS.some((pattern) => pattern.test(name))) return ok(name);
  return err({
    text: `${quoteForError(text)} is not a valid user, group or role.`,
    next: 'Use slack:U…, slack:group:S…, discord:ID, discord:role:ID, console:LOGIN or "*" (IDs, not display names), or a name from people.',
  });
}

/** Parses a principal that can be mentioned in chat, which excludes console names and `*`. */
export function parseMentionTarget(text: string): Result<string, Hint> {
  const parsed = parsePrincipal(text);
  if (parsed.ok && isChatPrincipal(parsed.value)) return parsed;
  return err({
    text: `${quoteForError(text)} cannot be mentioned in chat.`,
    next: 'Use slack:U…, slack:group:S…, discord:ID or discord:role:ID (IDs, not display names).',
  });
}

export function parseSlackChannel(text: string): Result<string, Hint> {
  if (/^[CGD][A-Z0-9]{2,}$/.test(text)) return ok(text);
  return err({
    text: `${quoteForError(text)} is not a valid Slack channel ID.`,
    next: 'Copy the channel ID (C…) from the bottom of "View channel details" in Slack.',
  });
}

export function parseDiscordChannel(text: string): Result<string, Hint> {
  if (/^\d{1,20}$/.test(text)) return ok(text);
  return err({
    text: `${quoteForError(text)} is not a valid Discord channel ID.`,
    next: 'Enable developer mode in Discord, select "Copy channel ID", and put the ID in quotes.',
  });
}

/** Parses a time of day and normalizes it to `HH:MM`. `24:00` is the end of the day. */
export function parseTimeOfDay(text: string): Result<string, Hint> {
  if (/^(?:(?:[01]?\d|2[0-3]):[0-5]\d|24:00)$/.test(text)) return ok(text.padStart(5, '0'));
  return err({
    text: `${quoteForError(text)} is not a valid time of day.`,
    next: 'Use "HH:MM" in quotes, from "00:00" to "24:00".',
  });
}

export function parseTimeZone(text: string): Result<string, Hint> {
  try {
    new Intl.DateTimeFormat('en-GB', { timeZone: text }).format(0);
    return ok(text);
  } catch {
    return err({
      text: `${quoteForError(text)} is not a valid time zone.`,
      next: 'Use a time zone name such as UTC or Europe/Berlin.',
    });
  }
}

export const WEEKDAYS: readonly Weekday[] = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

export function parseWeekday(text: string): Result<Weekday, Hint> {
  const [, prefix] = /^(mon|tue|wed|thu|fri|sat|sun)(?:(?:s|nes|rs|ur)?days?)?$/i.exec(text) ?? [];
  const day = WEEKDAYS.find((name) => name === prefix?.toLowerCase());
  if (day !== undefined) return ok(day);
  return err({
    text: `${quoteForError(text)} is not a valid day of the week.`,
    next: `Use one of: ${WEEKDAYS.join(', ')}.`,
  });
}

export function parseUser(text: string): Result<string, Hint> {
  if (/^[A-Za-z_][A-Za-z0-9_.@\\-]{0,63}\$?$/.test(text)) return ok(text);
  return err({
    text: `${quoteForError(text)} is not a valid user name.`,
    next: 'Use the name of the SSH login account on the members.',
  });
}

/** Parses a principal that identifies exactly one person. */
export function parseIdentity(text: string): Result<string, Hint> {
  const parsed = parsePrincipal(text);
  if (!parsed.ok || isIndividual(parsed.value)) return parsed;
  return err({
    text: `${quoteForError(text)} does not identify a single user.`,
    next: 'Use slack:U…, discord:ID or console:LOGIN.',
  });
}

/** Whether the principal is an individual rather than a group, a role or `*`. */
export function isIndividual(principal: string): boolean {
  return !/^\*$|^slack:group:|^discord:role:/.test(principal);
}

export function parseClusterName(text: string): Result<ClusterName, Hint> {
  return CLUSTER_NAME_PATTERN.test(text) ? ok(requireClusterName(text)) : err(CLUSTER_CONFIG_ERRORS.name(text));
}

export function parseMemberName(text: string): Result<MemberName, Hint> {
  if (MEMBER_NAME_PATTERN.test(text)) return ok(requireMemberName(text));
  return err({
    text: `${quoteForError(text)} is not a valid member name.`,
    next: 'Use the name shown by "lxc cluster list".',
  });
}

/** Parses a member that is written as one word, which is both its name and its host. */
export function parseMemberShorthand(text: string): Result<Pick<Member, 'name' | 'host'>, Hint> {
  const host = parseHost(text);
  if (!host.ok) {
    return err({ text: host.error.text, next: `Write this member as {name: NAME, host: HOST}. ${host.error.next}` });
  }
  const name = parseMemberName(text);
  return name.ok ? ok({ name: name.value, host: host.value }) : name;
}
