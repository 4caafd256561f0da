/** Runs the advised commands that change database files under the real `sh`, in a temporary root. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { DEFER_HEALING_COMMAND, formatRestoreBackupCommand } from '../../src/messages/findings/shell-commands.ts';
import { evaluateShell } from '../support/probe.ts';

const RUN = 'r4k2x9a';
let root: string;

const inCommon = (path: string): string => join(root, 'var/snap/lxd/common', path);
const read = (path: string): string => readFileSync(inCommon(path), 'utf8');

function paste(command: string, { isLxdActive = false } = {}) {
  writeFileSync(join(root, 'sudo'), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
  writeFileSync(join(root, 'systemctl'), `#!/bin/sh\nexit ${isLxdActive ? 0 : 3}\n`, { mode: 0o755 });
  const env = { PATH: `${root}:${process.env['PATH']}` };
  return spawnSync('sh', ['-c', command.replaceAll('/var/snap', `${root}/var/snap`)], { env, encoding: 'utf8' });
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
  const command = formatRestoreBackupCommand(RUN);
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
    (side) => {
      writeLockout(RUN, side);
      expect(paste(command).status).toBe(0);
      expect(readdirSync(inCommon('lxd/database'))).toEqual(['log']);
      expect([read('lxd/database/log'), read(`lockstep/${RUN}/rewritten/log`)]).toEqual(['old', 'rewritten']);
      expect(read('state')).toBe('shutdown\n');
      expect(paste(command).status).toBe(1);
    },
  );

  test.each([
    { state: 'LXD has used the rewritten log', run: null, isLxdActive: false },
    { state: 'a later run has rewritten the log', run: `${RUN}b`, isLxdActive: false },
    { state: 'LXD is running', run: RUN, isLxdActive: true },
  ])('refuses if $state', ({ run, isLxdActive }) => {
    if (run !== null) writeLockout(run, 'source');
    expect(paste(command, { isLxdActive })).toMatchObject({ status: 1, stdout: expect.stringContaining('status') });
    expect([read('lxd/database/log'), read('state')]).toEqual(['rewritten', 'crashed\n']);
  });

  test('leaves the database in place if the backup cannot be unpacked', () => {
    writeLockout(RUN, 'source');
    truncateSync(inCommon(backup), 40);
    expect(paste(command).status).not.toBe(0);
    expect(read('lxd/database/log')).toBe('rewritten');
  });
});

describe('the command that defers healing', () => {
  test('writes the statement of the step', () => {
    expect(paste(DEFER_HEALING_COMMAND).status).toBe(0);
    const statement = evaluateShell('defer-healing', "print_healing_deferral ''");
    expect(read('lxd/database/patch.global.sql')).toBe(`-- lockstep manual\n${statement}`);
  });

  test('does not replace a lockout', () => {
    writeLockout(RUN, 'source');
    expect(paste(DEFER_HEALING_COMMAND).status).not.toBe(0);
    expect(read('lxd/database/patch.global.sql')).toContain(`lockout ${RUN}`);
  });
});
