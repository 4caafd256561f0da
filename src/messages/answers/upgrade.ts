/** Errors and next steps for an upgrade that has no valid target or whose staged snap cannot be used. */
import { groupBy } from '../../domain/common/group-by.ts';
import { type ClusterName, type MemberName, memberNames } from '../../domain/common/ids.ts';
import { type RichText, lxdCommand, richText } from '../../domain/common/rich-text.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { ChannelHead } from '../../domain/observation/snap-updates.ts';
import { listTruncated } from '../../text/grammar.ts';
import { formatSnapCommand } from '../../text/shell-commands.ts';

export type UpgradeTargetError =
  | { readonly of: 'several-architectures' }
  /** A snap that was installed from an unsigned file. */
  | { readonly of: 'local-build'; readonly revision: string }
  | { readonly of: 'no-version'; readonly to: string }
  /** apt offers no such version, or all members have it. `to` is null for apt's candidate. */
  | { readonly of: 'no-package' | 'package-installed'; readonly to: string | null }
  /** `channel` is untrusted user input. */
  | { readonly of: 'no-channel'; readonly channel: string }
  /** The members track a channel of another series, and the snap store has no track for this version. */
  | { readonly of: 'no-track'; readonly version: string }
  /** `why` is untrusted output from the member. */
  | { readonly of: 'store-silent'; readonly member: MemberName | null; readonly why: string | null }
  /** `revision` is the newest revision that any member runs, or null if all members run the same one. */
  | { readonly of: 'store-closed'; readonly member: MemberName; readonly revision: string | null }
  | {
      readonly of: 'there-already';
      readonly revision: string;
      readonly version: string | null;
      /** True if the user gave no target and the members already run the newest release of their channel. */
      readonly isNewest: boolean;
      /** The requested channel, if the members track a different one. */
      readonly switchTo: string | null;
    };

export function formatUpgradeTargetError(error: UpgradeTargetError): string {
  switch (error.of) {
    case 'several-architectures':
      return 'The members have different CPU architectures, and snap revision numbers differ between architectures.';
    case 'local-build':
      return `Revision ${error.revision} is an unsigned local build. snapd gives it a new number at every installation, so an upgrade to it cannot be verified.`;
    case 'no-version':
      return `LXD ${error.to} is not currently available in any snap channel, and no member has a copy of it.`;
    case 'no-package':
      return `apt's package lists have no ${error.to === null ? 'candidate version' : `version ${error.to}`}, or they could not be read.`;
    case 'package-installed':
      return `All members already have ${error.to}, according to apt's package lists.`;
    case 'no-channel':
      return `The snap store has no LXD channel ${error.channel}, or the snap store could not be queried.`;
    case 'no-track':
      return `LXD ${error.version} is not in the track that the members follow, and the snap store has no track for it. The next automatic snap refresh would replace it.`;
    case 'store-silent':
      return `Could not query the snap store for the channel's current release on ${error.member ?? 'any member'}${error.why === null ? '' : `: ${error.why}`}.`;
    case 'store-closed':
      return `Snap store access is blocked on ${error.member}, so the newest release in its channel is unknown.`;
    case 'there-already': {
      const { revision, version, isNewest } = error;
      const release = version === null ? `revision ${revision}` : `LXD ${version} (revision ${revision})`;
      return isNewest
        ? `All members already have the newest release in their channel: ${release}.`
        : `All members already have ${release}.`;
    }
    default:
      return error satisfies never;
  }
}

export function formatUpgradeTargetHint(cluster: ClusterName, error: UpgradeTargetError): RichText {
  switch (error.of) {
    case 'several-architectures':
      return richText`Specify a version, for example ${lxdCommand(`upgrade ${cluster} --to 5.21.4`)}`;
    case 'local-build':
      return richText`Install it on all members by hand, or upgrade to a release from the snap store: ${lxdCommand(`upgrade ${cluster} --to <channel>`)}`;
    case 'no-version':
      return richText`If you know its snap revision, specify that: ${lxdCommand(`upgrade ${cluster} --to <revision>`)}`;
    case 'no-package':
    case 'package-installed':
      return richText`To update the lists and plan the upgrade to apt's candidate: ${lxdCommand(`upgrade ${cluster}`)}`;
    case 'no-channel':
    case 'no-track':
      return richText`Run "snap info lxd" on a member and choose one of the listed channels, for example ${lxdCommand(`upgrade ${cluster} --to 5.21/stable`)}`;
    case 'store-silent':
      return `Run on ${error.member ?? 'a member'}: snap refresh --list`;
    case 'store-closed':
      return error.revision === null
        ? richText`To see how to unblock it: ${lxdCommand(`status ${cluster}`)}`
        : richText`To finish the upgrade: ${lxdCommand(`upgrade ${cluster} --to ${error.revision}`)}`;
    case 'there-already':
      if (error.switchTo !== null)
        return `To change only the channel, run on each member: ${formatSnapCommand({ of: 'switch-channel', channel: error.switchTo })}`;
      return error.isNewest
        ? richText`To choose another version: ${lxdCommand(`upgrade ${cluster} --to VERSION`)}`
        : lxdCommand(`status ${cluster}`);
    default:
      return error satisfies never;
  }
}

export function formatChannelNotSwitched(channel: string): string {
  return `Not every member tracks ${channel}, and an upgrade changes the channel only together with the revision.`;
}

interface StagedBuild {
  readonly member: MemberName;
  readonly version: string;
  readonly sha256: string;
}

export function formatStagedMismatch(builds: readonly StagedBuild[], { hasSnapd }: Packaging): string {
  const groups = groupBy(builds, ({ sha256 }) => sha256);
  if (hasSnapd) {
    const others = listTruncated(memberNames(groups.slice(1).flat()));
    return `${others} received a snap file that differs from the other members' file for the same revision. The download will not be used.`;
  }
  const selections = groups.map((group) => `${group[0]?.version} on ${listTruncated(memberNames(group))}`);
  return `apt selected different packages: ${selections.join('; ')}. A mirror may be behind, or the members' apt sources differ.`;
}

/** The next step after a refusal whose reason already says what to fix. */
export function formatFixAndRetryHint(cluster: ClusterName, to: string | null): RichText {
  return richText`Fix this, then retry: ${lxdCommand(`upgrade ${cluster}${to === null ? '' : ` --to ${to}`}`)}`;
}

export function formatChannelRelease(channel: string, { version, revision }: ChannelHead): string {
  return `Channel ${channel} currently has LXD ${version} (revision ${revision}).`;
}

export function formatPackageCheck(version: string, isOlder: boolean): string {
  return isOlder
    ? `apt offers ${version}, but a downgrade works only if its database schema is the same. The upgrade command checks that after the download.`
    : `apt offers ${version}. Do not install it one member at a time, because apt can wait for the others. The upgrade command shows before the approval whether the database schema changes.`;
}
