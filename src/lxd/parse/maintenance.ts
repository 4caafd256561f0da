/** Parses the output of the member command `maintenance-facts`. A part that is missing or malformed is an error. */
import { breaksRestart } from '../../domain/cluster/ceph-checks.ts';
import { toProcessName } from '../../domain/cluster/instances.ts';
import { err, ok } from '../../domain/common/result.ts';
import {
  type CephFacts,
  type CephVerdict,
  type MaintenanceFacts,
  type OvnDatabase,
  type OvnDatabaseName,
  type Reading,
  SITE_CHECK_NAMES,
  type SiteCheck,
} from '../../domain/observation/maintenance-facts.ts';
import { MAINTENANCE_READ_ERRORS } from '../../text/stop-gate.ts';
import { clipText, findLineValue, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';
import { parseOutdatedServices } from './pending-updates.ts';
import { parseProcesses } from './processes.ts';
import { parseRunningOperations, parseStatuses, parseWorkload } from './workload.ts';
import type { InstalledPackages } from '../../domain/observation/host-updates.ts';

export function parseMaintenanceFacts(parts: ProbeParts): MaintenanceFacts {
  const boot = readPart(parts, 'boot');
  const lines = boot.ok ? splitLines(boot.value) : [];
  const [inhibitors, links] = [readPart(parts, 'inhibitors'), readPart(parts, 'links')];
  const outdated = parseOutdatedServices(parts) ?? [];
  const siteChecks = readSiteChecks(lines);
  return {
    bootId: /^[0-9a-f-]{36}$/.exec(findLineValue(lines, 'boot-id') ?? '')?.[0] ?? null,
    ...(inhibitors.ok && inhibitors.value !== '' && { inhibitors: splitLines(inhibitors.value).map(clipText) }),
    ...(!inhibitors.ok && { inhibitorsError: inhibitors.error }),
    ...(outdated.length > 0 && { outdatedServices: outdated }),
    ...(siteChecks.length > 0 && { siteChecks }),
    ...(links.ok && {
      clusterLinks: splitLines(links.value).map((url) => clipText(url.slice(url.lastIndexOf('/') + 1))),
    }),
    operations: readOperations(parts),
    workload: readWorkload(parts),
    frozen: readFrozen(parts),
    ceph: readCeph(parts),
    ovn: readOvn(parts),
  };
}

/** Parses the output of the member command `installed-packages`. */
export function parseInstalledPackages(parts: ProbeParts): Reading<InstalledPackages> {
  const text = readPart(parts, 'packages');
  if (!text.ok) return text;
  const rows = splitLines(text.value).map((line) => line.split(' '));
  return ok(new Map(rows.map(([name = '', version = '']) => [name, clipText(version)])));
}

export function parseAutomaticReboot(parts: ProbeParts): Reading<boolean | null> {
  const text = readPart(parts, 'automatic-reboot');
  if (!text.ok) return text;
  const [state] = splitLines(text.value);
  return ok(state === undefined ? null : state === 'on');
}

function readSiteChecks(lines: readonly string[]): readonly SiteCheck[] {
  return SITE_CHECK_NAMES.flatMap((name): readonly SiteCheck[] => {
    const state = findLineValue(lines, name) ?? '';
    if (state === '') return [];
    return [{ name, state: state === 'ready' || state === 'not-executable' ? state : 'unprotected' }];
  });
}

function readPart(parts: ProbeParts, name: string, codes?: readonly number[]): Reading<string> {
  const text = getPartText(parts, name, codes);
  if (text.ok) return text;
  return err(text.error.reason === 'timed-out' ? MAINTENANCE_READ_ERRORS.timedOut() : text.error.text);
}

function readOperations(parts: ProbeParts): MaintenanceFacts['operations'] {
  const [server, operations] = [readPart(parts, 'server'), readPart(parts, 'operations')];
  if (!server.ok) return server;
  if (!operations.ok) return operations;
  return parseRunningOperations(new TextDecoder().decode(parts.get('operations')?.bytes), server.value);
}

function readWorkload(parts: ProbeParts): MaintenanceFacts['workload'] {
  const [server, workload, processes] = [readPart(parts, 'server'), readPart(parts, 'workload'), parseProcesses(parts)];
  if (!server.ok) return server;
  if (!workload.ok) return workload;
  if (!processes.ok) return err(processes.error.text);
  return parseWorkload(
    workload.value,
    server.value,
    new Set(processes.value.instances.running.map(({ name }) => name)),
  );
}

/** The member reads the statuses again if the first reading shows a frozen instance or an error. */
function readFrozen(parts: ProbeParts): MaintenanceFacts['frozen'] {
  const [server, first] = [readPart(parts, 'server'), readPart(parts, 'statuses')];
  if (!server.ok) return server;
  if (!parts.has('statuses')) return err(MAINTENANCE_READ_ERRORS.noStatuses());
  const last = parts.has('statuses-again') ? readPart(parts, 'statuses-again') : first;
  if (!last.ok) return last;
  const { statuses, isComplete } = parseStatuses(last.value);
  if (!isComplete) return err(MAINTENANCE_READ_ERRORS.statuses());
  const earlier = first.ok ? parseStatuses(first.value).statuses : [];
  const wereThawed = new Set(earlier.filter(({ isFrozen }) => !isFrozen).map(toProcessName));
  const frozen = statuses.filter((status) => status.isFrozen && !wereThawed.has(toProcessName(status)));
  return ok(frozen.map(({ project, name }) => ({ project, name })));
}

function readCeph(parts: ProbeParts): Reading<CephFacts | null> {
  const [daemons, flags, stat] = [readPart(parts, 'ceph'), readPart(parts, 'ceph-flags'), readPart(parts, 'ceph-pgs')];
  if (!daemons.ok) return daemons;
  if (daemons.value === '') return ok(null);
  if (!flags.ok) return flags;
  if (!stat.ok) return stat;
  const listIds = (name: string): readonly string[] =>
    findLineValue(splitLines(daemons.value), name)?.match(/\S+/g) ?? [];
  const [osds, monitors] = [listIds('osds').map(Number), listIds('monitors')];
  const osdVerdict = osds.length === 0 ? ok(null) : readCephVerdict(parts, 'ceph-osd');
  const monitorVerdict = monitors.length === 0 ? ok(null) : readCephVerdict(parts, 'ceph-mon');
  if (!osdVerdict.ok) return osdVerdict;
  if (!monitorVerdict.ok) return monitorVerdict;
  // For example `9 pgs: 1 active+clean, 8 active+undersized; 0 B data, …`.
  const [, total, states = ''] = /^(\d+) pgs: ([^;]*);/m.exec(stat.value) ?? [];
  if (total === undefined) return err(clipText(stat.value));
  const clean = [...states.matchAll(/(\d+) (\S+?)(?:,|$)/g)].filter(([, , state = '']) => isCleanState(state));
  const restartFlags = findLineValue(splitLines(flags.value), 'flags')?.split(',').filter(breaksRestart) ?? [];
  return ok({
    osds,
    monitors,
    osdVerdict: osdVerdict.value,
    monitorVerdict: monitorVerdict.value,
    hasNoout: /\bnoout\b/.test(flags.value),
    ...(restartFlags.length > 0 && { restartFlags }),
    placementGroups: Number(total),
    cleanPlacementGroups: clean.reduce((sum, [, count]) => sum + Number(count), 0),
  });
}

/** Scrubbing and snapshot trimming do not reduce redundancy. `await-ceph.sh` applies the same rule. */
function isCleanState(state: string): boolean {
  return /^active\+clean(?:\+(?:scrubbing|deep|snaptrim|snaptrim_wait))*$/.test(state);
}

/** Ceph exits with EBUSY if the daemons may not stop, and with EAGAIN while it cannot tell yet. */
const CEPH_REFUSAL_CODES = [16, 11];

function readCephVerdict(parts: ProbeParts, name: string): Reading<CephVerdict> {
  const text = readPart(parts, name, [0, ...CEPH_REFUSAL_CODES]);
  if (!text.ok) return text;
  if (parts.get(name)?.code === 0) return ok({ isOk: true });
  return ok({
    isOk: false,
    text: clipText(
      splitLines(text.value)
        .at(-1)
        ?.replace(/^Error E[A-Z]+: /, '') ?? '',
    ),
  });
}

function readOvn(parts: ProbeParts): Reading<readonly OvnDatabase[]> {
  const [north, south] = [
    readOvnDatabase(parts, 'ovn-nb', 'northbound'),
    readOvnDatabase(parts, 'ovn-sb', 'southbound'),
  ];
  if (!north.ok) return north;
  if (!south.ok) return south;
  return ok([north.value, south.value].filter((database) => database !== null));
}

export function readOvnDatabase(parts: ProbeParts, part: string, name: OvnDatabaseName): Reading<OvnDatabase | null> {
  const text = readPart(parts, part);
  if (!text.ok) {
    return /is not a valid command/.test(text.error) ? ok({ kind: 'standalone', name }) : text;
  }
  if (text.value === '') return ok(null);
  const findField = (field: string): string | null => findLineValue(splitLines(text.value), `${field}:`);
  const findId = (field: string): string | undefined => /^[0-9a-f]{4}\b/.exec(findField(field) ?? '')?.[0];
  const [clusterId, serverId] = [findId('Cluster ID'), findId('Server ID')];
  // For example `    5c1d (5c1d at tcp:10.0.0.2:6643) next_index=5 match_index=4 last msg 215 ms ago`.
  const servers = [...text.value.matchAll(/^ +([0-9a-f]{4}) \(\1 at .*?(?:last msg (\d+) ms ago)?$/gm)].map(
    ([, id = '', age]) => ({ id, lastMessageMs: age === undefined ? null : Number(age) }),
  );
  if (clusterId === undefined || serverId === undefined || servers.length === 0) return err(clipText(text.value));
  return ok({
    kind: 'clustered',
    name,
    clusterId,
    serverId,
    isConnected: findField('Status') === 'cluster member',
    leader: findField('Leader') === 'self' ? serverId : (findId('Leader') ?? null),
    electionTimerMs: Number(findField('Election timer')) || 0,
    servers,
  });
}
