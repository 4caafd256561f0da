/** The strategies of `recover` as steps for a person. */
import { hasDatabase } from '../../domain/cluster/liveness.ts';
import { memberNames } from '../../domain/common/ids.ts';
import type { ManualStep } from '../../domain/remediation/shell-command.ts';
import { change, listNames, type Members, on, part } from '../shared/by-hand.ts';
import { findHealingThreshold } from '../shared/healing.ts';
import { buildLiveStatements, findLiveWriter, listOnlineAfterSql, requireLiveWriter } from '../shared/live-rows.ts';
import { isDevmode } from '../shared/manual-commands.ts';
import { requirePatchParams } from '../shared/patch.ts';
import { inPhase, type PlannerContext } from '../shared/planner-context.ts';
import * as versions from '../shared/version-change.ts';

type Steps = readonly ManualStep[];

export function patchInPlaceByHand(context: PlannerContext, members: Members): Steps {
  const patch = requirePatchParams(context, 0);
  // A waiting daemon reads the file only once a minute.
  const retryS = members.some(({ phase }) => phase === 'waiting') ? 90 : 20;
  return withBackup(context, patch.healingS !== undefined, [
    ...part(
      `On ${listNames(members)}, write a patch file that sets the recorded API extension count to ${patch.target}, and wait until LXD has applied it, which can take a few attempts`,
      change(context, members, { of: 'write-patch', patch, retryS }),
    ),
    ...finishPatch(context, members),
  ]);
}

export function unblockDeadRowByHand(context: PlannerContext): Steps {
  const [dead] = memberNames(context.members.filter(({ facts }) => facts === null));
  const text = `Make sure that ${dead} is powered off, and keep it off until it is removed from the cluster or has LXD ${context.binary?.version}`;
  return [{ text, commands: [] }, ...patchInPlaceByHand(context, context.reached)];
}

/** While the database works, only Lockstep can stop the daemons cleanly, and `sql-live` is the repair by hand. */
export function stopPatchStartByHand(context: PlannerContext, stopped: Members): Steps {
  if (hasDatabase(context)) return [];
  const { reached } = context;
  const patch = requirePatchParams(context, 0);
  const unheld = reached.filter(({ facts }) => facts.snap?.held === false);
  return [
    ...part(`Hold snap refreshes on ${listNames(unheld)}`, change(context, unheld, { of: 'hold-refreshes' })),
    ...part(
      `Stop LXD on ${listNames(stopped)}, which leaves the instances running`,
      change(context, stopped, { of: 'stop' }),
    ),
    ...withBackup(context, patch.healingS !== undefined, [
      ...part(
        `On each member, write a patch file that sets the recorded API extension count to ${patch.target}, and then start LXD, which waits for the others`,
        change(context, reached, { of: 'write-patch', patch, retryS: null }),
        change(context, reached, { of: 'start', isReset: true }),
      ),
      ...finishPatch(context, reached),
    ]),
  ];
}

export function sqlLiveByHand(context: PlannerContext): Steps {
  const writer = requireLiveWriter(context);
  const statements = buildLiveStatements(context, 0).map((statement) => ({ of: 'sql', statement }) as const);
  const down = listOnlineAfterSql(context).filter(({ phase }) => phase !== 'serving');
  return withBackup(context, false, [
    ...part(`On ${writer.member}, correct the recorded API extension counts`, change(context, [writer], ...statements)),
    ...part(`Wait until LXD is ready on ${listNames(down)}`, on(down, { of: 'await-ready' })),
  ]);
}

export function alignRevisionByHand(context: PlannerContext): Steps {
  const result = versions.resolveVersionChange(context);
  if (result.kind === 'unknown') return [];
  const { target, changing, withoutRevision, rowFix } = result.change;
  const stuck = versions.listStuckMembers(changing);
  const writer = rowFix === 'sql' ? versions.findUnchangedWriter(context, changing) : null;
  const build = target.version === null ? `the LXD with ${target.extensions} API extensions` : `LXD ${target.version}`;
  const install = `Refresh the snap on ${listNames(withoutRevision)} to the revision of ${build} for that architecture`;
  return withBackup(context, false, [
    ...part(
      `End the stuck snapd change on ${listNames(stuck)}, and wait until snapd has undone it, which can take six minutes`,
      change(context, stuck, { of: 'stop-activation' }),
    ),
    ...(withoutRevision.length === 0 ? [] : [{ text: install, commands: [] }]),
    ...part(
      `Refresh ${listNames(changing.map(({ member }) => member))} to ${build} without waiting in between, which leaves the instances running, and then wait until snapd has finished`,
      ...changing.map(({ member, revision }) =>
        change(context, [member], { of: 'refresh', revision, isDevmode: isDevmode([member]) }),
      ),
    ),
    ...part(
      `On ${writer?.member}, correct the recorded API extension counts`,
      change(context, writer ? [writer] : [], { of: 'sql', statement: versions.buildRowFixParams(result.change, 0) }),
    ),
  ]);
}

function finishPatch({ reached }: PlannerContext, patched: Members): Steps {
  const text =
    'Wait until LXD is ready, and then remove the patch files that it has not used. Do that even if a command has failed';
  return part(text, on(reached, { of: 'await-ready' }), on(patched, { of: 'remove-patch' }));
}

/** Also keeps automatic healing off during the repair, as `withHealingDisabled` does. */
function withBackup(context: PlannerContext, patchDisablesHealing: boolean, steps: Steps): Steps {
  const { reached } = context;
  const thresholdS = findHealingThreshold(context) ?? 0;
  const writer = findLiveWriter(context);
  const online = writer === null ? [] : [writer];
  const disabling = thresholdS > 0 ? online : [];
  const [last = reached[0]] = inPhase(context, 'crash-looping', 'waiting');
  const enabling = patchDisablesHealing && last !== undefined ? [last] : disabling;
  return [
    ...part(
      `Back up the database on ${listNames(reached)}${disabling.length === 0 ? '' : ', and turn automatic healing off'}`,
      on(reached, { of: 'back-up-database' }),
      change(context, online, { of: 'dump' }),
      change(context, disabling, { of: 'set-healing', thresholdS: 0 }),
    ),
    ...steps,
    ...part(
      'Automatic healing is now off, so turn it on again, but only once the repaired members are listed as online',
      on(enabling, { of: 'set-healing', thresholdS }),
    ),
  ];
}
