/** Replies to `watch CLUSTER` and `watch unmute`, and to `watch` commands whose words do not fit together. */

export function formatUnmuted(cluster: string, { wasMuted }: { readonly wasMuted: boolean }): string {
  return `Alerts for ${cluster} are ${wasMuted ? 'no longer' : 'not'} muted.`;
}

export function formatWatchActionFirst(): string {
  return 'Nothing was run. "watch" takes the action before the cluster.';
}

export function formatOnlyMuteEnds(): string {
  return 'Nothing was run, because the time would have no effect. Only "watch mute" ends at a given time.';
}

export function formatNotMonitored(cluster: string): string {
  return `Monitoring is off for ${cluster}. To turn it on, type "watch on ${cluster}".`;
}

export function formatMuteCoversCluster(member: string, cluster: string): string {
  return `Nothing was muted. A mute always covers a whole cluster, so muting ${member} would silence all members of ${cluster}.`;
}

export function formatMuteCanceled(cluster: string): string {
  return `The scheduled mute for ${cluster} is canceled.`;
}
