/**
 * What snapd must track and hold so that its next refresh neither undoes nor extends an upgrade. Installing a file keeps the tracked
 * channel, and the next refresh goes to that channel's head. Pure.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { fitsChannel, type ReleaseTable, snapTrackOf } from '../../domain/observation/release.ts';
import type { NoTarget } from '../../messages/answers/upgrade.ts';
import { headOf, type Known, RISKS, type UpgradeTarget } from './choose-revision.ts';

export interface Tracking {
  /** All members switch to it; null where each keeps its own. */
  readonly channel: string | null;
  /** The head of the channel is not the target, or is not known. */
  readonly hold: boolean;
}

/** `version`: as the staged snap calls itself. */
export function chooseTracking(
  known: Known,
  { revisions, askedChannel }: UpgradeTarget,
  version: string,
  releases: ReleaseTable,
): Result<Tracking, NoTarget> {
  const isHead = (channel: string | null): boolean =>
    known.members.every((member) => {
      const revision = revisions.get(member.member) ?? '';
      // snapd never refreshes a local build.
      return revision.startsWith('x') || nextRevision(known, member.member, channel) === revision;
    });
  const tracked = known.members.map(({ tracking }) => tracking);
  if (askedChannel !== null) {
    const channel = tracked.every((one) => one === askedChannel) ? null : askedChannel;
    return ok({ channel, hold: !isHead(channel) });
  }
  if (tracked.every((one) => one === null || fitsChannel(version, one)))
    return ok({ channel: null, hold: !isHead(null) });
  const track = snapTrackOf(releases, version);
  const listed = [...known.heads.values()].flat();
  if (track === null || (listed.length > 0 && !listed.some(({ channel }) => channel.startsWith(`${track}/`)))) {
    return err({ of: 'no-track', version });
  }
  // A riskier channel is never chosen unasked: it would bring more than this one release.
  const channel = `${track}/${RISKS[0]}`;
  return ok({ channel, hold: !isHead(channel) });
}

/** What a refresh would install on that member. Its own offer knows about its cohort and branch; the list of channels does not. */
function nextRevision({ members, offers, heads }: Known, name: MemberName, channel: string | null): string | null {
  const member = members.find((one) => one.member === name);
  const offer = channel === null ? offers.get(name) : undefined;
  if (offer?.kind === 'offered') return offer.revision;
  if (offer?.kind === 'up-to-date') return member?.revision ?? null;
  return headOf(heads.get(member?.architecture ?? '') ?? [], channel ?? member?.tracking ?? '')?.revision ?? null;
}
