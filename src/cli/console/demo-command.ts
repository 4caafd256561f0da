/**
 * `lockstep demo`: a guided walkthrough. It explains a cluster whose members were all downgraded, then plans a
 * recovery, has a second user approve it, runs and verifies it, and shows the incident's timeline. Only the members are
 * simulated. It exits with 0 only if the cluster is healthy at the end.
 */
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { createConsoleChat } from '../../adapters/console/chat.ts';
import { wrap } from '../../adapters/console/word-wrap.ts';
import { createOutput, type TerminalOutput } from '../../adapters/console/output.ts';
import { type ConsoleSession, createSession } from '../../adapters/console/session.ts';
import type { Style } from '../../adapters/console/style.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { getOsUser } from '../../adapters/system/process-identity.ts';
import { createTimers } from '../../adapters/system/timers.ts';
import { loadIncidentSubject, loadReportSubject, renderExportFile } from '../../app/incident/timeline-export.ts';
import type { Lockstep } from '../../bootstrap.ts';
import { isAttended } from '../../config/terminal.ts';
import { getErrorMessage } from '../../domain/common/errors.ts';
import { requireClusterName } from '../../domain/common/ids.ts';
import type { JsonOutput } from '../../json/data.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import {
  DEMO_CHAPTERS,
  type DemoChapter,
  DEMO_CLUSTER,
  DEMO_INTRODUCTION,
  DEMO_KEY_PROMPT,
  DEMO_RESULTS,
  formatDemoInterrupted,
  formatDemoFailed,
  formatTryItHint,
} from '../../messages/cli/demo.ts';
import { withTimeout } from '../../ports/abortable.ts';
import type { ChatPort, RenderedMessage } from '../../ports/chat.ts';
import { REPORT_FORMATS } from '../../report/formats.ts';
import type { Simulator } from '../../simulator/run.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { reportUsageError, printStderr } from '../shared/usage-error.ts';
import { openLockstep } from './console-command.ts';
import { trimForDemo } from './demo-cards.ts';
import { makeDirectory } from '../shared/directory.ts';
import { formatCliCommand } from '../shared/installation.ts';
import { openConfigured, openWithoutClusters, type Setup } from '../shared/setup.ts';
import { parseOptionsOnly } from '../shared/options.ts';
import { createShutdownSignal } from '../shared/signals.ts';
import { isScreen, outputLayout } from '../shared/terminal.ts';

const USAGE = formatShellUsage('demo');
const SCENARIO = 'downgraded-all';
/** The verification waits for two heartbeats, which a real leader sends every 10 s. */
const HEARTBEAT_MS = 2_000;

export async function demoCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsOnly(args, { data: 'string' } as const, USAGE);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const base = openWithoutClusters(parsed.value.data);
  if (!base.ok) return base.exitCode;
  const stamp = new Date().toISOString().slice(0, 19).replace(/[:T]/g, '-');
  const dir = join(base.setup.dataDir, 'demo', stamp);
  const { runSimulator } = await import('../../simulator/run.ts');
  const created = makeDirectory(dir);
  if (!created.ok) return reportUsageError(created.error);
  // Handle signals, so that interrupting the demo also stops its simulated cluster.
  const stop = createShutdownSignal({ interrupts: true });
  let simulator: Simulator | undefined;
  try {
    simulator = await runSimulator({ dir: join(dir, 'rehearsal'), scenario: SCENARIO, heartbeatMs: HEARTBEAT_MS });
    const opened = openConfigured({ config: simulator.config, data: join(dir, 'data') });
    if (!opened.ok) return opened.exitCode;
    return await runDemo({ ...opened.setup, rehearsal: { scenario: SCENARIO, dir } }, stop);
  } catch (error) {
    reportUsageError(formatDemoFailed(getErrorMessage(error)));
    return 1;
  } finally {
    await simulator?.close();
  }
}

const RULE_WIDTH = 72;

interface Display {
  readonly output: TerminalOutput;
  readonly style: Style;
  readonly width: number;
}

async function runDemo(setup: Setup, stop: AbortSignal): Promise<number> {
  const clock = createClock();
  const { style, width } = outputLayout();
  const display: Display = { output: createOutput(process.stdout, isScreen()), style, width: Math.min(width, 100) };
  const chat = createConsoleChat({ output: display.output, clock, json: false, layout: outputLayout });
  const outputs: JsonOutput[] = [];
  const started = await openLockstep(setup, { ...chat, ...wrapChat(chat, outputs) }, { output: display.output });
  if (!started.ok) return reportUsageError(started.error);
  const lockstep = started.value;
  const session = createSession({
    backend: lockstep,
    chat,
    ids: lockstep.deps.ids,
    login: getOsUser(),
    osUser: getOsUser(),
    isSimulated: true,
    name: 'alice',
    waitsForRuns: true,
  });
  const keys = muteKeys(stop);
  try {
    narrate(display, DEMO_INTRODUCTION);
    await lockstep.reconcile();
    await waitUntilReadable(lockstep, setup.config.clusters);
    for (const [index, chapter] of DEMO_CHAPTERS.entries()) {
      if (index > 0 && isAttended()) await waitForKey(display, stop);
      if (stop.aborted) break;
      await playChapter(display, session, chapter, index, stop);
    }
    if (stop.aborted) return reportInterrupted();
    const recovered = isRecovered(outputs);
    const report = await exportTimeline(lockstep, DEMO_CLUSTER, join(setup.dataDir, 'exports'));
    printSummary(display, recovered ? DEMO_RESULTS.recovered : DEMO_RESULTS.failed, report);
    return recovered ? 0 : 1;
  } finally {
    keys.close();
    await lockstep.stop();
  }
}

const MAX_PROBES = 3;

