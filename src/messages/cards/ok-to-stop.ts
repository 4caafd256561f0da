/** The text of the `ok-to-stop` card. The reasons against a stop are in `src/text/stop-gate.ts`. */
import type { OkToStopData } from '../../json/data.ts';
import { isInterrupted } from '../../domain/maintenance/instance-fate.ts';
import type { InstanceFate, QuorumMargin, StopCheck } from '../../domain/maintenance/stop-results.ts';
import type { CephFacts } from '../../domain/observation/maintenance-facts.ts';
import { inflect, listAll, listTruncated, plural } from '../../text/grammar.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

const LABELS: Readonly<Record<StopCheck, string>> = {
  quorum: 'Quorum',
  operations: 'Operations',
  instances: 'Instances',
  ceph: 'Ceph',
  ovn: 'OVN',
  host: 'Host',
};

export const OK_TO_STOP_CARD = {
  title(
    cluster: string,
    member: string,
    scope: OkToStopData['scope'],
    verdict: OkToStopData['verdict'],
    pkg: Packaging,
  ): string {
    const action = scope === 'daemon' ? `restart ${pkg.product} on ${member}` : `stop ${member}`;
    if (verdict === 'unknown') return `${cluster}: cannot tell whether it is safe to ${action}`;
    return `${cluster}: ${verdict === 'yes' ? 'safe' : 'not safe'} to ${action}`;
  },
  label: (check: StopCheck): string => LABELS[check],
  quorum: (member: string, { voters, remaining, needed, isVoter }: QuorumMargin): string =>
    `${isVoter ? '' : `${member} is not a voter. `}${remaining} of ${plural(voters, 'voter')} ${inflect(remaining, 'stays', 'stay')} online, and quorum needs ${needed}.`,
  noTasks: (): string => 'No task is running.',
  ceph({ osds, monitors, placementGroups, cleanPlacementGroups }: CephFacts): string {
    const daemons = [...osds.map((id) => `osd.${id}`), ...monitors.map((id) => `mon.${id}`)];
    return `${listTruncated(daemons)} can stop. ${cleanPlacementGroups} of ${plural(placementGroups, 'placement group')} ${inflect(cleanPlacementGroups, 'is', 'are')} clean.`;
  },
  ovn: (databases: readonly string[]): string =>
    `The ${listAll(databases)} ${inflect(databases.length, 'database keeps', 'databases keep')} quorum.`,
  instancesKeepRunning: (): string => 'Not affected.',
  instances(fates: readonly InstanceFate[]): string {
    if (fates.length === 0) return 'None on this member.';
    const interrupted = fates.filter(({ fate }) => isInterrupted(fate)).length;
    return `${fates.length} on this member. Evacuating and stopping it interrupts ${interrupted === 0 ? 'none' : interrupted}:`;
  },
  moreFates: (cluster: string, member: string): string =>
    `For all instances, run "lockstep ok-to-stop ${cluster} ${member} --json".`,
  needsReboot: (member: string): string => `${member} needs a reboot.`,
};
