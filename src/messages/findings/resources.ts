/** Messages for findings about storage pools, networks and LXD's own warnings. */
import type { ResourceFailure, UnavailableResource } from '../../domain/finding/shared-params.ts';
import { formatReported, inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { formatFailedPool, formatPoolUsers } from './storage.ts';
import type { FindingMessages, FindingText } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export const RESOURCE_FINDING_MESSAGES: FindingMessages<'pool-unavailable' | 'network-unavailable' | 'lxd-warning'> = {
  'pool-unavailable': ({ members, says }, pkg) =>
    'failure' in says
      ? formatFailedPool(listTruncated(members), says, pkg)
      : formatUnavailable(members, says, 'Storage pool', pkg),

  'network-unavailable': ({ members, says }, pkg) => formatUnavailable(members, says, 'Network', pkg),

  'lxd-warning': ({ members, says: { type, entities, said } }, pkg) => {
    const names = listTruncated(members);
    if (type === 'certificate-update-failed') {
      return {
        title: `${pkg.product} on ${names} could not update the cluster certificate: ${quoteOutput(said)}`,
        cause: `${pkg.product} has an open warning that a certificate update failed. It keeps the old certificate, which will still expire.`,
      };
    }
    const instances = entities.length === 0 ? 'an instance' : listTruncated(entities.map(formatReported));
    return {
      title: `${pkg.product} could not start ${instances} on ${names}: ${quoteOutput(said)}`,
      cause: `${pkg.product} has an open warning that it failed to start ${instances} automatically when it came online, and it does not try again.`,
    };
  },
};

function formatUnavailable(
  members: readonly string[],
  { resources, createdOn, lasting, users }: ResourceFailure,
  noun: string,
  pkg: Packaging,
): FindingText {
  const names = listTruncated(members);
  const count = resources.length;
  const subject = `${noun}${inflect(count, '', 's')} ${listTruncated(resources.map(nameResource))}`;
  const said = resources.find((resource) => resource.said !== null)?.said ?? null;
  const retried = resources.filter(({ isErrored }) => !isErrored);
  const them = inflect(count, 'it', 'them');
  if (createdOn !== undefined) {
    return {
      title: `${subject} could not be created on ${names}`,
      cause: `The creation succeeded on ${listTruncated(createdOn)} and is still pending on ${names}. No instance can use ${them} on any member, and ${pkg.product} does not try again.`,
    };
  }
  const history =
    lasting === undefined
      ? null
      : `${pkg.product} has retried every minute for about ${formatDuration(lasting.attempts * 60_000)} (${lasting.attempts} attempts), so waiting does not help.` +
        (lasting.isEverywhere
          ? ' The failure is on every member, so the definition or the service behind it is at fault.'
          : '');
  return {
    title: `${subject} ${inflect(count, 'is', 'are')} unavailable on ${names}${said === null ? '' : `: ${quoteOutput(said)}`}`,
    cause: joinSentences(
      `${pkg.product} is online on ${names}, but no instance that uses ${them} can start there.`,
      users === undefined ? null : `That affects ${formatPoolUsers(users)}.`,
      retried.length === 0
        ? `${pkg.product} failed to create ${them} and does not try again.`
        : (history ??
            `${pkg.product} retries every minute and continues by itself once the cause is fixed, so it needs no restart.`),
    ),
  };
}

function nameResource({ name, project }: UnavailableResource): string {
  const label = name === '' ? '(name not logged)' : formatReported(name);
  return project === null || project === 'default' ? label : `${label} (project ${formatReported(project)})`;
}
