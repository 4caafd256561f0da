/**
 * The environment variables that Lockstep knows: tokens, places, log level. Owns their names and forms, for `.env` and for the
 * environment of the process, which has the last word. A value of a token is never part of a problem's text.
 */
import { isIP } from 'node:net';
import { err, ok, type Result } from '../domain/common/result.ts';
import { plainText } from '../domain/common/text-file.ts';
import { findNearest } from './did-you-mean.ts';
import type { EnvFile } from './env-file.ts';
import type { ConfigProblem } from './problem.ts';
import { findOdd, unquoted } from '../domain/common/shown.ts';
import type { Advice } from '../messages/advice.ts';
import { ENVIRONMENT_FAULTS } from '../messages/configuration/environment.ts';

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
] as const;
export type VariableName = (typeof VARIABLES)[number];

export interface Variable {
  readonly value: string;
  /** Where it was set, for problems. */
  readonly file: string;
  readonly line: number | null;
}

export type Variables = ReadonlyMap<VariableName, Variable>;

export interface EnvSource {
  readonly file: string;
  readonly parsed: EnvFile | null;
}

/** An empty value counts as none: a line of the example that was not filled in. */
export function collectVariables(environment: Environment, source: EnvSource): Variables {
  const found = new Map<VariableName, Variable>();
  for (const name of VARIABLES) {
    const set = valueOf(environment[name]);
    const written = valueOf(source.parsed?.values.get(name));
    if (set !== '') found.set(name, { value: set, file: 'environment', line: null });
    else if (written !== '') {
      found.set(name, { value: written, file: source.file, line: source.parsed?.lines.get(name) ?? null });
    }
  }
  return found;
}

/** Quotation marks are kept by `docker --env-file` and by a word processor; none of our values has any. */
function valueOf(text: string | undefined): string {
  return unquoted(plainText(text ?? '').trim());
}

/** Names in `.env` that look like a slip for one of ours, and any other one that has our prefix. */
export function findUnknownVariables(source: EnvSource, others: readonly string[]): readonly ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  for (const [name, line] of source.parsed?.lines ?? []) {
    if (VARIABLES.some((known) => known === name) || others.includes(name)) continue;
    const nearest = findNearest(name, VARIABLES);
    if (nearest === undefined && !/^(?:LOCKSTEP|SLACK|DISCORD)_/.test(name)) continue;
    const advice = ENVIRONMENT_FAULTS.unknown(VARIABLES, nearest);
    problems.push({ severity: 'error', file: source.file, line, where: name, ...advice });
  }
  return problems;
}

type Parse<T> = (value: string) => Result<T, Advice>;

/** The variable through its parser: null when it is not set or, after a report, when it is wrong. */
export function checkVariable<T>(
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

/** A comma or a backslash comes along from lists and scripts, and Slack would only say that the token is invalid. */
const NOT_IN_TOKENS = /[^\w.%+/=-]/u;

/** https://docs.slack.dev/authentication/tokens: bot tokens begin with xoxb-, app-level tokens with xapp-. */
export function parseSlackToken(prefix: 'xoxb-' | 'xapp-'): Parse<string> {
  return (value) => {
    const isWhole = value.length >= 15;
    if (value.startsWith(prefix) && isWhole && !NOT_IN_TOKENS.test(value)) return ok(value);
    const other = prefix === 'xoxb-' ? 'xapp-' : 'xoxb-';
    if (value.startsWith(other)) return err(ENVIRONMENT_FAULTS.slackSwapped(prefix, other));
    if (value.startsWith(prefix) && !isWhole) return err(ENVIRONMENT_FAULTS.slackShort(prefix));
    return err(ENVIRONMENT_FAULTS.slackToken(prefix, findOdd(value, NOT_IN_TOKENS)));
  };
}

/** "Basic Information", "App Credentials": 32 hexadecimal digits (https://docs.slack.dev/authentication/verifying-requests-from-slack). */
export function parseSigningSecret(value: string): Result<string, Advice> {
  if (/^[0-9a-f]{32}$/i.test(value)) return ok(value);
  return err(ENVIRONMENT_FAULTS.signingSecret(findOdd(value)));
}

export function parsePort(value: string): Result<number, Advice> {
  const port = /^\d{1,5}$/.test(value) ? Number(value) : 0;
  if (port >= 1 && port <= 65_535) return ok(port);
  return err(ENVIRONMENT_FAULTS.port(value));
}

/** An address of this machine, or a name that leads to one. */
export function parseListenHost(value: string): Result<string, Advice> {
  if (isIP(value) !== 0 || /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/i.test(value)) return ok(value);
  return err(ENVIRONMENT_FAULTS.listen(value));
}

/** Three parts between dots; a prefix `Bot ` is the client's business. */
export function parseDiscordToken(value: string): Result<string, Advice> {
  if (/^[\w-]{15,}\.[\w-]{4,}\.[\w-]{15,}$/.test(value)) return ok(value);
  return err(ENVIRONMENT_FAULTS.discordToken(findOdd(value)));
}

export function parseSnowflake(value: string): Result<string, Advice> {
  if (/^\d{5,20}$/.test(value)) return ok(value);
  return err(ENVIRONMENT_FAULTS.server(value));
}

const LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type ConfiguredLogLevel = (typeof LEVELS)[number];

export function parseLogLevel(value: string): Result<ConfiguredLogLevel, Advice> {
  const level = LEVELS.find((known) => known === value.toLowerCase());
  if (level !== undefined) return ok(level);
  return err(ENVIRONMENT_FAULTS.logLevel(value, LEVELS));
}
