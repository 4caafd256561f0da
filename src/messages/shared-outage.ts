/** Text about clusters that became unreachable together. */
import { plural, listTruncated, inflect } from '../text/grammar.ts';
import type { SharedOutage } from '../domain/watch/shared-outage.ts';

function formatCause({ jump, hasAnyAnswered }: SharedOutage): string {
  if (jump !== null) return `the jump host ${jump}`;
  return hasAnyAnswered ? "Lockstep's network path to them" : "Lockstep's own network";
}

const MAX_NAMED_CLUSTERS = 3;

function formatClusters({ clusters, unchecked, elsewhere }: SharedOutage): string {
  const count = clusters.length + elsewhere.length;
  if (unchecked.length > 0) return `At least ${count} clusters`;
  return elsewhere.length === 0 && count <= MAX_NAMED_CLUSTERS ? listTruncated(clusters) : `${count} clusters`;
}

export const SHARED_OUTAGE = {
  title: (outage: SharedOutage) =>
    `${formatClusters(outage)} are unreachable, probably because of ${formatCause(outage)}`,
  scope: ({ clusters, elsewhere }: SharedOutage) =>
    `Lockstep lost contact with ${listTruncated(clusters)}${elsewhere.length === 0 ? '' : `, and with ${plural(elsewhere.length, 'other cluster')},`} at the same time. They may still be running.`,
  step: (outage: SharedOutage) => `Check ${formatCause(outage)}, and then any power or network that the clusters share`,
  returned: (back: readonly string[]) =>
    `Lockstep reaches ${back.length === 0 ? 'other clusters' : listTruncated(back)} again.`,
  missing: (missing: readonly string[]) =>
    `${listTruncated(missing)} ${inflect(missing.length, 'is', 'are')} still unreachable.`,
} as const;