/**
 * Waits until the simulated cluster's database can be read. The members have only just started, and on a busy machine
 * the first probe can be too early to see the simulated failure.
 */
async function waitUntilReadable({ deps }: Lockstep, clusters: readonly ClusterConfig[]): Promise<void> {
  for (const cluster of clusters) {
    for (let attempt = 0; attempt < MAX_PROBES; attempt += 1) {
      const { members } = await deps.prober.probe(cluster);
      if (members.some(({ facts }) => facts !== null && facts.nodes !== null)) break;
    }
  }
}

function reportInterrupted(): number {
  printStderr(`lockstep: ${formatDemoInterrupted()}`);
  return 130;
}

/** Swallows keystrokes so that they do not garble the cards. Ctrl-C and q end the demo. */
function muteKeys(stop: AbortSignal): { close(): void } {
  if (!process.stdin.isTTY) return { close: () => undefined };
  const keys = createInterface({ input: process.stdin, terminal: true });
  keys.on('SIGINT', () => process.emit('SIGINT'));
  process.stdin.on('keypress', (text: string | undefined) => {
    // A second signal would end the process before it has stopped the simulator.
    if (text === 'q' && !stop.aborted) process.emit('SIGINT');
  });
  return keys;
}

/** The demo then continues by itself, so that its plan is approved before the request expires. */
const KEY_TIMEOUT_MS = 5 * 60_000;

async function waitForKey({ output, style }: Display, stop: AbortSignal): Promise<void> {
  output.progress(style.faint(DEMO_KEY_PROMPT));
  const key = once(process.stdin, 'keypress', { signal: stop }).catch(() => null);
  await withTimeout(createTimers(), KEY_TIMEOUT_MS, key);
  if (stop.aborted) output.print('');
}

/** Wraps the chat to trim each message for the demo and to collect its data in `outputs`. */
function wrapChat(chat: ChatPort, outputs: JsonOutput[]): Pick<ChatPort, 'post' | 'edit'> {
  const intercept = (rendered: RenderedMessage, thread: string | null, isEdit: boolean): RenderedMessage | null => {
    if (rendered.data !== null) outputs.push(rendered.data);
    return trimForDemo(rendered, { thread, isEdit, isScreen: isScreen() });
  };
  return {
    async post(address, rendered, nonce) {
      const shown = intercept(rendered, address.thread, false);
      if (shown !== null) await chat.post({ ...address, thread: null }, shown, nonce);
      return { kind: 'delivered', externalId: nonce };
    },
    async edit(address, id, rendered) {
      const shown = intercept(rendered, address.thread, true);
      if (shown !== null) await chat.edit({ ...address, thread: null }, id, shown);
      return { kind: 'delivered', externalId: id };
    },
  };
}

/**
 * Whether the demo's recovery run succeeded, and the last status shows every member online with the API extension count
 * and schema recorded in the cluster database.
 */
export function isRecovered(outputs: readonly JsonOutput[]): boolean {
  const run = outputs.findLast((data) => data.kind === 'run');
  const status = outputs.findLast((data) => data.kind === 'status');
  if (run?.kind !== 'run' || status?.kind !== 'status' || run.state !== 'succeeded') return false;
  const counts = new Set(status.members.map((member) => member.extensions));
  return (
    counts.size === 1 &&
    status.members.every(
      ({ daemon, row, extensions, schema }) =>
        daemon === 'serving' && extensions !== null && row?.apiExtensions === extensions && row.schema === schema,
    ) &&
    status.findings.every((finding) => finding.severity !== 'critical')
  );
}

async function playChapter(
  display: Display,
  session: ConsoleSession,
  { title, narration, person, lines }: DemoChapter,
  index: number,
  stop: AbortSignal,
): Promise<void> {
  const { output, style, width } = display;
  const rule = `── ${index + 1} of ${DEMO_CHAPTERS.length}: ${title} `.padEnd(Math.min(width, RULE_WIDTH), '─');
  output.print(`\n${style.strong(rule)}`);
  if (narration !== undefined) narrate(display, narration);
  await session.line(`/as ${person}`, stop);
  for (const line of lines) {
    if (stop.aborted) return;
    output.print(wrap(`${person}> ${line}`, width).map(style.strong).join('\n'));
    await session.line(line, stop);
  }
}

function narrate({ output, style, width }: Display, narration: string): void {
  output.print(wrap(narration, width).map(style.faint).join('\n'));
}

function printSummary(display: Display, result: string, report: string): void {
  const { output, style, width } = display;
  output.print(`\n${wrap(result, width).map(style.strong).join('\n')}\n${report}`);
  narrate(display, formatTryItHint(formatCliCommand('console')));
}

/**
 * Writes the same files as `timeline --format` to `dir`, in every format, and returns the path of the HTML report. That
 * one is the incident's, and the others are the cluster's. An image that cannot be rendered is skipped.
 */
async function exportTimeline({ store, deps }: Lockstep, name: string, dir: string): Promise<string> {
  const cluster = requireClusterName(name);
  const entries = store.listTimeline({ cluster });
  const [incident] = store.listIncidents({ cluster, limit: 1 });
  const whole = { kind: 'cluster', name, cluster, incident: null, entries } as const;
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const pathOf = (format: string): string => join(dir, `timeline-${name}.${format}`);
  for (const format of REPORT_FORMATS) {
    const isOfIncident = format === 'html' && incident !== undefined;
    const subject = isOfIncident ? loadIncidentSubject(deps, incident) : loadReportSubject(deps, whole);
    const file = await renderExportFile(deps, subject, format);
    if (file.ok) writeFileSync(pathOf(format), file.value.bytes, { mode: 0o600 });
  }
  return pathOf('html');
}
