/** Text of the operation `resync`. */
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { ResyncRefusals } from '../../domain/plan/operations/resync.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { inflect, listTruncated } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { formatUnaffectedInstances, listSkippedWarnings } from '../shared/messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

type Resync = PlannedOperation<'resync'>;

export const RESYNC_MESSAGES: ProcedureMessages<'resync'> = {
  summary: "replace one member's damaged database files with the leader's copy",
  refusalTitle: (cluster) => `Cannot resync a member of ${cluster}`,
  noun: (operation) => `resync of ${getMember(operation)}`,
  action: (operation) => ({ verb: 'resync', object: getMember(operation) }),
  success: (operation) => `${getMember(operation)} resynced`,
  describe(plan, operation) {
    const pkg = getPackaging(plan);
    const { details, skipped = [] } = operation;
    const member = getMember(operation);
    const restartsLeader = plan.stages.some(({ steps }) => steps[0]?.call.kind === 'reload');
    return {
      consequences: {
        lost: `Nothing. ${listTruncated(details.online)} ${inflect(details.online.length, 'has', 'have')} the complete database.`,
        check: details.isDamaged
          ? `The disk of ${member} works, or the damage returns.`
          : `The log of ${member} shows no damaged database files. If ${pkg.product} only needs to start, use restart.`,
      },
      action: `Restart ${pkg.product} on ${member} with a new copy of the leader's database, and set its ${details.isDamaged ? 'damaged' : 'own'} copy aside.${restartsLeader ? ` ${pkg.product} on the leader is restarted too, to begin the copy.` : ''}`,
      downtime: restartsLeader ? 'The whole API is down for a few seconds while the leader restarts.' : 'None.',
      instances: formatUnaffectedInstances(plan, pkg),
      rollback: `Not needed. The old files stay in the backup on ${member}.`,
      warnings: [...listSkippedWarnings(skipped)],
    };
  },
  verified: (operation, pkg) =>
    `${pkg.product} is online on ${getMember(operation)} and has sent new heartbeats. The instances that were running there are still running.`,
  stageTitle: (operation, stage, pkg) => formatStageTitle(getMember(operation), stage, pkg),
};

function getMember({ members }: Resync): string {
  return listTruncated(members);
}

function formatStageTitle(member: string, { steps, gate }: PlanStage, pkg: Packaging): string | null {
  const kind = steps[0]?.call.kind;
  if (kind === 'stop-not-ready') return `Stop ${pkg.product} on ${member}`;
  if (kind === 'reload') return `Restart ${pkg.product} on the leader`;
  if (kind === 'await-ready' && steps[0]?.member !== member) return 'Wait for the other members to be ready';
  if (kind === 'back-up') return `Back up the database files of ${member}`;
  if (kind === 'reset-database') return `Discard the database files on ${member}`;
  if (kind === 'start') return `Start ${pkg.product} on ${member}`;
  if (kind !== 'await-ready') return null;
  return gate === undefined
    ? `Wait for ${pkg.product} on ${member} to be ready`
    : `Check that ${member} has copied the database`;
}

export const RESYNC_REFUSALS: RefusalMessages<keyof ResyncRefusals> = {
  'resync-online': ({ member }, pkg) => `${pkg.product} on ${member} is ready, so it could load its database files.`,
  'resync-no-majority': ({ member }) =>
    `The other members are not known to have a quorum without ${member}, so its files may hold changes that exist nowhere else.`,
  'resync-other-cause': ({ member }) =>
    `The error on ${member} does not come from the content of its database files, so a new copy would fail in the same way.`,
  'resync-no-source': ({ members }) => `No intact raft log could be read on ${listTruncated(members)}.`,
  'resync-copying': ({ member, index, needed }) =>
    index === null
      ? `The new raft log on ${member} could not be read.`
      : `${member} has copied the raft log only up to entry ${index} of ${needed}.`,
};
