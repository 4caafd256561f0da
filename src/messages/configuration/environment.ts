/** What is wrong with variables: their file, their names, and the forms of tokens. Of a secret nothing is shown. */
import { shown } from '../../domain/common/shown.ts';
import type { Advice } from '../advice.ts';

type Prefix = 'xoxb-' | 'xapp-';
const SOURCES: Readonly<Record<Prefix, string>> = {
  'xoxb-': '"OAuth & Permissions" (bot token)',
  'xapp-': '"Basic Information" (app-level token)',
};

/** `odd`: a character that does not belong there, and its column. */
const holds = (odd: string | null): string => (odd === null ? '' : `: it holds ${odd}`);

export const ENVIRONMENT_FAULTS = {
  stray: (odd: string | null): Advice => ({
    text: `This line is neither NAME=value nor a comment${holds(odd)}.`,
    next: 'Write NAME=value, or begin it with #.',
  }),
  openQuote: (quote: string): Advice => ({ text: 'This quote is never closed.', next: `Close it with ${quote}.` }),
  unknown: (known: readonly string[], nearest: string | undefined): Advice => ({
    text: 'Unknown variable.',
    next: nearest === undefined ? `Known are ${known.join(', ')}.` : `Did you mean ${nearest}?`,
  }),

  slackSwapped: (prefix: Prefix, other: Prefix): Advice => ({
    text: `This is the other token, which begins with ${other}: the two are swapped.`,
    next: `Copy it from ${SOURCES[prefix]} of your Slack app.`,
  }),
  slackShort: (prefix: Prefix): Advice => ({
    text: 'This token is too short: its end is missing.',
    next: `Copy it from ${SOURCES[prefix]} of your Slack app.`,
  }),
  slackToken: (prefix: Prefix, odd: string | null): Advice => ({
    text: `This is not a token that begins with ${prefix}${holds(odd)}.`,
    next: `Copy it from ${SOURCES[prefix]} of your Slack app.`,
  }),
  signingSecret: (odd: string | null): Advice => ({
    text: `This is not a signing secret${holds(odd)}.`,
    next: 'Copy it from "Basic Information", "App Credentials" of your Slack app: 32 digits and letters a to f.',
  }),
  discordToken: (odd: string | null): Advice => ({
    text: `This is not a bot's token${holds(odd)}.`,
    next: 'Copy it from "Bot", "Reset Token" in the Discord developer portal, without a prefix.',
  }),
  server: (value: string): Advice => ({
    text: `${shown(value)} is not an id.`,
    next: 'Copy the id of the server, digits only.',
  }),
  port: (value: string): Advice => ({
    text: `${shown(value)} is not a port.`,
    next: 'Write a number from 1 to 65535, such as 3000.',
  }),
  listen: (value: string): Advice => ({
    text: `${shown(value)} is not an address to listen on.`,
    next: 'Write an address of this machine, such as 127.0.0.1, or 0.0.0.0 for all of them.',
  }),
  logLevel: (value: string, levels: readonly string[]): Advice => ({
    text: `${shown(value)} is not a log level.`,
    next: `Write one of ${levels.join(', ')}.`,
  }),

  /** `wanted`: all that Slack over HTTP needs; null where it is Socket Mode. `others`: those that are set. */
  slackHalf: (first: string, lacks: string, wanted: readonly string[] | null, others: readonly string[]): Advice => ({
    text: `${first} is set, ${lacks} is not.`,
    next: `${wanted === null ? 'Slack needs both' : `Slack over HTTP needs ${wanted.join(', ')}`}: add ${lacks}, or remove ${others.join(', ')}.`,
  }),
  slackBoth: (): Advice => ({
    text: 'Both ways to receive from Slack are set: an app token (Socket Mode) and a signing secret or port (HTTP).',
    next: 'Keep SLACK_APP_TOKEN for Socket Mode, or SLACK_SIGNING_SECRET and SLACK_PORT for HTTP.',
  }),
  samePort: (port: number): Advice => ({
    text: `SLACK_PORT is ${port} too.`,
    next: 'Name another port for one of them.',
  }),
  proxy: (): Advice => ({
    text: 'This is not the address of an HTTP proxy, so Slack and Discord are reached without one.',
    next: 'Write it as http://proxy.example.com:3128, or remove it.',
  }),
} as const;
