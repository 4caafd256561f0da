/** Why there is nothing to upgrade to, or not with what the members were given; and what can be done. */
import type { ClusterName, MemberName } from '../../domain/common/ids.ts';
import { type Phrase, lxd, phrase } from '../../domain/common/rich-text.ts';

export type NoTarget =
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

export function noTargetWords(says: NoTarget): string {
  switch (says.of) {
    case 'several-architectures':
      return 'The members have several architectures, and each counts its revisions by itself.';
    case 'no-version':
      return `No channel has LXD ${says.to} now, and no member keeps it.`;
    case 'no-channel':
      return `The store lists no channel ${says.channel} for LXD, or could not be asked.`;
    case 'no-track':
      return `LXD ${says.version} is not of the track that the members follow, and the store has no track for it. snapd's next refresh would replace it.`;
    case 'store-silent':
      return `What the channel has could not be asked on ${says.member ?? 'any member'}${says.why === null ? '' : `: ${says.why}`}.`;
    case 'store-closed':
      return `The snap store is closed on ${says.member}, so the newest release of its channel is unknown.`;
    case 'there-already': {
      const { revision, version, isNewest } = says;
      const what = version === null ? `revision ${revision}` : `LXD ${version} (revision ${revision})`;
      return isNewest ? `Every member has the newest of its channel: ${what}.` : `Every member has ${what}.`;
    }
    default:
      return says satisfies never;
  }
}

export function noTargetNext(cluster: ClusterName, says: NoTarget): Phrase {
  switch (says.of) {
    case 'several-architectures':
      return phrase`Name the version: ${lxd(`upgrade ${cluster} --to 5.21.4`)}`;
    case 'no-version':
      return phrase`Name its revision, as in ${lxd(`upgrade ${cluster} --to 32455`)}`;
    case 'no-channel':
    case 'no-track':
      return phrase`List the channels on a member (snap info lxd) and name one, as in ${lxd(`upgrade ${cluster} --to 5.21/stable`)}`;
    case 'store-silent':
      return `Look on ${says.member ?? 'a member'}: snap refresh --list`;
    case 'store-closed':
      return says.revision === null
        ? phrase`See when it reopens: ${lxd(`status ${cluster}`)}`
        : phrase`To finish the upgrade: ${lxd(`upgrade ${cluster} --to ${says.revision}`)}`;
    case 'there-already':
      if (says.switchTo !== null)
        return `To change only the channel, on each member: sudo snap switch lxd --channel=${says.switchTo}`;
      return says.isNewest
        ? phrase`For another one: ${lxd(`upgrade ${cluster} --to VERSION`)}`
        : lxd(`status ${cluster}`);
    default:
      return says satisfies never;
  }
}

export function otherFileWords(member: MemberName): string {
  return `${member} was given another file than the others for the same revision. Nothing of it is used.`;
}

/** What the new LXD lacks stands in the reason, with the command for it. */
export function mendFirstWords(cluster: ClusterName): Phrase {
  return phrase`Do that, and ask again: ${lxd(`upgrade ${cluster}`)}`;
}
