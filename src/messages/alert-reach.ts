/** Says whether a cluster's alerts reach anyone, in `doctor` and when the service starts. */
import { listTruncated } from '../text/grammar.ts';
import type { Hint } from '../text/hint.ts';
import { formatDuration } from '../text/time.ts';

export const ALERT_REACH_TEXT = {
  off: (cluster: string): Hint => ({
    text: 'Monitoring was turned off, so there are no alerts.',
    next: `To turn it on, enter "watch on ${cluster}".`,
  }),
  noChannel: (): Hint => ({
    text: 'An alert would reach nobody, because the cluster has no channel and there is no webhook.',
    next: 'Set channels in clusters.yaml, or set LOCKSTEP_WEBHOOK_URL.',
  }),
  noToken: (): Hint => ({
    text: "An alert would reach nobody, because the service has no token for the cluster's channel and there is no webhook.",
    next: "Set that chat's token or LOCKSTEP_WEBHOOK_URL, and restart the service.",
  }),
  noMention: (): Hint => ({
    text: "An alert would mention nobody in the cluster's channel, and there is no webhook.",
    next: "In clusters.yaml, list users or groups of the channel's chat under notify, which defaults to roles.operators.",
  }),
  onlyMetrics: (): Hint => ({
    text: 'An alert would mention nobody and there is no webhook, so only Prometheus can report it.',
    next: 'Check that Alertmanager pages someone, or set channels and notify in clusters.yaml.',
  }),
  warning: (clusters: readonly string[], problem: string) => `Warning for ${listTruncated(clusters)}: ${problem}`,
  defaultMonitoring: (clusters: readonly string[], periodMs: number) =>
    `Monitoring ${listTruncated(clusters)} every ${formatDuration(periodMs)}, which is the default without a watch key. To stop that, enter "watch off CLUSTER".`,
  defaultMentions: (clusters: readonly string[]) =>
    `Alerts and paused runs of ${listTruncated(clusters)} mention the operators, which is the default without a notify key.`,
} as const;
