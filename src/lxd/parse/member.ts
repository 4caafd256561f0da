/**
 * Converts a probe's output into the facts of one member. The output has one named part per command. This file decides
 * which part supplies which fact and reconciles parts that overlap; the other files in this folder parse the individual
 * formats. It never throws: a fact that could not be read is null, and `failedParts` records the reason.
 *
 * Each member reports on all others, and usually in the same words. The parsers of these parts are named `parseShared…`,
 * and reuse their last result, so that a probe's cost does not grow with the square of the members.
 */
import {
  isSupported,
  type FailedPart,
  type MemberFacts,
  type ProcessFacts,
} from '../../domain/observation/observation.ts';
import type { ReleaseTable } from '../../domain/observation/release.ts';
import { parseApi, parseClusterList, parseNotReadyReason, parseReady } from './api.ts';
import { parseBinaries, parseMachine, type BinariesFacts, type MeasuredBinary } from './binary.ts';
import { parseAutostart } from './autostart.ts';
import { decodeText, parseCount } from './bytes.ts';
import { parseCertificates } from './certificates.ts';
import { parseConnectivity } from './connectivity.ts';
import { parseDatabases } from './database.ts';
import { parseDisk, parseFiles, parseStopScript, type FileFacts } from './files.ts';
import type { ProbeFrame } from './frame.ts';
import { toLockFacts } from './lease.ts';
import { parseLogs } from './log-history.ts';
import type { LogMatcher } from './log.ts';
import { getPartText, type Parsed, type ProbeParts } from './part.ts';
import { parseProcesses, parseProcessStatus, type ProcessTable } from './processes.ts';
import { parseLocalPools } from './pools.ts';
import { parseProgram } from './program.ts';
import { parseResources } from './resources.ts';
import { parseServices } from './services.ts';
import { parseKeptVersions, parseSnapChanges, parseSnapList, parseStoreBlock, withHolds } from './snap.ts';
import { parseStaged } from './staged.ts';
import { computeAgeMs } from './times.ts';
import { parseUnit, parseUnitLoad } from './unit.ts';
import { findRecordsFailure, parseInstanceRecords } from './instance-records.ts';
import { isUnknownToDpkg, parsePackageFacts, parsePackaging } from './packaging.ts';
import { getPackaging, storePackaging } from '../../domain/observation/packaging.ts';

export interface ParseContext {
  /** When the probe's output was received, in ms on Lockstep's clock. */
  readonly receivedAt: number;
  /** When the probe was sent, in ms on Lockstep's clock. */
  readonly sentAt: number;
  readonly knownBinaries: ReadonlyMap<string, MeasuredBinary>;
  readonly releases: ReleaseTable;
  readonly patterns: readonly LogMatcher[];
  /** The ID of this Lockstep installation, used to recognize its own lock file. */
  readonly installation?: string;
}

export interface ParsedMember {
  readonly facts: MemberFacts;
  readonly measured: ReadonlyMap<string, MeasuredBinary>;
}

/** Collects parse failures. `take` returns the parsed value, or records the failure and returns null. */
interface FailureCollector {
  readonly failed: FailedPart[];
  readonly take: <T>(parsed: Parsed<T>) => T | null;
}

function createFailureCollector(): FailureCollector {
  const failed: FailedPart[] = [];
  return {
    failed,
    take<T>(parsed: Parsed<T>): T | null {
      if (parsed.ok) return parsed.value;
      failed.push(parsed.error);
      return null;
    },
  };
}

/**
 * Estimates when the script started, on Lockstep's clock. The one-way latency is taken as half of the round trip minus
 * the script's run time. A slow login delays only one way, so the member's clock then counts as far as it can be right.
 */
function estimateStart({ elapsedMs, memberMs }: ProbeFrame, { sentAt, receivedAt }: ParseContext): number {
  const delayMs = elapsedMs === null ? 0 : Math.max(0, receivedAt - sentAt - elapsedMs);
  if (delayMs < 2000 || memberMs === null) return sentAt + delayMs / 2;
  return Math.min(Math.max(memberMs, sentAt), sentAt + delayMs);
}

/** Estimates the member's clock minus Lockstep's clock. */
function computeClockOffset(frame: ProbeFrame, context: ParseContext): number | null {
  if (frame.memberMs === null || frame.elapsedMs === null) return null;
  return Math.round(frame.memberMs - estimateStart(frame, context));
}

