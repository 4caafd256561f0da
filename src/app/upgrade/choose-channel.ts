/**
 * Decides which channel snapd must track, and whether to hold refreshes, so that the next refresh neither reverts an
 * upgrade nor goes beyond it. Installing a snap file keeps the tracked channel, and the next refresh installs that
 * channel's head.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { findChannelHead, RISKS } from '../../domain/observation/channel.ts';
import { matchesChannel, type ReleaseTable, findSnapTrack } from '../../domain/observation/release.ts';
import type { UpgradeTargetError } from '../../messages/answers/upgrade.ts';
import type { UpgradeCandidates, UpgradeTarget } from './choose-revision.ts';

export interface Tracking {
  /** The channel that all members switch to, or null if each keeps its current one. */
  readonly channel: string | null;
  /**
   * Whether to hold snap refreshes, because the channel's current release differs from the upgrade target or is
   * unknown.
   */
  readonly hold: boolean;
}

/** `version` is the version that the staged snap reports. Packages have no candidates, and no channel. */
export function chooseTracking(
  candidates: UpgradeCandidates | null,
  { revisions, requestedChannel }: UpgradeTarget,
  version: string,
  releases: ReleaseTable,
): Result<Tracking, UpgradeTargetError> {
  if (candidates === null) return ok({ channel: null, hold: false });
  const isHead = (channel: string | null): boolean =>
    candidates.members.every((member) => {
      const revision = revisions.get(member.member) ?? '';
      // snapd never refreshes a local build.
      return revision.startsWith('x') || nextRevision(candidates, member.member, channel) === revision;
    });
  const tracked = candidates.members.map(({ tracking }) => tracking);
  if (requestedChannel !== null) {
    const channel = tracked.every((one) => one === requestedChannel) ? null : requestedChannel;
    return ok({ channel, hold: !isHead(channel) });
  }
  if (tracked.every((one) => one === null || matchesChannel(version, one)))
    return ok({ channel: null, hold: !isHead(null) });
  const track = findSnapTrack(releases, version);
  const listed = [...candidates.heads.values()].flat();
  if (track === null || (listed.length > 0 && !listed.some(({ channel }) => channel.startsWith(`${track}/`)))) {
    return err({ of: 'no-track', version });
  }
  // Always switch to the stable channel unless another was requested, because a riskier one would bring in more than
  // the target release.
  const channel = `${track}/${RISKS[0]}`;
  return ok({ channel, hold: !isHead(channel) });
}

/**
 * Returns the revision that a snap refresh would install on the member. The update that the member's snapd reports is
 * preferred over the snap store's channel list, because only the former accounts for the member's cohort and branch.
 */
function nextRevision(
  { members, offers, heads }: UpgradeCandidates,
  name: MemberName,
  channel: string | null,
): string | null {
  const member = members.find((one) => one.member === name);
  const update = channel === null ? offers.get(name) : undefined;
  if (update?.kind === 'offered') return update.revision;
  if (update?.kind === 'up-to-date') return member?.revision ?? null;
  return (
    findChannelHead(heads.get(member?.architecture ?? '') ?? [], channel ?? member?.tracking ?? '')?.revision ?? null
  );
}
