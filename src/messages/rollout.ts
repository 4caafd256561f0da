/** Text about an upgrade, a host update or a reboot that follows another cluster's. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { RunType } from '../domain/common/operation-names.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { RolloutObstacle } from '../domain/timeline/event-payloads.ts';
import { inflect, joinSentences, listAll, listTruncated, shortVersion } from '../text/grammar.ts';
import { clockTime, formatMinutes } from '../text/time.ts';

interface RolloutWords {
  /** What happens to the cluster that follows. */
  readonly done: string;
  /** The run on that cluster. */
  readonly run: string;
  /** What the first cluster has had. */
  readonly change: string;
  /** What may have harmed the first cluster. */
  readonly suspect: string;
}

function getWords(type: RunType): RolloutWords {
  if (type === 'upgrade') return { done: 'upgraded', run: 'upgrade', change: 'upgrade', suspect: 'the release' };
  const shared = { change: 'host maintenance', suspect: 'the maintenance' };
  return type === 'reboot'
    ? { ...shared, done: 'rebooted', run: 'reboot' }
    : { ...shared, done: 'updated', run: 'host update' };
}

function formatObstacle(cluster: string, obstacle: RolloutObstacle, { run, change }: RolloutWords): string {
  switch (obstacle.of) {
    case 'upgrade-failed':
    case 'run-failed':
      return `the ${change} of ${cluster} (run ${obstacle.run}) did not succeed`;
    case 'no-run':
      return `Lockstep has run no ${run} on ${cluster} since ${clockTime(obstacle.since)}`;
    case 'run-incomplete':
      return `the maintenance window closed before run ${obstacle.run} had finished ${cluster}`;
    case 'older-packages':
      return `${cluster} does not have these versions of ${formatPackageNames(obstacle.names)}`;
    case 'reboot-due':
      return `${cluster} needs a reboot, and its ${change} has rebooted no host`;
    case 'incident-since':
      return `${cluster} has had the ${obstacle.severity} incident ${obstacle.incident} since its ${change}`;
    case 'incident':
      return `${cluster} has the unresolved incident ${obstacle.incident}`;
    case 'run-waiting':
      return `run ${obstacle.run} on ${cluster} has not started`;
    case 'run-open':
      return `run ${obstacle.run} on ${cluster} has not ended`;
    case 'run-paused':
      return `run ${obstacle.run} on ${cluster} is paused`;
    case 'outage':
      return `${cluster} has an outage`;
    case 'problem':
      return `${cluster} has a new problem since its ${change}: ${obstacle.title}`;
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

export function formatPackageNames(names: readonly string[]): string {
  return listTruncated(names.map((name) => (name === 'linux' ? 'the kernel' : name)));
}

function findWayOut(cluster: string, { of }: RolloutObstacle, { run, suspect }: RolloutWords): string | null {
  const ways: Partial<Record<RolloutObstacle['of'], string>> = {
    'upgrade-failed': `If ${suspect} was not the cause, plan this ${run} without --at.`,
    'run-failed': `Repeat it there first, or plan this ${run} without --at.`,
    'no-run': 'Request one there first. It also counts if it finds nothing to do.',
    'older-packages': `Update ${cluster} first, or leave those packages out with --except.`,
    'reboot-due': `Reboot ${cluster} first, or plan this ${run} without --at.`,
    'incident-since': `If ${suspect} was not the cause, plan this ${run} again once the incident is resolved.`,
    problem: `If ${suspect} is not the cause, repair the problem or accept its warning.`,
  };
  return ways[of] ?? null;
}

export function formatRolloutHeld(cluster: string, obstacle: RolloutObstacle, type: RunType): string {
  const words = getWords(type);
  const held = `This cluster is ${words.done} only after ${cluster}, and ${formatObstacle(cluster, obstacle, words)}.`;
  return joinSentences(held, findWayOut(cluster, obstacle, words));
}

export function formatUntestedPackages(cluster: string, names: readonly string[], isScheduled: boolean): string {
  const outlook = isScheduled ? ` No run that is planned there brings them before the start.` : '';
  return `This cluster is updated only after ${cluster}, which does not have these versions of ${formatPackageNames(names)}.${outlook}`;
}

export const UNTESTED_CHOICES = {
  updateFirst: (cluster: string) => `Update ${cluster} first`,
  leaveOut: () => 'Leave them out',
} as const;

/** For the card of a run that starts at once, and so is not held back. */
export function formatRolloutWarning(cluster: string, obstacle: RolloutObstacle, type: RunType): string {
  const words = getWords(type);
  return `This cluster should be ${words.done} after ${cluster}, and ${formatObstacle(cluster, obstacle, words)}.`;
}

export function formatScheduledRolloutWarning(cluster: string, obstacle: RolloutObstacle, type: RunType): string {
  return `As things stand, this run will not start. ${formatRolloutHeld(cluster, obstacle, type)}`;
}

/** Completes `Starts: Thursday 02:00, if …`. */
export function formatRolloutCondition(cluster: string, type: RunType): string {
  if (type === 'update-hosts') return `these packages have worked on ${cluster} until then`;
  return `${type === 'upgrade' ? 'this release' : 'a reboot'} has worked on ${cluster} until then`;
}

export function formatKnownIncidents(cluster: string, incidents: readonly Incident[], type: RunType): string {
  const { run, change } = getWords(type);
  const names = listAll(incidents.map(({ id, severity }) => `${id} (${severity})`));
  const noun = inflect(incidents.length, 'incident', 'incidents');
  const since = type === 'upgrade' ? 'upgrade to this release' : change;
  return `Since its ${since}, ${cluster} has had the ${noun} ${names}. If you approve, this ${run} goes ahead despite that.`;
}

export function formatIncidentAfterRelease({ id, cluster, severity }: Incident, afterMs: number): string {
  return `On ${cluster}, the ${severity} incident ${id} opened ${formatMinutes(afterMs)} after the upgrade to this release.`;
}

/** For the incident of a cluster that has another channel. */
export function formatUnnamedIncidentAfterRelease({ severity }: Incident, afterMs: number): string {
  return `On another cluster, a ${severity} incident opened ${formatMinutes(afterMs)} after the upgrade to this release. If you have a role there, "incident list" shows it.`;
}
