/**
 * Tests two Lockstep installations with separate data directories on one simulated cluster. While one runs a recovery,
 * the other reports who holds the lock and when it expires.
 *
 * @covers src/engine/lease src/lxd/lock.ts src/lxd/member/commands/*-lock.sh src/lxd/member/lib/lock-file.sh
 */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stopSimulator } from '../../../src/simulator/ensure.ts';
import { only } from '../../app/world.ts';
import { formatConsoleResult, type HeldConsole, holdConsole, killConsoles } from '../../support/lab/console.ts';
import type { HoldPoint } from '../../tools/matrix/child.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { parseOutputLines, run, type ProcessResult } from '../../support/e2e/cli.ts';

const MEMBERS = ['m1', 'm2', 'm3'];

let home: TemporaryDirectory;

beforeEach(() => {
  home = makeTemporaryDirectory();
});

afterEach(async () => {
  await killConsoles();
  await stopSimulator(join(home.path, 'rehearsal'));
  home.remove();
});

function firstInstallation(person: string): readonly string[] {
  return ['console', '--json', '--data', home.path, '--as', person];
}

/**
 * Returns the CLI arguments for the second installation, which has its own data directory and uses the same cluster.
 */
function secondInstallation(person: string, command = 'console'): readonly string[] {
  const config = join(home.path, 'rehearsal', 'clusters.yaml');
  const who = command === 'console' ? ['--json', '--as', person] : [];
  return [command, ...who, '--config', config, '--data', join(home.path, 'other')];
}

/** The run is held, because it would otherwise go on, or even end, while the second installation looks at it. */
function approveAndHold(point: HoldPoint): Promise<HeldConsole> {
  const config = join(home.path, 'rehearsal', 'clusters.yaml');
  return holdConsole({ config, data: home.path, as: 'bob', commands: ['approve'] }, point);
}

function getLockPath(member: string): string {
  return join(home.path, 'rehearsal', 'members', member, 'var/snap/lxd/common/lockstep/marker');
}

function writeForeignLock(member: string, untilS: number): void {
  mkdirSync(join(getLockPath(member), '..'), { recursive: true, mode: 0o700 });
  writeFileSync(getLockPath(member), `lockstep-marker 1 elsewhere-1 r999999 ${untilS} 1000 slack:U01CAROL\n`, {
    mode: 0o600,
  });
}

const nowS = (): number => Math.floor(Date.now() / 1000);

function getRefusalReason(result: ProcessResult): { readonly code: string; readonly text: string } {
  const refusal = only(parseOutputLines(result), 'refusal');
  return refusal.reasons[0] ?? { code: 'none', text: '' };
}

