/** Text about an upgrade that follows another cluster's. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { RolloutObstacle } from '../domain/message-params/event-payloads.ts';
import { listTruncated, shortVersion } from '../text/grammar.ts';
import { formatMinutes } from '../text/time.ts';

function formatObstacle(cluster: string, obstacle: RolloutObstacle): string {
  switch (obstacle.of) {
    case 'incident':
      return `${cluster} has the unresolved incident ${obstacle.incident}`;
    case 'outage':
      return `${cluster} has an outage`;
    case 'unread':
      return `${cluster} could not be checked`;
    case 'unconfigured':
      return `${cluster} is no longer configured`;
    case 'other-release':
      return `${cluster} does not run this release, but ${listTruncated(obstacle.runs.map(shortVersion))}`;
    default:
      return assertNever(obstacle);
  }
}

export function formatRolloutHeld(cluster: string, obstacle: RolloutObstacle): string {
  return `This cluster is upgraded only after ${cluster}, and ${formatObstacle(cluster, obstacle)}.`;
}

export function formatRolloutWarning(cluster: string, obstacle: RolloutObstacle): string {
  return `This cluster should be upgraded after ${cluster}, and ${formatObstacle(cluster, obstacle)}.`;
}

export function formatIncidentAfterRelease({ id, cluster, severity }: Incident, afterMs: number): string {
  return `On ${cluster}, the ${severity} incident ${id} opened ${formatMinutes(afterMs)} after the upgrade to this release.`;
}
