/**
 * The build that all members are to have: the highest one that a member has, or the one that was asked for by version or revision.
 * Its count is measured on a member and its revision known per architecture; anything else is a reason, never a guess.
 */
import { agreedFix } from '../../diagnosis/fix.ts';
import { presentSeries, releaseOf, type Release, trackOf } from '../../observation/release.ts';
import type { TargetSays } from '../../message-params/refusals/index.ts';
import { homeTrack, isAstray } from './builds.ts';
import type { PlannerView, ReachedMember } from './view.ts';

export interface TargetBuild {
  /** As `snap list` prints it, or the release; null when a revision fits several releases. */
  readonly version: string | null;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number | null;
  /** Whether that LXD waits and re-aligns by itself. */
  readonly hasFix: boolean | null;
  /** Null when a revision fits no release of the present series. */
  readonly series: string | null;
  readonly lts: boolean;
  /** Architecture → revision. */
  readonly revisions: ReadonlyMap<string, string>;
}

export type BuildAnswer =
  | { readonly kind: 'target'; readonly target: TargetBuild }
  | { readonly kind: 'unknown'; readonly reason: TargetSays };

/** A build that some member has installed or keeps. */
export interface Found {
  readonly architecture: string;
  readonly revision: string;
  readonly version: string | null;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number | null;
}

const REVISION = /^x?[1-9]\d{0,8}$/;

export function requestedTarget(view: PlannerView, to: string): BuildAnswer {
  const text = to.trim();
  const found = view.reached.flatMap(buildsOf);
  if (REVISION.test(text)) {
    const fitting = found.filter(({ revision }) => revision === text);
    return fitting.length === 0 ? unknown({ of: 'no-revision-kept' }) : asTarget(view, fitting);
  }
  const [version, track] = [releaseOf(text), trackOf(view.input.releases, text)];
  if (version === null || track === null) return unknown({ of: 'no-version' });
  const fitting = found.filter((build) => isOfRelease(view, build, { version, series: track.series }, text));
  return fitting.length === 0 ? unknown({ of: 'nobody-has', version }) : asTarget(view, fitting);
}

/** What aligning leads to: the highest build, of the cluster's own track where members have strayed from it; two versions that share the highest count can't be told apart by it. */
export function highestTarget(view: PlannerView): BuildAnswer {
  const home = homeTrack(view);
  const builds = view.reached
    .filter((member) => !isAstray(view, member, home))
    .flatMap((member) => buildsOf(member).filter(({ revision }) => revision === member.revision))
    .filter(({ version }) => version !== null);
  const extensions = Math.max(0, ...builds.map((build) => build.extensions));
  const highest = builds.filter((build) => build.extensions === extensions);
  if (new Set(highest.map(({ version }) => version)).size > 1) {
    return unknown({ of: 'several-highest' });
  }
  return highest.length === 0 ? unknown({ of: 'nobody-measured' }) : asTarget(view, highest);
}

/** The build with that many API extensions that members still keep. */
export function targetWithCount(view: PlannerView, count: number): BuildAnswer {
  const fitting = view.reached.flatMap(buildsOf).filter(({ extensions }) => extensions === count);
  return fitting.length === 0 ? unknown({ of: 'nobody-keeps', extensions: count }) : asTarget(view, fitting);
}

function buildsOf(member: ReachedMember): readonly Found[] {
  const { facts, revision, version, installed, architecture } = member;
  const kept = facts.binaries.flatMap((binary) =>
    binary.revision === null || binary.extensions === null || binary.schema === null
      ? []
      : [
          {
            architecture: architecture ?? '',
            revision: binary.revision,
            version: binary.revision === revision ? version : (facts.keptVersions?.[binary.revision] ?? null),
            extensions: binary.extensions,
            schema: binary.schema,
            localSchema: binary.localSchema,
          },
        ],
  );
  if (revision === null || installed === null || installed.schema === null) return kept;
  if (installed.source === 'table') return kept;
  const { extensions, schema } = installed;
  return [...kept, { architecture: architecture ?? '', revision, version, extensions, schema, localSchema: null }];
}

/** A kept binary whose version could not be read counts where its numbers fit no other release of the series. */
function isOfRelease(
  view: PlannerView,
  build: Found,
  release: Pick<Release, 'version' | 'series'>,
  asked: string,
): boolean {
  if (build.version !== null) return build.version === asked || releaseOf(build.version) === asked;
  const fitting = releasesOf(view, build).filter(({ series }) => series === release.series);
  return releaseOf(asked) === asked && fitting.length === 1 && fitting[0]?.version === release.version;
}

function releasesOf(view: PlannerView, { extensions, schema }: Found): readonly Release[] {
  return view.input.releases.releases.filter((one) => one.extensions === extensions && one.schema === schema);
}

export function asTarget(view: PlannerView, builds: readonly Found[]): BuildAnswer {
  const first = builds[0];
  if (first === undefined) return unknown({ of: 'no-build' });
  if (builds.some((build) => build.extensions !== first.extensions || build.schema !== first.schema)) {
    return unknown({ of: 'several-binaries' });
  }
  const revisions = new Map<string, string>();
  for (const { architecture, revision } of builds) {
    if ((revisions.get(architecture) ?? revision) !== revision) {
      return unknown({ of: 'several-revisions' });
    }
    revisions.set(architecture, revision);
  }
  const version = builds.find((build) => build.version !== null)?.version ?? null;
  const label = version === null ? null : trackOf(view.input.releases, version);
  const present = presentSeries(view.input.releases, view.reached);
  const same = releasesOf(view, first).filter(({ series }) => present.includes(series));
  const release = label ?? (new Set(same.map((one) => one.series)).size === 1 ? (same[0] ?? null) : null);
  return {
    kind: 'target',
    target: {
      version: version ?? (same.length === 1 ? (same[0]?.version ?? null) : null),
      extensions: first.extensions,
      schema: first.schema,
      localSchema: builds.find(({ localSchema }) => localSchema !== null)?.localSchema ?? null,
      hasFix: label?.hasFix ?? agreedFix(same),
      series: release?.series ?? null,
      lts: release?.lts ?? false,
      revisions,
    },
  };
}

function unknown(reason: TargetSays): BuildAnswer {
  return { kind: 'unknown', reason };
}
