/** Lines of evidence: what was read, and where it comes from. */
import { LOCK_FILE_PATH } from '../domain/diagnosis/lock-files.ts';
import { formatLockHolders } from './lock-holders.ts';
import { toSingleLine } from '../domain/diagnosis/rule-helpers.ts';
import type { Evidence } from '../domain/finding/finding.ts';
import type { EvidenceParams, EvidenceParamsByKind } from '../domain/message-params/evidence.ts';
import { formatMebibytes } from './grammar.ts';

export function formatEvidence({ says }: Pick<Evidence, 'says'>): string {
  return toSingleLine(formatEvidenceLine(says));
}

function formatEvidenceLine<K extends keyof EvidenceParamsByKind>(params: EvidenceParams<K>): string {
  return EVIDENCE_MESSAGES[params.shows](params);
}

const SOURCES = {
  binary: 'read from the binary',
  api: 'as its daemon says',
  peer: 'as on a member with the same revision',
  table: 'assumed from the release table',
} as const;

const EVIDENCE_MESSAGES: { readonly [K in keyof EvidenceParamsByKind]: (params: EvidenceParams<K>) => string } = {
  quote: ({ text }) => text,
  answered: () => 'answered',
  refused: ({ kind, text }) => `${kind}: ${text}`,
  part: ({ part, reason, text }) => `${part}: ${reason}: ${text}`,

  build: ({ version, revision, installed }) => {
    const build = `${version ?? 'unknown version'} (rev ${revision ?? 'unknown'})`;
    if (installed === null) return `${build}: number of extensions unknown`;
    const { extensions, schema } = installed;
    return `${build}: ${extensions} extensions, schema ${schema ?? 'unknown'}${formatSourceNote(installed)}`;
  },
  'running-build': ({ extensions, exe }) =>
    `running daemon: ${extensions} extensions${exe === null ? '' : ` (${exe})`}`,
  'running-version': ({ extensions, version }) =>
    `running daemon: ${version ?? 'unknown version'}, ${extensions} extensions`,
  bump: ({ count }) => `LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS=${count}`,

  row: ({ name, schema, apiExtensions, state, dumpOf }) =>
    `${name}: schema ${schema}, api_extensions ${apiExtensions}${state === 'created' ? '' : `, ${state}`}` +
    (dumpOf === null ? '' : ` (dump on disk of ${dumpOf})`),
  'row-addresses': ({ rows }) => `row of ${rows.map(({ name, address }) => `${name}: ${address}`).join('; ')}`,
  'database-schema': ({ schema }) => `database schema ${schema}`,
  heartbeat: ({ of, agoS, reader, thresholdS }) =>
    thresholdS === null
      ? `last heartbeat ${agoS} s before the read by ${reader}`
      : `${of}: heartbeat ${agoS} s before the read by ${reader}, threshold ${thresholdS} s`,
  'raft-node': ({ id, address, role }) => `raft node ${id}: ${address}, ${role}`,
  'not-clustered': () => 'not clustered',
  certificate: ({ hash }) => `cluster certificate ${hash.slice(0, 16)}…`,
  'own-address': ({ address }) => `own cluster address ${address}`,
  'own-name': ({ name }) => `its daemon calls itself ${name}`,
  'other-name': ({ configured, name }) => `configured as ${configured}, its own member name is ${name}`,
  healing: ({ thresholdS }) => `cluster.healing_threshold ${thresholdS}`,

  'configured-host': ({ host, port }) => `configured as ${host} port ${port}`,
  unit: ({ active, sub, result, restarts, restartsLater, stateFile, ready }) =>
    [
      `unit ${active ?? 'unknown'} (${sub ?? 'unknown'})`,
      `result ${result ?? 'unknown'}`,
      `restarts ${restarts ?? '?'} then ${restartsLater ?? '?'}`,
      `state file ${stateFile === null ? 'unknown' : JSON.stringify(stateFile)}`,
      `ready: ${ready}`,
    ].join(', '),
  orphan: ({ active, pid, exe }) => `unit ${active}, process ${pid} ${exe ?? ''}`,
  'stopped-voter': ({ active }) => `unit ${active ?? 'unknown'}, a voter`,
  clock: ({ offsetMs }) =>
    `clock ${(Math.abs(offsetMs) / 1000).toFixed(1)} s ${offsetMs < 0 ? 'behind' : 'ahead'} against this machine`,
  disk: ({ databaseBytes, freeBytes, neededBytes }) =>
    `database ${formatMebibytes(databaseBytes)}, free ${formatMebibytes(freeBytes)}, needed ${formatMebibytes(neededBytes)}`,
  'no-lxcfs': ({ instances }) => `${instances} running instances, no LXCFS process`,
  marker: ({ marker }) => `marker: ${formatLockHolders([marker])}`,
  'no-marker': () => `${LOCK_FILE_PATH} is no marker`,
  'patch-file': ({ text }) => `patch.global.sql: ${text}`,
  file: ({ name }) => `${name} exists`,
  'lxd-debug': ({ exe }) => `lxd.debug is in place; running ${exe ?? 'unknown'}`,

  'no-lxd': () => 'no lxd found',
  'not-the-snap': () => 'lxd outside the snap',
  tracking: ({ channel, held }) => `tracking ${channel}${held ? ', held' : ''}`,
  'not-held': ({ channel }) => `not held, tracking ${channel ?? 'unknown'}`,
  'held-until': ({ until }) => `held until ${new Date(until).toISOString()}`,
  'store-closed': ({ access }) => `store.access is ${access}`,
  broken: ({ text }) => `broken: ${text ?? 'snapd does not say why'}`,
  change: ({ id, status, text }) => `change ${id} ${status}: ${text}`,
  offered: ({ version, revision, channel }) =>
    `snap refresh --list: lxd ${version} (rev ${revision}), tracking ${channel}`,
  installed: ({ version, revision, extensions, held }) => {
    const count = extensions === null ? 'number of extensions unknown' : `${extensions} extensions`;
    return `${version} (rev ${revision}): ${count}, refreshes ${held ? 'held' : 'not held'}`;
  },
};

/** Only where the number was not simply read out of the binary. */
function formatSourceNote({ source, others }: NonNullable<EvidenceParamsByKind['build']['installed']>): string {
  const conflicts = others.map((other) => `${other.extensions} ${SOURCES[other.source]}`);
  if (conflicts.length > 0) return ` (${SOURCES[source]}; but ${conflicts.join(', ')})`;
  return source === 'binary' ? '' : ` (${SOURCES[source]})`;
}
