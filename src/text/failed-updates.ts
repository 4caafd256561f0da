/** What has failed with a kernel or with packages, and how to accept them. A refusal and the advice say the same. */
import { toInstanceLabel } from '../domain/cluster/instances.ts';
import { type FailedUpdate, getUpdateSubject, type Update } from '../domain/observation/failed-updates.ts';
import { toWarningName } from '../domain/problems/acceptance.ts';
import { formatReported, inflect, listTruncated } from './grammar.ts';

export function formatUpdate(update: Update): string {
  if (update.kind === 'kernel') return `kernel ${update.kernel}`;
  if (update.packages.length === 0) return 'the packages that waited for its reboot';
  return listTruncated(update.packages.map(({ name, version }) => `${name} ${version}`));
}

/** Returns a clause, such as `web1 was down after its boot`. */
export function formatUpdateFault({ fault }: Pick<FailedUpdate, 'fault'>): string {
  if (fault.kind === 'unchecked') return `run ${fault.run} rebooted it, and did not finish checking it`;
  if (fault.kind === 'step')
    return fault.step === 'reboot'
      ? `it did not come back from its reboot in run ${fault.run}`
      : `the step ${fault.step} of run ${fault.run} failed after the update`;
  const { kind, names } = fault;
  const were = inflect(names.length, 'was', 'were');
  return kind === 'instances'
    ? `${listTruncated(names.map(toInstanceLabel))} ${were} down after its boot`
    : `${listTruncated(names.map(formatReported))} ${were} unavailable after its boot`;
}

export function formatVerdict({ fault }: Pick<FailedUpdate, 'fault'>): string {
  return fault.kind === 'unchecked' ? 'may have failed' : 'failed';
}

/** Names the host with its cluster, because a cluster that follows another may have a member of the same name. */
export function formatFailedHost({ member, cluster }: FailedUpdate): string {
  return `${member} of ${cluster}`;
}

export function formatUpdateAcceptance({ cluster, update }: Pick<FailedUpdate, 'cluster' | 'update'>): string {
  const name = toWarningName({ kind: 'update-failed', member: null, subject: getUpdateSubject(update) });
  return `If it is not the cause: watch accept ${cluster} ${name} --reason <reason>`;
}

export function formatHeldUpdate(members: readonly string[], failure: FailedUpdate): string {
  const update = formatUpdate(failure.update);
  return `${listTruncated(members)} would get ${update}, which ${formatVerdict(failure)} on ${formatFailedHost(failure)}. ${formatUpdateAcceptance(failure)}`;
}
