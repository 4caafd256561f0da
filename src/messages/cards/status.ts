/** How a cluster stands and stood: status, explanation, watch, and the page of the app. */
import { computeAvailability, type AvailabilityHistory } from '../../domain/watch/availability.ts';
import { formatDuration } from '../time.ts';
import { plural, listAll } from '../grammar.ts';

export function formatAvailability(history: AvailabilityHistory): string {
  const { inStepMs, outMs, unknownMs } = history;
  const share = computeAvailability(history);
  const unknown = unknownMs === 0 ? '' : ` Not seen, so not known: ${formatDuration(unknownMs)}.`;
  if (share === null) return 'Nothing was seen of it, so nothing is known.';
  const out = outMs === 0 ? '' : `; out of step ${formatDuration(outMs)}`;
  return `In step ${formatPercent(share)} of the ${formatDuration(inStepMs + outMs)} that were seen${out}.${unknown}`;
}

/** Rounded down: 100 % means that nothing was missing. */
function formatPercent(share: number): string {
  return `${(Math.floor(share * 10_000) / 100).toString()} %`;
}

export function formatEarlierEntries(entries: number, cluster: string): string {
  return `${plural(entries, 'earlier entry', 'earlier entries')} left out: /lxd timeline ${cluster}`;
}

export const STATUS_CARD = {
  asked: (cluster: string) => `${cluster}: the members were asked; what came of it is the next card.`,
  needsAttention: () => 'works, and needs attention',
  nothingElse: () => 'Nothing else was recorded.',
  noRecords: () => 'without the cluster’s own records',
  recordsFromDisk: (member: string, age: string) => `records from ${member}’s disk, ${age} old`,
  outFrom: () => 'out of step from',
  noRevisions: () => 'No member was seen to change its revision.',
  otherStates: () => 'in other states',
  flap: () => 'A flap is something that one look saw and the next did not: counted, and not announced.',
} as const;

export const EXPLANATION_CARD = {
  nothing: () => 'nothing to explain',
  whatToDo: () => 'What to do: ',
  missingExtensions: (count: number) => `API extensions that the lower LXD does not have (${count})`,
} as const;

export const HOME_PAGE = {
  noIncident: () => 'no open incident',
  nothingToApprove: () => 'nothing to approve',
  waits: () => 'Waits for approval',
  notLookedAt: () => ': not looked at yet',
} as const;

export interface ProbeAttempt {
  readonly number: number;
  readonly max: number;
}

/** `answered`: null while that member is waited for. */
export function formatProbeProgress(
  cluster: string,
  members: readonly { readonly name: string; readonly answered: boolean | null }[],
  retry: ProbeAttempt | null = null,
): string {
  const describeGroup = (answered: boolean | null, format: (names: string) => string): readonly string[] => {
    const names = members.filter((each) => each.answered === answered).map(({ name }) => name);
    return names.length === 0 ? [] : [format(listAll(names))];
  };
  const parts = [
    ...describeGroup(true, (names) => `${names} answered`),
    ...describeGroup(false, (names) => `${names} did not`),
    ...describeGroup(null, (names) => `waiting for ${names}`),
  ];
  if (retry !== null) {
    return `${cluster}: the probe was inconclusive, probing again (attempt ${retry.number} of ${retry.max})… ${parts.join(', ')}`;
  }
  return `${cluster}: asking ${plural(members.length, 'member')}… ${parts.join(', ')}`;
}
