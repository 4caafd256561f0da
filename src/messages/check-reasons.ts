/** The reasons of a check before a move to another LXD. */
import { assertNever } from '../domain/common/assert-never.ts';
import { SELF_REFRESH_S } from '../domain/diagnosis/snap.ts';
import type { VersionCheckReason } from '../domain/diagnosis/version-check-reasons.ts';
import { formatFindingTitle } from './findings/index.ts';
import { formatChannels, listTruncated } from './grammar.ts';

export function formatCheckReason(reason: VersionCheckReason): string {
  switch (reason.of) {
    case 'no-version':
      return 'This is neither a version such as 5.21.3 nor a snap revision such as 502.';
    case 'unlisted':
      return 'This version is neither in the table of releases nor on a member, so its number of API extensions is not known.';
    case 'unmeasured':
      return `This release is newer than Lockstep's table. Its API extensions and schema are measured before approval by: upgrade ${reason.cluster} --to ${reason.to}`;
    case 'same-track':
      return `It is ${reason.isDown ? 'a downgrade within the LTS track' : 'an upgrade within the track'} ${reason.series}, which LXD supports. Each member that has it may wait until all have it.`;
    case 'no-binary':
      return 'No member that answered keeps this revision with a binary that could be read, so its number of API extensions is not known.';
    case 'several-binaries':
      return 'Members have different binaries under this revision: revisions are numbered per architecture.';
    case 'several-architectures':
      return 'The members have different architectures, and a revision exists for one of them only: ask for a version instead.';
    case 'other-count':
      return `The build of ${reason.version} on the members has ${reason.extensions} API extensions, not the ${reason.usual} of the release.`;
    case 'not-downloaded':
      return 'Not every member keeps this revision: snapd must download it there first.';
    case 'schema-unread':
      return 'The database schema of that binary could not be read.';
    case 'schema-older':
      return `The database has schema ${reason.present} and that version knows ${reason.known} at most: LXD would refuse to start on every member. A schema never goes back, so there is no way to that version.`;
    case 'local-schema-older':
      return `The members' local databases have schema ${reason.present} and that version knows ${reason.known} at most: each member would refuse to open its own.`;
    case 'inconsistent':
      return `That version has the newer schema (${reason.schema}) but fewer API extensions (${reason.extensions} instead of ${reason.recorded}): LXD calls this inconsistent and no member would start.`;
    case 'no-record':
      return "What the cluster has recorded could not be read, so the target can't be compared with it.";
    case 'upgrade':
      return `It has ${reason.extensions} API extensions, ${reason.recorded} are recorded: an upgrade. Move all members side by side: each that is done waits for the rest, and the cluster is back when the last one is done.`;
    case 'others-follow':
      return `LXD does not wait for you: within ${SELF_REFRESH_S} s after the first member has it, the others refresh themselves to the head of ${formatChannels(reason.channels)}, whatever is held. Where that is another release, the cluster is split.`;
    case 'same-count':
      return `It has ${reason.extensions} API extensions, as recorded: members can be moved in any order, and none waits for another.`;
    case 'loss':
      return `Clients lose ${reason.count} API extensions${reason.names.length > 0 ? `: ${listTruncated(reason.names)}` : ''}. Changes that the newer LXD made to its data are not undone.`;
    case 'lower-waits':
      return `It has ${reason.extensions} API extensions, ${reason.recorded} are recorded: a downgrade. That version waits and corrects its own row, so move all members side by side; the cluster is back within a minute after the last one.`;
    case 'lower-unclear':
      return `It has ${reason.extensions} API extensions, ${reason.recorded} are recorded, and whether that build waits or fails in that case is not known.`;
    case 'lower-fails':
      return `It has ${reason.extensions} API extensions, ${reason.recorded} are recorded: every member would think it is outdated, exit, and be restarted for ever. None could correct the record for the others.`;
    case 'planned-downgrade':
      return `If it has to be: recover ${reason.cluster} --strategy planned-downgrade --to ${reason.to} does it in one approved run, with the correction of the record.`;
    case 'track-unknown':
      return 'Whether that stays in the track of the members could not be told.';
    case 'no-lts':
      return `LXD supports a downgrade within an LTS track only, and ${reason.series} is not one: the counts alone do not make it safe.`;
    case 'leaves-track':
      return (
        `That leaves the track: from ${reason.from} to ${reason.to}. ` +
        (reason.isDown
          ? `LXD does not support a downgrade across tracks.`
          : `There is no way back, and it is not judged here: read the release notes, and move a test cluster first.`)
      );
    case 'no-answer':
      return `${listTruncated(reason.members)} did not answer: the others would wait for a member that may not be moved.`;
    case 'to-settle':
      return `To settle first: ${formatFindingTitle(reason.finding)}.`;
    case 'old-copy':
      return 'The recorded numbers come from a copy on disk, since nobody could be asked.';
    default:
      return assertNever(reason);
  }
}
