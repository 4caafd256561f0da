/** Decides whether an upgrade may follow the cluster that takes a release first (`upgradeAfter`). Unknown holds it back. */
import { assessHealth } from '../domain/diagnosis/health.ts';
import type { Triage } from '../domain/diagnosis/types.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { RolloutObstacle } from '../domain/message-params/event-payloads.ts';
import { parseReleaseVersion } from '../domain/observation/release.ts';
import type { UpgradeFacts } from '../domain/plan/effects.ts';
import { listUnaccepted } from '../domain/problems/acceptance.ts';

export function findRolloutObstacle(
  upgrade: UpgradeFacts,
  diagnosis: Triage,
  incident: Incident | null,
): RolloutObstacle | null {
  if (incident !== null && incident.severity !== 'minor') return { of: 'incident', incident: incident.id };
  if (assessHealth(diagnosis) === 'unknown') return { of: 'unread' };
  if (listUnaccepted(diagnosis).some(({ isAlert }) => isAlert)) return { of: 'outage' };
  const reachable = diagnosis.members.filter((member) => member.reachable);
  if (reachable.length === 0 || reachable.some(({ version }) => version === null)) return { of: 'unread' };
  const behind = reachable.filter((member) => !runsRelease(upgrade, member));
  return behind.length === 0
    ? null
    : { of: 'other-release', runs: [...new Set(behind.flatMap(({ version }) => version ?? []))] };
}

/** Two builds of one release differ only in their revision. */
function runsRelease({ version, from, builds }: UpgradeFacts, member: Triage['members'][number]): boolean {
  const release = toRelease(version);
  if (toRelease(member.version ?? '') !== release) return false;
  return !from.map(toRelease).includes(release) || builds.some(({ revision }) => revision === member.revision);
}

export function toRelease(version: string): string {
  return parseReleaseVersion(version) ?? version;
}
