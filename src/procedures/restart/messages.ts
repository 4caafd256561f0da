/** Text of the operation `restart`. */
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { RestartDetails, RestartRefusals } from '../../domain/plan/operations/restart.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { ANNOUNCED_RESTART_S } from '../../domain/run/step-gates.ts';
import { READY_AFTER_START_TIMEOUT_S } from '../shared/stage-drafts.ts';
import { formatReported, listTruncated, plural, quoteOutput } from '../../text/grammar.ts';
import { formatStopNote } from '../../text/stop-gate.ts';
import { clockTime } from '../../text/time.ts';
import type { RunningOperation } from '../../domain/observation/maintenance-facts.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { formatUnaffectedInstances, listSkippedWarnings } from '../shared/messages.ts';
import type { Impact, ProcedureMessages } from '../procedure.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

type Restart = PlannedOperation<'restart'>;

export const RESTART_MESSAGES: ProcedureMessages<'restart'> = {
  summary: 'restart the daemon while the instances keep running',
  refusalTitle: (cluster) => `Cannot restart ${cluster}`,
  noun: (operation, pkg) => `${getSubject(operation, pkg)} ${onlyStarts(operation) ? 'start' : 'restart'}`,
  action: (operation, pkg) => ({
    verb: onlyStarts(operation) ? 'start' : 'restart',
    object: `${getSubject(operation, pkg)} on ${formatMembers(operation)}`,
  }),
  success: (operation, plan) =>
    `${getSubject(operation, getPackaging(plan))} ${onlyStarts(operation) ? 'started' : 'restarted'} on ${formatMembers(operation)}`,
  describe: (plan, operation) =>
    operation.options.snapd ? describeSnapd(operation) : describeDaemons(plan, operation),
  verified: (operation, pkg) =>
    operation.options.snapd
      ? `snapd responds on ${formatMembers(operation)}.`
      : `${pkg.product} is online on ${formatMembers(operation)} and has sent new heartbeats. The restart interrupted no instance.`,
  stageTitle: (_operation, stage, pkg) => formatStageTitle(stage, pkg),
};

function getSubject({ options }: Restart, pkg: Packaging): string {
  return options.snapd ? 'snapd' : pkg.product;
}

function listMembers({ details: { started, hung, notReady, reloaded, snapd } }: Restart): readonly string[] {
  return [...started, ...hung, ...notReady, ...reloaded, ...snapd].toSorted();
}

function formatMembers(operation: Restart): string {
  return listTruncated(listMembers(operation));
}

function onlyStarts(operation: Restart): boolean {
  return operation.details.started.length === listMembers(operation).length;
}

function describeSnapd(operation: Restart): Impact {
  return {
    action: `Restart snapd on ${formatMembers(operation)}. LXD is not restarted.`,
    downtime: 'None.',
    instances: 'Not affected.',
    rollback: 'Not needed.',
    details: ['snapd resumes any unfinished snap change, and a refresh of LXD restarts LXD.'],
  };
}

function describeDaemons(plan: Plan, { details, skipped = [] }: Restart): Impact {
  const pkg = getPackaging(plan);
  const { sessions, work, ended = [] } = details;
  return {
    action: formatAction(details, pkg),
    downtime: formatDowntime(details),
    instances: formatUnaffectedInstances(plan, pkg),
    rollback: 'Not needed.',
    warnings: [
      ...ended.map(formatEndedOperation),
      ...(work ?? []).map(({ member, note }) => formatStopNote(member, note, pkg)),
      ...(sessions === 0 || work !== undefined ? [] : [`${plural(sessions, 'exec or console session')} will end.`]),
      ...(details.hung.length === 0 ? [] : [`Any operation in progress on ${listTruncated(details.hung)} is lost.`]),
      ...listSkippedWarnings(skipped),
    ],
    details: [
      `A new daemon should be running within ${ANNOUNCED_RESTART_S} s of the old one's exit, and ready within ${READY_AFTER_START_TIMEOUT_S} s. Otherwise monitoring alerts.`,
    ],
  };
}

function formatEndedOperation({ id, description, createdAt }: RunningOperation): string {
  const since = createdAt === null ? '' : `, running since ${clockTime(createdAt)}`;
  return `The restart ends ${quoteOutput(description)} (${formatReported(id)}${since}), and its work is lost.`;
}

