/**
 * The answer before a change: would moving every member to that version strand the cluster? LXD's start-up check compares counts
 * and schemas with the recorded ones, so those decide; what they do not show (tracks, unknown members, other trouble) makes the
 * answer `unknown`, never `safe`. `unsafe` outweighs `unknown`.
 */
import { traitsOf } from '../finding/finding-kinds.ts';
import type { MemberName } from '../common/ids.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import { compareVersions, presentSeries, releaseOf, type ReleaseTable, trackOf } from '../observation/release.ts';
import type { CheckReason } from '../message-params/move-verdict.ts';
import { channelsOf } from './snap.ts';
import { type Situation, situationOf } from './situation.ts';
import { highestSchema, known } from './skew.ts';
import { fixedIn, type MoveTarget, targetOf } from './target.ts';
import { namesOf } from './text.ts';
import type { Diagnosis } from './types.ts';

export interface CheckAnswer {
  /** As it was asked for; a user's text. */
  readonly to: string;
  readonly verdict: 'safe' | 'unsafe' | 'unknown';
  readonly count: number | null;
  readonly schema: number | null;
  /** First release of that series whose members wait instead of failing; null when there is none. */
  readonly fixedIn: string | null;
  /** Members to move, all of them side by side; empty unless safe. */
  readonly order: readonly MemberName[];
  readonly reasons: readonly CheckReason[];
}

interface Weighed {
  readonly unsafe: readonly CheckReason[];
  readonly unknown: readonly CheckReason[];
  readonly notes: readonly CheckReason[];
}

/** `published`: the versions that the store's channels have. Only needed for a version that is neither in the table nor on a member. */
export function checkMove(
  observation: ClusterObservation,
  diagnosis: Diagnosis,
  releases: ReleaseTable,
  to: string,
  published: readonly string[] = [],
): CheckAnswer {
  const situation = situationOf(observation, releases);
  const answer = targetOf(situation, to);
  if (answer.kind === 'unknown') {
    const series = presentSeries(situation.releases, situation.reached);
    const fixed = series.length === 1 ? fixedIn(releases, series[0] ?? null) : null;
    const isPublished = answer.reason.of === 'unlisted' && published.some((one) => releaseOf(one) === releaseOf(to));
    const weighed = isPublished
      ? weighUnmeasured(situation, diagnosis, to.trim())
      : merge([{ unknown: [answer.reason] }]);
    return { to, count: null, schema: null, fixedIn: fixed, ...judge(situation, weighed) };
  }
  const { target } = answer;
  const weighed = merge([
    schemaPart(situation, target),
    countPart(situation, target, to.trim()),
    seriesPart(situation, target),
    knowledgePart(situation, diagnosis),
    { notes: target.notes },
  ]);
  const { extensions: count, schema, series } = target;
  return { to, count, schema, fixedIn: fixedIn(releases, series), ...judge(situation, weighed) };
}

function judge(
  situation: Situation,
  { unsafe, unknown, notes }: Weighed,
): Pick<CheckAnswer, 'verdict' | 'order' | 'reasons'> {
  const verdict = unsafe.length > 0 ? 'unsafe' : unknown.length > 0 ? 'unknown' : 'safe';
  const order = verdict === 'safe' ? situation.members.map((view) => view.member) : [];
  return { verdict, order, reasons: [...unsafe, ...unknown, ...notes] };
}

/** Without counts, the order of releases decides: LXD supports every upgrade within a track, and a downgrade within an LTS track. */
function weighUnmeasured(situation: Situation, diagnosis: Diagnosis, to: string): Weighed {
  const track = trackOf(situation.releases, to);
  const [from, ...others] = presentSeries(situation.releases, situation.reached);
  const recorded = highestCount(situation);
  const installed = Math.max(0, ...known(situation).map((view) => view.installed.extensions));
  const unmeasured = [
    knowledgePart(situation, diagnosis),
    { notes: [{ of: 'unmeasured', cluster: situation.cluster, to }] } as const,
  ];
  if (track === null || from === undefined || others.length > 0 || (recorded ?? 0) > installed) {
    return merge([{ unknown: [{ of: 'track-unknown' }] }, ...unmeasured]);
  }
  if (recorded === null) return merge([{ unknown: [{ of: 'no-record' }] }, ...unmeasured]);
  const isDown = situation.reached.some(({ version }) => compareVersions(to, version ?? '') < 0);
  if (from !== track.series) {
    const leaves: CheckReason = { of: 'leaves-track', from, to: track.series, isDown };
    return merge([isDown ? { unsafe: [leaves] } : { unknown: [leaves] }, ...unmeasured]);
  }
  if (isDown && !(track.lts && track.hasFix === true)) return merge([{ unknown: [{ of: 'unlisted' }] }, ...unmeasured]);
  const follow: readonly CheckReason[] = isDown
    ? []
    : [{ of: 'others-follow', channels: channelsOf(situation.reached) }];
  return merge([{ notes: [{ of: 'same-track', series: from, isDown }, ...follow] }, ...unmeasured]);
}

/** Highest count that is recorded or that a member brings in; null when nothing is known. */
function highestCount(situation: Situation): number | null {
  const rows = (situation.rows?.rows ?? []).filter((row) => row.state !== 'pending').map((row) => row.apiExtensions);
  return rows.length === 0 ? null : Math.max(...rows);
}

