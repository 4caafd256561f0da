/**
 * The ways in which Lockstep loses sight of a member's probe. The real parsers read the member's parts before and after
 * the break, and the difference is applied to its facts. A member of the fault corpus has no parts, so a sample from a
 * member in the same state stands in for them.
 */
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { MemberFacts, MemberObservation } from '../../../../src/domain/observation/observation.ts';
import { parseFrame } from '../../../../src/lxd/parse/frame.ts';
import type { ProbePart, ProbeParts } from '../../../../src/lxd/parse/part.ts';
import { NOW } from '../../../support/observation/observation.ts';
import { collectParts, EXIT_CODES, OPTIONAL_PARTS, parseParts } from '../probe-parts.ts';

export interface Break {
  readonly part: string;
  readonly how: keyof typeof EXIT_CODES;
}

const DAEMON_ANSWERS = [
  'not-ready',
  'api',
  'api-fields',
  'local',
  'global',
  'members',
  'autostart',
  'resources',
  'records',
  'own-operations',
];

export function toParts(texts: Readonly<Record<string, string>>): Map<string, ProbePart> {
  return new Map(Object.entries(texts).map(([name, text]) => [name, { code: 0, bytes: Buffer.from(text) }]));
}

export function listBreaks(parts: Iterable<string>): readonly Break[] {
  return [...parts].flatMap((part) => Object.keys(EXIT_CODES).map((how) => ({ part, how })));
}

/** The member program writes the packaging itself, and adds what dpkg answers and its exit code. */
function failDpkg({ bytes }: ProbePart, code: number): ProbePart {
  const own = String(Buffer.from(bytes)).replaceAll(/^(?:package|dpkg-exit) .*\n?/gm, '');
  return { code: 0, bytes: Buffer.from(`${own}\ndpkg-exit ${code}\n`) };
}

export function breakPart(parts: ProbeParts, { part, how }: Break): ProbeParts {
  const [broken, code] = [new Map(parts), EXIT_CODES[how]];
  if (code === null) broken.delete(part);
  else if (part === 'packaging' && parts.has(part)) broken.set(part, failDpkg(parts.get(part), code));
  else if (parts.has(part)) broken.set(part, { code, bytes: Buffer.alloc(0) });
  // The member program asks the daemon only if systemd has said that it runs.
  if (part === 'unit') broken.delete('http');
  // curl reports the status of every request that was answered.
  if (part === 'unit' || part === 'http') for (const name of DAEMON_ANSWERS) broken.delete(name);
  return broken;
}

const MODEL_PARTS = collectParts();
const pick = (...names: readonly string[]) => names.map((name) => [name, MODEL_PARTS.get(name)] as const);

/** The parts that the model and the recordings lack. */
const HOST_PARTS = new Map([
  ...pick('cluster.crt', 'server.crt', 'program', 'pools', 'pool-space'),
  ...toParts({
    certificate: '',
    connectivity: 'own 10.0.0.1:8443 0 0.1 0.2',
    installed: '1700000000',
    exited: '',
    'lxcfs-errors': '',
    'no-lxcfs': '',
    staged: `revision=1\nbytes=1\nsha256=${'0'.repeat(64)}`,
    unfinished: '',
    uptime: '5000.00 1.00',
    versions: '',
  }),
]);

function readSample(name: string): ProbeParts {
  const frame = readFileSync(`test/fixtures/probe/${name}.frame`);
  const start = frame.indexOf('lockstep-probe 1 ');
  const nonce = frame.toString('latin1', start, start + 100).split(' ')[2];
  return new Map([...HOST_PARTS, ...parseFrame(frame, nonce).value.parts]);
}

const SAMPLES = {
  // The model's sample has the recording's binaries, which name the daemon's process.
  serving: new Map([...HOST_PARTS, ...MODEL_PARTS, ['processes', readSample('serving').get('processes')]]),
  withoutCurl: readSample('serving-without-curl'),
  waiting: readSample('waiting'),
  crashLoop: readSample('crash-loop'),
  stopped: readSample('stopped'),
};

