/** The hosts' pending updates, on the status card and in its JSON data. */
import type { HostUpdates } from '../../domain/diagnosis/host-updates.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { StatusData } from '../../json/data.ts';
import { listUpdatesLines } from '../../messages/cards/host-updates.ts';
import { isoTime } from '../../text/time.ts';
import { mono, note } from '../build.ts';
import type { Block } from '../message.ts';

/** During a run, the card does not offer `update-hosts`, because the request would be refused. */
export function hostUpdatesBlocks(
  cluster: string,
  hosts: readonly HostUpdates[],
  { pkg, hasActiveRun, now }: { readonly pkg: Packaging; readonly hasActiveRun: boolean; readonly now: number },
): readonly Block[] {
  return listUpdatesLines(cluster, hosts, pkg.product, now).map(({ text, offer }) =>
    offer === undefined || hasActiveRun
      ? note(text)
      : note(`${text} ${offer.purpose}: `, mono(`/lxd ${offer.command}`)),
  );
}

export function hostUpdatesData(host: HostUpdates): StatusData['hosts'][number] {
  const { pending, securitySince, rebootDueSince } = host;
  return {
    member: host.member,
    updates: pending.kind === 'known' ? pending.counts : null,
    securityUpdates:
      pending.kind === 'known' ? pending.securityUpdates.map(({ name, obstacle }) => ({ name, obstacle })) : null,
    updatesUnknown: pending.kind === 'unknown' ? pending.reason : null,
    listsDate: 'listsDate' in pending ? isoTime(pending.listsDate) : null,
    securityUpdatesSince: securitySince === null ? null : isoTime(securitySince),
    needsReboot: host.isRebootDue,
    rebootDueSince: rebootDueSince === null ? null : isoTime(rebootDueSince),
    outdatedServices: host.outdatedServices,
    unusedKernel: host.unusedKernel,
  };
}
