/** What is wrong with a single value of the configuration. */
import { shown } from '../../domain/common/shown.ts';
import type { SpanFault } from '../../domain/time/duration-errors.ts';
import type { Advice } from '../advice.ts';
import { spanFaultWords } from '../spans.ts';

interface Bounds {
  /** As a person writes them: `1s`, `5m`. */
  readonly least: string;
  readonly most: string;
}

/** `reason`: why a path can't be taken as it stands. */
export type PathFault = 'nul' | 'variable' | 'quote' | 'other-home';

const PATH_FAULTS: Readonly<Record<PathFault, string>> = {
  nul: 'holds a NUL character',
  variable: 'holds a variable, which nobody fills in here',
  quote: 'holds a typographic quotation mark',
  'other-home': 'names the home of another user',
};

const HOSTS = {
  user: 'Write the user under ssh.user, and the host alone here.',
  port: 'Write the port as port: beside host:, and the host alone here.',
  scheme: 'Write the host alone, without a scheme.',
  other: 'Write a name, an IPv4 or an IPv6 address.',
} as const;

export const VALUE_FAULTS = {
  span: (text: string, fault: SpanFault | null, { least, most }: Bounds): Advice => ({
    text: fault === null ? `${text} is not between ${least} and ${most}.` : `${shown(text)} ${spanFaultWords(fault)}.`,
    next: `Write a number and a unit (ms, s, m, h, d) from ${least} to ${most}, as in 10s.`,
  }),
  host: (text: string, has: keyof typeof HOSTS): Advice => ({
    text: `${shown(text)} is not a host.`,
    next: HOSTS[has],
  }),
  octal: (text: string, decimal: string): Advice => ({
    text: `${shown(text)} is written with leading zeros.`,
    next: `The system reads such numbers as octal ones. Write ${decimal}, if that is meant.`,
  }),
  ipv4: (text: string): Advice => ({
    text: `${shown(text)} is no IPv4 address.`,
    next: 'Write four numbers from 0 to 255, as in 10.0.0.1.',
  }),
  jump: (text: string): Advice => ({
    text: `${shown(text)} is not a jump host.`,
    next: 'Write [user@]host[:port], an IPv6 address in brackets.',
  }),
  principal: (text: string): Advice => ({
    text: `${shown(text)} names nobody.`,
    next: 'Write slack:U…, slack:group:S…, discord:ID, discord:role:ID, console:NAME or "*" (ids, not display names).',
  }),
  called: (text: string): Advice => ({
    text: `${shown(text)} can't be called in a chat.`,
    next: 'Write slack:U…, slack:group:S…, discord:ID or discord:role:ID (ids, not display names).',
  }),
  onePerson: (text: string): Advice => ({
    text: `${shown(text)} is not one person.`,
    next: 'Write slack:U…, discord:ID or console:NAME.',
  }),
  slackChannel: (text: string): Advice => ({
    text: `${shown(text)} is not the id of a Slack channel.`,
    next: 'Write its id, C…, from the bottom of "View channel details".',
  }),
  discordChannel: (text: string): Advice => ({
    text: `${shown(text)} is not the id of a Discord channel.`,
    next: 'Switch on developer mode, then "Copy channel ID", and write it in quotes.',
  }),
  timeOfDay: (text: string): Advice => ({
    text: `${shown(text)} is not a time of day.`,
    next: 'Write "HH:MM" in quotes, from "00:00" to "23:59".',
  }),
  timeZone: (text: string): Advice => ({
    text: `${shown(text)} is not a time zone.`,
    next: 'Write one like UTC or Europe/Berlin.',
  }),
  day: (text: string, days: readonly string[]): Advice => ({
    text: `${shown(text)} is not a day.`,
    next: `Write ${days.join(', ')}.`,
  }),
  user: (text: string): Advice => ({
    text: `${shown(text)} is not a user name.`,
    next: 'Write the login name on the members.',
  }),
  path: (text: string, fault: PathFault): Advice => ({
    text: `The path ${shown(text)} ${PATH_FAULTS[fault]}.`,
    next: 'Write an absolute path.',
  }),
} as const;
