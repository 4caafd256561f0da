/** Tests the update reader: how it handles each exec outcome, and that every query uses its own connection. */
import { expect, test } from 'vitest';
import { createUpdateReader, type UpdateReader } from '../../src/probe/update-reader.ts';
import type { ExecOutcome, ExecRequest, Transport } from '../../src/ports/transport.ts';
import { aCluster } from '../support/observation/cluster.ts';

const CLUSTER = aCluster();
const [MEMBER] = CLUSTER.members;
const NONE = new Uint8Array();

interface Setup {
  readonly reader: UpdateReader;
  readonly sent: ExecRequest[];
  open: number;
  opened: number;
}

function setUp(reply: (request: ExecRequest) => ExecOutcome | Promise<ExecOutcome>): Setup {
  const setup: Setup = {
    sent: [],
    open: 0,
    opened: 0,
    reader: createUpdateReader({
      ids: { token: () => 'n-1' },
      connect(): Transport {
        setup.open += 1;
        setup.opened += 1;
        let dropConnection: (outcome: ExecOutcome) => void = () => undefined;
        let isOpen = true;
        return {
          exec(_target, request) {
            setup.sent.push(request);
            return Promise.race([reply(request), new Promise<ExecOutcome>((resolve) => (dropConnection = resolve))]);
          },
          async close() {
            if (isOpen) setup.open -= 1;
            isOpen = false;
            dropConnection({
              kind: 'lost',
              reason: 'closed',
              stdout: NONE,
              stderr: NONE,
              truncated: false,
              durationMs: 1,
            });
          },
        };
      },
    }),
  };
  return setup;
}

function exited(text: string, code = 0): ExecOutcome {
  const stdout = new TextEncoder().encode(text);
  return { kind: 'exited', code, stdout, stderr: NONE, truncated: false, durationMs: 1 };
}

/** Builds a member's framed response with the given update check output. */
function framed(part: string, code = 0): ExecOutcome {
  const length = new TextEncoder().encode(part).length;
  return exited(`lockstep-probe 1 n-1 1795418285894000000\npart offer ${code} ${length}\n${part}\nend n-1 1.0 2.0\n`);
}

const TABLE = 'Name Version Rev Size Publisher Notes\nlxd 5.21.4-aee7e08 38767 116MB canonical -\n';

function read({ reader }: Setup, stopping = new AbortController().signal) {
  return reader.read(CLUSTER, MEMBER!, stopping);
}

test('parses the response and closes the connection', async () => {
  const setup = setUp(() => framed(TABLE));
  expect(await read(setup)).toEqual({ kind: 'offered', version: '5.21.4-aee7e08', revision: '38767' });
  await read(setup);
  expect(setup).toMatchObject({ open: 0, opened: 2 });
  expect(setup.sent[0]?.timeoutMs).toBeGreaterThan(30_000);
});

const OUTPUT = { stdout: NONE, stderr: NONE, truncated: false, durationMs: 1 };

test.each<readonly [string, ExecOutcome, string]>([
  ['an unreachable member', { kind: 'unreachable', reason: 'no route' }, 'no route'],
  ['an authentication failure', { kind: 'auth-failed', text: 'no key fits' }, 'no key fits'],
  ['a timeout', { kind: 'timed-out', ...OUTPUT }, 'the probe timed out'],
  ['a lost connection', { kind: 'lost', reason: 'reset', ...OUTPUT }, 'reset'],
  ['a forced command', exited('Welcome to the shop\n'), 'Welcome to the shop'],
  ['a failed script', exited('', 70), 'exit code 70'],
  ['an unreachable snap store', framed('error: cannot list updates', 1), 'cannot list updates'],
])('reports %s as unknown, never as "up to date"', async (_, outcome, expectedText) => {
  const setup = setUp(() => outcome);
  const reply = await read(setup);
  expect(reply.kind).toBe('unknown');
  expect(reply.kind === 'unknown' && reply.text).toContain(expectedText);
  expect(setup.open).toBe(0);
});

test('aborts a pending query when monitoring stops, and sends no further queries', async () => {
  const stopping = new AbortController();
  const setup = setUp(() => new Promise<ExecOutcome>(() => undefined));
  const reply = read(setup, stopping.signal);
  stopping.abort();
  expect(await reply).toMatchObject({ kind: 'unknown' });
  expect(await read(setup, stopping.signal)).toMatchObject({ kind: 'unknown' });
  expect(setup).toMatchObject({ open: 0, opened: 1 });
});
