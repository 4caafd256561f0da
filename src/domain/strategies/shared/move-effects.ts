/** What a person has to know before members are brought to one build. */
import { failedRefresh } from '../../diagnosis/changes.ts';
import { namesOf } from '../../diagnosis/text.ts';
import type { PlanEffects } from '../../plan/effects.ts';
import { releaseOf } from '../../observation/release.ts';
import type { Build, LastingSays, OutageSays, RollbackSays, WarningSays } from '../../message-params/plan.ts';
import { homeTrack, isAstray } from './builds.ts';
import { untouched, warningsOf } from './effects.ts';
import { heldByChange, type Move } from './move.ts';
import { inPhase, type PlannerView, type ReachedMember } from './view.ts';

export function moveEffects(view: PlannerView, move: Move): PlanEffects {
  const { version, extensions } = move.target;
  const to = { version, extensions };
  return {
    outage: outageOf(view, move, to),
    instances: untouched(view),
    instancesStopped: 0,
    irreversible: irreversibleOf(view, move, to),
    rollback: rollbackOf(move),
    warnings: [
      ...failedBefore(move),
      ...hanging(move),
      ...besideOrder(view, move),
      ...heldOn(view, move),
      ...warningsOf(view, { heldFromNow: heldFromNowOn(view, move) }),
    ],
  };
}

function outageOf(view: PlannerView, { moving, rowsNeed }: Move, to: Build): OutageSays {
  const members = moving.map(({ member }) => member);
  const stays = inPhase(view, 'serving').filter((member) => !members.includes(member));
  return {
    code: 'moved',
    members: namesOf(members),
    to,
    isPatched: rowsNeed === 'patch',
    serving: namesOf(stays),
  };
}

function irreversibleOf(view: PlannerView, move: Move, to: Build): readonly LastingSays[] {
  const { target, above, rowsNeed } = move;
  return [
    ...(goesDown(move) || above.length > 0 ? [{ code: 'data', to } as const] : []),
    ...(target.schema > (view.rows?.databaseSchema ?? 0) ? [{ code: 'schema', schema: target.schema } as const] : []),
    ...(rowsNeed === 'none'
      ? []
      : [{ code: 'moved-rows', rows: above.map(({ name }) => name), to: target.extensions } as const]),
  ];
}

function goesDown({ moving, target }: Move): boolean {
  return moving.some(({ member }) => (member.installed?.extensions ?? 0) > target.extensions);
}

function rollbackOf(move: Move): RollbackSays {
  if (!goesDown(move)) return { code: 'higher' };
  const before = move.moving.map(({ member: { member, revision } }) => ({ member, revision }));
  return { code: 'back-up', isPatched: move.rowsNeed === 'patch', before };
}

/** What the plan would ask for again. */
function failedBefore({ moving }: Move): readonly WarningSays[] {
  return moving.flatMap(({ member: { member, facts } }) => {
    const failed = failedRefresh(facts);
    return failed === null ? [] : [{ code: 'refresh-failed', member, change: failed.id } as const];
  });
}

function hanging({ moving }: Move): readonly WarningSays[] {
  const held = heldByChange(moving);
  return held.length === 0 ? [] : [{ code: 'change-hangs', members: namesOf(held) }];
}

/** LXD refreshes a member that is lower by its row: past the hold, to the head of the channel. */
function besideOrder(view: PlannerView, { target }: Move): readonly WarningSays[] {
  const home = homeTrack(view);
  const strayed = view.reached.filter((member) => isAstray(view, member, home));
  const others = view.reached.filter((member) => !strayed.includes(member));
  const wanted = others.map(({ facts }) => facts.snap?.tracking ?? null).find((one) => one !== null) ?? null;
  const { version } = target;
  return [
    ...strayed.flatMap(({ member, facts }) => {
      const channel = facts.snap?.tracking ?? null;
      return wanted === null || channel === wanted ? [] : [{ code: 'other-channel', member, channel, wanted } as const];
    }),
    { code: 'may-refresh', channel: wanted, version: version === null ? null : (releaseOf(version) ?? version) },
  ];
}

/** Members that get a hold on refreshes and keep it: its release would let snapd undo the downgrade at once. */
function heldFromNowOn(view: PlannerView, { target }: Move): readonly ReachedMember[] {
  const lower = view.reached.some(({ installed }) => (installed?.extensions ?? 0) > target.extensions);
  return lower ? view.reached.filter(({ facts }) => facts.snap?.held === false) : [];
}

function heldOn(view: PlannerView, move: Move): readonly WarningSays[] {
  const held = heldFromNowOn(view, move);
  return held.length === 0 ? [] : [{ code: 'hold-stays', members: namesOf(held) }];
}
