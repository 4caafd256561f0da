/** What is wrong with a single value of the configuration. */
import { quoteForError } from '../../domain/common/quoting.ts';
import type { DurationError } from '../../domain/time/duration.ts';
import type { Hint } from '../hint.ts';
import { formatTimeError } from '../time.ts';

interface Bounds {
  /** As a person writes them: `1s`, `5m`. */
  readonly least: string;
  readonly most: string;
}

/** `reason`: why a path can't be taken as it stands. */
export type PathError = 'nul' | 'variable' | 'quote' | 'other-home';

const PATH_ERRORS: Readonly<Record<PathError, string>> = {
  nul: 'holds a NUL character',
  variable: 'holds a variable, which nobody fills in here',
  quote: 'holds a typographic quotation mark',
  'other-home': 'names the home of another user',
};

const HOST_HINTS = {
  user: 'Write the user under ssh.user, and the host alone here.',
  port: 'Write the port as port: beside host:, and the host alone here.',
  scheme: 'Write the host alone, without a scheme.',
  other: 'Write a name, an IPv4 or an IPv6 address.',
} as const;

export const CONFIG_VALUE_ERRORS = {
  duration: (text: string, error: DurationError | null, { least, most }: Bounds): Hint => ({
    text:
      error === null
        ? `${text} is not between ${least} and ${most}.`
        : `${quoteForError(text)} ${formatTimeError(error)}.`,
    next: `Write a number and a unit (ms, s, m, h, d) from ${least} to ${most}, as in 10s.`,
  }),
  host: (text: string, has: keyof typeof HOST_HINTS): Hint => ({
    text: `${quoteForError(text)} is not a host.`,
    next: HOST_HINTS[has],
  }),
  octal: (text: string, decimal: string): Hint => ({
    text: `${quoteForError(text)} is written with leading zeros.`,
    next: `The system reads such numbers as octal ones. Write ${decimal}, if that is meant.`,
  }),
  ipv4: (text: string): Hint => ({
    text: `${quoteForError(text)} is no IPv4 address.`,
    next: 'Write four numbers from 0 to 255, as in 10.0.0.1.',
  }),
  jump: (text: string): Hint => ({
    text: `${quoteForError(text)} is not a jump host.`,
    next: 'Write [user@]host[:port], an IPv6 address in brackets.',
  }),
  principal: (text: string): Hint => ({
    text: `${quoteForError(text)} names nobody.`,
    next: 'Write slack:U…, slack:group:S…, discord:ID, discord:role:ID, console:NAME or "*" (ids, not display names).',
  }),
  notMentionable: (text: string): Hint => ({
    text: `${quoteForError(text)} can't be called in a chat.`,
    next: 'Write slack:U…, slack:group:S…, discord:ID or discord:role:ID (ids, not display names).',
  }),
  onePerson: (text: string): Hint => ({
    text: `${quoteForError(text)} is not one person.`,
    next: 'Write slack:U…, discord:ID or console:NAME.',
  }),
  slackChannel: (text: string): Hint => ({
    text: `${quoteForError(text)} is not the id of a Slack channel.`,
    next: 'Write its id, C…, from the bottom of "View channel details".',
  }),
  discordChannel: (text: string): Hint => ({
    text: `${quoteForError(text)} is not the id of a Discord channel.`,
    next: 'Switch on developer mode, then "Copy channel ID", and write it in quotes.',
  }),
  timeOfDay: (text: string): Hint => ({
    text: `${quoteForError(text)} is not a time of day.`,
    next: 'Write "HH:MM" in quotes, from "00:00" to "23:59".',
  }),
  timeZone: (text: string): Hint => ({
    text: `${quoteForError(text)} is not a time zone.`,
    next: 'Write one like UTC or Europe/Berlin.',
  }),
  day: (text: string, days: readonly string[]): Hint => ({
    text: `${quoteForError(text)} is not a day.`,
    next: `Write ${days.join(', ')}.`,
  }),
  user: (text: string): Hint => ({
    text: `${quoteForError(text)} is not a user name.`,
    next: 'Write the login name on the members.',
  }),
  path: (text: string, error: PathError): Hint => ({
    text: `The path ${quoteForError(text)} ${PATH_ERRORS[error]}.`,
    next: 'Write an absolute path.',
  }),
} as const;
