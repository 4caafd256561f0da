/** Says who has muted a cluster or turned its monitoring off, and why. */
import { toDisplayName } from '../domain/common/person.ts';
import type { Mute } from '../domain/watch/mute.ts';
import { clockTime } from '../text/time.ts';

function formatAuthor(by: string | null): string {
  return by === null ? 'An operator' : toDisplayName(by);
}

function formatReason(reason: string | null): string {
  return reason === null ? '' : ` (“${reason}”)`;
}

function formatPeriod({ from, until }: Mute): string {
  return `${from === null ? '' : `from ${clockTime(from)} `}until ${clockTime(until)}`;
}

export const WATCH_SETTING_TEXT = {
  muted: (cluster: string, mute: Mute) =>
    `${formatAuthor(mute.by)} muted ${cluster} ${formatPeriod(mute)}${formatReason(mute.reason)}.`,
  unmuted: (cluster: string, by: string, mute: Mute) =>
    mute.from === null
      ? `${formatAuthor(by)} unmuted ${cluster}.`
      : `${formatAuthor(by)} canceled the mute of ${cluster} ${formatPeriod(mute)}.`,
  turnedOn: (cluster: string, by: string) => `${formatAuthor(by)} turned monitoring on for ${cluster}.`,
  turnedOff: (cluster: string, by: string | null, reason: string | null) =>
    `${formatAuthor(by)} turned monitoring off for ${cluster}${formatReason(reason)}.`,
  replaces: (mute: Mute) => `This replaces the mute ${formatPeriod(mute)}.`,
  ends: (mute: Mute) => `This ends the mute ${formatPeriod(mute)}.`,
  notMuted: (cluster: string) => `Alerts for ${cluster} are not muted.`,
  keepsProbing: () => 'Lockstep keeps probing and records the results.',
  alertsUntilThen: () => 'Until it starts, alerts are on.',
  nothingToMute: (cluster: string) => `Monitoring is off for ${cluster}, so there are no alerts to mute.`,
  noAlerts: (cluster: string) => `There are no alerts until someone enters "watch on ${cluster}".`,
} as const;
