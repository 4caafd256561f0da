/** What Lockstep says and advises about broken network links between members. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { LinksParams } from '../../domain/finding/kinds/links.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { inflect, listTruncated } from '../../text/grammar.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { DIAL_ERRORS, draftLinkRepair } from '../shared/broken-links.ts';

type LinkParams = FindingData<'peer-unreachable'>['says'];

export const LINKS_ADVICE: AdviceTable<keyof LinksParams> = {
  'peer-unreachable': {
    describe: ({ members, says }, pkg) => ({
      name: formatLinks(members, says),
      details: DIAL_ERRORS[says.trouble].reason,
      cause: `${formatEffect(listTruncated(members), says, pkg)} Instances keep running.`,
    }),
    steps: ({ members, says: { direction, peers, trouble } }, context) =>
      draftLinkRepair(
        context,
        members,
        trouble,
        direction === 'inbound' ? [peers, members] : [members, peers, direction],
      ),
  },
};

function formatLinks(members: readonly string[], { direction, peers }: LinkParams): string {
  const [names, others] = [listTruncated(members), listTruncated(peers)];
  if (direction === 'both') return `${names} ${inflect(members.length, 'is', 'are')} cut off from ${others}`;
  return direction === 'outbound' ? `${names} cannot connect to ${others}` : `${others} cannot connect to ${names}`;
}

function formatEffect(names: string, { effect }: LinkParams, { product }: Packaging): string {
  switch (effect) {
    case 'cut-off':
      return `${product} is running on ${names}, but cannot take part in the cluster. The other members have a leader, but their requests that involve ${names} can hang.`;
    case 'no-leader':
      return `${product} is running on ${names}, but the cluster has no leader at the moment.`;
    case 'none':
      return 'The database still works, but requests that need this link fail, and a restart or a change of leader can stop all writes.';
    case 'daemon-down':
      return `The cluster network of ${names} is broken too, so ${product} may be unable to rejoin the cluster when it starts there.`;
    default:
      return assertNever(effect);
  }
}
