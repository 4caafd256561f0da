/** Tests the screen contents while cards are updated, the user types, and the terminal is resized. */
import { Writable } from 'node:stream';
import { describe, expect, test, vi } from 'vitest';
import { createConsoleChat, type ConsoleChat } from '../../../src/adapters/console/chat.ts';
import { createOutput } from '../../../src/adapters/console/output.ts';
import type { Layout } from '../../../src/adapters/console/render.ts';
import { createScreen, type Screen } from '../../../src/adapters/console/screen.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { CONSOLE_ADDRESS } from '../../../src/adapters/console/session.ts';
import { heading, message, text } from '../../../src/chat/build.ts';
import type { PlanData } from '../../../src/json/data.ts';
import type { RunState } from '../../../src/domain/run/run.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import { Emulator } from './support/emulator.ts';

interface Window {
  readonly terminal: Emulator;
  readonly stream: Writable;
  readonly resize: (columns: number, rows: number) => void;
}

function openWindow(columns: number, rows: number): Window {
  const terminal = new Emulator(columns, rows);
  const write = (chunk: Buffer, _encoding: string, done: () => void): void => {
    terminal.write(chunk.toString());
    done();
  };
  const stream = Object.assign(new Writable({ write }), { columns, rows });
  return {
    terminal,
    stream,
    resize(width, height) {
      terminal.resize(width, height);
      Object.assign(stream, { columns: width, rows: height });
    },
  };
}

/** Draws a prompt with the user's pending input, the way readline does. */
function typeOn({ stream, terminal }: Window, screen: Screen, line: string): void {
  const rowsAbove = (): number => Math.floor(line.length / terminal.columns);
  screen.setInputLine({ rowsAbove, draw: () => stream.write(line) });
}

const card =
  (...lines: readonly string[]): (() => readonly string[]) =>
  () =>
    lines;

describe('a live card', () => {
  test('is redrawn in place, below the printed output and above the prompt', () => {
    const window = openWindow(44, 10);
    const screen = createScreen(window.stream);
    typeOn(window, screen, 'bob> sta');
    screen.print('said before');
    screen.live('run', card('🔵 prod: step 1 of 3', '▓░░'));
    screen.live('run', card('🔵 prod: step 2 of 3', '▓▓░'));
    screen.print('printed meanwhile');
    expect(window.terminal.everything).toBe('said before\nprinted meanwhile\n🔵 prod: step 2 of 3\n▓▓░\nbob> sta');
    expect(window.terminal.cursor).toEqual({ x: 8, y: 4 });
    screen.print('🟢 prod: done', 'run');
    expect(window.terminal.everything).toBe('said before\nprinted meanwhile\n🟢 prod: done\nbob> sta');
  });

  test('preserves an input line that spans several rows', () => {
    const window = openWindow(20, 10);
    const screen = createScreen(window.stream);
    typeOn(window, screen, `bob> ${'x'.repeat(40)}`);
    for (const step of ['one', 'two', 'three']) screen.live('run', card(step));
    expect(window.terminal.everything).toBe(`three\nbob> ${'x'.repeat(15)}\n${'x'.repeat(20)}\n${'x'.repeat(5)}`);
  });

  test('is truncated if it is taller than the window, without duplicating output in the scrollback', () => {
    const window = openWindow(44, 6);
    const screen = createScreen(window.stream);
    typeOn(window, screen, 'bob> ');
    screen.print('said before');
    const tall = Array.from({ length: 20 }, (_, index) => `line ${index}`);
    for (const label of ['first', 'second', 'third']) screen.live('run', card(label, ...tall));
    expect(window.terminal.everything).toBe('said before\nthird\nline 0\n┊ … 18 more lines\nline 19\nbob>');
    screen.print(['the end', ...tall].join('\n'), 'run');
    expect(window.terminal.everything).toBe(['said before', 'the end', ...tall, 'bob>'].join('\n'));
  });

  test('stays intact when the window is resized', () => {
    const window = openWindow(80, 12);
    const screen = createScreen(window.stream);
    typeOn(window, screen, 'bob> ');
    screen.print('said before');
    const long = 'a line that is just about as wide as a phone';
    screen.live('run', card('step 1', long));
    for (const [columns, rows] of [
      [60, 12],
      [100, 5],
      [44, 12],
    ] as const) {
      window.resize(columns, rows);
      screen.live('run', card(`${columns} columns`, long));
      expect(window.terminal.everything).toBe(`said before\n${columns} columns\n${long}\nbob>`);
    }
    // The window is now too narrow for the previous card. The terminal has rewrapped that card, so it is not erased.
    window.resize(30, 12);
    screen.live('run', card('step 5'));
    expect(window.terminal.everything).toBe(
      `said before\n44 columns\n${long.slice(0, 30)}\n${long.slice(30)}\nstep 5\nbob>`,
    );
  });

  test('is hidden while other code writes a newline', () => {
    const window = openWindow(44, 10);
    const screen = createScreen(window.stream);
    typeOn(window, screen, 'bob> status');
    screen.live('run', card('step 1'));
    screen.hideLiveArea();
    window.stream.write('\n');
    typeOn(window, screen, 'bob> ');
    expect(window.terminal.everything).toBe('bob> status\nstep 1\nbob>');
  });
});

const PLAN: PlanData = {
  kind: 'plan',
  run: 'r1',
  cluster: 'prod',
  strategy: 'sql-live',
  digest: 'd',
  expiresAt: null,
  recommended: true,
  alternatives: [],
  steps: [],
  starts: null,
};

