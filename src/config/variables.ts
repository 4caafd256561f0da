/**
 * Names and parsers of Lockstep's environment variables. The process environment overrides `.env`. Error messages never
 * include the value of a token.
 */
import { isIP } from 'node:net';
import { EXTRA_EVENTS, type ExtraEventName, isExtraEvent } from '../domain/common/extra-events.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import type { Hint } from '../text/hint.ts';
import { findClosestName } from './did-you-mean.ts';
import type { EnvFile } from './env-file.ts';
import { ENVIRONMENT_ERRORS } from './messages/environment.ts';
import type { ConfigProblem } from './problem.ts';
import { findInvisibleChar, findUnexpectedChar, quoteForError, stripQuotes } from '../domain/common/quoting.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export const VARIABLES = [
  'SLACK_BOT_TOKEN',
  'SLACK_APP_TOKEN',
  'SLACK_SIGNING_SECRET',
  'SLACK_PORT',
  'SLACK_HOST',
  'DISCORD_BOT_TOKEN',
  'DISCORD_GUILD_ID',
  'LOCKSTEP_CONFIG',
  'LOCKSTEP_DATA',
  'LOCKSTEP_LOG_LEVEL',
  'LOCKSTEP_METRICS_PORT',
  'LOCKSTEP_METRICS_HOST',
  'LOCKSTEP_WEBHOOK_URL',
  'LOCKSTEP_WEBHOOK_EXTRA_EVENTS',
  'LOCKSTEP_HEARTBEAT_URL',
] as const;
export type VariableName = (typeof VARIABLES)[number];

export interface Variable {
  readonly value: string;
  /** Where the variable was set, for error messages: a file path or `environment`. */
  readonly file: string;
  readonly line: number | null;
}

export type Variables = ReadonlyMap<VariableName, Variable>;

export interface EnvSource {
  readonly file: string;
  readonly parsed: EnvFile | null;
}

/**
 * Collects the known variables. An empty value counts as unset, because it is usually an unfilled line from
 * `.env.example`.
 */
export function collectVariables(environment: Environment, source: EnvSource): Variables {
  const variables = new Map<VariableName, Variable>();
  for (const name of VARIABLES) {
    const fromEnvironment = normalizeValue(environment[name]);
    const fromFile = normalizeValue(source.parsed?.values.get(name));
    if (fromEnvironment !== '') variables.set(name, { value: fromEnvironment, file: 'environment', line: null });
    else if (fromFile !== '') {
      variables.set(name, { value: fromFile, file: source.file, line: source.parsed?.lines.get(name) ?? null });
    }
  }
  return variables;
}

/** Trims a value and removes surrounding quotes, which `docker --env-file` leaves. No valid value contains quotes. */
export function normalizeValue(text: string | undefined): string {
  return stripQuotes((text ?? '').trim());
}

/** Reports unknown names in `.env` that resemble a known variable or start with `LOCKSTEP_`, `SLACK_` or `DISCORD_`. */
export function findUnknownVariables(source: EnvSource, extraNames: readonly string[]): readonly ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  for (const [name, line] of source.parsed?.lines ?? []) {
    if (VARIABLES.some((known) => known === name) || extraNames.includes(name)) continue;
    const nearest = findClosestName(name, VARIABLES);
    if (nearest === undefined && !/^(?:LOCKSTEP|SLACK|DISCORD)_/.test(name)) continue;
    const hint = {
      text: 'Unknown variable.',
      next: nearest === undefined ? `Valid variables: ${VARIABLES.join(', ')}.` : `Did you mean ${nearest}?`,
    };
    problems.push({ severity: 'error', file: source.file, line, where: name, ...hint });
  }
  return problems;
}

type Parse<T> = (value: string) => Result<T, Hint>;

/** Parses a variable. Returns null if it is unset, or if it is invalid, in which case a problem is recorded. */
export function parseVariable<T>(
  variables: Variables,
  name: VariableName,
  parse: Parse<T>,
  problems: ConfigProblem[],
): T | null {
  const variable = variables.get(name);
  if (variable === undefined) return null;
  const parsed = parse(variable.value);
  if (parsed.ok) return parsed.value;
  problems.push({ severity: 'error', file: variable.file, line: variable.line, where: name, ...parsed.error });
  return null;
}

/**
 * Characters that never occur in a token. A stray comma or backslash is easily copied from a list or script, and Slack
 * would only report an invalid token.
 */
const INVALID_TOKEN_CHARACTER = /[^\w.%+/=-]/u;