function merge(parts: readonly Partial<Weighed>[]): Weighed {
  return {
    unsafe: parts.flatMap((part) => part.unsafe ?? []),
    unknown: parts.flatMap((part) => part.unknown ?? []),
    notes: parts.flatMap((part) => part.notes ?? []),
  };
}

function schemaPart(situation: Situation, target: MoveTarget): Partial<Weighed> {
  const recorded = Math.max(highestSchema(situation), ...known(situation).map((view) => view.installed.schema ?? 0));
  const local = Math.max(0, ...situation.reached.flatMap((view) => localSchemaOf(view.facts)));
  const { schema, localSchema, extensions } = target;
  if (schema === null) return { unknown: [{ of: 'schema-unread' }] };
  const unsafe: CheckReason[] = [];
  if (recorded > schema) unsafe.push({ of: 'schema-older', present: recorded, known: schema });
  if (localSchema !== null && local > localSchema) {
    unsafe.push({ of: 'local-schema-older', present: local, known: localSchema });
  }
  const highest = highestCount(situation);
  if (recorded > 0 && schema > recorded && highest !== null && extensions < highest) {
    unsafe.push({ of: 'inconsistent', schema, extensions, recorded: highest });
  }
  return { unsafe };
}

/** Of the current binary: what it would have written into the local database. */
function localSchemaOf(facts: ClusterObservation['members'][number]['facts']): readonly number[] {
  const revision = facts?.snap?.revision ?? null;
  return (facts?.binaries ?? []).flatMap((one) =>
    one.revision === revision && one.localSchema !== null ? [one.localSchema] : [],
  );
}

function countPart(situation: Situation, target: MoveTarget, to: string): Partial<Weighed> {
  const recorded = highestCount(situation);
  if (recorded === null) return { unknown: [{ of: 'no-record' }] };
  const { extensions } = target;
  if (extensions > recorded) {
    const channels = channelsOf(situation.reached);
    return {
      notes: [
        { of: 'upgrade', extensions, recorded },
        { of: 'others-follow', channels },
      ],
    };
  }
  if (extensions === recorded) return { notes: [{ of: 'same-count', extensions }] };
  return fewer(situation, target, recorded, to);
}

function fewer(situation: Situation, target: MoveTarget, recorded: number, to: string): Partial<Weighed> {
  const { extensions, hasFix } = target;
  const names = lostNames(situation, target);
  const loss: CheckReason = { of: 'loss', count: names.length > 0 ? names.length : recorded - extensions, names };
  if (hasFix === true) return { notes: [{ of: 'lower-waits', extensions, recorded }, loss] };
  if (hasFix === null) return { unknown: [{ of: 'lower-unclear', extensions, recorded }], notes: [loss] };
  return {
    unsafe: [{ of: 'lower-fails', extensions, recorded }, ...plannedWay(situation, target, to)],
    notes: [loss],
  };
}

/** One run that moves all and corrects the record: only within an LTS track, and never below the schema. */
function plannedWay(situation: Situation, target: MoveTarget, to: string): readonly CheckReason[] {
  const inside =
    target.lts && presentSeries(situation.releases, situation.reached).every((series) => series === target.series);
  if (!inside || target.schema === null || target.schema < highestSchema(situation)) return [];
  return [{ of: 'planned-downgrade', cluster: situation.cluster, to }];
}

function lostNames(situation: Situation, target: MoveTarget): readonly string[] {
  const names = known(situation).map((view) => view.installed.names ?? []);
  const most = names.find((list) => list.length === Math.max(...names.map((one) => one.length))) ?? [];
  const kept = new Set(target.names);
  return target.names.length === 0 ? [] : most.filter((one) => !kept.has(one));
}

/** LXD supports a downgrade inside one LTS track only. */
function seriesPart(situation: Situation, target: MoveTarget): Partial<Weighed> {
  const present = presentSeries(situation.releases, situation.reached);
  const highest = highestCount(situation);
  const [from, ...others] = present;
  if (target.series === null || from === undefined || others.length > 0) return { unknown: [{ of: 'track-unknown' }] };
  const isDown = highest !== null && target.extensions < highest;
  if (from === target.series) {
    return !isDown || target.lts ? {} : { unknown: [{ of: 'no-lts', series: target.series }] };
  }
  const leaves: CheckReason = { of: 'leaves-track', from, to: target.series, isDown };
  return isDown ? { unsafe: [leaves] } : { unknown: [leaves] };
}

function knowledgePart(situation: Situation, diagnosis: Diagnosis): Partial<Weighed> {
  const unseen = situation.members.filter((view) => !view.reachable);
  const trouble = diagnosis.findings.filter(({ kind }) => traitsOf(kind).settleFirst === true);
  return {
    unknown: [
      ...(unseen.length === 0 ? [] : [{ of: 'no-answer', members: namesOf(unseen) } as const]),
      ...trouble.map((finding) => ({ of: 'to-settle', finding }) as const),
    ],
    notes: situation.rows?.source === 'disk' ? [{ of: 'old-copy' }] : [],
  };
}