describe('run cards on a terminal', () => {
  function runCard(state: RunState, title: string): RenderedMessage {
    const runFields = { kind: 'run', run: 'r1', cluster: 'prod', strategy: 'sql-live' } as const;
    const data = { ...runFields, state, startsAt: null, steps: [] } as const;
    const interim = state === 'running' ? ({ interim: true } as const) : {};
    return { message: message(title, 'info', [heading(title)]), data, ...interim };
  }

  const incident = (title: string): RenderedMessage => ({
    message: message(title, 'danger', [heading(title)]),
    data: null,
  });
  const PLANNED: RenderedMessage = { message: message('a plan', 'info', [heading('a plan')]), data: PLAN };

  function openChat(columns: number, rows: number): { readonly window: Window; readonly chat: ConsoleChat } {
    const window = openWindow(columns, rows);
    const output = createOutput(window.stream, true);
    const clock = { nowMs: () => Date.now() };
    const layout = (): Layout => ({ width: window.terminal.columns, style: PLAIN });
    return { window, chat: createConsoleChat({ output, clock, json: false, layout }) };
  }

  test('updates a card in place, omits milestones and leaves the final state on the screen', async () => {
    const { window, chat } = openChat(80, 24);
    await chat.post(CONSOLE_ADDRESS, incident('an incident'), 'incident');
    await chat.post({ ...CONSOLE_ADDRESS, thread: 'incident' }, PLANNED, 'card');
    await chat.edit(CONSOLE_ADDRESS, 'incident', incident('about to start'));
    await chat.edit(CONSOLE_ADDRESS, 'card', runCard('approved', 'approved'));
    await chat.edit(CONSOLE_ADDRESS, 'card', runCard('running', 'step 1 of 2'));
    const milestone = {
      message: message('1 of 2 done', 'info', [text('1 of 2 done')]),
      data: null,
      interim: true,
    } as const;
    await chat.edit(CONSOLE_ADDRESS, 'incident', incident('under way'));
    await chat.post({ ...CONSOLE_ADDRESS, thread: 'incident' }, milestone, 'milestone');
    await chat.edit(CONSOLE_ADDRESS, 'card', runCard('running', 'step 2 of 2'));
    expect(window.terminal.everything).toBe('\n● a plan\n\n● step 2 of 2');
    await chat.edit(CONSOLE_ADDRESS, 'card', runCard('succeeded', 'healthy again'));
    await chat.edit(CONSOLE_ADDRESS, 'incident', incident('mitigated'));
    await chat.post({ ...CONSOLE_ADDRESS, thread: 'incident' }, milestone, 'last milestone');
    expect(window.terminal.everything).toBe('\n● a plan\n\n● healthy again');
  });

  test("a pipe gets an incident's all-clear once, although its card returns to it after a later fault", async () => {
    const lines: string[] = [];
    const output = { print: (line) => void lines.push(line), progress: () => undefined };
    const layout = (): Layout => ({ width: 80, style: PLAIN });
    const chat = createConsoleChat({ output, clock: { nowMs: () => 0 }, json: false, layout });
    const clear = { message: message('all clear', 'good', [heading('all clear')]), data: null };
    await chat.post(CONSOLE_ADDRESS, incident('down'), 'incident');
    for (const update of [clear, incident('down again'), clear]) await chat.edit(CONSOLE_ADDRESS, 'incident', update);
    expect(lines.slice(-2)).toEqual(['  all clear', '  down again']);
  });

  test('replaces an incident card with its plan, but keeps it when an unrelated message follows', async () => {
    const { window, chat } = openChat(80, 24);
    await chat.post(CONSOLE_ADDRESS, incident('first'), 'i1');
    await chat.post(CONSOLE_ADDRESS, incident('second'), 'i2');
    expect(window.terminal.everything).toBe('\n● first\n\n● second');
    await chat.post({ ...CONSOLE_ADDRESS, thread: 'i2' }, PLANNED, 'card');
    expect(window.terminal.everything).toBe('\n● first\n\n● a plan');
  });

  test('does not duplicate an incident card after the window becomes narrower than the card', async () => {
    const { window, chat } = openChat(80, 24);
    await chat.post(CONSOLE_ADDRESS, incident('a trouble with a long name'), 'i1');
    window.resize(20, 24);
    await chat.post(CONSOLE_ADDRESS, incident('next'), 'i2');
    expect(window.terminal.everything).toBe('\n● a trouble with a l\nong name\n\n● next');
  });

  test('keeps updating the elapsed time of a run between messages', async () => {
    vi.useFakeTimers();
    try {
      const { window, chat } = openChat(80, 24);
      const running = runCard('running', 'step 1 of 2');
      const since = { kind: 'plain', text: '1 s', since: Date.now() } as const;
      const blocks = [...running.message.blocks, text('░░░  ', since, ' · Approved by Ben')];
      await chat.post(CONSOLE_ADDRESS, PLANNED, 'card');
      await chat.edit(CONSOLE_ADDRESS, 'card', { ...running, message: { ...running.message, blocks } });
      await vi.advanceTimersByTimeAsync(7_000);
      expect(window.terminal.everything).toBe('\n● a plan\n\n● step 1 of 2\n  ░░░  7 s · Approved by Ben');
      await chat.edit(CONSOLE_ADDRESS, 'card', runCard('succeeded', 'healthy again'));
      expect(vi.getTimerCount()).toBe(0);
    } finally {
      vi.useRealTimers();
    }
  });
});
