/** What a person has to know before an upgrade. */
import { namesOf } from '../../diagnose/text.ts';
import type { PlanEffects, UpgradeFacts } from '../../plan/effects.ts';
import type { LastingSays } from '../../says/plan.ts';
import { warningsOf, runningOn } from '../shared/effects.ts';
import { heldByChange, type Move } from '../shared/move.ts';
import type { PlannerView } from '../shared/view.ts';
import { requireStaged, requireStagedMove } from './target.ts';

export function effects(view: PlannerView): PlanEffects {
  const move = requireStagedMove(view);
  const { version, extensions } = move.target;
  const held = heldByChange(move.moving);
  const unheld = view.reached.filter(({ facts }) => goesDown(move) && facts.snap?.held === false);
  return {
    outage: {
      code: 'upgraded',
      members: namesOf(move.moving.map(({ member }) => member)),
      to: { version, extensions },
    },
    instances: { code: 'kept', running: runningOn(view) },
    instancesStopped: 0,
    irreversible: lasting(view, move),
    rollback: { code: 'old-file', isSchemaRaised: raises(view, move), before: beforeOf(move) },
    warnings: [
      { code: 'store-closed' },
      ...(held.length === 0 ? [] : [{ code: 'change-hangs', members: namesOf(held) } as const]),
      ...(unheld.length === 0 ? [] : [{ code: 'hold-stays', members: namesOf(unheld) } as const]),
      ...warningsOf(view, { heldFromNow: unheld }).filter(({ code }) => code !== 'lower-refreshes'),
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
  };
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
  return [
    ...(goesDown(move) ? [{ code: 'data', to } as const] : []),
    ...(raises(view, move) ? [{ code: 'schema', schema: target.schema } as const] : []),
    ...(local > 0 && (target.localSchema ?? 0) > local
      ? [{ code: 'local-schema', schema: target.localSchema ?? 0 } as const]
      : []),
    ...(rowsNeed === 'none'
      ? []
      : [{ code: 'moved-rows', rows: above.map(({ name }) => name), to: target.extensions } as const]),
  ];
}

function raises({ rows }: PlannerView, { target }: Move): boolean {
  return target.schema > (rows?.databaseSchema ?? 0);
}

function goesDown({ moving, target }: Move): boolean {
  return moving.some(({ member }) => (member.installed?.extensions ?? 0) > target.extensions);
}

function beforeOf({
  moving,
}: Move): readonly { member: ReturnType<typeof namesOf>[number]; revision: string | null }[] {
  return moving.map(({ member: { member, revision } }) => ({ member, revision }));
}
