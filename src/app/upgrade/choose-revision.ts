/**
 * Which revision an upgrade leads to: the newest of the channel that the members track, or the one that was named. Revisions are counted
 * per architecture, so each has its own. Pure: what members, store and table say comes in.
 */
import type { MemberName } from '../../domain/base/ids.ts';
import { err, ok, type Result } from '../../domain/base/result.ts';
import type { MemberAssessment } from '../../domain/diagnose/types.ts';
import type { OfferAnswer } from '../../domain/facts/offer.ts';
import { releaseOf } from '../../domain/facts/release.ts';
import type { ChannelHead } from '../../domain/facts/staging.ts';
import type { NoTarget } from '../../words/answers/upgrade.ts';

interface Build {
  readonly revision: string;
  /** Null where only the revision was named. */
  readonly version: string | null;
  /** Where the store has it, as far as that is known. */
  readonly channel?: string;
}

export interface UpgradeTarget {
  /** To be followed from then on; null where that is the one that members track. */
  readonly channel: string | null;
  readonly revisions: ReadonlyMap<MemberName, string>;
  readonly version: string | null;
  /** What the plan is asked for: the revision, or the version where members have several. */
  readonly to: string;
}

export interface Known {
  readonly members: readonly Pick<MemberAssessment, 'member' | 'architecture' | 'revision' | 'version'>[];
  /** The channel that they follow. */
  readonly tracked: string | null;
  /** As typed; null for the newest. */
  readonly to: string | null;
  readonly offers: ReadonlyMap<MemberName, OfferAnswer>;
  /** By architecture; those of the tracked channel first. */
  readonly heads: ReadonlyMap<string, readonly ChannelHead[]>;
  /** Builds of that version which members still keep, by architecture. */
  readonly kept: ReadonlyMap<string, string>;
}

const REVISION = /^x?[1-9]\d{0,8}$/;

export function chooseTarget(known: Known): Result<UpgradeTarget, NoTarget> {
  const architectures = [...new Set(known.members.map(({ architecture }) => architecture ?? ''))];
  const builds = new Map<string, Build>();
  for (const architecture of architectures) {
    const build = known.to === null ? newest(known, architecture) : named(known, architecture, known.to.trim());
    if (build === null) return err(notFound(known, architecture));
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
    return err({ of: 'there-already', revision, version, isNewest: known.to === null });
  }
  const channel = isOtherTrack(first.channel, known.tracked) ? (first.channel ?? null) : null;
  return ok({
    revisions,
    channel,
    version: first.version,
    to: builds.size === 1 ? first.revision : (first.version ?? ''),
  });
}

/** `6/stable` beside `5.21/stable`: a refresh would lead back to the track that is followed. */
function isOtherTrack(channel: string | undefined, tracked: string | null): boolean {
  return channel !== undefined && tracked !== null && channel.split('/')[0] !== tracked.split('/')[0];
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
  return highest ?? heads.get(architecture)?.[0] ?? null;
}

function named(known: Known, architecture: string, to: string): Build | null {
  const own = known.members.filter((member) => (member.architecture ?? '') === architecture);
  const builds: readonly Build[] = [
    ...own.flatMap(({ member }) => {
      const offer = known.offers.get(member);
      return offer?.kind === 'offered' ? [offer] : [];
    }),
    ...(known.heads.get(architecture) ?? []),
    ...own.flatMap(({ revision, version }) => (revision === null ? [] : [{ revision, version }])),
  ];
  if (REVISION.test(to)) return builds.find(({ revision }) => revision === to) ?? { revision: to, version: null };
  const fitting = builds.find(({ version }) => version !== null && (version === to || releaseOf(version) === to));
  if (fitting !== undefined) return fitting;
  const kept = known.kept.get(architecture);
  return kept === undefined ? null : { revision: kept, version: to };
}

function notFound({ to, members, offers }: Known, architecture: string): NoTarget {
  if (to !== null) return { of: 'no-version', to };
  const silent = members.find((member) => (member.architecture ?? '') === architecture)?.member ?? null;
  const offer = silent === null ? undefined : offers.get(silent);
  return { of: 'store-silent', member: silent, why: offer?.kind === 'unknown' ? offer.text : null };
}