/**
 * Creates a parser for bot tokens (`xoxb-`) or app-level tokens (`xapp-`): https://docs.slack.dev/authentication/tokens
 */
export function parseSlackToken(prefix: 'xoxb-' | 'xapp-'): Parse<string> {
  return (value) => {
    const isLongEnough = value.length >= 15;
    if (value.startsWith(prefix) && isLongEnough && !INVALID_TOKEN_CHARACTER.test(value)) return ok(value);
    const otherPrefix = prefix === 'xoxb-' ? 'xapp-' : 'xoxb-';
    if (value.startsWith(otherPrefix)) return err(ENVIRONMENT_ERRORS.slackSwapped(prefix, otherPrefix));
    if (value.startsWith(prefix) && !isLongEnough) return err(ENVIRONMENT_ERRORS.slackShort(prefix));
    return err(ENVIRONMENT_ERRORS.slackToken(prefix, findUnexpectedChar(value, INVALID_TOKEN_CHARACTER)));
  };
}

/**
 * Parses the Slack signing secret, 32 hexadecimal digits found under "Basic Information", "App Credentials"
 * (https://docs.slack.dev/authentication/verifying-requests-from-slack).
 */
export function parseSigningSecret(value: string): Result<string, Hint> {
  if (/^[0-9a-f]{32}$/i.test(value)) return ok(value);
  return err(ENVIRONMENT_ERRORS.signingSecret(findUnexpectedChar(value)));
}

export function parsePort(value: string): Result<number, Hint> {
  const port = /^\d{1,5}$/.test(value) ? Number(value) : 0;
  if (port >= 1 && port <= 65_535) return ok(port);
  return err({
    text: `${quoteForError(value)} is not a valid port.`,
    next: 'Use a number from 1 to 65535, such as 3000.',
  });
}

/** Parses the IP address or host name to listen on. */
export function parseListenHost(value: string): Result<string, Hint> {
  if (isIP(value) !== 0 || /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/i.test(value)) return ok(value);
  return err({
    text: `${quoteForError(value)} is not a valid listen address.`,
    next: 'Use an address of this machine, such as 127.0.0.1, or 0.0.0.0 for all interfaces.',
  });
}

/** Parses a Discord bot token: three dot-separated parts, without the `Bot ` prefix that the client adds. */
export function parseDiscordToken(value: string): Result<string, Hint> {
  if (/^[\w-]{15,}\.[\w-]{4,}\.[\w-]{15,}$/.test(value)) return ok(value);
  return err(ENVIRONMENT_ERRORS.discordToken(findUnexpectedChar(value)));
}

/** An invisible character would be percent-encoded, and name another receiver. */
function isHttpUrl(value: string): boolean {
  return /^https?:\/\/\S/i.test(value) && findInvisibleChar(value) === null && URL.canParse(value);
}

export function parseWebhookUrl(value: string): Result<string, Hint> {
  return isHttpUrl(value)
    ? ok(value)
    : err(ENVIRONMENT_ERRORS.receiverUrl(findInvisibleChar(value), 'https://ntfy.example.com/TOPIC'));
}

export function parseExtraEvents(value: string): Result<readonly ExtraEventName[], Hint> {
  const names = value.split(',').map((name) => name.trim());
  const unknown = names.find((name) => !isExtraEvent(name));
  if (unknown === undefined) return ok(names.filter(isExtraEvent));
  return err({
    text: `${quoteForError(unknown)} is not an extra event of the webhook.`,
    next: `Use one or more of these, separated by commas: ${EXTRA_EVENTS.join(', ')}.`,
  });
}

export function parseHeartbeatUrl(value: string): Result<string, Hint> {
  return isHttpUrl(value)
    ? ok(value)
    : err(ENVIRONMENT_ERRORS.receiverUrl(findInvisibleChar(value), 'https://hc-ping.com/UUID'));
}

export function parseSnowflake(value: string): Result<string, Hint> {
  if (/^\d{5,20}$/.test(value)) return ok(value);
  return err({
    text: `${quoteForError(value)} is not a valid Discord server ID.`,
    next: 'Copy the server ID, which contains only digits.',
  });
}

const LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type ConfiguredLogLevel = (typeof LEVELS)[number];

export function parseLogLevel(value: string): Result<ConfiguredLogLevel, Hint> {
  const level = LEVELS.find((known) => known === value.toLowerCase());
  if (level !== undefined) return ok(level);
  return err({ text: `${quoteForError(value)} is not a valid log level.`, next: `Use one of: ${LEVELS.join(', ')}.` });
}
