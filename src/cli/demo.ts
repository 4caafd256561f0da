/**
 * `lockstep demo`: the guided tour, unattended. A cluster whose members were all downgraded is explained, a recovery is planned,
 * approved by a second person, run and verified. Everything in it is the real program but the members, which are simulated.
 * Ends with 0 only if the cluster is really in step at the end.
 */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { createConsoleChat } from '../adapters/console/chat.ts';
import { createOutput, type TerminalOutput } from '../adapters/console/output.ts';
import { createSession } from '../adapters/console/session.ts';
import type { Style } from '../adapters/console/style.ts';
import { createClock } from '../adapters/system/clock.ts';
import { osUser } from '../adapters/system/os-user.ts';
import { wrap } from '../adapters/console/columns.ts';
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import type { Data } from '../domain/json-output.ts';
import type { Lockstep } from '../bootstrap.ts';
import type { ChatPort, Rendered } from '../ports/chat.ts';
import {
  CHAPTERS,
  type Chapter,
  INTRODUCTION,
  pictureWords,
  tourEndedWords,
  tourFailed,
  tourOverWords,
  tryYourselfWords,
} from '../messages/cli/tour.ts';
import { complain, tell } from './complain.ts';
import { openLockstep } from './console.ts';
import { onStage } from './demo-cards.ts';
import { makeDirectory } from './directory.ts';
import { exportTimeline } from './export.ts';
import { commandLine } from './installation.ts';
import { openConfigured, openWithoutClusters, type Setup } from './open.ts';
import { parseOptionsAlone } from './options.ts';
import { onSignals } from './signals.ts';
import { isScreen, outputLayout } from './terminal.ts';

const USAGE = 'lockstep demo [--data DIR]';
const SCENARIO = 'downgraded-all';

export async function demoCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsAlone(args, { data: 'string' } as const, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const base = openWithoutClusters(parsed.value.data);
  if (!base.ok) return base.exitCode;
  const stamp = new Date().toISOString().slice(0, 19).replace(/[:T]/g, '-');
  const dir = join(base.setup.dataDir, 'demo', stamp);
  const { ensureRehearsal, stopRehearsal } = await import('../simulator/ensure.ts');
  const made = makeDirectory(dir);
  if (!made.ok) return complain(made.error);
  // Whoever ends the tour doesn't leave its cluster behind.
  const stop = onSignals({ interrupts: true });
  try {
    const { config } = await ensureRehearsal({ dir: join(dir, 'rehearsal'), scenario: SCENARIO });
    const opened = openConfigured({ config, data: join(dir, 'data') });
    if (!opened.ok) return opened.exitCode;
    return await tour({ ...opened.setup, rehearsal: { scenario: SCENARIO, dir } }, stop);
  } catch (error) {
    complain(tourFailed(error instanceof Error ? error.message : String(error)));
    return 1;
  } finally {
    await stopRehearsal(join(dir, 'rehearsal'));
  }
}

const RULE_WIDTH = 72;

interface Stage {
  readonly output: TerminalOutput;
  readonly style: Style;
  readonly width: number;
}

async function tour(setup: Setup, stop: AbortSignal): Promise<number> {
  const clock = createClock();
  const began = clock.monotonicMs();
  const { style, width } = outputLayout();
  const stage: Stage = { output: createOutput(process.stdout, isScreen()), style, width: Math.min(width, 100) };
  const chat = createConsoleChat({ output: stage.output, clock, json: false, layout: outputLayout });
  const seen: Data[] = [];
  const started = await openLockstep(setup, { ...chat, ...staged(chat, seen) }, { output: stage.output });
  if (!started.ok) return complain(started.error);
  const lockstep = started.value;
  const session = createSession({
    backend: lockstep,
    chat,
    ids: lockstep.deps.ids,
    name: 'alice',
    osUser: osUser(),
    waitsForRuns: true,
  });
  const keys = muteKeys();
  try {
    narrate(stage, INTRODUCTION);
    await lockstep.reconcile();
    await untilReadable(lockstep, setup.config.clusters);
    for (const [index, chapter] of CHAPTERS.entries()) {
      open(stage, chapter, index);
      await session.line(`/as ${chapter.person}`, stop);
      await session.line(chapter.line, stop);
      if (stop.aborted) return ended();
    }
    const healed = isHealed(seen);
    await close(stage, lockstep, setup, { healed, tookMs: clock.monotonicMs() - began });
    return healed ? 0 : 1;
  } finally {
    keys.close();
    await lockstep.stop();
  }
}

