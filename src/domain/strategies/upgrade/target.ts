/** The build that lies ready on the members: one file for each architecture, measured there. */
import type { MemberName } from '../../common/ids.ts';
import { moveTo, type Move } from '../shared/move.ts';
import { asTarget, type Found } from '../shared/target-build.ts';
import { groupBy } from '../shared/builds.ts';
import type { PlannerView, ReachedMember } from '../shared/view.ts';

type Staged = NonNullable<ReachedMember['facts']['staged']>;

export type StagedAnswer =
  | { readonly kind: 'move'; readonly move: Move }
  /** Nothing, or something else than was asked for. */
  | { readonly kind: 'not-staged'; readonly members: readonly MemberName[] }
  | { readonly kind: 'differs'; readonly members: readonly MemberName[] };

export function stagedMove(view: PlannerView): StagedAnswer {
  const { input, reached } = view;
  const to = input.to ?? null;
  const found = reached.flatMap((member) => foundOn(member, to));
  const lacking = reached.filter((member) => foundOn(member, to).length === 0);
  if (lacking.length > 0 || found.length === 0) {
    return { kind: 'not-staged', members: lacking.map(({ member }) => member) };
  }
  const files = groupBy(reached, ({ architecture, facts }) => `${architecture ?? ''} ${facts.staged?.sha256 ?? ''}`);
  const architectures = new Set(reached.map(({ architecture }) => architecture));
  const answer = files.length > architectures.size ? null : asTarget(view, found);
  if (answer?.kind !== 'target') return { kind: 'differs', members: reached.map(({ member }) => member) };
  return { kind: 'move', move: moveTo(view, answer.target) };
}

export function requireStagedMove(view: PlannerView): Move {
  const answer = stagedMove(view);
  if (answer.kind !== 'move') throw new Error(`an upgrade was planned with what is ${answer.kind}`);
  return answer.move;
}

export function goesDown({ moving, target }: Move): boolean {
  return moving.some(({ member }) => (member.installed?.extensions ?? 0) > target.extensions);
}

/** Whether snapd's next refresh would leave the target. */
export function needsHold(view: PlannerView): boolean {
  return view.input.hold ?? goesDown(requireStagedMove(view));
}

/** Members that need a hold of their own: the hold of all snaps is the host's, and a new host has one for two hours. */
export function toHold(view: PlannerView): readonly ReachedMember[] {
  const lacking = view.reached.filter(({ facts: { snap } }) => snap?.held === false || snap?.isHeldWithAll === true);
  return needsHold(view) ? lacking : [];
}

export function requireStaged({ member, facts }: ReachedMember): Staged {
  if (facts.staged === undefined || facts.staged === null) throw new Error(`nothing is staged on ${member}`);
  return facts.staged;
}

/** Its binary must have been measured: what is not known is not planned with. */
function foundOn({ architecture, facts }: ReachedMember, to: string | null): readonly Found[] {
  const staged = facts.staged ?? null;
  const binary = facts.binaries.find(({ revision }) => revision === staged?.revision);
  if (staged === null || binary === undefined || binary.extensions === null || binary.schema === null) return [];
  if (to !== null && to !== staged.revision && !isVersion(staged.version, to)) return [];
  const { revision, version } = staged;
  const { extensions, schema, localSchema } = binary;
  return [{ architecture: architecture ?? '', revision, version, extensions, schema, localSchema }];
}

/** `5.21.4` names `5.21.4-1374f39`. */
function isVersion(version: string, asked: string): boolean {
  return version === asked || version.startsWith(`${asked}-`);
}
