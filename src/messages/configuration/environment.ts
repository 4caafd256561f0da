/** What is wrong with variables: their file, their names, and the forms of tokens. Of a secret nothing is shown. */
import { quoteForError } from '../../domain/common/quoting.ts';
import type { Hint } from '../hint.ts';

type SlackTokenPrefix = 'xoxb-' | 'xapp-';
const TOKEN_LOCATIONS: Readonly<Record<SlackTokenPrefix, string>> = {
  'xoxb-': '"OAuth & Permissions" (bot token)',
  'xapp-': '"Basic Information" (app-level token)',
};

/** `odd`: a character that does not belong there, and its column. */
const formatInvalidCharacter = (invalidChar: string | null): string =>
  invalidChar === null ? '' : `: it holds ${invalidChar}`;

export const ENVIRONMENT_ERRORS = {
  invalidLine: (invalidChar: string | null): Hint => ({
    text: `This line is neither NAME=value nor a comment${formatInvalidCharacter(invalidChar)}.`,
    next: 'Write NAME=value, or begin it with #.',
  }),
  unclosedQuote: (quote: string): Hint => ({ text: 'This quote is never closed.', next: `Close it with ${quote}.` }),
  unknown: (validNames: readonly string[], nearest: string | undefined): Hint => ({
    text: 'Unknown variable.',
    next: nearest === undefined ? `Known are ${validNames.join(', ')}.` : `Did you mean ${nearest}?`,
  }),

  slackSwapped: (prefix: SlackTokenPrefix, other: SlackTokenPrefix): Hint => ({
    text: `This is the other token, which begins with ${other}: the two are swapped.`,
    next: `Copy it from ${TOKEN_LOCATIONS[prefix]} of your Slack app.`,
  }),
  slackShort: (prefix: SlackTokenPrefix): Hint => ({
    text: 'This token is too short: its end is missing.',
    next: `Copy it from ${TOKEN_LOCATIONS[prefix]} of your Slack app.`,
  }),
  slackToken: (prefix: SlackTokenPrefix, invalidChar: string | null): Hint => ({
    text: `This is not a token that begins with ${prefix}${formatInvalidCharacter(invalidChar)}.`,
    next: `Copy it from ${TOKEN_LOCATIONS[prefix]} of your Slack app.`,
  }),
  signingSecret: (invalidChar: string | null): Hint => ({
    text: `This is not a signing secret${formatInvalidCharacter(invalidChar)}.`,
    next: 'Copy it from "Basic Information", "App Credentials" of your Slack app: 32 digits and letters a to f.',
  }),
  discordToken: (invalidChar: string | null): Hint => ({
    text: `This is not a bot's token${formatInvalidCharacter(invalidChar)}.`,
    next: 'Copy it from "Bot", "Reset Token" in the Discord developer portal, without a prefix.',
  }),
  server: (value: string): Hint => ({
    text: `${quoteForError(value)} is not an id.`,
    next: 'Copy the id of the server, digits only.',
  }),
  port: (value: string): Hint => ({
    text: `${quoteForError(value)} is not a port.`,
    next: 'Write a number from 1 to 65535, such as 3000.',
  }),
  listen: (value: string): Hint => ({
    text: `${quoteForError(value)} is not an address to listen on.`,
    next: 'Write an address of this machine, such as 127.0.0.1, or 0.0.0.0 for all of them.',
  }),
  logLevel: (value: string, levels: readonly string[]): Hint => ({
    text: `${quoteForError(value)} is not a log level.`,
    next: `Write one of ${levels.join(', ')}.`,
  }),

  /** `wanted`: all that Slack over HTTP needs; null where it is Socket Mode. `others`: those that are set. */
  slackIncomplete: (
    first: string,
    missing: string,
    required: readonly string[] | null,
    others: readonly string[],
  ): Hint => ({
    text: `${first} is set, ${missing} is not.`,
    next: `${required === null ? 'Slack needs both' : `Slack over HTTP needs ${required.join(', ')}`}: add ${missing}, or remove ${others.join(', ')}.`,
  }),
  slackModeConflict: (): Hint => ({
    text: 'Both ways to receive from Slack are set: an app token (Socket Mode) and a signing secret or port (HTTP).',
    next: 'Keep SLACK_APP_TOKEN for Socket Mode, or SLACK_SIGNING_SECRET and SLACK_PORT for HTTP.',
  }),
  samePort: (port: number): Hint => ({
    text: `SLACK_PORT is ${port} too.`,
    next: 'Name another port for one of them.',
  }),
  proxy: (): Hint => ({
    text: 'This is not the address of an HTTP proxy, so Slack and Discord are reached without one.',
    next: 'Write it as http://proxy.example.com:3128, or remove it.',
  }),
} as const;
