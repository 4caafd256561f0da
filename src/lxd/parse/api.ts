/**
 * Parses the LXD API responses in a probe's output: readiness, `/1.0` and the cluster member list. A response comes
 * either in LXD's JSON envelope (from curl) or without it (from `lxc query`).
 */
import { memoizeLast } from '../../domain/common/memoize-last.ts';
import type {
  ApiFacts,
  ClusterListEntry,
  NotReadyReason,
  ReadinessStatus,
} from '../../domain/observation/observation.ts';
import { err, ok } from '../../domain/common/result.ts';
import { clipText, decodeText, splitLines } from './bytes.ts';
import { failedPart, getPartText, unparsable, type Parsed, type ProbeParts } from './part.ts';
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { PROBE_READ_ERRORS } from '../../messages/probe-errors.ts';
import { normalizeAddress } from '../../domain/observation/cluster-address.ts';

const MAX_EXTENSIONS = 5000;
const MAX_MEMBERS = 2000;

/**
 * Reads LXD's readiness from the `http` part of the probe's output, which has one `NAME STATUS_CODE` line per request.
 * If that part is absent, the API was not queried.
 */
export function parseReady(parts: ProbeParts): ReadinessStatus {
  const part = parts.get('http');
  if (part === undefined) return 'not-asked';
  const code = splitLines(decodeText(part.bytes))
    .map((line) => line.split(' '))
    .find(([name]) => name === 'ready')?.[1];
  if (code === '200') return 'ready';
  return code === '503' ? 'not-ready' : 'no-answer';
}

/** What curl's exit code says about a request without a response. */
const CURL_FAILURES: ReadonlyMap<number, NotReadyReason> = new Map([
  [7, 'refused'],
  [28, 'timed-out'],
  [52, 'closed'],
  [55, 'closed'],
  [56, 'closed'],
]);

export function parseNotReadyReason(parts: ProbeParts): NotReadyReason | null {
  const ready = parseReady(parts);
  if (ready === 'no-answer') return CURL_FAILURES.get(parts.get('http')?.code ?? 0) ?? null;
  const response = getPartText(parts, 'not-ready');
  if (ready !== 'not-ready' || !response.ok) return null;
  if (response.value.includes('shutting down')) return 'shutting-down';
  return /not ready yet|setup in progress/.test(response.value) ? 'starting' : null;
}

/**
 * Returns the body of the named LXD API response. A missing response is reported as a timeout if curl exited with 28.
 */
function getResponseBody(parts: ProbeParts, name: string): Parsed<string> {
  if (parts.has(name) || parts.get('http')?.code !== 28) return getPartText(parts, name);
  return err(failedPart(name, 'timed-out', PROBE_READ_ERRORS.daemonTimeout()));
}

function parseMetadata(text: string): unknown {
  const response = parseJson(text);
  return isRecord(response) && 'metadata' in response ? response['metadata'] : response;
}

function getString(record: unknown, key: string): string | null {
  const value = isRecord(record) ? record[key] : undefined;
  return typeof value === 'string' && value !== '' ? clipText(value) : null;
}

/** The part `api` has the request's outcome, and `api-fields` the only fields of `/1.0` that leave the member. */
export function parseApi(parts: ProbeParts): Parsed<ApiFacts> {
  const response = getResponseBody(parts, 'api');
  if (!response.ok) return response;
  const selected = parts.get('api-fields');
  if (selected === undefined) return unparsable('api', response.value);
  const text = decodeText(selected.bytes);
  const fields = parseJson(text);
  const extensions = isRecord(fields) ? fields['api_extensions'] : undefined;
  if (!isRecord(fields) || !Array.isArray(extensions) || extensions.length > MAX_EXTENSIONS)
    return unparsable('api', text);
  if (!extensions.every((name) => typeof name === 'string')) return unparsable('api', text);
  const clustered = fields['server_clustered'];
  const certificate = getString(fields, 'certificate_fingerprint');
  const acmeDomain = getString(fields, 'acme.domain');
  return ok({
    version: getString(fields, 'server_version'),
    extensions,
    serverName: getString(fields, 'server_name'),
    clustered: typeof clustered === 'boolean' ? clustered : null,
    clusterAddress: normalizeAddress(getString(fields, 'cluster.https_address') ?? '') || null,
    ...(certificate === null ? {} : { certificate }),
    ...(acmeDomain === null ? {} : { acmeDomain }),
  });
}

function toClusterListEntry(value: unknown): ClusterListEntry | null {
  const name = getString(value, 'server_name');
  const status = getString(value, 'status');
  if (name === null || status === null) return null;
  const roles = isRecord(value) ? value['roles'] : undefined;
  const isLeaderRole = Array.isArray(roles) && roles.includes('database-leader');
  const url = getString(value, 'url')?.replace(/(?<=^https:\/\/)[^/]+/, normalizeAddress) ?? null;
  return { name, url, status, ...(isLeaderRole ? { isLeader: true } : {}) };
}

const parseSharedList = memoizeLast((text: string): Parsed<readonly ClusterListEntry[]> => {
  const list = parseMetadata(text);
  if (!Array.isArray(list) || list.length > MAX_MEMBERS) return unparsable('members', text);
  const entries = list.map(toClusterListEntry).filter((entry) => entry !== null);
  return entries.length === list.length ? ok(entries) : unparsable('members', text);
});

export function parseClusterList(parts: ProbeParts): Parsed<readonly ClusterListEntry[]> {
  const text = getResponseBody(parts, 'members');
  return text.ok ? parseSharedList(text.value) : text;
}
