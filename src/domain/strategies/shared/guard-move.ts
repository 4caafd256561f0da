/**
 * Guards of the strategies that bring members to one build. Different binaries are what they are there for; latent rows come first,
 * a schema never goes back, and LXD goes lower only inside an LTS track.
 */
import { presentSeries, trackOf } from '../../observation/release.ts';
import { homeTrack, isAstray } from './builds.ts';
import { guardFindings } from './guard-findings.ts';
import { guardHealth } from './guard-health.ts';
import { guardRunning } from './guard-versions.ts';
import type { Move } from './move.ts';
import { whereTrue, when, type Reason } from './reasons.ts';
import { inPhase, type PlannerView } from './view.ts';

export function guardMove(view: PlannerView, move: Move): readonly Reason[] {
  return [
    ...whereTrue(
      move.lost,
      () => true,
      'unknown-version',
      (members) => ({ of: 'revision-unknown', members, version: move.target.version }),
    ),
    ...whereTrue(
      inPhase(view, 'stopped'),
      () => true,
      'strategy-not-available',
      (members) => ({ of: 'start-first', members }),
    ),
    ...guardRunning(view),
    ...guardTargetSchema(view, move),
    ...guardSeries(view, move),
    ...guardHealth(view),
    ...guardFindings(view, ['mixed-binaries', 'same-count-different-version']),
  ];
}

export function guardTargetSchema(view: PlannerView, { target, moving, above }: Move): readonly Reason[] {
  const database = view.rows?.databaseSchema ?? null;
  // The row of a member that moves says what that member has now: its next start writes it anew.
  const staying = (view.rows?.rows ?? []).filter(({ id }) => !moving.some(({ member }) => member.row?.id === id));
  const highest = Math.max(database ?? 0, ...staying.map(({ schema }) => schema));
  const local = Math.max(
    0,
    ...view.reached.flatMap(({ facts, revision }) =>
      facts.binaries.flatMap((one) => (one.revision === revision && one.localSchema !== null ? [one.localSchema] : [])),
    ),
  );
  return [
    ...when(database === null, 'probe-incomplete', { of: 'schema-unread' }),
    ...when(highest > target.schema, 'schema-newer', {
      of: 'target-schema-older',
      schema: highest,
      known: target.schema,
    }),
    ...when(target.localSchema !== null && local > target.localSchema, 'local-schema-newer', {
      of: 'target-local-schema-older',
      schema: local,
      known: target.localSchema ?? 0,
    }),
    ...when(target.schema > highest && above.length > 0, 'schema-inconsistent', { of: 'target-contradicts' }),
  ];
}

/** One track for all, which the target's is one of where it is known at all; lower only inside an LTS track. */
function guardSeries(view: PlannerView, { target, moving, above }: Move): readonly Reason[] {
  const present = presentSeries(view.input.releases, view.reached);
  const unnamed = view.reached.filter(
    ({ version }) => version === null || trackOf(view.input.releases, version) === null,
  );
  const strayed = view.reached.filter((member) => isAstray(view, member, target.series));
  const comesBack = strayed.length > 0 && strayed.every((one) => moving.some(({ member }) => member === one));
  const lower =
    above.length > 0 || moving.some(({ member }) => (member.installed?.extensions ?? 0) > target.extensions);
  return [
    ...whereTrue(
      unnamed,
      () => true,
      'unknown-version',
      (members) => ({ of: 'tracks-unknown', members }),
    ),
    ...when(present.length > 1 && !(comesBack && homeTrack(view) === target.series), 'crossing-tracks', {
      of: 'tracks-crossed',
      tracks: present,
    }),
    ...when(target.series === null, 'unknown-version', { of: 'target-track-unknown' }),
    ...when(lower && target.series !== null && !target.lts, 'crossing-tracks', {
      of: 'track-no-lts',
      track: target.series ?? '',
    }),
  ];
}
