/** Text of the operation `resync`. */
import type { PlannedOperation } from '../../domain/message-params/operations.ts';
import type { ResyncRefusals } from '../../domain/message-params/resync.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { inflect, listTruncated } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { formatUnaffectedInstances } from '../shared/messages.ts';
import type { ProcedureMessages } from '../procedure.ts';

type Resync = PlannedOperation<'resync'>;

export const RESYNC_MESSAGES: ProcedureMessages<'resync'> = {
  summary: "replace one member's damaged database files with the leader's copy",
  refusalTitle: (cluster) => `Cannot resync a member of ${cluster}`,
  noun: (operation) => `resync of ${getMember(operation)}`,
  progress: (operation) => `resyncing ${getMember(operation)}`,
  success: (operation) => `${getMember(operation)} resynced`,
  describe(plan, operation) {
    const { details, skipped = [] } = operation;
    const member = getMember(operation);
    return {
      action: `Stop LXD on ${member}, set its ${details.isDamaged ? 'damaged ' : ''}database files aside, and start it again. It then copies the database from the leader.`,
      downtime: `None. ${listTruncated(details.online)} ${inflect(details.online.length, 'has', 'have')} a quorum and the complete database.`,
      instances: formatUnaffectedInstances(plan),
      rollback: `Not needed. The old files stay in the backup on ${member}.`,
      warnings: [
        ...(details.isDamaged
          ? []
          : [`The log of ${member} shows no damaged database files. If LXD only needs to start, use restart.`]),
        ...(skipped.length === 0
          ? []
          : [
              `${listTruncated(skipped)} ${inflect(skipped.length, 'is', 'are')} left out, as unreachable or declared dead.`,
            ]),
      ],
    };
  },
  verified: (operation) =>
    `LXD is online on ${getMember(operation)} and has sent new heartbeats. The instances that were running there are still running.`,
  stageTitle: (operation, stage) => formatStageTitle(getMember(operation), stage),
};

function getMember({ members }: Resync): string {
  return listTruncated(members);
}

function formatStageTitle(member: string, { steps, gate }: PlanStage): string | null {
  const kind = steps[0]?.call.kind;
  if (kind === 'stop-not-ready') return `Stop LXD on ${member}`;
  if (kind === 'back-up') return `Back up the database files of ${member}`;
  if (kind === 'reset-database') return `Discard the database files on ${member}`;
  if (kind === 'start') return `Start LXD on ${member}`;
  if (kind !== 'await-ready') return null;
  return gate === undefined ? `Wait for LXD on ${member} to be ready` : `Check that ${member} has copied the database`;
}

export const RESYNC_REFUSALS: RefusalMessages<keyof ResyncRefusals> = {
  'resync-online': ({ member }) => `LXD on ${member} is ready, so it could load its database files.`,
  'resync-no-majority': ({ member }) =>
    `The other members have no quorum without ${member}, so its files may hold changes that exist nowhere else.`,
  'resync-other-cause': ({ member }) =>
    `The error on ${member} does not come from the content of its database files, so a new copy would fail in the same way.`,
  'resync-no-source': ({ members }) => `No intact raft log could be read on ${listTruncated(members)}.`,
  'resync-copying': ({ member, index, needed }) =>
    index === null
      ? `The new raft log on ${member} could not be read.`
      : `${member} has copied the raft log only up to entry ${index} of ${needed}.`,
};
