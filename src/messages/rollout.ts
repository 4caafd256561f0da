/** Text about an upgrade that follows another cluster's. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { RolloutObstacle } from '../domain/timeline/event-payloads.ts';
import { inflect, joinSentences, listAll, listTruncated, shortVersion } from '../text/grammar.ts';
import { formatMinutes } from '../text/time.ts';

function formatObstacle(cluster: string, obstacle: RolloutObstacle): string {
  switch (obstacle.of) {
    case 'upgrade-failed':
      return `the upgrade of ${cluster} (run ${obstacle.run}) did not succeed`;
    case 'incident-since':
      return `${cluster} has had the ${obstacle.severity} incident ${obstacle.incident} since its upgrade`;
    case 'incident':
      return `${cluster} has the unresolved incident ${obstacle.incident}`;
    case 'run-open':
      return `run ${obstacle.run} on ${cluster} has not ended`;
    case 'run-paused':
      return `run ${obstacle.run} on ${cluster} is paused`;
    case 'outage':
      return `${cluster} has an outage`;
    case 'problem':
      return `${cluster} has a new problem since its upgrade: ${obstacle.title}`;
    case 'unread':
      return `${cluster} could not be checked completely`;
    case 'unconfigured':
      return `${cluster} is no longer configured`;
    case 'other-release':
      return `${cluster} does not run this release, but ${listTruncated(obstacle.runs.map(shortVersion))}`;
    default:
      return assertNever(obstacle);
  }
}

const WAYS_OUT: Readonly<Partial<Record<RolloutObstacle['of'], string>>> = {
  'upgrade-failed': 'If the release was not the cause, plan this upgrade without --at.',
  'incident-since': 'If the release was not the cause, plan this upgrade again once the incident is resolved.',
  problem: 'If the release is not the cause, repair the problem or accept its warning.',
};

export function formatRolloutHeld(cluster: string, obstacle: RolloutObstacle): string {
  const held = `This cluster is upgraded only after ${cluster}, and ${formatObstacle(cluster, obstacle)}.`;
  return joinSentences(held, WAYS_OUT[obstacle.of] ?? null);
}

/** For the card of an upgrade that starts at once, and so is not held back. */
export function formatRolloutWarning(cluster: string, obstacle: RolloutObstacle): string {
  return `This cluster should be upgraded after ${cluster}, and ${formatObstacle(cluster, obstacle)}.`;
}

export function formatScheduledRolloutWarning(cluster: string, obstacle: RolloutObstacle): string {
  return `As things stand, this run will not start. ${formatRolloutHeld(cluster, obstacle)}`;
}

export function formatKnownIncidents(cluster: string, incidents: readonly Incident[]): string {
  const names = listAll(incidents.map(({ id, severity }) => `${id} (${severity})`));
  const noun = inflect(incidents.length, 'incident', 'incidents');
  return `Since its upgrade to this release, ${cluster} has had the ${noun} ${names}. If you approve, this upgrade goes ahead despite that.`;
}

export function formatIncidentAfterRelease({ id, cluster, severity }: Incident, afterMs: number): string {
  return `On ${cluster}, the ${severity} incident ${id} opened ${formatMinutes(afterMs)} after the upgrade to this release.`;
}

/** For the incident of a cluster that has another channel. */
export function formatUnnamedIncidentAfterRelease({ severity }: Incident, afterMs: number): string {
  return `On another cluster, a ${severity} incident opened ${formatMinutes(afterMs)} after the upgrade to this release. If you have a role there, "incident list" shows it.`;
}
