/**
 * What stands against an upgrade: anything that would stop it half way, known before the first member is changed. What has to be staged
 * for an answer comes last, so that nobody waits for a download that a known reason makes useless.
 */
import { compareVersions, ltsSeriesBetween, trackOf } from '../../observation/release.ts';
import type { RefusalCode } from '../../plan/refusal.ts';
import { guardFindings } from '../shared/guard-findings.ts';
import { guardHealth } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardTargetSchema } from '../shared/guard-move.ts';
import { guardCounts, guardLatent, guardRunning } from '../shared/guard-versions.ts';
import type { Move } from '../shared/move.ts';
import { whereTrue, when, withoutRepeats, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerView, type ReachedMember } from '../shared/view.ts';
import { stagedMove } from './target.ts';
import { guardZfs } from './preflight.ts';

/** LXD from here on does not start while a bucket lies on a member's own disk. */
const NO_LOCAL_BUCKETS = '6.8';

export function against(view: PlannerView): readonly Reason[] {
  const anyway = againstAny(view);
  const answer = stagedMove(view);
  if (answer.kind === 'not-staged') {
    const { members } = answer;
    return withoutRepeats([
      ...anyway,
      ...(isThere(view) ? IN_STEP : [{ code: 'not-staged', says: { of: 'not-staged', members } } as const]),
    ]);
  }
  if (answer.kind === 'differs') {
    return withoutRepeats([
      ...anyway,
      { code: 'unknown-version', says: { of: 'staged-differs', members: answer.members } },
    ]);
  }
  const { move } = answer;
  return withoutRepeats([
    ...anyway,
    ...(move.moving.length === 0 ? IN_STEP : []),
    ...guardStaged(view),
    ...guardZfs(view),
    ...guardTargetSchema(view, move),
    ...guardTracks(view, move),
    ...guardBuckets(view, move),
    ...when(move.rowsNeed !== 'none' && move.target.hasFix === null, 'unknown-version', { of: 'fix-unknown' }),
    ...when(move.rowsNeed === 'stuck', 'somebody-serves', { of: 'rows-stuck' }),
  ]);
}

const IN_STEP: readonly Reason[] = [{ code: 'in-step', says: { of: 'build-already' } }];

/** What speaks against any change of a member that fails, but not against taking it back. */
const OF_A_FAILURE: ReadonlySet<RefusalCode> = new Set(['recover-first', 'crash-loop-other-cause']);

/**
 * Where the new LXD fails on the first member while the others serve with the old one, that is what it goes back to. Its own failure is no
 * reason against that.
 */
function isWayBack(view: PlannerView): boolean {
  const isThat = ({ revision, version }: ReachedMember): boolean =>
    view.input.to === revision || view.input.to === version;
  const serving = inPhase(view, 'serving');
  const failing = inPhase(view, 'crash-looping');
  return serving.length > 0 && failing.length > 0 && serving.every(isThat) && !failing.some(isThat);
}

/** Members that wait for the others are in the middle of one. */
function againstAny(view: PlannerView): readonly Reason[] {
  const down = inPhase(view, 'stopped', 'crash-looping');
  const isExpected = isWayBack(view);
  const reasons = [
    ...guardMembers(view),
    ...whereTrue(
      down,
      () => true,
      'recover-first',
      (members) => ({ of: 'not-up', members }),
    ),
    ...guardLatent(view),
    ...guardCounts(view),
    ...guardRunning(view),
    ...guardHealth(view),
    ...guardFindings(view, ['mixed-binaries', 'same-count-different-version']),
  ];
  return reasons.filter(({ code }) => !isExpected || !OF_A_FAILURE.has(code));
}

/** A revision that was asked for and that everybody has needs no staging. */
function isThere({ input, reached }: PlannerView): boolean {
  return reached.length > 0 && reached.every(({ revision }) => revision !== null && revision === input.to);
}

function guardStaged(view: PlannerView): readonly Reason[] {
  const now = view.input.observation.endedAt;
  const first = view.reached[0]?.facts.staged;
  return [
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.staged?.hasBase === false,
      'base-missing',
      (members) => ({ of: 'base-missing', members, base: first?.base ?? '?' }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.staged?.isSnapdTooOld === true,
      'snapd-too-old',
      (members) => ({ of: 'snapd-too-old', members, wanted: first?.snapdWanted ?? '?' }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => (facts.staged?.certificateUntil ?? Infinity) <= now,
      'certificate-expired',
      (members) => ({ of: 'certificate-expired', members }),
    ),
  ];
}

function guardBuckets({ reached }: PlannerView, { target }: Move): readonly Reason[] {
  const version = target.version ?? '';
  const buckets = Math.max(0, ...reached.map(({ facts }) => facts.staged?.localBuckets ?? 0));
  const refuses = compareVersions(version, NO_LOCAL_BUCKETS) >= 0;
  if (refuses && reached.every(({ facts }) => (facts.staged?.localBuckets ?? null) === null)) {
    return [{ code: 'probe-incomplete', says: { of: 'buckets-unread' } }];
  }
  return when(refuses && buckets > 0, 'local-buckets', { of: 'local-buckets', buckets, version });
}

/** Up, one track after the other; down only inside one LTS track. Of a track that no table knows nothing is said. */
function guardTracks(view: PlannerView, { target, moving }: Move): readonly Reason[] {
  const { releases } = view.input;
  const highest = view.reached.toSorted((a, b) => (b.installed?.extensions ?? 0) - (a.installed?.extensions ?? 0))[0];
  const from = highest?.version ?? null;
  const track = from === null ? null : trackOf(releases, from);
  if (from === null || track === null || target.series === null) return [];
  const to = target.version ?? target.series;
  if ((highest?.installed?.extensions ?? 0) > target.extensions) {
    // Whoever waits or fails beside others that serve has never served with the higher one: it can go back anywhere.
    const served = moving.some(
      ({ member }) => member.phase === 'serving' && (member.installed?.extensions ?? 0) > target.extensions,
    );
    const isInside = track.series === target.series && track.lts && target.lts;
    return when(served && !isInside, 'crossing-tracks', { of: 'cannot-go-lower', from, to });
  }
  const between = ltsSeriesBetween(releases, track.series, target.series);
  return when(between.length > 0, 'crossing-tracks', {
    of: 'tracks-skipped',
    from: track.series,
    to: target.series,
    between,
  });
}
