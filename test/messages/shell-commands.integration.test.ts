/** Runs the advised commands that change database files under the real `sh`, in a temporary root. */
import { exec, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { formatDeferHealingCommand, formatRestoreBackupCommand } from '../../src/text/shell-commands.ts';
import { evaluateShell } from '../support/member/probe.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const RUN = 'r4k2x9a';
let root: string;

const inCommon = (path: string): string => join(root, 'var/snap/lxd/common', path);
const read = (path: string): string => readFileSync(inCommon(path), 'utf8');

/** Asynchronous, so that this process reaps a daemon that the command kills. */
function paste(command: string, { isLxdActive = false } = {}) {
  writeFileSync(join(root, 'sudo'), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
  writeFileSync(join(root, 'systemctl'), `#!/bin/sh\nexit ${isLxdActive ? 0 : 3}\n`, { mode: 0o755 });
  const env = { PATH: `${root}:${process.env['PATH']}` };
  return new Promise<{ status: number; stdout: string }>((resolve) => {
    exec(command.replaceAll('/var/snap', `${root}/var/snap`), { env }, (error, stdout) =>
      resolve({ status: error?.code ?? 0, stdout }),
    );
  });
}

function writeLockout(run: string, side: string): void {
  const script = `run_id=${run} survivor_rows=1 trusted=abc schema=73; print_global_lockout ${side}`;
  writeFileSync(inCommon('lxd/database/patch.global.sql'), evaluateShell('rewrite-raft', script));
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'lockstep-paste-'));
  mkdirSync(inCommon('lxd/database'), { recursive: true });
});

afterEach(() => rmSync(root, { recursive: true }));

describe('the command that undoes a quorum recovery', () => {
  const command = formatRestoreBackupCommand(RUN, SNAP_LXD);
  const backup = `lockstep/${RUN}/database.tgz`;

  beforeEach(() => {
    mkdirSync(inCommon(`lockstep/${RUN}`), { recursive: true });
    writeFileSync(inCommon('lxd/database/log'), 'old');
    expect(spawnSync('tar', ['-C', inCommon('lxd'), '-czf', inCommon(backup), 'database']).status).toBe(0);
    writeFileSync(inCommon('lxd/database/log'), 'rewritten');
    writeFileSync(inCommon('state'), 'crashed\n');
  });

  test.each(['source', 'copy'])(
    'restores an unused %s once, keeps the rewritten files and clears the failure',
    async (side) => {
      writeLockout(RUN, side);
      expect((await paste(command)).status).toBe(0);
      expect(readdirSync(inCommon('lxd/database'))).toEqual(['log']);
      expect([read('lxd/database/log'), read(`lockstep/${RUN}/rewritten/log`)]).toEqual(['old', 'rewritten']);
      expect(read('state')).toBe('shutdown\n');
      expect((await paste(command)).status).toBe(1);
    },
  );

  test.each([
    { state: 'LXD has used the rewritten log', run: null, isLxdActive: false },
    { state: 'a later run has rewritten the log', run: `${RUN}b`, isLxdActive: false },
    { state: 'LXD is running', run: RUN, isLxdActive: true },
  ])('refuses if $state', async ({ run, isLxdActive }) => {
    if (run !== null) writeLockout(run, 'source');
    expect(await paste(command, { isLxdActive })).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('status'),
    });
    expect([read('lxd/database/log'), read('state')]).toEqual(['rewritten', 'crashed\n']);
  });

  test.skipIf(process.platform !== 'linux')(
    'kills a daemon that has outlived its unit, unless it has used the log',
    async ({ onTestFinished }) => {
      copyFileSync('/bin/sh', join(root, 'lxd'));
      const daemon = spawn(join(root, 'lxd'), ['-c', 'read line']);
      onTestFinished(() => void daemon.kill());
      await once(daemon, 'spawn');
      writeFileSync(inCommon('lxd.pid'), `${daemon.pid}\n`);
      expect([(await paste(command)).status, daemon.signalCode]).toEqual([1, null]);
      writeLockout(RUN, 'source');
      expect([(await paste(command)).status, daemon.signalCode]).toEqual([0, 'SIGKILL']);
    },
  );

  test('leaves the database in place if the backup cannot be unpacked', async () => {
    writeLockout(RUN, 'source');
    truncateSync(inCommon(backup), 40);
    expect((await paste(command)).status).not.toBe(0);
    expect(read('lxd/database/log')).toBe('rewritten');
  });
});

describe('the command that defers healing', () => {
  test('writes the statement of the step', async () => {
    expect((await paste(formatDeferHealingCommand(SNAP_LXD))).status).toBe(0);
    const statement = evaluateShell('defer-healing', "print_healing_deferral ''");
    expect(read('lxd/database/patch.global.sql')).toBe(`-- lockstep manual\n${statement}`);
  });

  test('can be repeated before LXD has read the file', async () => {
    await paste(formatDeferHealingCommand(SNAP_LXD));
    const written = read('lxd/database/patch.global.sql');
    expect((await paste(formatDeferHealingCommand(SNAP_LXD))).status).toBe(0);
    expect(read('lxd/database/patch.global.sql')).toBe(written);
  });

  test('does not replace a lockout', async () => {
    writeLockout(RUN, 'source');
    expect((await paste(formatDeferHealingCommand(SNAP_LXD))).status).not.toBe(0);
    expect(read('lxd/database/patch.global.sql')).toContain(`lockout ${RUN}`);
  });
});
