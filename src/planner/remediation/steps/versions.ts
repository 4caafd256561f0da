/** The steps for version skew. */
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import { listRowsAhead, type PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { listTruncated } from '../../../text/grammar.ts';
import { memberNames } from '../../../domain/common/ids.ts';
import { listInstalledSeries } from '../../../domain/observation/release.ts';
import { findClusterTrack, isOffTrack } from '../../../procedures/shared/builds.ts';
import { isDevmode, runOn } from '../../../procedures/shared/manual-commands.ts';
import { findDefaultBlockers, findRecommendedStrategy } from '../../../procedures/select-strategy.ts';
import { draftRecovery } from '../recovery-steps.ts';
import {
  draftFix,
  draftManual,
  draftStart,
  draftSymptom,
  draftWait,
  type StepDraft,
  type StepRules,
  type Subject,
} from '../step-drafts.ts';
import { buildRemoval, draftRemoval } from './membership.ts';
import { withWayBack } from './schema.ts';

const SAME_VERSION = 'Put all members on the same version';

export const VERSION_STEPS = {
  'stale-counter': (finding, context) => {
    if (finding.says.isBesides) return draftSymptom(finding.members, 'Fix the current startup failure first');
    return draftRecovery(context, finding, 'Lower the recorded API extension count');
  },
  'stale-counter-while-serving': (finding, context) =>
    draftRecovery(context, finding, 'Correct the recorded API extension counts through an online member'),
  'mixed-binaries': (finding, context) => draftRecovery(context, finding, SAME_VERSION),
  'latent-skew': (finding, context) =>
    draftRecovery(context, finding, 'Correct the recorded API extension counts before anything restarts'),
  'dead-row-blocks': draftDeadRow,
  'upgrade-waiting': (finding, context) => {
    const { members, names, product, says } = finding;
    if (says.of === 'failing') return draftSymptom(members, `Get ${product} running on ${listTruncated(says.others)}`);
    if (says.of === 'astray')
      return draftRecovery(context, finding, `Roll ${names} back to the version of the other members`);
    const behind = says.behind.length === 0 ? 'the other members' : listTruncated(says.behind);
    return draftRecovery(context, finding, withWayBack(context, `Finish the upgrade on ${behind}`));
  },
  'self-healing-version': (finding, context) => {
    if (finding.says.of === 'some') return draftRecovery(context, finding, SAME_VERSION);
    return finding.says.stopped.length > 0 ? draftStart(context, finding.says.stopped) : draftWait(finding.members);
  },
  'same-count-different-version': draftSameBuild,
  'unknown-version': ({ members, names, product }) =>
    draftManual('investigate', members, `Check that the ${product} binary on ${names} is readable`),
} satisfies Partial<StepRules<FindingData['kind']>>;

/** The difference is harmless, unless it keeps a recovery from being planned. */
function draftSameBuild(
  { members, names, says }: Subject<'same-count-different-version'>,
  context: PlannerContext,
): StepDraft {
  const isObstacle =
    listRowsAhead(context, says.extensions).length > 0 &&
    findRecommendedStrategy(context) === null &&
    findDefaultBlockers(context).some(({ code }) => code === 'mixed-binaries');
  if (!isObstacle) return draftManual('investigate', members, `${SAME_VERSION} when convenient`);
  const outliers = context.reached.filter(({ member }) => members.includes(member));
  const others = context.reached.filter((node) => !outliers.includes(node));
  const commands = outliers.flatMap((node) => {
    const revision = others.find(({ architecture }) => architecture === node.architecture)?.revision ?? null;
    return revision === null ? [] : runOn([node.member], { of: 'refresh', revision, isDevmode: isDevmode([node]) });
  });
  const text = `Put ${names} on the same version as ${listTruncated(memberNames(others))}`;
  const track = findClusterTrack(context);
  const isOneTrack = listInstalledSeries(context.releases, context.reached).length <= 1;
  const staysOnTrack = isOneTrack || (track !== null && !others.some((node) => isOffTrack(context, node, track)));
  const isExact = staysOnTrack && commands.length === members.length;
  const draft = isExact
    ? draftFix('change-version', members, text, commands)
    : draftManual('change-version', members, text);
  return { ...draft, isOptional: false };
}

/** The step is to bring the member back, unless it was declared dead. It names a last resort that is available now. */
function draftDeadRow(finding: Subject<'dead-row-blocks'>, context: PlannerContext): StepDraft | readonly StepDraft[] {
  const { members, names, says } = finding;
  const drafts = says.mayBeGivenUp
    ? draftRecovery(context, finding, `Correct the row of ${names} with break-glass`, 'unblock-dead-row')
    : [];
  if (says.isDeclaredDead === true) return says.mayBeGivenUp ? drafts : draftRemoval(members);
  const bringBack = draftManual('reach-host', members, `Bring ${names} back`);
  const [recovery] = drafts;
  if (recovery === undefined) return { ...bringBack, operations: [buildRemoval(members)], isPreferred: true };
  const { lockstep, blockedBy } = recovery;
  if (lockstep?.role !== 'performs' || lockstep.request?.name !== 'unblock-dead-row' || blockedBy !== undefined) {
    return { ...bringBack, isSymptom: true };
  }
  const request = { ...lockstep.request, members };
  return { ...bringBack, lockstep: { role: 'last-resort', command: lockstep.command, request }, isPreferred: true };
}
