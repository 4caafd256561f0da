/** Checks that each of OVN's databases keeps its quorum without the member. */
import { countMajority } from '../../cluster/raft.ts';
import type { OvnDatabase } from '../../observation/maintenance-facts.ts';
import type { StopBlocker } from '../stop-results.ts';
import { type CheckResult, listReadFacts, readOwn, type StopGateInput } from './gate-input.ts';

export function checkOvn(input: StopGateInput): CheckResult {
  const reading = readOwn(input, ({ ovn }) => ovn);
  if (!reading.ok) return { blockers: [{ kind: 'unknown', check: 'ovn', text: reading.error }] };
  const all = listReadFacts(input);
  const isUsed = all.some(({ workload }) => workload.ok && workload.value.networks.some(({ type }) => type === 'ovn'));
  if (isUsed && all.every(({ ovn }) => ovn.ok && ovn.value.length === 0)) {
    return { notes: [{ kind: 'not-covered', service: 'ovn' }] };
  }
  const reports = all.flatMap(({ ovn }) => (ovn.ok ? ovn.value : []));
  const blockers = reading.value.flatMap((database): readonly StopBlocker[] => {
    const servers = database.kind === 'clustered' ? database.servers.length : 1;
    const [remaining, needed] = [countOtherOvnServers(database, reports), countMajority(servers)];
    return remaining >= needed ? [] : [{ kind: 'ovn', database: database.name, servers, remaining, needed }];
  });
  return { blockers };
}

/**
 * Counts the other servers of the database that are known to work: those that report a leader themselves, the leader
 * that they name, and those from which the leader has heard within the election timer.
 */
function countOtherOvnServers(own: OvnDatabase, reports: readonly OvnDatabase[]): number {
  if (own.kind !== 'clustered') return 0;
  const working = reports.flatMap((report) => {
    if (report.kind !== 'clustered' || report.name !== own.name || report.clusterId !== own.clusterId) return [];
    if (!report.isConnected || report.leader === null) return [];
    const heard = report.servers.filter(({ lastMessageMs }) => (lastMessageMs ?? Infinity) <= report.electionTimerMs);
    return [report.serverId, report.leader, ...(report.leader === report.serverId ? heard.map(({ id }) => id) : [])];
  });
  return own.servers.filter(({ id }) => id !== own.serverId && working.includes(id)).length;
}
