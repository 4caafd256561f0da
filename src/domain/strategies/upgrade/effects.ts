/** What a person has to know before an upgrade. */
import { namesOf } from '../../diagnosis/text.ts';
import type { PlanEffects, UpgradeFacts } from '../../plan/effects.ts';
import type { Downtime, LastingSays, WarningSays } from '../../message-params/plan.ts';
import { warningsOf, runningOn } from '../shared/effects.ts';
import { heldByChange, type Move } from '../shared/move.ts';
import type { PlannerView } from '../shared/view.ts';
import { batchesOf, votersOf } from './order.ts';
import { hostWarnings, losesHealing, lostExtensions, lostFeatures } from './preflight.ts';
import { goesDown, needsHold, requireStaged, requireStagedMove, toHold } from './target.ts';

export function effects(view: PlannerView): PlanEffects {
  const move = requireStagedMove(view);
  const { version, extensions } = move.target;
  const held = heldByChange(move.moving);
  const unheld = toHold(view);
  const isOutdated = ({ code }: WarningSays): boolean =>
    code === 'lower-refreshes' || (code === 'healing' && losesHealing(view));
  return {
    outage: {
      code: 'upgraded',
      members: namesOf(move.moving.map(({ member }) => member)),
      to: { version, extensions },
      order: batchesOf(view, move).map(namesOf),
      downtime: downtimeOf(view, move),
    },
    instances: { code: 'kept', running: runningOn(view) },
    instancesStopped: 0,
    irreversible: lasting(view, move),
    rollback: { code: 'old-file', isSchemaRaised: raises(view, move), before: beforeOf(move) },
    warnings: [
      ...hostWarnings(view),
      ...holdEnds(view),
      { code: 'store-closed' },
      ...(held.length === 0 ? [] : [{ code: 'change-hangs', members: namesOf(held) } as const]),
      ...(unheld.length === 0 ? [] : [{ code: 'hold-stays', members: namesOf(unheld) } as const]),
      ...warningsOf(view, { heldFromNow: unheld }).filter((warning) => !isOutdated(warning)),
    ],
  };
}

export function upgradeFacts(view: PlannerView): UpgradeFacts {
  const { target } = requireStagedMove(view);
  const builds = view.reached.map((member) => {
    const { revision, sha256 } = requireStaged(member);
    return { architecture: member.architecture ?? '', revision, sha256 };
  });
  const channel = view.input.channel ?? null;
  return {
    from: [...new Set(view.reached.flatMap(({ version }) => version ?? []))],
    version: target.version ?? '',
    builds: builds.filter(
      (one, at) => builds.findIndex(({ architecture }) => architecture === one.architecture) === at,
    ),
    extensions: {
      before: Math.max(0, ...view.reached.map(({ installed }) => installed?.extensions ?? 0)),
      after: target.extensions,
    },
    schema: { before: view.rows?.databaseSchema ?? 0, after: Math.max(view.rows?.databaseSchema ?? 0, target.schema) },
    ...(channel === null ? {} : { channel }),
    hold: needsHold(view),
    afterwards: afterwardsOf(view),
  };
}

function afterwardsOf(view: PlannerView): NonNullable<UpgradeFacts['afterwards']> {
  const held = toHold(view);
  return view.reached.map((member) => ({
    member: member.member,
    channel: view.input.channel ?? member.facts.snap?.tracking ?? null,
    inCohort: member.facts.snap?.inCohort === true || member.facts.isCohortDue === true,
    held: member.facts.snap?.held === true || held.includes(member),
  }));
}

/** An operator's own hold is never replaced, even where it ends too early. */
function holdEnds(view: PlannerView): readonly WarningSays[] {
  const ending = view.reached.filter(
    (one) => !toHold(view).includes(one) && typeof one.facts.snap?.heldUntil === 'number',
  );
  if (ending.length === 0 || !needsHold(view)) return [];
  const until = Math.min(...ending.map(({ facts }) => facts.snap?.heldUntil ?? Infinity));
  return [{ code: 'hold-ends', members: namesOf(ending), until }];
}

/** LXD only makes members wait for each other when their schema or their number of API extensions differs. */
function downtimeOf(view: PlannerView, { target, moving, rowsNeed }: Move): Downtime {
  if (rowsNeed === 'patch') return 'patch';
  const keepsServing = view.reached.some(
    ({ phase, installed }) =>
      phase === 'serving' && installed?.extensions === target.extensions && installed.schema === target.schema,
  );
  if (keepsServing && votersOf(view).length >= 3) return 'none';
  return moving.length === view.reached.length ? 'restart' : 'partial';
}

function lasting(view: PlannerView, move: Move): readonly LastingSays[] {
  const { target, above, rowsNeed } = move;
  const to = { version: target.version, extensions: target.extensions };
  const local = Math.max(
    0,
    ...view.reached.map(
      ({ facts, revision }) => facts.binaries.find((one) => one.revision === revision)?.localSchema ?? 0,
    ),
  );
  const lost = goesDown(move) ? [] : lostExtensions(view);
  return [
    ...lostFeatures(view),
    ...(goesDown(move) ? [{ code: 'data', to } as const] : []),
    ...(raises(view, move) ? [{ code: 'schema', schema: target.schema } as const] : []),
    ...(local > 0 && (target.localSchema ?? 0) > local
      ? [{ code: 'local-schema', schema: target.localSchema ?? 0 } as const]
      : []),
    ...(lost.length === 0 ? [] : [{ code: 'extensions-removed', names: lost } as const]),
    ...(rowsNeed === 'none'
      ? []
      : [{ code: 'moved-rows', rows: above.map(({ name }) => name), to: target.extensions } as const]),
  ];
}

function raises({ rows }: PlannerView, { target }: Move): boolean {
  return target.schema > (rows?.databaseSchema ?? 0);
}

function beforeOf({
  moving,
}: Move): readonly { member: ReturnType<typeof namesOf>[number]; revision: string | null }[] {
  return moving.map(({ member: { member, revision } }) => ({ member, revision }));
}