const MOST_LOOKS = 3;

/** The members were started a moment ago. On a busy machine a first look can come too early for what the story begins with. */
async function untilReadable({ deps }: Lockstep, clusters: readonly ClusterConfig[]): Promise<void> {
  for (const cluster of clusters) {
    for (let looks = 0; looks < MOST_LOOKS; looks += 1) {
      const { members } = await deps.prober.probe(cluster);
      if (members.some(({ facts }) => facts !== null && facts.nodes !== null)) break;
    }
  }
}

function ended(): number {
  tell(`lockstep: ${tourEndedWords()}`);
  return 130;
}

/** Whoever presses a key meanwhile doesn't break the cards; Ctrl-C ends the tour. */
function muteKeys(): { close(): void } {
  if (!process.stdin.isTTY) return { close: () => undefined };
  const keys = createInterface({ input: process.stdin, terminal: true });
  keys.on('SIGINT', () => process.kill(process.pid, 'SIGINT'));
  return keys;
}

/** The chat, with an ear on what it says. */
function staged(chat: ChatPort, seen: Data[]): Pick<ChatPort, 'post' | 'edit'> {
  const hear = (rendered: Rendered, thread: string | null, isEdit: boolean): Rendered | null => {
    if (rendered.data !== null) seen.push(rendered.data);
    return onStage(rendered, { thread, isEdit, isScreen: isScreen() });
  };
  return {
    async post(address, rendered, nonce) {
      const shown = hear(rendered, address.thread, false);
      if (shown !== null) await chat.post({ ...address, thread: null }, shown, nonce);
      return { kind: 'delivered', externalId: nonce };
    },
    async edit(address, id, rendered) {
      const shown = hear(rendered, address.thread, true);
      if (shown !== null) await chat.edit({ ...address, thread: null }, id, shown);
      return { kind: 'delivered', externalId: id };
    },
  };
}

/** The run succeeded, and the last look saw every member serve what the cluster has on record. */
export function isHealed(seen: readonly Data[]): boolean {
  const run = seen.findLast((data) => data.kind === 'run');
  const status = seen.findLast((data) => data.kind === 'status');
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

function open(stage: Stage, { title, words, person, line }: Chapter, index: number): void {
  const { output, style, width } = stage;
  const rule = `── ${index + 1} of ${CHAPTERS.length}: ${title} `.padEnd(Math.min(width, RULE_WIDTH), '─');
  output.print(`\n${style.strong(rule)}`);
  narrate(stage, words);
  output.print(wrap(`${person}> ${line}`, width).map(style.strong).join('\n'));
}

function narrate({ output, style, width }: Stage, words: string): void {
  output.print(wrap(words, width).map(style.faint).join('\n'));
}

interface End {
  readonly healed: boolean;
  readonly tookMs: number;
}

async function close(stage: Stage, lockstep: Lockstep, setup: Setup, { healed, tookMs }: End): Promise<void> {
  const { output, style } = stage;
  const cluster = setup.config.clusters[0]?.name ?? '';
  const files = await exportTimeline(lockstep, cluster, join(setup.dataDir, 'exports'));
  output.print(`\n${style.strong(tourOverWords(healed ? tookMs : null))}`);
  const picture = files.find((path) => path.endsWith('.png')) ?? files.find((path) => path.endsWith('.svg'));
  narrate(stage, pictureWords());
  output.print(picture ?? files.join('\n'));
  narrate(stage, tryYourselfWords(commandLine('console')));
}
