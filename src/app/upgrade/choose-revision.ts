/**
 * Chooses the target revision of an upgrade: the latest in the tracked channel, or the requested version, revision or
 * channel. Snap revisions are numbered per architecture, so each architecture has its own target. This module performs
 * no I/O.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { MemberAssessment } from '../../domain/diagnosis/types.ts';
import { findChannelHead, parseChannel, RISKS } from '../../domain/observation/channel.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import type { UpdateCheckResult, ChannelHead } from '../../domain/observation/snap-updates.ts';
import type { UpgradeTargetError } from '../../messages/answers/upgrade.ts';

interface Build {
  readonly revision: string;
  /** Null if only the revision is known. */
  readonly version: string | null;
}

export interface UpgradeTarget {
  /** The requested channel, such as `6/stable`. Null if a version, a revision or nothing was requested. */
  readonly requestedChannel: string | null;
  readonly revisions: ReadonlyMap<MemberName, string>;
  readonly version: string | null;
  /** The target to pass to the planner: the revision, or the version if the members have different architectures. */
  readonly to: string;
}

interface UpgradeMember extends Pick<MemberAssessment, 'member' | 'architecture' | 'revision' | 'version'> {
  /** The channel that the member tracks. A branch name is shortened to `…`. */
  readonly tracking: string | null;
}

export interface UpgradeCandidates {
  readonly members: readonly UpgradeMember[];
  /** The target as typed, or null for the latest release. */
  readonly to: string | null;
  readonly offers: ReadonlyMap<MemberName, UpdateCheckResult>;
  /** The current release of each snap channel, by architecture. */
  readonly heads: ReadonlyMap<string, readonly ChannelHead[]>;
  /** Revisions of the requested version that are still on the members, by architecture. */
  readonly retainedRevisions: ReadonlyMap<string, string>;
}

const REVISION = /^x?[1-9]\d{0,8}$/;

export function chooseTarget(candidates: UpgradeCandidates): Result<UpgradeTarget, UpgradeTargetError> {
  const requestedChannel = parseChannel(candidates.to ?? '', candidates.members[0]?.tracking ?? null);
  const architectures = [...new Set(candidates.members.map(({ architecture }) => architecture ?? ''))];
  const builds = new Map<string, Build>();
  for (const architecture of architectures) {
    const build = findBuild(candidates, architecture, requestedChannel);
    if (build === null) {
      return err(
        requestedChannel === null
          ? explainMissingTarget(candidates, architecture)
          : { of: 'no-channel', channel: requestedChannel },
      );
    }
    builds.set(architecture, build);
  }
  const [first] = builds.values();
  if (first === undefined) return err(explainMissingTarget(candidates, ''));
  if (builds.size > 1 && candidates.to !== null && REVISION.test(candidates.to.trim()))
    return err({ of: 'several-architectures' });
  const revisions = new Map(
    candidates.members.map(({ member, architecture }) => [member, builds.get(architecture ?? '')?.revision ?? '']),
  );
  if (candidates.members.every(({ member, revision }) => revision === revisions.get(member))) {
    const { revision, version } = first;
    const switchTo = candidates.members.every(({ tracking }) => tracking === requestedChannel)
      ? null
      : requestedChannel;
    return err({ of: 'there-already', revision, version, isNewest: candidates.to === null, switchTo });
  }
  if (first.revision.startsWith('x')) return err({ of: 'local-build', revision: first.revision });
  return ok({
    revisions,
    requestedChannel,
    version: first.version,
    to: builds.size === 1 ? first.revision : (first.version ?? ''),
  });
}

function findBuild(candidates: UpgradeCandidates, architecture: string, channel: string | null): Build | null {
  if (candidates.to === null) return findLatestBuild(candidates, architecture);
  if (channel === null) return findRequestedBuild(candidates, architecture, candidates.to.trim());
  return channel.split('/').length === 2 ? findChannelHead(candidates.heads.get(architecture) ?? [], channel) : null;
}

/**
 * Returns the latest build. During a progressive release, this is the newest revision that is available to any member.
 */
function findLatestBuild({ members, offers, heads }: UpgradeCandidates, architecture: string): Build | null {
  const builds = members
    .filter((member) => (member.architecture ?? '') === architecture)
    .flatMap(({ member, revision, version }): Build[] => {
      const update = offers.get(member);
      if (update?.kind === 'offered') return [update];
      return update?.kind === 'up-to-date' && revision !== null ? [{ revision, version }] : [];
    });
  const [highest] = builds.toSorted((a, b) => Number(b.revision) - Number(a.revision));
  return highest ?? findChannelHead(heads.get(architecture) ?? [], members[0]?.tracking ?? '');
}

function findRequestedBuild(candidates: UpgradeCandidates, architecture: string, to: string): Build | null {
  const sameArchitecture = candidates.members.filter((member) => (member.architecture ?? '') === architecture);
  const builds: readonly Build[] = [
    ...sameArchitecture.flatMap(({ member }) => {
      const update = candidates.offers.get(member);
      return update?.kind === 'offered' ? [update] : [];
    }),
    ...(candidates.heads.get(architecture) ?? []).toSorted((a, b) => getChannelRank(a) - getChannelRank(b)),
    ...sameArchitecture.flatMap(({ revision, version }) => (revision === null ? [] : [{ revision, version }])),
  ];
  if (REVISION.test(to)) return builds.find(({ revision }) => revision === to) ?? { revision: to, version: null };
  const matching = builds.find(
    ({ version }) => version !== null && (version === to || parseReleaseVersion(version) === to),
  );
  if (matching !== undefined) return matching;
  const retainedRevision = candidates.retainedRevisions.get(architecture);
  return retainedRevision === undefined ? null : { revision: retainedRevision, version: to };
}

/** Sort key for builds of the same version, which prefers a version track over `latest`, and then the lowest risk. */
function getChannelRank({ channel }: ChannelHead): number {
  const [track, risk] = channel.split('/');
  return (track === 'latest' ? RISKS.length : 0) + RISKS.findIndex((one) => one === risk);
}

function explainMissingTarget({ to, members, offers }: UpgradeCandidates, architecture: string): UpgradeTargetError {
  if (to !== null) return { of: 'no-version', to };
  const firstMember = members.find((member) => (member.architecture ?? '') === architecture)?.member ?? null;
  const update = firstMember === null ? undefined : offers.get(firstMember);
  if (firstMember !== null && update?.kind === 'unknown' && update.text.includes('marked offline')) {
    const sameArchitecture = members.filter((member) => (member.architecture ?? '') === architecture);
    const revisions = [...new Set(sameArchitecture.flatMap(({ revision }) => revision ?? []))];
    const [highest = null] = revisions.length > 1 ? revisions.toSorted((a, b) => Number(b) - Number(a)) : [];
    return { of: 'store-closed', member: firstMember, revision: highest };
  }
  return { of: 'store-silent', member: firstMember, why: update?.kind === 'unknown' ? update.text : null };
}
