/**
 * The version or revision that somebody wants to move to, as numbers. A revision is known only where a member keeps its binary; a
 * version is looked up, but a member's measured binary of that version is believed before the table.
 */
import type { BinaryFacts } from '../observation/observation.ts';
import {
  findRelease,
  presentSeries,
  type Release,
  type ReleaseTable,
  releaseOf,
  trackOf,
} from '../observation/release.ts';
import type { CheckReason } from '../message-params/move-verdict.ts';
import type { WayCommand } from '../finding/remediation.ts';
import { agreedFix } from './fix.ts';
import type { ReachedView, Situation } from './situation.ts';

export interface MoveTarget {
  readonly extensions: number;
  readonly schema: number | null;
  readonly localSchema: number | null;
  readonly hasFix: boolean | null;
  /** Null when a revision fits no release of the present series. */
  readonly series: string | null;
  readonly lts: boolean;
  /** Extension names; empty when unknown. */
  readonly names: readonly string[];
  /** What the reader should know of where the numbers come from. */
  readonly notes: readonly CheckReason[];
}

export type TargetAnswer =
  | { readonly kind: 'known'; readonly target: MoveTarget }
  | { readonly kind: 'unknown'; readonly reason: CheckReason };

const REVISION = /^x?\d+$/;

export function targetOf(situation: Situation, to: string): TargetAnswer {
  const text = to.trim();
  return REVISION.test(text) ? targetOfRevision(situation, text) : targetOfVersion(situation, text);
}

/**
 * A command to ask about a move: to the newest release of the members' own series that knows `schema`, else to the first release
 * that does. Without one there is nothing to name, and the long answer is offered.
 */
export function askCommand(situation: Situation, schema = 0): WayCommand {
  const present = presentSeries(situation.releases, situation.reached);
  const fit = situation.releases.releases.filter(
    (one) => one.schema >= schema && releaseOf(one.version) === one.version,
  );
  const version =
    fit.findLast((one) => present.includes(one.series))?.version ?? (schema > 0 ? fit[0]?.version : undefined);
  const { cluster } = situation;
  return version === undefined
    ? { name: 'explain', cluster, options: {} }
    : { name: 'check', cluster, options: { to: version } };
}

/** The first release of a series that waits instead of failing; null when the series has none. */
export function fixedIn(releases: ReleaseTable, series: string | null): string | null {
  return releases.releases.find((one) => one.series === series && one.hasFix)?.version ?? null;
}

function targetOfVersion(situation: Situation, text: string): TargetAnswer {
  const release = findRelease(situation.releases, text);
  if (release === null) return targetOfUnlisted(situation, releaseOf(text));
  const measured = situation.reached.find(
    (view) =>
      view.installed?.source === 'binary' && view.version !== null && releaseOf(view.version) === release.version,
  )?.installed;
  const extensions = measured?.extensions ?? release.extensions;
  const names = measured?.names ?? situation.releases.extensionNames(release.version);
  const { version, extensions: usual } = release;
  const notes: readonly CheckReason[] = extensions === usual ? [] : [{ of: 'other-count', version, extensions, usual }];
  return {
    kind: 'known',
    target: { ...release, extensions, schema: measured?.schema ?? release.schema, names, notes },
  };
}

/** A release that is newer than the table is measured on a member that has it installed or keeps it. */
function targetOfUnlisted(situation: Situation, version: string | null): TargetAnswer {
  if (version === null) return { kind: 'unknown', reason: { of: 'no-version' } };
  const track = trackOf(situation.releases, version);
  const [binary] = situation.reached.flatMap((view) =>
    view.facts.binaries.flatMap(({ revision }) =>
      revision !== null && releaseOf(versionOf(view, revision) ?? '') === version ? keptBinary(view, revision) : [],
    ),
  );
  if (track === null || binary === undefined) return { kind: 'unknown', reason: { of: 'unlisted' } };
  const { extensions, schema, localSchema, names } = binary;
  return { kind: 'known', target: { ...track, extensions, schema, localSchema, names: names ?? [], notes: [] } };
}

function versionOf(view: ReachedView, revision: string): string | null {
  return view.revision === revision ? view.version : (view.facts.keptVersions?.[revision] ?? null);
}

function targetOfRevision(situation: Situation, revision: string): TargetAnswer {
  const holders = situation.reached.flatMap((view) => keptBinary(view, revision).map((binary) => ({ view, binary })));
  const first = holders[0];
  if (first === undefined) {
    return { kind: 'unknown', reason: { of: 'no-binary' } };
  }
  const numbers = new Set(holders.map(({ binary }) => `${binary.extensions}/${binary.schema}`));
  if (numbers.size > 1) {
    return { kind: 'unknown', reason: { of: 'several-binaries' } };
  }
  const architectures = new Set(situation.reached.map((view) => view.architecture));
  if (architectures.size > 1) {
    return { kind: 'unknown', reason: { of: 'several-architectures' } };
  }
  const { extensions, schema, localSchema, names } = first.binary;
  const [label = ''] = holders.flatMap(({ view }) => versionOf(view, revision) ?? []);
  const fits = releasesThatFit(situation, extensions, schema, label);
  const track = fits[0] ?? trackOf(situation.releases, label);
  const isListed = findRelease(situation.releases, label) !== null;
  const lacking = situation.members.filter((view) => !holders.some((one) => one.view.member === view.member));
  return {
    kind: 'known',
    target: {
      extensions,
      schema,
      localSchema,
      hasFix: agreedFix(fits) ?? (isListed ? null : (track?.hasFix ?? null)),
      series: track?.series ?? null,
      lts: track?.lts ?? false,
      names: names ?? [],
      notes: lacking.length === 0 ? [] : [{ of: 'not-downloaded' }],
    },
  };
}

interface CountedBinary extends BinaryFacts {
  readonly extensions: number;
}

function keptBinary(view: ReachedView, revision: string): readonly CountedBinary[] {
  return view.facts.binaries.flatMap((binary) =>
    binary.revision === revision && binary.extensions !== null ? [{ ...binary, extensions: binary.extensions }] : [],
  );
}

/** Releases with these numbers: in the series of the version `label`, else in the present series. None for an unlisted version. */
function releasesThatFit(
  situation: Situation,
  extensions: number,
  schema: number | null,
  label: string,
): readonly Release[] {
  const same = situation.releases.releases.filter(
    (one) => one.extensions === extensions && (schema === null || one.schema === schema),
  );
  const labelled = findRelease(situation.releases, label);
  if (labelled === null && trackOf(situation.releases, label) !== null) return [];
  if (labelled !== null) return same.filter((one) => one.series === labelled.series);
  const present = presentSeries(situation.releases, situation.reached);
  return same.filter((one) => present.includes(one.series));
}
