/**
 * Resolves the upgrade target from the files that are staged on the members. There is one file per platform, read on
 * the member.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import type { BinaryFacts } from '../../domain/observation/observation.ts';
import { getUpstreamVersion } from '../../domain/observation/package-version.ts';
import {
  buildVersionChange,
  getStagedPlatform,
  type VersionChange,
  includesDowngrade,
} from '../shared/version-change.ts';
import { toTargetBuild, type AvailableBuild } from '../shared/target-build.ts';
import { groupBy } from '../shared/builds.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';

type StagedSnapFacts = NonNullable<ReachedMember['facts']['staged']>;

export type StagedChangeResult =
  | { readonly kind: 'move'; readonly change: VersionChange }
  /** These members have no staged snap, or a different one than was requested. */
  | { readonly kind: 'not-staged'; readonly members: readonly MemberName[] }
  | { readonly kind: 'differs'; readonly members: readonly MemberName[] };

export function resolveStagedChange(context: PlannerContext): StagedChangeResult {
  const { input, reached } = context;
  const to = input.to ?? null;
  const found = reached.flatMap((member) => findStagedBuild(member, to));
  const lacking = reached.filter((member) => findStagedBuild(member, to).length === 0);
  if (lacking.length > 0 || found.length === 0) {
    return { kind: 'not-staged', members: lacking.map(({ member }) => member) };
  }
  const files = groupBy(reached, (member) => `${getStagedPlatform(member)} ${member.facts.staged?.sha256 ?? ''}`);
  const platforms = new Set(reached.map(getStagedPlatform));
  const result = files.length > platforms.size ? null : toTargetBuild(context, found);
  if (result?.kind !== 'target') return { kind: 'differs', members: reached.map(({ member }) => member) };
  return { kind: 'move', change: buildVersionChange(context, result.target) };
}

export function requireStagedChange(context: PlannerContext): VersionChange {
  const result = resolveStagedChange(context);
  if (result.kind !== 'move') throw new Error(`upgrade was planned without a usable staged snap: ${result.kind}`);
  return result.change;
}

/** Whether refreshes must be held because snapd's next refresh would replace the target revision. */
export function needsHold(context: PlannerContext): boolean {
  return context.input.hold ?? includesDowngrade(requireStagedChange(context));
}

/**
 * Lists the members that need a refresh hold on the LXD snap itself. A system-wide hold on all snaps does not count: it
 * can be lifted for reasons unrelated to LXD, and the one that snapd sets on a new host expires after two hours.
 */
export function listMembersToHold(context: PlannerContext): readonly ReachedMember[] {
  const lacking = context.reached.filter(({ facts: { snap } }) => snap?.held === false || snap?.isHeldWithAll === true);
  return needsHold(context) ? lacking : [];
}

export function requireStaged({ member, facts }: ReachedMember): StagedSnapFacts {
  if (facts.staged === undefined || facts.staged === null) throw new Error(`nothing is staged on ${member}`);
  return facts.staged;
}

/**
 * Returns the staged build if it matches `to`. Its API extension count and schema version must have been read from its
 * binary, because the planner does not use unknown values.
 */
function findStagedBuild({ architecture, facts }: ReachedMember, to: string | null): readonly AvailableBuild[] {
  const staged = facts.staged ?? null;
  const binary = findStagedBinary(facts);
  if (staged === null || binary === undefined || binary.extensions === null || binary.schema === null) return [];
  if (to !== null && !matchesRequest(staged, to)) return [];
  const { revision, version } = staged;
  const { extensions, schema, localSchema } = binary;
  return [{ architecture: architecture ?? '', revision, version, extensions, schema, localSchema }];
}

/** The probe lists the binary of a staged package as revision 1. */
export function findStagedBinary({ staged, binaries }: ReachedMember['facts']): BinaryFacts | undefined {
  return binaries.find(({ revision }) => revision === (staged?.apt === undefined ? staged?.revision : '1'));
}

/** `5.21.4` matches the snap `5.21.4-1374f39`, and a package matches the builds of its release for other platforms. */
function matchesRequest({ revision, version, apt }: StagedSnapFacts, requested: string): boolean {
  if (apt !== undefined) return getUpstreamVersion(version) === getUpstreamVersion(requested);
  return revision === requested || version === requested || version.startsWith(`${requested}-`);
}

/** Whether the cluster is down because the installed release fails to start on every member. */
export function isReleaseBroken({ input }: PlannerContext): boolean {
  return input.diagnosis.findings.some(({ kind }) => kind === 'release-fails');
}

/** Lists the members on which apt has not finished. */
export function listUnconfigured({ reached }: PlannerContext): readonly ReachedMember[] {
  return reached.filter(({ facts }) => facts.package?.isConfigured === false);
}
