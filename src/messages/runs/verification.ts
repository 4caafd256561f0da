/** Describes the result of a run's final verification: failed checks, and the instances that have changed. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type {
  ChangedInstances,
  PlacedInstance,
  InstanceDifference,
  UnmetCheckParams,
  StartedInstances,
} from '../../domain/timeline/run-details.ts';
import { formatReported, inflect, joinSentences, listAll, listTruncated } from '../../text/grammar.ts';
import { formatProcessName } from '../../text/stop-gate.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { formatRefusalReason } from '../refusals/index.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export const REPAIR_BEFORE_RESUME = 'Fix that before you resume';

/** Describes one failed verification check in one sentence. */
export function formatVerificationFailure(unmet: UnmetCheckParams, pkg: Packaging): string {
  const { member } = unmet;
  switch (unmet.code) {
    case 'no-live-rows':
      return 'The live cluster database could not be read on any member.';
    case 'schema-changed':
      return `The database schema version is ${unmet.schema ?? 'unknown'} (expected ${unmet.planned}).`;
    case 'healing':
      return `cluster.healing_threshold ${unmet.seconds === null ? 'could not be read' : `is ${unmet.seconds} s`}; it was ${unmet.before} s before the run.`;
    case 'dead-row':
      return `The recorded API extension count of the excluded member ${member} is ${unmet.extensions ?? 'missing'} (expected ${unmet.planned}).`;
    case 'status':
      return unmet.listed === null
        ? `No member reports the status of ${member}.`
        : `${pkg.product} reports ${member} as ${unmet.listed}.`;
    case 'heartbeat':
      return unmet.advances < 2
        ? `${member} has sent ${unmet.advances} of the 2 required new heartbeats.`
        : `${member} has sent no heartbeat since all members became ready.`;
    case 'left-over':
      return unmet.isRead
        ? `A patch file remains on ${member}.`
        : `${member} could not be checked for a leftover patch file.`;
    case 'snap-change':
      return `snapd changed LXD on ${member} during the run (change ${unmet.changes.join(', ')}).`;
    case 'instances-unknown':
      return `The instances on ${member} could not be listed.`;
    case 'instances-ended':
      return formatEndedInstances(unmet, pkg);
    case 'lxcfs-ended':
      return unmet.containers === null
        ? `LXCFS was running on ${member} before the run and is not running now.`
        : `LXCFS exited on ${member}, which affects ${formatContainers(unmet.containers)}: memory and load cannot be read inside an affected container until it is restarted.`;
    case 'unreachable':
      return `${member} could not be probed.`;
    case 'not-ready':
      return `${member} is not ready (${unmet.phase}).`;
    case 'old-process':
      return `${member} is still running the ${pkg.product} process from before the run.`;
    case 'no-live-read':
      return `The cluster database could not be read via ${member}.`;
    case 'no-row':
      return `The nodes table no longer has the row that ${member} had when the run started.`;
    case 'row-differs':
      return `The cluster database records ${unmet.recorded.extensions} API extensions and schema ${unmet.recorded.schema} for ${member} (expected ${unmet.planned.extensions} and schema ${unmet.planned.schema}).`;
    case 'count-differs':
      return `The API extension count on ${member} is ${unmet.running ?? 'unknown'} for the running ${pkg.product} and ${unmet.installed ?? 'unknown'} for the installed ${pkg.product} (expected ${unmet.planned}).`;
    case 'restarts-unknown':
      return `The ${pkg.product} restart count on ${member} could not be read.`;
    case 'changes-unknown':
      return `The snap changes on ${member} could not be read.`;
    case 'process-unknown':
      return `The ${pkg.product} process on ${member} could not be identified.`;
    case 'restarted':
      return `${pkg.product} on ${member} restarted after it had become ready.`;
    case 'operation':
      return formatRefusalReason(unmet.says, pkg);
    default:
      return assertNever(unmet);
  }
}

function formatEndedInstances(
  { member, ended, all, fate }: Extract<UnmetCheckParams, { readonly code: 'instances-ended' }>,
  { product }: Packaging,
): string {
  if (fate === undefined) return `${ended} of ${all} instances on ${member} stopped during the run.`;
  const [names, them] = [formatNames(fate.names, ended), inflect(ended, 'it', 'them')];
  // If the records were unreadable when the run started, a deletion looks the same.
  if (fate.of === 'died') return `${names} on ${member} ended during the run, and ${product} has no record of a stop.`;
  if (fate.of === 'unknown')
    return `${names} on ${member} stopped during the run, and the cluster's records could not be read to see why.`;
  return `${names} went down on ${member} during this run, and ${product} started ${them} again. Either ${member} rebooted, or its service shuts instances down when it stops: find out which before you restart another member.`;
}