describe.skipIf(process.platform !== 'linux')('two installations on one cluster', () => {
  test('refuses the second installation while the first runs a recovery, and removes the lock files afterward', async () => {
    const drafted = await run(firstInstallation('alice'), 'recover rehearsal');
    const id = only(parseOutputLines(drafted), 'plan').run ?? '';
    const first = await approveAndHold({ failpoint: 'after-intent' });
    const second = await run(secondInstallation('alice'), 'status', 'recover rehearsal', 'doctor');
    const done = await first.release();
    expect(done.code, formatConsoleResult(done)).toBe(0);
    const lines = parseOutputLines(second);
    expect(only(lines, 'status').findings.map(({ kind }) => kind)).toContain('held-elsewhere');
    const { code, text } = getRefusalReason(second);
    expect(code).toBe('held-elsewhere');
    expect(text).toMatch(
      new RegExp(String.raw`for run ${id} \(requested by console:alice\) until \w{3} \d+ \w{3} [\d:]{5} UTC`),
    );
    expect(only(lines, 'doctor').checks.find((check) => check.id === 'marker')).toMatchObject({ state: 'warn' });
    for (const member of MEMBERS) expect(existsSync(getLockPath(member))).toBe(false);
    const listed = only(parseOutputLines(await run(firstInstallation('alice'), `runs ${id}`)), 'run');
    expect(listed.backups?.map(({ member, restorable }) => [member, restorable])).toEqual(
      MEMBERS.map((member) => [member, false]),
    );
    expect(listed.backups?.every(({ sha256, bytes }) => /^[0-9a-f]{64}$/.test(sha256) && bytes > 0)).toBe(true);
  });

  test('a lock blocks other installations until it expires, and can then be taken over', async () => {
    await run(firstInstallation('alice'), 'status');
    for (const member of MEMBERS) writeForeignLock(member, nowS() + 3600);
    const refused = await run(secondInstallation('alice'), 'recover rehearsal');
    expect(getRefusalReason(refused)).toMatchObject({
      code: 'held-elsewhere',
      text: expect.stringContaining('elsewhere-1 for run r999999 (requested by slack:U01CAROL)'),
    });
    expect(only(parseOutputLines(refused), 'refusal').next).toContain('/lxd recover rehearsal --take-over');
    for (const member of MEMBERS) writeForeignLock(member, nowS() - 1);
    const takeover = await run(
      secondInstallation('alice'),
      'recover rehearsal',
      '/as bob',
      'approve',
      'timeline rehearsal',
    );
    expect(takeover.code, takeover.stderr).toBe(0);
    expect(only(parseOutputLines(takeover), 'timeline').entries.map(({ text }) => text)).toContainEqual(
      expect.stringContaining('expired locks of another Lockstep installation on m1, m2, m3'),
    );
    for (const member of MEMBERS) expect(existsSync(getLockPath(member))).toBe(false);
  });

  test('removes its lock files from two members when the third is locked by another installation', async () => {
    await run(firstInstallation('alice'), 'recover rehearsal');
    writeForeignLock('m3', nowS() + 3600);
    const foreignLock = readFileSync(getLockPath('m3'), 'utf8');
    const stale = await run(firstInstallation('bob'), 'approve');
    expect(stale.code).toBe(1);
    expect(stale.stdout).toContain('m3 is locked by Lockstep installation elsewhere-1 for its run r999999');
    expect(existsSync(getLockPath('m1')) || existsSync(getLockPath('m2'))).toBe(false);
    expect(readFileSync(getLockPath('m3'), 'utf8')).toBe(foreignLock);
  });

  test.each(['SIGKILL', 'SIGSTOP'] as const)(
    'after %s in mid-run, the second installation takes over and the first changes nothing when it returns',
    async (signal) => {
      const drafted = await run(firstInstallation('alice'), 'recover rehearsal --strategy stop-patch-start');
      const old = only(parseOutputLines(drafted), 'plan').run ?? '';
      const first = await approveAndHold({ failpoint: 'before-intent', step: 'back-up' });
      first.child.kill(signal);
      if (signal === 'SIGKILL') await first.ended;
      expect(getRefusalReason(await run(secondInstallation('alice'), 'recover rehearsal')).code).toBe('held-elsewhere');
      const plan = await run(secondInstallation('alice'), 'recover rehearsal --take-over');
      expect(plan.stdout).toContain(`for its run ${old} (requested by console:alice)`);
      expect(plan.stdout).toContain('strategy of that run is stop-patch-start');
      const takeover = await run(secondInstallation('carol'), 'approve --break-glass "its host is gone"', 'status');
      expect(takeover.code, takeover.stdout.slice(-2000)).toBe(0);
      expect(only(parseOutputLines(takeover), 'status').findings.map(({ severity }) => severity)).not.toContain(
        'critical',
      );
      if (signal === 'SIGSTOP') first.child.kill('SIGCONT');
      const back = signal === 'SIGSTOP' ? await first.release() : await run(firstInstallation('bob'));
      expect(back.code).toBe(1);
      const listed = await run(firstInstallation('alice'), `runs ${old}`);
      expect(only(parseOutputLines(listed), 'run').state).toBe('paused');
      const after = only(parseOutputLines(await run(secondInstallation('alice'), 'status')), 'status');
      expect(after.members.map(({ daemon }) => daemon)).toEqual(['serving', 'serving', 'serving']);
    },
  );

  test('an installation reclaims its own lock files after it was killed', async () => {
    await run(firstInstallation('alice'), 'recover rehearsal');
    await (await approveAndHold({ failpoint: 'after-intent' })).kill();
    for (const member of MEMBERS) expect(existsSync(getLockPath(member))).toBe(true);
    const next = await run(firstInstallation('bob'));
    expect(next.code, next.stderr).toBe(0);
    for (const member of MEMBERS) expect(existsSync(getLockPath(member))).toBe(false);
  });
});
