/** Copies files between two fake members with the real member program and envelope. */
import { spawnSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { requireMemberName, requireRunId } from '../../src/domain/common/ids.ts';
import { type Relay, relayFile } from '../../src/engine/relay-file.ts';
import { buildCall } from '../../src/lxd/call.ts';
import { BEGIN_LINE, buildEnvelope } from '../../src/lxd/envelope.ts';
import { PROGRAM_PATH } from '../../src/lxd/program.ts';
import { buildRemoveTransfersCall, TRANSFER_CHUNK_BYTES } from '../../src/lxd/transfer.ts';
import type { ExecOutcome, ExecRequest } from '../../src/ports/transport.ts';
import { installProgram } from '../support/member/installed-program.ts';
import { FakeMemberRoot, SNAP_COMMON_DIR } from '../support/member/member-root.ts';

const RUN = requireRunId('r123abc');
const FILE = `${SNAP_COMMON_DIR}/lockstep/${RUN}/transfer-database`;
const hash = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex');

describe.each(['shell', 'restricted'] as const)('in %s access mode', (access) => {
  let roots: Record<string, FakeMemberRoot>;
  beforeEach(() => {
    roots = { m1: new FakeMemberRoot(), m2: new FakeMemberRoot() };
    for (const root of Object.values(roots)) {
      installProgram(root, 'allow disaster\n');
      root.put(`${SNAP_COMMON_DIR}/lockstep/marker`, `lockstep-marker 1 ops ${RUN} 9999999999 1000 ada\n`);
    }
  });
  afterEach(() => Object.values(roots).forEach((root) => root.dispose()));

  async function exec(member: string, request: ExecRequest): Promise<ExecOutcome> {
    const root = roots[member];
    const { command, input } = buildEnvelope(request, { sudo: false, access });
    const env = { PATH: `${root.at('bin')}:/usr/bin:/bin`, LOCKSTEP_ROOT: root.path, SSH_ORIGINAL_COMMAND: command };
    const args = access === 'shell' ? ['-c', command] : [root.at(PROGRAM_PATH), '--ssh'];
    const { status, stdout, stderr } = spawnSync('sh', args, { env, input, maxBuffer: 2 * TRANSFER_CHUNK_BYTES });
    const output = stdout.subarray(BEGIN_LINE.length);
    return { kind: 'exited', code: status, stdout: output, stderr, truncated: false, durationMs: 0 };
  }

  function publish(content: Uint8Array): void {
    roots['m1'].put(FILE, content);
    roots['m1'].put(`${FILE}.sha256`, `${hash(content)}\n`);
  }

  const relay = (overrides: Partial<Relay> = {}) =>
    relayFile({
      params: { kind: 'receive-file', run: RUN, file: 'database', from: requireMemberName('m1') },
      to: requireMemberName('m2'),
      runArguments: { lock: `ops:${RUN}` },
      exec,
      getRemainingMs: () => 60_000,
      onProgress: async () => true,
      ...overrides,
    });

  async function receive(args: Record<string, string>): Promise<string> {
    const call = buildCall('receive-file', { run: RUN, file: 'database', from: 'm1', ...args });
    const outcome = await exec('m2', { call, timeoutMs: 1 });
    return 'stdout' in outcome ? outcome.stdout.toString() : '';
  }

  test.each([0, 1, TRANSFER_CHUNK_BYTES, TRANSFER_CHUNK_BYTES + 5])(
    'copies %i bytes, readable by root only',
    async (size) => {
      const content = randomBytes(size);
      publish(content);
      expect(await relay()).toEqual({ ok: true, value: hash(content) });
      expect(await receive({ mode: 'check' })).toContain('status=not-done');
      expect(await receive({ sha256: hash(content) })).toContain('status=done');
      expect(await receive({ sha256: hash(content) })).toContain('status=already');
      expect(await receive({ mode: 'check' })).toContain('status=done');
      expect(hash(readFileSync(roots['m2'].at(FILE)))).toBe(hash(content));
      expect(statSync(roots['m2'].at(FILE)).mode & 0o777).toBe(0o600);
    },
  );

  test('accepts no file after a transfer was cut halfway, and a second transfer completes it', async () => {
    const content = randomBytes(TRANSFER_CHUNK_BYTES + 5);
    publish(content);
    const remainingMs = [60_000, 60_000, 0];
    const cut = await relay({ getRemainingMs: () => remainingMs.shift() });
    expect(cut).toMatchObject({ ok: false, error: { member: 'm1', outcome: { kind: 'timed-out' } } });
    expect(await receive({ sha256: hash(content) })).toContain('status=failed reason=transfer-hash');
    expect(roots['m2'].has(FILE)).toBe(false);
    await relay();
    expect(await receive({ sha256: hash(content) })).toContain('status=done');
  });

  test('reports its progress after each chunk, and stops when asked to', async () => {
    publish(randomBytes(2 * TRANSFER_CHUNK_BYTES + 5));
    const copied: number[] = [];
    const stopped = await relay({ onProgress: async (bytes) => copied.push(bytes) < 2 });
    expect(stopped).toEqual({ ok: false, error: { kind: 'stopped' } });
    expect(copied).toEqual([TRANSFER_CHUNK_BYTES, 2 * TRANSFER_CHUNK_BYTES]);
  });

  test('accepts no file of which a chunk arrived only in part', async () => {
    const content = randomBytes(1000);
    publish(content);
    const cut = (member: string, request: ExecRequest) =>
      exec(member, 'input' in request ? { ...request, input: request.input.subarray(0, 500) } : request);
    await relay({ exec: cut });
    expect(await receive({ sha256: hash(content) })).toContain('reason=transfer-hash');
  });

  test("removes the run's copied files and drafts without its lock, and keeps its backup", async () => {
    const source = roots['m1'];
    publish(Buffer.from('SECRET'));
    source.put(`${FILE}.d/key`, 'SECRET');
    source.put(`${dirname(FILE)}/database.tar`, 'backup');
    source.remove(`${SNAP_COMMON_DIR}/lockstep/marker`);
    for (const member of ['m1', 'm2'])
      expect(await exec(member, { call: buildRemoveTransfersCall(RUN), timeoutMs: 1 })).toMatchObject({ code: 0 });
    expect(readdirSync(source.at(dirname(FILE)))).toEqual(['database.tar']);
  });

  test('refuses a file that changed on the source after it was published', async () => {
    publish(Buffer.from('original'));
    roots['m1'].put(FILE, 'modified');
    const copied = await relay();
    expect(await receive({ sha256: copied.ok ? copied.value : '' })).toContain('reason=transfer-hash');
  });

  test('keeps the content out of a failure and out of the journal', async () => {
    publish(Buffer.from('SECRET\nSECRET\n'));
    const lose = async (member: string, request: ExecRequest): Promise<ExecOutcome> => {
      const outcome = await exec(member, request);
      if (outcome.kind !== 'exited') return outcome;
      return { ...outcome, kind: 'lost', reason: 'reset', stdout: outcome.stdout.subarray(0, 10) };
    };
    expect(await relay({ exec: lose })).toMatchObject({ error: { outcome: { stdout: new Uint8Array() } } });
    await relay();
    const journal = [...roots['m1'].journal(), ...roots['m2'].journal()].join('\n');
    expect(journal).toMatch(/read-chunk[^]*write-chunk/);
    expect(journal).not.toContain('SECRET');
  });

  test("reads nothing without the run's lock", async () => {
    publish(Buffer.from('SECRET'));
    const refused = await relay({ runArguments: { lock: 'other:r456def' } });
    expect(refused).toMatchObject({ ok: false, error: { member: 'm1', outcome: { code: 4 } } });
  });
});
