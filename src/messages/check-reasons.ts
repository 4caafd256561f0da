/** Formats the reasons that `check` gives for its verdict on an upgrade or downgrade. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { VersionCheckReason } from '../domain/diagnosis/version-change/version-check-reasons.ts';
import { formatFindingTitle } from '../advice/finding-advice.ts';
import { formatChannels, listTruncated, inflect } from '../text/grammar.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import { SELF_REFRESH_S } from '../domain/observation/release.ts';

export function formatCheckReason(reason: VersionCheckReason, pkg: Packaging): string {
  switch (reason.of) {
    case 'no-version':
      return 'The target is neither a version such as 5.21.3 nor a snap revision such as 502.';
    case 'unlisted':
      return "This version is not in Lockstep's release table or on any member, so its API extension count is unknown.";
    case 'unmeasured':
      return `This release is newer than Lockstep's release table. To read its API extension count and schema before approval, run: upgrade ${reason.cluster} --to ${reason.to}`;
    case 'same-track':
      return `This is ${reason.isDown ? 'a downgrade within LTS track' : 'an upgrade within track'} ${reason.series}, which LXD supports. Each member that gets this version may wait until all members have it.`;
    case 'no-binary':
      return 'No reachable member has a readable binary of this revision, so its API extension count is unknown.';
    case 'several-binaries':
      return 'This revision refers to different binaries on different members, because revisions are numbered per architecture.';
    case 'several-architectures':
      return 'The members have different architectures, and a revision applies to only one of them. Specify a version instead.';
    case 'other-count':
      return `The build of ${reason.version} on the members has ${reason.extensions} API extensions, but the release has ${reason.usual}.`;
    case 'not-downloaded':
      return 'Some members do not have this revision, so snapd must download it first.';
    case 'schema-unread':
      return 'The database schema version of the target binary could not be read.';
    case 'schema-older':
      return `The cluster database has schema ${reason.present}, but the target supports only up to schema ${reason.known}, so LXD would refuse to start on every member. A schema cannot be downgraded, which rules out this version.`;
    case 'local-schema-older':
      return `The members' local databases have schema ${reason.present}, but the target supports only up to schema ${reason.known}, so no member could open its local database.`;
    case 'inconsistent':
      return `The target has a newer schema (${reason.schema}) but fewer API extensions (${reason.extensions} instead of ${reason.recorded}). LXD treats this as inconsistent, so no member would start.`;
    case 'no-record':
      return 'The versions recorded in the cluster database could not be read, so the target cannot be compared with them.';
    case 'upgrade':
      return `This upgrade raises the API extension count in the cluster database from ${reason.recorded} to ${reason.extensions}. Each upgraded member waits for the rest, and the cluster is back online when the last one finishes.`;
    case 'others-follow':
      return `Use the upgrade command, not a refresh by hand. Otherwise, within ${SELF_REFRESH_S} s after the first member is upgraded, the others refresh themselves to the latest revision in ${formatChannels(reason.channels)}, even if snap refreshes are held. If that is a different release, the cluster ends up with version skew.`;
    case 'same-count':
      return `The target has ${reason.extensions} API extensions, the same as recorded in the cluster database. Members can be refreshed in any order, and none will wait for another.`;
    case 'loss':
      return `Clients lose ${reason.count} API ${inflect(reason.count, 'extension', 'extensions')}${reason.names.length > 0 ? `: ${listTruncated(reason.names)}` : ''}. Data changes made by the newer LXD are not reverted.`;
    case 'lower-waits':
      return `This is a downgrade from ${reason.recorded} to ${reason.extensions} API extensions. The target version corrects its own recorded count and waits for the others, so all members must change together. The cluster is back online within a minute after the last one.`;
    case 'lower-unclear':
      return `This is a downgrade from ${reason.recorded} to ${reason.extensions} API extensions, and it is unknown whether the target build waits or fails in that case.`;
    case 'lower-fails':
      return `The target has ${reason.extensions} API extensions, but the cluster database records ${reason.recorded}. Every member would consider itself outdated and crash-loop, and none could correct the recorded count for the others.`;
    case 'planned-downgrade':
      return `If you must downgrade, use "upgrade ${reason.cluster} --to ${reason.to}". It downgrades all members and corrects the recorded count in one approved run.`;
    case 'track-unknown':
      return 'Lockstep cannot tell whether the target is on the same track as the members.';
    case 'no-lts':
      return `LXD supports downgrades only within an LTS track, and ${reason.series} is not one. The API extension counts alone do not make this downgrade safe.`;
    case 'leaves-track':
      return (
        `This changes the track from ${reason.from} to ${reason.to}. ` +
        (reason.isDown
          ? `LXD does not support downgrades across tracks.`
          : `It cannot be rolled back, and this check does not assess it. Read the release notes and upgrade a test cluster first.`)
      );
    case 'no-answer':
      return `${listTruncated(reason.members)} did not respond. The other members would wait for any member that cannot be refreshed.`;
    case 'to-settle':
      return `Resolve this first: ${formatFindingTitle(reason.finding, pkg)}.`;
    case 'old-copy':
      return 'The recorded counts come from a copy on disk, because the live database could not be queried.';
    default:
      return assertNever(reason);
  }
}
