/** Why there is nothing to upgrade to, or not with what the members were given; and what can be done. */
import type { ClusterName, MemberName } from '../../domain/base/ids.ts';
import { type Phrase, lxd, phrase } from '../../domain/base/phrase.ts';

export type NoTarget =
  | { readonly of: 'several-architectures' }
  | { readonly of: 'no-version'; readonly to: string }
  /** `why`: remote text. */
  | { readonly of: 'store-silent'; readonly member: MemberName | null; readonly why: string | null }
  | {
      readonly of: 'there-already';
      readonly revision: string;
      readonly version: string | null;
      /** Nothing was named: it is the newest. */
      readonly isNewest: boolean;
    };

export function noTargetWords(says: NoTarget): string {
  switch (says.of) {
    case 'several-architectures':
      return 'The members have several architectures, and each counts its revisions by itself.';
    case 'no-version':
      return `No channel has LXD ${says.to} now, and no member keeps it.`;
    case 'store-silent':
      return `What the channel has could not be asked on ${says.member ?? 'any member'}${says.why === null ? '' : `: ${says.why}`}.`;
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
    case 'store-silent':
      return `Look on ${says.member ?? 'a member'}: snap refresh --list`;
    case 'there-already':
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
