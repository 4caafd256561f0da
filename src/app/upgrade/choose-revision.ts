/**
 * Which revision an upgrade leads to: the newest of the channel that the members track, or the version, revision or channel that was named. Revisions are counted
 * per architecture, so each has its own. Pure: what members, store and table say comes in.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { OfferAnswer } from '../../domain/observation/offer.ts';
import { releaseOf } from '../../domain/observation/release.ts';
import type { ChannelHead } from '../../domain/observation/staging.ts';
import type { NoTarget } from '../../messages/answers/upgrade.ts';

interface Build {
  readonly revision: string;
  /** Null where only the revision was named. */
  readonly version: string | null;
}

export interface UpgradeTarget {
  /** `6/stable`; null where a version, a revision or nothing was named. */
  readonly askedChannel: string | null;
  readonly revisions: ReadonlyMap<MemberName, string>;
  readonly version: string | null;
  /** What the plan is asked for: the revision, or the version where members have several. */
  readonly to: string;
}

interface KnownMember extends Pick<MemberAssessment, 'member' | 'architecture' | 'revision' | 'version'> {
  /** The channel that it follows; a branch is shortened to `…`. */
  readonly tracking: string | null;
}

export interface Known {
  readonly members: readonly KnownMember[];
  /** As typed; null for the newest. */
  readonly to: string | null;
  readonly offers: ReadonlyMap<MemberName, OfferAnswer>;
  /** By architecture. */
  readonly heads: ReadonlyMap<string, readonly ChannelHead[]>;
  /** Builds of that version which members still keep, by architecture. */
  readonly kept: ReadonlyMap<string, string>;
}

const REVISION = /^x?[1-9]\d{0,8}$/;

/** Lowest first. */
export const RISKS = ['stable', 'candidate', 'beta', 'edge'] as const;

export function chooseTarget(known: Known): Result<UpgradeTarget, NoTarget> {
  const askedChannel = channelIn(known);
  const architectures = [...new Set(known.members.map(({ architecture }) => architecture ?? ''))];
  const builds = new Map<string, Build>();
  for (const architecture of architectures) {
    const build = buildFor(known, architecture, askedChannel);
    if (build === null) {
      return err(askedChannel === null ? notFound(known, architecture) : { of: 'no-channel', channel: askedChannel });
    }
    builds.set(architecture, build);
  }
  const [first] = builds.values();
  if (first === undefined) return err(notFound(known, ''));
  if (builds.size > 1 && known.to !== null && REVISION.test(known.to.trim()))
    return err({ of: 'several-architectures' });
  const revisions = new Map(
    known.members.map(({ member, architecture }) => [member, builds.get(architecture ?? '')?.revision ?? '']),
  );
  if (known.members.every(({ member, revision }) => revision === revisions.get(member))) {
    const { revision, version } = first;
    const switchTo = known.members.every(({ tracking }) => tracking === askedChannel) ? null : askedChannel;
    return err({ of: 'there-already', revision, version, isNewest: known.to === null, switchTo });
  }
  return ok({
    revisions,
    askedChannel,
    version: first.version,
    to: builds.size === 1 ? first.revision : (first.version ?? ''),
  });
}

/** As `snap` reads it: a risk alone stays in the tracked track, and `latest` alone is its stable channel. */
function channelIn({ to, members }: Known): string | null {
  const text = to?.trim() ?? '';
  if (text === 'latest') return 'latest/stable';
  if (!RISKS.some((risk) => risk === text)) return text.includes('/') ? text : null;
  const track = members[0]?.tracking?.split('/')[0];
  return track === undefined ? text : `${track}/${text}`;
}

/** A channel without a release of its own follows the next safer one of its track. A branch is not listed, and counts as its channel. */
export function headOf(heads: readonly ChannelHead[], channel: string): ChannelHead | null {
  const [track, risk] = channel.split('/');
  const followed = RISKS.slice(0, RISKS.findIndex((one) => one === risk) + 1).toReversed();
  return followed.flatMap((one) => heads.filter((head) => head.channel === `${track}/${one}`))[0] ?? null;
}

function buildFor(known: Known, architecture: string, channel: string | null): Build | null {
  if (known.to === null) return newest(known, architecture);
  if (channel === null) return named(known, architecture, known.to.trim());
  return channel.split('/').length === 2 ? headOf(known.heads.get(architecture) ?? [], channel) : null;
}

/** Where the store lets some members have it before others, the newest that one of them is offered. */
function newest({ members, offers, heads }: Known, architecture: string): Build | null {
  const builds = members
    .filter((member) => (member.architecture ?? '') === architecture)
    .flatMap(({ member, revision, version }): Build[] => {
      const offer = offers.get(member);
      if (offer?.kind === 'offered') return [offer];
      return offer?.kind === 'up-to-date' && revision !== null ? [{ revision, version }] : [];
    });
  const [highest] = builds.toSorted((a, b) => Number(b.revision) - Number(a.revision));
  return highest ?? headOf(heads.get(architecture) ?? [], members[0]?.tracking ?? '');
}

function named(known: Known, architecture: string, to: string): Build | null {
  const own = known.members.filter((member) => (member.architecture ?? '') === architecture);
  const builds: readonly Build[] = [
    ...own.flatMap(({ member }) => {
      const offer = known.offers.get(member);
      return offer?.kind === 'offered' ? [offer] : [];
    }),
    ...(known.heads.get(architecture) ?? []).toSorted((a, b) => rankOf(a) - rankOf(b)),
    ...own.flatMap(({ revision, version }) => (revision === null ? [] : [{ revision, version }])),
  ];
  if (REVISION.test(to)) return builds.find(({ revision }) => revision === to) ?? { revision: to, version: null };
  const fitting = builds.find(({ version }) => version !== null && (version === to || releaseOf(version) === to));
  if (fitting !== undefined) return fitting;
  const kept = known.kept.get(architecture);
  return kept === undefined ? null : { revision: kept, version: to };
}

/** Of several builds of one version, the one in its own track and with the lowest risk comes first. */
function rankOf({ channel }: ChannelHead): number {
  const [track, risk] = channel.split('/');
  return (track === 'latest' ? RISKS.length : 0) + RISKS.findIndex((one) => one === risk);
}

function notFound({ to, members, offers }: Known, architecture: string): NoTarget {
  if (to !== null) return { of: 'no-version', to };
  const silent = members.find((member) => (member.architecture ?? '') === architecture)?.member ?? null;
  const offer = silent === null ? undefined : offers.get(silent);
  if (silent !== null && offer?.kind === 'unknown' && offer.text.includes('marked offline')) {
    const own = members.filter((member) => (member.architecture ?? '') === architecture);
    const revisions = [...new Set(own.flatMap(({ revision }) => revision ?? []))];
    const [highest = null] = revisions.length > 1 ? revisions.toSorted((a, b) => Number(b) - Number(a)) : [];
    return { of: 'store-closed', member: silent, revision: highest };
  }
  return { of: 'store-silent', member: silent, why: offer?.kind === 'unknown' ? offer.text : null };
}