function detectInstall(parts: ProbeParts, snapListed: boolean | null, files: FileFacts | null): MemberFacts['install'] {
  if (!parsePackaging(parts).hasSnapd) return isUnknownToDpkg(parts) ? 'not-a-snap' : 'package';
  if (snapListed === true) return 'snap';
  if (snapListed === null && files?.snapMounted === true) return 'snap';
  if (files?.hasIncus === true) return 'not-a-snap';
  const command = files?.command ?? null;
  return command !== null && !command.includes('/snap/') ? 'not-a-snap' : 'absent';
}

/**
 * Returns the process in LXD's PID file if it is an LXD daemon. Otherwise returns any daemon that the PID file does not
 * name; the binary of such a daemon was not measured.
 */
function findDaemonProcess(
  parts: ProbeParts,
  binaries: BinariesFacts,
  table: ProcessTable | null,
): ProcessFacts | null {
  const { pid, exe, runningExtensions } = binaries;
  if (pid !== null && (table === null ? exe !== null : table.daemons.includes(pid))) {
    return { pid, exe, extensions: runningExtensions, ...parseProcessStatus(parts, pid) };
  }
  const orphan = table?.daemons[0];
  return orphan === undefined
    ? null
    : { pid: orphan, exe: null, extensions: null, ...parseProcessStatus(parts, orphan) };
}

/**
 * Returns the PID of LXCFS. In a crash loop, the process in `lxcfs.pid` may have been replaced by a newer one before
 * the process table is read.
 */
function findLxcfsPid(files: FileFacts | null, table: ProcessTable | null): number | null {
  const listed = files?.lxcfsPidFile ?? null;
  if (table === null) return null;
  if (listed === null) return table.ownLxcfs[0] ?? table.lxcfs[0] ?? null;
  return table.lxcfs.find((pid) => pid === listed) ?? table.ownLxcfs.at(-1) ?? null;
}

function readLogs(parts: ProbeParts, patterns: readonly LogMatcher[]): ReturnType<typeof parseLogs> {
  const [log, journal] = [parts.get('log'), parts.get('journal')];
  return parseLogs(
    log === undefined ? '' : decodeText(log.bytes),
    journal?.code === 0 ? decodeText(journal.bytes) : '',
    patterns,
  );
}

/** Without these parts, the facts look as if there were nothing to report. Only the log is always requested. */
function listUnreadParts(parts: ProbeParts): readonly string[] {
  return ['log', 'journal', 'store'].filter((name) => {
    const part = parts.get(name);
    if (part === undefined) return name === 'log';
    // snap also fails for an option that is not set.
    return part.code !== 0 && !decodeText(part.bytes).includes('configuration option');
  });
}

function parseRecentChanges(parts: ProbeParts): Pick<MemberFacts, 'uptimeMs' | 'installedAt'> {
  const [uptimeMs, installed] = [computeAgeMs(parts, 0), getPartText(parts, 'installed')];
  const installedS = installed.ok ? parseCount(installed.value.trim()) : null;
  return { ...(uptimeMs !== null && { uptimeMs }), ...(installedS !== null && { installedAt: installedS * 1000 }) };
}

/** Returns the name of the member's own row in the nodes table. A standalone server has a single row, `none`. */
function findOwnName({ api, nodes, clusterAddress, clustered }: MemberFacts): string | null {
  if (clustered === false) return nodes?.rows[0]?.name ?? null;
  return nodes?.rows.find(({ address }) => address === clusterAddress)?.name ?? api?.serverName ?? null;
}

/** Adds the facts that an older member program does not report. */
function addOptionalFacts(facts: MemberFacts, parts: ProbeParts, nowMs: number): MemberFacts {
  const unreadParts = listUnreadParts(parts);
  const unitLoad = parseUnitLoad(parts);
  const notReadyReason = parseNotReadyReason(parts);
  const certificates = parseCertificates(parts);
  const connectivity = parseConnectivity(parts, facts.raft, facts.clusterAddress);
  const records = parseInstanceRecords(parts, getPackaging(facts).forkedFrom ?? facts.api?.version ?? null, facts.api);
  const resources = facts.nodes?.source === 'live' ? parseResources(parts, findOwnName(facts)) : null;
  const knownPools = resources?.ok === true ? (resources.value?.pools ?? []) : [];
  const poolSpace = parseLocalPools(parts, findOwnName(facts), knownPools);
  return {
    ...facts,
    ...(poolSpace === null ? {} : { poolSpace }),
    ...(unreadParts.length === 0 ? {} : { unreadParts }),
    ...(unitLoad === null ? {} : { unitLoad }),
    ...(notReadyReason === null ? {} : { notReadyReason }),
    ...(certificates === null ? {} : { certificates }),
    ...(connectivity === null ? {} : { connectivity }),
    ...(records === null ? {} : { records }),
    ...parseServices(parts, nowMs),
    ...(resources?.ok === true ? resources.value : {}),
    ...(resources?.ok === false
      ? { warnings: null, pools: null, networks: null, failedParts: [...facts.failedParts, resources.error] }
      : {}),
  };
}