/** `all` is the number of instances, of which `names` has the first. */
function formatNames(names: readonly string[], all: number): string {
  const labels = names.map(formatProcessName);
  return listAll(all > labels.length ? [...labels, `${all - labels.length} more`] : labels);
}

export function formatInstanceChanges(changes: readonly ChangedInstances[]): string {
  const clauses = changes.map(
    ({ change, names, all }) => `${formatNames(names, all)} ${inflect(all, 'was', 'were')} ${change}`,
  );
  return `Changes made outside this run: ${clauses.join('; ')}.`;
}

export function formatMoveCopies({ names, all }: RunEvent<'move-copies'>, { client }: Packaging): string {
  return (
    `${formatNames(names, all)} ${inflect(all, 'has', 'have')} the temporary name of a move. Unless that move is still running, it was cut off. ` +
    `Such a copy may be all that is left of the instance, so keep it, and give it a name with ${client} rename. ` +
    'The original still exists only if another instance has the UUID in that name as its volatile.uuid.'
  );
}

/** Says where instances have gone, as in `db3 and web3 to m1`. */
export function formatMoves(moved: readonly PlacedInstance[]): string {
  const members = [...new Set(moved.map(({ member }) => member))];
  const listNames = (member: string): readonly string[] =>
    moved.filter((instance) => instance.member === member).map(({ name }) => formatProcessName(name));
  return listTruncated(members.map((member) => `${listTruncated(listNames(member))} to ${formatReported(member)}`));
}

export function formatInstanceRepairs({ repair, names, all }: RunEvent<'instances-repaired'>): string {
  const instances = formatNames(names, all);
  return repair === 'started'
    ? `Lockstep started ${instances}, which had run before the evacuation and ${inflect(all, 'was', 'were')} still stopped.`
    : `A user moved or deleted ${instances} during the restore, so Lockstep ended what still ran on the old member.`;
}

function formatContainers(count: number): string {
  return count === 1 ? '1 running container' : `${count} running containers`;
}

/** Returns the reason that is recorded when a run mitigates its incident. */
export function formatMitigationReason(run: RunId, as: 'succeeded' | 'accepted'): string {
  return `Run ${run} ${as === 'succeeded' ? 'succeeded' : 'was marked as complete'}, and the incident's problems have ended.`;
}

/** Lists the instances that LXD auto-started during the run. Empty if there are none. */
export function formatAutoStarted(started: readonly StartedInstances[], pkg: Packaging): string {
  if (started.length === 0) return '';
  const total = started.reduce((sum, { all }) => sum + all, 0);
  const lists = started.map(({ member, names, all }) => {
    const more = all > names.length ? ` and ${all - names.length} more` : '';
    return `${member}: ${names.join(', ')}${more}`;
  });
  return `${pkg.product} auto-started ${total} ${inflect(total, 'instance that was', 'instances that were')} not running before: ${lists.join('; ')}.`;
}

export function formatInstanceOutcome({ differing, stopped, unread }: RunEvent<'instances'>): string {
  return joinSentences(
    differing.length === 0 ? null : `Not as planned: ${listTruncated(differing.map(formatDifference))}.`,
    stopped.length === 0 ? null : `Left stopped: ${listTruncated(stopped.map(formatProcessName))}.`,
    unread.length === 0 ? null : `The instances on ${listTruncated(unread)} could not be checked.`,
  );
}

function formatDifference({ name, planned: { isRunning, on }, recordedOn, runsOn }: InstanceDifference): string {
  const state = runsOn.length === 0 ? 'stopped' : 'recorded';
  const record = recordedOn === null ? 'is no longer in the cluster' : `is ${state} on ${formatReported(recordedOn)}`;
  const running = `runs on ${listTruncated(runsOn)}${runsOn.join() === recordedOn ? '' : ` but ${record}`}`;
  return `${formatProcessName(name)} ${runsOn.length === 0 ? record : running} (planned: ${isRunning ? 'running' : 'stopped'} on ${listTruncated(on, 'or')})`;
}