/** The model measures these facts directly, and not through its parts. */
const MEASURED_PARTS = new Set(['binaries', 'binary-1', 'cluster.crt', 'server.crt', 'connectivity']);

/** Only simulated members have these. */
const MODEL_ONLY_PARTS = ['packaging', 'not-ready', 'disk-autostart'];

export const INFALLIBLE_PARTS = ['program', 'cluster.crt', 'server.crt'];

/**
 * A missing optional part is an answer, and not a silence. A member without the part `packaging` has the snap. One that
 * reports neither the records nor their failure has an outdated program, which may run no plan.
 */
export const PROBE_BREAKS = listBreaks(
  new Set([...Object.values(SAMPLES).flatMap((parts) => [...parts.keys()]), ...MODEL_ONLY_PARTS]),
)
  .filter(({ part }) => !INFALLIBLE_PARTS.includes(part))
  .filter(
    ({ part, how }) => how !== 'is missing' || ![...OPTIONAL_PARTS, 'staged', 'packaging', 'records'].includes(part),
  );

function listSamples({ install, ready, nodes }: MemberFacts): readonly ProbeParts[] {
  if (install !== 'snap') return [];
  if (ready === 'ready') return [SAMPLES.serving, SAMPLES.withoutCurl];
  if (ready === 'not-asked') return [SAMPLES.stopped];
  return [nodes?.source === 'live' ? SAMPLES.waiting : SAMPLES.crashLoop];
}

const PARSED = new WeakMap<ProbeParts, Map<Break | null, MemberFacts>>();

function parseOnce(parts: ProbeParts, broken: Break | null, now: number): MemberFacts {
  if (!PARSED.has(parts)) PARSED.set(parts, new Map());
  const known = PARSED.get(parts);
  if (!known.has(broken)) known.set(broken, parseParts(broken === null ? parts : breakPart(parts, broken), now));
  return known.get(broken);
}

const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null;

/** Changes `actual` in the way in which `before` became `after`. */
function applyChange(actual, before, after) {
  if (isDeepStrictEqual(before, after)) return actual;
  if (!isObject(before) || !isObject(after) || isDeepStrictEqual(actual, before)) return after;
  if (!isObject(actual)) return actual;
  if (!Array.isArray(after)) {
    const keys = Object.keys({ ...actual, ...before, ...after });
    const entries = keys.map((key) => [key, applyChange(actual[key], before[key], after[key])]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }
  if (after.length > before.length) return [...actual, ...after.filter((item) => !includesEqual(before, item))];
  if (after.length === before.length) return actual.map((item) => applyChange(item, before[0], after[0]));
  // Only the log shrinks without becoming empty, when one of its two sources is lost.
  return actual.filter((line) => after.some(({ source }) => source === line.source));
}

function includesEqual(list: readonly unknown[], item: unknown): boolean {
  return list.some((other) => isDeepStrictEqual(other, item));
}

/** These parts are sent only if their file exists. */
function isSent(part: string, { leftovers, staged }: MemberFacts): boolean {
  if (part === 'patch') return typeof leftovers?.patchGlobal === 'string';
  return part !== 'staged' || staged != null;
}

/** Returns the member itself if the break changes none of its facts. */
export function losePart(member: MemberObservation, broken: Break, ownParts?: ProbeParts): MemberObservation {
  if (member.facts === null || !isSent(broken.part, member.facts)) return member;
  const isOwn = ownParts !== undefined && !MEASURED_PARTS.has(broken.part);
  const parts = (isOwn ? [ownParts] : listSamples(member.facts)).find((sample) => sample.has(broken.part));
  if (parts === undefined) return member;
  const now = isOwn ? member.at : NOW;
  const facts = applyChange(member.facts, parseOnce(parts, null, now), parseOnce(parts, broken, now));
  return facts === member.facts ? member : { ...member, facts };
}
