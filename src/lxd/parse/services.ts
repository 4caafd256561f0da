/** Parses the probe's parts about Ceph, OVN and MicroCloud's snaps. */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import type {
  CephCheck,
  CephHealth,
  CompanionSnap,
  OvnQuorum,
  ServiceFacts,
} from '../../domain/observation/service-facts.ts';
import { clipText, splitLines } from './bytes.ts';
import { readOvnDatabase } from './maintenance.ts';
import { getPartText, type ProbeParts } from './part.ts';
import { isVersion } from './snap.ts';

export function parseServices(parts: ProbeParts): ServiceFacts {
  const ceph = parseCephHealth(parts);
  const ovn = [...parseOvnQuorum(parts, 'ovn-nb', 'northbound'), ...parseOvnQuorum(parts, 'ovn-sb', 'southbound')];
  const companions = parseCompanions(parts);
  return {
    ...(ceph !== null && { ceph }),
    ...(ovn.length > 0 && { ovn }),
    ...(companions.length > 0 && { companions }),
  };
}

/** A client without an administrator's key fails at once, which says nothing about Ceph. */
function parseCephHealth(parts: ProbeParts): CephHealth | null {
  const text = getPartText(parts, 'ceph-health');
  if (!text.ok) return text.error.reason === 'timed-out' ? { kind: 'silent' } : null;
  const health = parseJson(text.value);
  if (!isRecord(health) || !isRecord(health['checks'])) return null;
  const checks = Object.entries(health['checks']).flatMap(([code, check]): readonly CephCheck[] => {
    if (!isRecord(check) || check['muted'] === true) return [];
    const message = isRecord(check['summary']) ? check['summary']['message'] : null;
    const isError = check['severity'] === 'HEALTH_ERR';
    return [{ code: clipText(code), isError, message: clipText(typeof message === 'string' ? message : code) }];
  });
  return { kind: 'answered', checks };
}

/** The leader sends a heartbeat three times per election timer. */
const MIN_SILENCE_MS = 10_000;

function parseOvnQuorum(parts: ProbeParts, part: string, name: OvnQuorum['name']): readonly OvnQuorum[] {
  const reading = readOvnDatabase(parts, part, name);
  if (!reading.ok || reading.value?.kind !== 'clustered') return [];
  const { isConnected, leader, serverId, servers, electionTimerMs } = reading.value;
  const limitMs = Math.max(MIN_SILENCE_MS, 2 * electionTimerMs);
  const silent = servers.filter(
    ({ id, lastMessageMs }) => leader === serverId && id !== serverId && (lastMessageMs ?? Infinity) > limitMs,
  );
  return [{ name, hasLeader: isConnected && leader !== null, servers: servers.length, silent: silent.length }];
}

function parseCompanions(parts: ProbeParts): readonly CompanionSnap[] {
  const text = getPartText(parts, 'companions');
  return splitLines(text.ok ? text.value : '').flatMap((line) => {
    const [, name, version = ''] = /^(micro(?:ceph|ovn|cloud)) +(\S+)/.exec(line) ?? [];
    return name === undefined
      ? []
      : [{ name, version: isVersion(version) ? version : '-', isHeld: /\bheld\b\S*\s*$/.test(line) }];
  });
}
