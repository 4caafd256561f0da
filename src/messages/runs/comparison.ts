/** Says how a host's instances compare with their state before a run changed the host. */
import { groupBy } from '../../domain/common/group-by.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { type ComparedHost, findFailedComparison, listComparedHosts } from '../../domain/run/host-comparisons.ts';
import { isEnded, type Run } from '../../domain/run/run.ts';
import type {
  Capability,
  HostComparison,
  InstanceLoss,
  UnjudgedReason,
} from '../../domain/timeline/host-comparison.ts';
import { inflect, joinSentences, listAll, listTruncated, plural } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { formatDuration } from '../../text/time.ts';

/** A card shows before and after for this many instances. */
const MAX_LOSSES_ON_CARD = 3;

const CAPABILITY_NAMES: Readonly<Record<Capability, string>> = {
  IPv4: 'IPv4 address',
  IPv6: 'IPv6 address',
  connectivity: 'connection to other members',
  ports: 'listening ports',
};

export function formatComparisonWait(member: string, waitS: number): string {
  return `Waiting up to ${formatDuration(waitS * 1000)} for the instances on ${member} to have their addresses, connectivity and ports again.`;
}

/** Returns a clause, such as `3 of 4 instances have lost their IPv4 address`. */
export function formatComparisonSummary({ fault, compared, lacking }: HostComparison): string {
  if (fault === null) return `${compared - lacking} of ${plural(compared, 'instance')} as before`;
  const lost = CAPABILITY_NAMES[fault.capability];
  if (fault.had === 1) return `its only instance has lost its ${lost}`;
  return `${fault.lacking} of ${fault.had} instances have lost their ${lost}`;
}

/** Shows before and after, with a sentence for each instance. */
export function listLosses({ losses, lacking }: HostComparison, limit: number = MAX_LOSSES_ON_CARD): readonly string[] {
  const shown = losses.slice(0, limit);
  const more = lacking - shown.length;
  const rest = `${plural(more, 'more instance')} ${inflect(more, 'lacks', 'lack')} something too.`;
  return [...shown.map(formatLoss), ...(more === 0 ? [] : [rest])];
}

function formatLoss({ label, lacks, addresses, ports }: InstanceLoss): string {
  const families = lacks.filter((capability) => capability === 'IPv4' || capability === 'IPv6');
  const changes = [
    {
      applies: families.length > 0,
      before: `had ${listAll(addresses)}`,
      now: `has no ${families.join(' or ')} address`,
    },
    { applies: lacks.includes('connectivity'), before: 'reached another member', now: 'reaches none' },
    {
      applies: ports.length > 0,
      before: `listened on ${listTruncated(ports)}`,
      now: `does not listen on ${inflect(ports.length, 'that port', 'those ports')}`,
    },
  ].filter(({ applies }) => applies);
  const name = formatInstanceNames({ names: [label], count: 1 });
  return `${name} ${listAll(changes.map(({ before }) => before))} before, and now ${listAll(changes.map(({ now }) => now))}.`;
}

/** Names the odd guests, and the instances of the host at which the run has ended. A pause has its own text for those. */
export function listLackingInstances(run: Run, limit?: number): readonly string[] {
  const oddGuests = listComparedHosts(run).flatMap(({ member, comparison }) =>
    comparison === null || comparison.lacking === 0 ? [] : `On ${member}, ${listLosses(comparison, limit).join(' ')}`,
  );
  const failed = isEnded(run.state) ? findFailedComparison(run) : undefined;
  if (failed?.comparison == null) return oddGuests;
  return [
    ...oddGuests,
    `At the last comparison on ${failed.member}: ${listLosses(failed.comparison, limit).join(' ')}`,
  ];
}

const UNJUDGED: Readonly<Record<UnjudgedReason, (names: string) => string>> = {
  changed: (names) => `${names} (stopped, moved or changed meanwhile)`,
  'unread-before': (names) => `${names} (could not be read before)`,
  unread: (names) => `${names} (could not be read)`,
  'no-agent': (names) => `${names} (no VM agent)`,
  'virtual-machine': (names) => `the connectivity and ports of ${names} (VM)`,
  'no-address': (names) => `the network of ${names} (no address before)`,
  isolated: (names) => `the connectivity of ${names} (reached no other member before)`,
  untested: (names) => `the connectivity of ${names} (the test needs curl and another member)`,
  'no-peer': (names) => `the connectivity of ${names} (the host reached no other member)`,
};

/** An instance without an address had no network to keep. */
function countIntact({ compared, lacking, unjudged }: HostComparison): number {
  return Math.max(0, compared - lacking - (unjudged.find(({ reason }) => reason === 'no-address')?.count ?? 0));
}

/** Says how many instances are as before, and what could not be judged. Returns an empty string if there were none. */
export function formatComparisonResult(hosts: readonly ComparedHost[]): string {
  const comparisons = hosts.flatMap(({ comparison }) => comparison ?? []);
  const intact = comparisons.reduce((sum, comparison) => sum + countIntact(comparison), 0);
  const unjudged = groupBy(
    comparisons.flatMap((comparison) => comparison.unjudged),
    ({ reason }) => reason,
  ).flatMap((group) => {
    const names = group.flatMap((each) => each.names);
    const count = group.reduce((sum, each) => sum + each.count, 0);
    return group[0] === undefined ? [] : UNJUDGED[group[0].reason](formatInstanceNames({ names, count }));
  });
  const skipped = memberNames(hosts.filter(({ comparison }) => comparison === null));
  const exceptions = [...(skipped.length === 0 ? [] : [`the instances on ${listTruncated(skipped)}`]), ...unjudged];
  return joinSentences(
    intact === 0 ? null : `${plural(intact, 'instance')} kept ${inflect(intact, 'its', 'their')} network and ports.`,
    exceptions.length === 0 ? null : `Not judged: ${exceptions.join('; ')}.`,
  );
}