function formatAction({ started, hung, notReady, reloaded }: RestartDetails, pkg: Packaging): string {
  const sentences: readonly (readonly [readonly string[], string])[] = [
    [started, `Start ${pkg.product} on ${listTruncated(started)}.`],
    [hung, `Restart the unresponsive ${pkg.product} on ${listTruncated(hung)}, and kill it if it does not exit.`],
    [notReady, `Kill ${pkg.product} on ${listTruncated(notReady)}, which is not ready, and start it again.`],
    [
      reloaded,
      `Restart ${pkg.product} on ${listTruncated(reloaded)}${reloaded.length > 1 ? ', one at a time in this order' : ''}.`,
    ],
  ];
  return sentences.flatMap(([members, sentence]) => (members.length === 0 ? [] : [sentence])).join(' ');
}

function formatDowntime({ outage, reloaded }: RestartDetails): string {
  if (outage === 'already-down') return 'No additional downtime. The API is usually back within a minute.';
  if (outage === 'brief') return 'The whole API is down while a voter restarts, because the quorum depends on it.';
  if (reloaded.length === 0) return 'None.';
  return `${reloaded.length === 1 ? listTruncated(reloaded) : 'Each member'} is offline while it restarts. The others stay online, but can stall briefly when the leader changes.`;
}

function formatStageTitle({ steps }: PlanStage, pkg: Packaging): string | null {
  const where = listTruncated(steps.map(({ member }) => member));
  const call = steps[0]?.call;
  if (call?.kind === 'reload')
    return `${call.kills ? 'Replace the unresponsive' : 'Restart'} ${pkg.product} on ${where}`;
  if (call?.kind === 'stop-not-ready') return `Stop ${pkg.product} on ${where}`;
  if (call?.kind === 'start') return `Start ${pkg.product} on ${where}`;
  if (call?.kind === 'record-instances') return `Record the state of the instances on ${where}`;
  if (call?.kind === 'compare-instances') return `Compare the instances on ${where} with their earlier state`;
  return call?.kind === 'await-ready' ? `Wait for ${pkg.product} on ${where} to be ready` : null;
}

export const RESTART_REFUSALS: RefusalMessages<keyof RestartRefusals> = {
  'restart-crash-looping': ({ members }, pkg) =>
    `${pkg.product} on ${listTruncated(members)} is crash-looping. systemd already restarts it, so another restart would not help.`,
  'restart-starting': ({ members }, pkg) =>
    `${pkg.product} on ${listTruncated(members)} started less than a minute ago and may still become ready.`,
  'restart-stopping': ({ members }, pkg) => `systemd is stopping ${pkg.product} on ${listTruncated(members)}.`,
  'restart-unit-unusable': ({ members }, pkg) =>
    `${pkg.product}'s systemd units are masked or missing on ${listTruncated(members)}.`,
  'restart-certificate-expired': ({ members }) =>
    `A certificate has expired on ${listTruncated(members)}, so the members could not connect to each other after a restart.`,
  'restart-no-majority': ({ running, needed, stopped }, pkg) =>
    `${pkg.product} would not become ready: the quorum needs ${plural(needed, 'voter')}, and only ${running} would be running and connected.${stopped.length === 0 ? '' : ` Include ${listTruncated(stopped)}, where ${pkg.product} is stopped too.`}`,
  'restart-all-together': ({ members }) =>
    `The cluster database responds on no member, so all members must restart together. Include ${listTruncated(members)}.`,
  'restart-recovery-unfinished': ({ members, cluster, dead }) =>
    `A quorum recovery has rewritten the raft log on ${listTruncated(members)}, and the other survivors may still have the old one. Finish it with "recover-quorum ${cluster} ${dead.join(' ')}".`,
  'restart-recovered': ({ member }, pkg) =>
    `${pkg.product} on ${member} responds again, so it is not killed. Abort this run.`,
  'restart-no-heartbeat': ({ members }, pkg) =>
    `The leader has recorded no heartbeat of ${listTruncated(members)} since ${pkg.product} started there.`,
  'snapd-silent': ({ member }) => `snapd on ${member} does not respond.`,
};
