/** Single values of the configuration: durations, hosts, principals, times of day. Each parser answers the value or what is wrong. */
import { isIPv4, isIPv6 } from 'node:net';
import { parseDuration } from '../domain/time/duration.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import type { Advice } from '../messages/advice.ts';
import { VALUE_FAULTS } from '../messages/configuration/values.ts';
import { isInChat } from '../domain/policy/person.ts';
import type { Weekday } from '../domain/observation/cluster.ts';
import { MEMBER_NAME_PATTERN, requireMemberName, type MemberName } from '../domain/common/ids.ts';
import { CLUSTER_FAULTS } from '../messages/configuration/clusters.ts';

export interface DurationBounds {
  /** As a person writes them: `1s`, `5m`. */
  readonly least: string;
  readonly most: string;
}

/** A span of time in ms. A bare number is refused: seconds or minutes would be a guess. */
export function parseBoundedDuration(text: string, bounds: DurationBounds): Result<number, Advice> {
  const ms = parseDuration(text);
  if (!ms.ok) return err(VALUE_FAULTS.span(text, ms.error, bounds));
  const isWithin = ms.value >= boundOf(bounds.least) && ms.value <= boundOf(bounds.most);
  return isWithin ? ms : err(VALUE_FAULTS.span(text, null, bounds));
}

function boundOf(text: string): number {
  const bound = parseDuration(text);
  if (!bound.ok) throw new Error(`a bound that is no span of time: ${text}`);
  return bound.value;
}

const HOST_NAME = /^(?=.{1,253}$)[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,62})(?:\.[A-Za-z0-9_][A-Za-z0-9_-]{0,62})*\.?$/;

/** What the system takes for an address, never for a name. */
const NUMBERS = /^(?:0x[\da-f]+|\d+)(?:\.(?:0x[\da-f]+|\d+))*\.?$/i;

/** A name, an IPv4 or an IPv6 address (brackets are taken off; a zone as in `fe80::1%eth0` is kept). */
export function parseHost(text: string): Result<string, Advice> {
  const bare = /^\[(.*)\]$/.exec(text)?.[1] ?? text;
  if (NUMBERS.test(text) && !/^(?:0|[1-9]\d*)$/.test(text)) return parseIpv4(text.replace(/\.$/, ''));
  if (isIPv6(bare) || (bare === text && HOST_NAME.test(text))) return ok(bare);
  if (text.includes('@')) return err(VALUE_FAULTS.host(text, 'user'));
  if (/:\d+$/.test(text)) return err(VALUE_FAULTS.host(text, 'port'));
  return err(VALUE_FAULTS.host(text, text.includes('://') ? 'scheme' : 'other'));
}

/** The system reads a leading zero as octal, and 0x as hexadecimal: 010.0.0.1 is 8.0.0.1. */
function parseIpv4(text: string): Result<string, Advice> {
  if (isIPv4(text)) return ok(text);
  const parts = text.split('.');
  if (parts.some((part) => /^0\d/.test(part))) return err(VALUE_FAULTS.octal(text, parts.map(Number).join('.')));
  if (parts.length < 4 && parts.every((part) => /^\d+$/.test(part))) return ok(text);
  return err(VALUE_FAULTS.ipv4(text));
}

const JUMP = /^(?:([^@\s-][^@\s]*)@)?(\[[^\]]+\]|[^:@\s[\]]+)(?::(\d{1,5}))?$/;

/** `[user@]host[:port]`, an IPv6 address in brackets; kept as written. */
export function checkJump(text: string): Result<string, Advice> {
  const match = JUMP.exec(text);
  const port = Number(match?.[3] ?? 22);
  if (match !== null && parseHost(match[2] ?? '').ok && port >= 1 && port <= 65_535) return ok(text);
  return err(VALUE_FAULTS.jump(text));
}

const PRINCIPALS: readonly RegExp[] = [
  /^\*$/,
  /^slack:[UW][A-Z0-9]{2,}$/,
  /^slack:group:S[A-Z0-9]{2,}$/,
  /^discord:\d{1,20}$/,
  /^discord:role:\d{1,20}$/,
  /^console:[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}$/,
];

/** Who may do something: `slack:U…`, `slack:group:S…`, `discord:ID`, `discord:role:ID`, `console:NAME`, `*`. */
export function parsePrincipal(text: string): Result<string, Advice> {
  const name = text.replace(/\s*:\s*/g, ':');
  if (PRINCIPALS.some((pattern) => pattern.test(name))) return ok(name);
  return err(VALUE_FAULTS.principal(text));
}

/** Who can be called in a chat: no console name, and not everybody. */
export function parseCalled(text: string): Result<string, Advice> {
  const parsed = parsePrincipal(text);
  if (parsed.ok && isInChat(parsed.value)) return parsed;
  return err(VALUE_FAULTS.called(text));
}

export function parseSlackChannel(text: string): Result<string, Advice> {
  if (/^[CGD][A-Z0-9]{2,}$/.test(text)) return ok(text);
  return err(VALUE_FAULTS.slackChannel(text));
}

export function parseDiscordChannel(text: string): Result<string, Advice> {
  if (/^\d{1,20}$/.test(text)) return ok(text);
  return err(VALUE_FAULTS.discordChannel(text));
}

/** A time of day as `HH:MM`. */
export function parseTimeOfDay(text: string): Result<string, Advice> {
  if (/^(?:[01]?\d|2[0-3]):[0-5]\d$/.test(text)) return ok(text.padStart(5, '0'));
  return err(VALUE_FAULTS.timeOfDay(text));
}

export function parseTimeZone(text: string): Result<string, Advice> {
  try {
    new Intl.DateTimeFormat('en-GB', { timeZone: text }).format(0);
    return ok(text);
  } catch {
    return err(VALUE_FAULTS.timeZone(text));
  }
}

export const WEEKDAYS: readonly Weekday[] = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

export function parseWeekday(text: string): Result<Weekday, Advice> {
  const [, begun] = /^(mon|tue|wed|thu|fri|sat|sun)(?:(?:s|nes|rs|ur)?days?)?$/i.exec(text) ?? [];
  const day = WEEKDAYS.find((name) => name === begun?.toLowerCase());
  if (day !== undefined) return ok(day);
  return err(VALUE_FAULTS.day(text, WEEKDAYS));
}

export function parseUser(text: string): Result<string, Advice> {
  if (/^[A-Za-z_][A-Za-z0-9_.@\\-]{0,63}\$?$/.test(text)) return ok(text);
  return err(VALUE_FAULTS.user(text));
}

/** One person's own id. */
export function parseIdentity(text: string): Result<string, Advice> {
  const parsed = parsePrincipal(text);
  if (!parsed.ok || isOnePerson(parsed.value)) return parsed;
  return err(VALUE_FAULTS.onePerson(text));
}

/** A group or everybody is nobody in particular. */
export function isOnePerson(principal: string): boolean {
  return !/^\*$|^slack:group:|^discord:role:/.test(principal);
}

export function parseMemberName(text: string): Result<MemberName, Advice> {
  return MEMBER_NAME_PATTERN.test(text) ? ok(requireMemberName(text)) : err(CLUSTER_FAULTS.memberName(text));
}
