/** The end of a run that is not what was planned, and instances that LXD started by itself. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { UnmetCheckParams, StartedInstances } from '../../domain/message-params/run-details.ts';
import { inflect } from '../grammar.ts';

/** One sentence. */
export function formatVerificationFailure(unmet: UnmetCheckParams): string {
  const { member } = unmet;
  switch (unmet.code) {
    case 'no-live-rows':
      return 'No member reads the live database.';
    case 'schema-changed':
      return `The database's schema is ${unmet.schema ?? 'not known'}, not ${unmet.planned}.`;
    case 'healing':
      return `cluster.healing_threshold ${unmet.seconds === null ? 'could not be read' : `is ${unmet.seconds} s`}; it was ${unmet.before} s before the run.`;
    case 'dead-row':
      return `The row of ${member}, which was given up, holds ${unmet.extensions ?? 'nothing'} and not ${unmet.planned}.`;
    case 'status':
      return unmet.listed === null
        ? `No member lists the status of ${member}.`
        : `LXD lists ${member} as ${unmet.listed}.`;
    case 'heartbeat':
      return `${member} has shown ${unmet.advances} of 2 new heartbeats${unmet.isSinceReady ? '' : ', none of them since all are ready'}.`;
    case 'left-over':
      return unmet.isRead
        ? `A patch file is left on ${member}.`
        : `Whether a patch file is left on ${member} could not be read.`;
    case 'snap-change':
      return `snapd changed LXD on ${member} during the run (change ${unmet.changes.join(', ')}).`;
    case 'instances-unknown':
      return `The instances on ${member} could not be read.`;
    case 'instances-ended':
      return `${unmet.ended} of ${unmet.all} instances on ${member} ended during the run.`;
    case 'lxcfs-ended':
      return unmet.containers === null
        ? `No LXCFS runs on ${member}; before the run one did.`
        : `LXCFS has ended on ${member} under ${formatContainers(unmet.containers)}: memory and load can’t be read there until a restart.`;
    case 'unreachable':
      return `${member} could not be read.`;
    case 'not-ready':
      return `${member} is not ready (${unmet.phase}).`;
    case 'old-process':
      return `${member} still runs the process from before.`;
    case 'no-live-read':
      return `The database could not be read through ${member}.`;
    case 'row-differs':
      return `The row of ${member} holds ${unmet.recorded.extensions} (schema ${unmet.recorded.schema}), not ${unmet.planned.extensions} (schema ${unmet.planned.schema}).`;
    case 'count-differs':
      return `${member} runs ${unmet.running ?? 'an unknown number of'} and has ${unmet.installed ?? 'an unknown number of'} API extensions installed; planned were ${unmet.planned}.`;
    case 'restarts-unknown':
      return `The restarts of ${member} could not be read.`;
    case 'changes-unknown':
      return `The snap changes on ${member} could not be read.`;
    case 'process-unknown':
      return `The LXD process on ${member} could not be identified.`;
    case 'restarted':
      return `LXD on ${member} restarted after it had become ready.`;
    default:
      return assertNever(unmet);
  }
}

function formatContainers(count: number): string {
  return count === 1 ? 'a container that still runs' : `${count} containers that still run`;
}

/** Why its incident is mitigated. */
export function formatMitigationReason(run: RunId, as: 'succeeded' | 'accepted'): string {
  return `${run} ${as === 'succeeded' ? 'succeeded' : 'is accepted'}, and the cluster is in step.`;
}

/** A sentence; empty when there are none. */
export function formatAutoStarted(started: readonly StartedInstances[]): string {
  if (started.length === 0) return '';
  const total = started.reduce((sum, { all }) => sum + all, 0);
  const lists = started.map(({ member, names, all }) => {
    const more = all > names.length ? ` and ${all - names.length} more` : '';
    return `${member}: ${names.join(', ')}${more}`;
  });
  return `${total} ${inflect(total, 'instance runs', 'instances run')} that did not before, which is LXD’s own doing: ${lists.join('; ')}.`;
}
