/** Why there is nothing to upgrade to, or not with what the members were given; and what can be done. */
import type { ClusterName, MemberName } from '../../domain/common/ids.ts';
import { type RichText, lxdCommand, richText } from '../../domain/common/rich-text.ts';

export type UpgradeTargetError =
  | { readonly of: 'several-architectures' }
  | { readonly of: 'no-version'; readonly to: string }
  /** `channel`: a user's text. */
  | { readonly of: 'no-channel'; readonly channel: string }
  /** The tracked channel is of another series, and the store has no track for this version. */
  | { readonly of: 'no-track'; readonly version: string }
  /** `why`: remote text. */
  | { readonly of: 'store-silent'; readonly member: MemberName | null; readonly why: string | null }
  /** `revision`: the highest that a member runs; null where all run the same. */
  | { readonly of: 'store-closed'; readonly member: MemberName; readonly revision: string | null }
  | {
      readonly of: 'there-already';
      readonly revision: string;
      readonly version: string | null;
      /** Nothing was named: it is the newest. */
      readonly isNewest: boolean;
      /** The channel that was asked for, where members track another one. */
      readonly switchTo: string | null;
    };

export function formatUpgradeTargetError(error: UpgradeTargetError): string {
  switch (error.of) {
    case 'several-architectures':
      return 'The members have several architectures, and each counts its revisions by itself.';
    case 'no-version':
      return `No channel has LXD ${error.to} now, and no member keeps it.`;
    case 'no-channel':
      return `The store lists no channel ${error.channel} for LXD, or could not be asked.`;
    case 'no-track':
      return `LXD ${error.version} is not of the track that the members follow, and the store has no track for it. snapd's next refresh would replace it.`;
    case 'store-silent':
      return `What the channel has could not be asked on ${error.member ?? 'any member'}${error.why === null ? '' : `: ${error.why}`}.`;
    case 'store-closed':
      return `The snap store is closed on ${error.member}, so the newest release of its channel is unknown.`;
    case 'there-already': {
      const { revision, version, isNewest } = error;
      const release = version === null ? `revision ${revision}` : `LXD ${version} (revision ${revision})`;
      return isNewest ? `Every member has the newest of its channel: ${release}.` : `Every member has ${release}.`;
    }
    default:
      return error satisfies never;
  }
}

export function formatUpgradeTargetHint(cluster: ClusterName, error: UpgradeTargetError): RichText {
  switch (error.of) {
    case 'several-architectures':
      return richText`Name the version: ${lxdCommand(`upgrade ${cluster} --to 5.21.4`)}`;
    case 'no-version':
      return richText`Name its revision, as in ${lxdCommand(`upgrade ${cluster} --to 32455`)}`;
    case 'no-channel':
    case 'no-track':
      return richText`List the channels on a member (snap info lxd) and name one, as in ${lxdCommand(`upgrade ${cluster} --to 5.21/stable`)}`;
    case 'store-silent':
      return `Look on ${error.member ?? 'a member'}: snap refresh --list`;
    case 'store-closed':
      return error.revision === null
        ? richText`See when it reopens: ${lxdCommand(`status ${cluster}`)}`
        : richText`To finish the upgrade: ${lxdCommand(`upgrade ${cluster} --to ${error.revision}`)}`;
    case 'there-already':
      if (error.switchTo !== null)
        return `To change only the channel, on each member: sudo snap switch lxd --channel=${error.switchTo}`;
      return error.isNewest
        ? richText`For another one: ${lxdCommand(`upgrade ${cluster} --to VERSION`)}`
        : lxdCommand(`status ${cluster}`);
    default:
      return error satisfies never;
  }
}

export function formatSnapFileMismatch(member: MemberName): string {
  return `${member} was given another file than the others for the same revision. Nothing of it is used.`;
}

/** What the new LXD lacks stands in the reason, with the command for it. */
export function formatFixAndRetryHint(cluster: ClusterName): RichText {
  return richText`Do that, and ask again: ${lxdCommand(`upgrade ${cluster}`)}`;
}