export function parseMember(frame: ProbeFrame, context: ParseContext): ParsedMember {
  const { parts } = frame;
  const { failed, take } = createFailureCollector();
  const snapList = parseSnapList(parts, context.receivedAt);
  const listed = snapList.ok ? snapList.value : null;
  const snap = listed === null ? null : withHolds(listed, parts, context.receivedAt);
  const files = take(parseFiles(parts));
  const install = detectInstall(parts, snapList.ok ? snap !== null : null, files);
  if (!snapList.ok && install === 'snap') failed.push(snapList.error);
  const installed = isSupported(install);
  // For an unknown installation, the packaging only supplies the product's name.
  const pkg = !installed && files?.hasIncus === true ? getPackaging({ packaging: 'deb-incus' }) : parsePackaging(parts);
  const ready = parseReady(parts);
  const database = parseDatabases(parts, Math.round(estimateStart(frame, context)), ready === 'ready');
  if (installed && (files?.directory ?? true)) failed.push(...database.failed);
  const binaries = parseBinaries(parts, context.knownBinaries, context.releases);
  failed.push(...binaries.failed);
  const table = take(parseProcesses(parts));
  const api = ready === 'ready' ? take(parseApi(parts)) : null;
  const clustered = api?.clustered ?? (database.clusterAddress === undefined ? null : database.clusterAddress !== null);
  const recordsFailure = findRecordsFailure(parts);
  if (recordsFailure !== null) failed.push(recordsFailure);
  const keptVersions = parseKeptVersions(parts);
  const storeClosed = parseStoreBlock(parts);
  const program = parseProgram(parts);
  const facts: MemberFacts = {
    ...(program === null ? {} : { program }),
    ...(frame.overload !== undefined && { overload: frame.overload }),
    ...parseMachine(parts),
    ...files?.boot,
    ...files?.mount,
    clockOffsetMs: computeClockOffset(frame, context),
    install,
    ...storePackaging(pkg),
    ...parsePackageFacts(parts),
    snap,
    changes: install === 'package' ? [] : installed ? take(parseSnapChanges(parts)) : null,
    unit: installed ? take(parseUnit(parts)) : null,
    stateFile: files?.stateFile ?? null,
    binaries: binaries.binaries,
    ...(keptVersions === null ? {} : { keptVersions }),
    ...(storeClosed === null ? {} : { storeClosed }),
    ...(parts.has('curl-blocked') ? { isCurlBlocked: true } : {}),
    ...(parts.has('cohort-due') ? { isCohortDue: true } : {}),
    staged: parts.has('staged') ? take(parseStaged(parts)) : null,
    process: findDaemonProcess(parts, binaries, table),
    ready,
    api,
    clusterList: ready === 'ready' && clustered === true ? take(parseClusterList(parts)) : null,
    nodes: database.nodes,
    raft: database.raft,
    settings: database.settings,
    clusterAddress: database.clusterAddress ?? api?.clusterAddress ?? null,
    clusterCertificate: files?.clusterCertificate ?? null,
    autostart: parseAutostart(parts),
    clustered,
    ...readLogs(parts, context.patterns),
    ...parseRecentChanges(parts),
    instances: table?.instances ?? null,
    lxcfsPid: findLxcfsPid(files, table),
    lacks: files?.lacks ?? null,
    marker: toLockFacts(files?.marker ?? null, context),
    leftovers: files === null ? null : take(files.leftovers),
    disk: parts.has('size') ? take(parseDisk(parts)) : null,
    stopKnowsCrashed: install === 'package' || parseStopScript(parts),
    extensionBump: table?.extensionBump ?? null,
    failedParts: failed,
  };
  return { facts: addOptionalFacts(facts, parts, context.receivedAt), measured: binaries.measured };
}
