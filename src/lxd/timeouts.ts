/** How long a step may take on its member, in ms: its own wait, connecting, and the member's own clean-up. */
import type { OnMember } from '../domain/plan/step-type.ts';

const SLACK_MS = 15_000;
/** Ample for a few commands; a step whose outcome is lost is waited for as long before it is sent again. */
const SHORT_MS = 25_000;
/** LXD tells every member of a setting before it answers; three tries. */
const SETTING_MS = 75_000;
/** A slow disk packs and hashes so many bytes in a ms. */
const BYTES_PER_MS = 5_000;

export function shortMs(): number {
  return SHORT_MS;
}

export function settingMs(): number {
  return SETTING_MS;
}

/** For a text that waits. */
export function waitedMs({ waitS }: { readonly waitS: number }): number {
  return waitS * 1000 + SLACK_MS;
}

/** To read the whole database once. */
export function databaseMs({ facts }: OnMember): number {
  return (facts.disk?.databaseBytes ?? 0) / BYTES_PER_MS;
}
