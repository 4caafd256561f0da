import { spawn, spawnSync } from 'node:child_process';
import { afterEach, describe, expect, test } from 'vitest';
import { buildPatchHeader, requireRunId } from '../../src/domain/common/ids.ts';
import {
  RELEASE_LOCK_KIND,
  buildReleaseLockScript,
  buildLockGuardScript,
  READ_LEFTOVERS_KIND,
  buildReadLeftoversScript,
  ACQUIRE_LOCK_KIND,
  buildAcquireLockScript,
  type LockClaim,
} from '../../src/lxd/shell/lease.ts';
import { PRUNE_BACKUPS_KIND, buildPruneBackupsScript } from '../../src/lxd/shell/prune.ts';
import { parseStepResult, type StepResult } from '../../src/lxd/step-result.ts';
import { SNAP_COMMON_DIR, type FakeMemberRoot } from '../support/member-root.ts';
import { createStepMembers } from '../support/step-members.ts';

const members = createStepMembers();
const LOCK_FILE = `${SNAP_COMMON_DIR}/lockstep/marker`;
const OURS: LockClaim = {
  installation: 'ops1-aa',
  run: requireRunId('r123abc'),
  by: 'console:alice; rm -rf $HOME',
  ttlS: 1800,
  replaces: null,
};
const THEIRS: LockClaim = { ...OURS, installation: 'ops2-bb', run: requireRunId('r999zzz'), by: 'slack:U01BOB' };

afterEach(() => {
  members.dispose();
});

function acquire(root: FakeMemberRoot, claim: LockClaim): StepResult {
  const output = root.run(buildAcquireLockScript(claim));
  return parseStepResult(ACQUIRE_LOCK_KIND, output.stdout, output.code ?? -1);
}

function release(root: FakeMemberRoot, { installation, run }: LockClaim): StepResult {
  const output = root.run(buildReleaseLockScript({ installation, run }));
  return parseStepResult(RELEASE_LOCK_KIND, output.stdout, output.code ?? -1);
}

function expiredLock({ installation, run }: LockClaim): string {
  return `lockstep-marker 1 ${installation} ${run} 1000 900 somebody\n`;
}

/** Runs all lock acquisitions concurrently, each in its own shell. */
async function acquireConcurrently(root: FakeMemberRoot, claims: readonly LockClaim[]): Promise<readonly StepResult[]> {
  return Promise.all(
    claims.map(
      (claim) =>
        new Promise<StepResult>((resolve) => {
          const child = spawn('sh', ['-c', buildAcquireLockScript(claim)], {
            env: { PATH: `${root.at('bin')}:/usr/bin:/bin`, LOCKSTEP_ROOT: root.path },
          });
          const chunks: Buffer[] = [];
          child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
          child.on('close', (code) => resolve(parseStepResult(ACQUIRE_LOCK_KIND, Buffer.concat(chunks), code ?? -1)));
        }),
    ),
  );
}

describe('lock file on a member', () => {
  test("is created with mode 600 outside the database directory, and expires by the member's clock", () => {
    const root = members.serving();
    const before = Math.floor(Date.now() / 1000);
    expect(acquire(root, OURS)).toMatchObject({ status: 'done', values: { how: 'placed' } });
    const [head, version, installation, run, until, since, by] = root.read(LOCK_FILE).trim().split(' ');
    expect([head, version, installation, run, by]).toEqual([
      'lockstep-marker',
      '1',
      'ops1-aa',
      'r123abc',
      'console:alice_rm_-rf_HOME',
    ]);
    expect(Number(until) - Number(since)).toBe(1800);
    expect(Number(since)).toBeGreaterThanOrEqual(before);
    expect(spawnSync('stat', ['-c', '%a %h', root.at(LOCK_FILE)]).stdout.toString()).toBe('600 1\n');
    expect(spawnSync('ls', ['-A', root.at(`${SNAP_COMMON_DIR}/lockstep`)]).stdout.toString()).toBe('marker\n');
  });

  test('is renewed by the same run and never shortened', () => {
    const root = members.serving();
    acquire(root, { ...OURS, ttlS: 3600 });
    const long = root.read(LOCK_FILE).split(' ')[4];
    expect(acquire(root, OURS)).toMatchObject({ status: 'done', values: { how: 'renewed', until: long } });
    expect(root.read(LOCK_FILE).split(' ')[4]).toBe(long);
  });

  test('is left unchanged, and its owner reported, if another installation holds it', () => {
    const root = members.serving();
    acquire(root, THEIRS);
    const theirs = root.read(LOCK_FILE);
    expect(acquire(root, OURS)).toMatchObject({
      status: 'foreign',
      values: { reason: 'held', installation: 'ops2-bb', run: 'r999zzz', by: 'slack:U01BOB' },
    });
    expect(release(root, OURS)).toMatchObject({ status: 'already' });
    expect(root.read(LOCK_FILE)).toBe(theirs);
  });

  test('is taken over after it expires', () => {
    const root = members.serving();
    root.put(LOCK_FILE, expiredLock(THEIRS), 0o600);
    expect(acquire(root, OURS)).toMatchObject({ status: 'done', values: { how: 'taken-over' } });
    expect(root.read(LOCK_FILE)).toContain(' ops1-aa r123abc ');
  });

  test('is replaced for a finished run of this installation only if that run is named', () => {
    const root = members.serving();
    acquire(root, { ...OURS, run: requireRunId('r000old') });
    expect(acquire(root, OURS)).toMatchObject({ status: 'foreign', values: { run: 'r000old' } });
    expect(acquire(root, { ...OURS, replaces: requireRunId('r000old') })).toMatchObject({
      status: 'done',
      values: { how: 'replaced' },
    });
    expect(acquire(root, { ...THEIRS, replaces: OURS.run })).toMatchObject({ status: 'foreign' });
  });

  test('goes to exactly one of several concurrent takeovers after it expires', { timeout: 60_000 }, async () => {
    const root = members.serving();
    for (let round = 0; round < 10; round += 1) {
      root.put(LOCK_FILE, expiredLock({ ...OURS, installation: 'ops3-cc', run: requireRunId('r555555') }), 0o600);
      const results = await acquireConcurrently(root, [OURS, THEIRS, { ...THEIRS, installation: 'ops4-dd' }]);
      const statuses = results.map((one) => (one.kind === 'said' ? one.status : one.kind)).sort();
      expect(statuses).toEqual(['done', 'foreign', 'foreign']);
    }
  });

  test.each([
    ['half a line', 'lockstep-marker 1 ops2-bb'],
    ['an empty file', ''],
    ['another format', 'lockstep-marker 2 ops2-bb r999zzz 1000 900 bob\n'],
    ['an invalid run ID', 'lockstep-marker 1 ops2-bb ../../x 1000 900 bob\n'],
    ['a non-numeric expiry', 'lockstep-marker 1 ops2-bb r999zzz 10x 900 bob\n'],
    ['an expiry years ahead', 'lockstep-marker 1 ops2-bb r999zzz 99999999999 900 bob\n'],
    ['an extra field', 'lockstep-marker 1 ops2-bb r999zzz 1000 900 bob $(reboot)\n'],
  ])('is reported as unreadable and left unchanged given %s', (_, content) => {
    const root = members.serving();
    root.put(LOCK_FILE, content, 0o600);
    expect(acquire(root, OURS)).toMatchObject({ status: 'foreign', values: { reason: 'unreadable' } });
    expect(release(root, OURS)).toMatchObject({ status: 'already', values: { there: 'damaged' } });
    expect(root.read(LOCK_FILE)).toBe(content);
  });

  test('is reported as unreadable if it is a symlink', () => {
    const root = members.serving();
    root.put('elsewhere', expiredLock(THEIRS));
    root.link(LOCK_FILE, root.at('elsewhere'));
    expect(acquire(root, OURS)).toMatchObject({ status: 'foreign', values: { reason: 'unreadable' } });
    expect(root.read('elsewhere')).toBe(expiredLock(THEIRS));
  });

  test('is released idempotently by its own run', () => {
    const root = members.serving();
    expect(release(root, OURS)).toMatchObject({ status: 'already' });
    acquire(root, OURS);
    expect(release(root, OURS)).toMatchObject({ status: 'done' });
    expect(root.has(LOCK_FILE)).toBe(false);
    expect(release(root, OURS)).toMatchObject({ status: 'already' });
  });

  test('is refused on a host without LXD, and no directory is created', () => {
    const root = members.serving();
    root.remove(SNAP_COMMON_DIR);
    expect(acquire(root, OURS)).toMatchObject({ status: 'refused', values: { reason: 'no-lxd' } });
    expect(root.has(SNAP_COMMON_DIR)).toBe(false);
  });

  test.each([
    ['a space in the installation ID', { ...OURS, installation: 'a b' }, 'invalid installation ID'],
    ['a TTL of several days', { ...OURS, ttlS: 1_000_000 }, 'from 60 to 21600'],
    ['a TTL of zero', { ...OURS, ttlS: 0 }, 'from 60 to 21600'],
  ])('rejects a claim with %s', (_, claim, error) => {
    expect(() => buildAcquireLockScript(claim)).toThrow(error);
  });
});

describe('takeover from an installation that is gone', () => {
  const PLANNED = { strategy: 'stop-patch-start', healingS: 300 } as const;
  const PATCH = `${SNAP_COMMON_DIR}/lxd/database/patch.global.sql`;
  const runGuarded = (root: FakeMemberRoot, { installation, run }: LockClaim) =>
    root.run(
      `${buildLockGuardScript({ installation, run }, { kind: 'start', isCleanup: false })}echo changed >"$R/changed"\n`,
    );

  function readLeftovers(root: FakeMemberRoot): StepResult {
    const output = root.run(buildReadLeftoversScript());
    return parseStepResult(READ_LEFTOVERS_KIND, output.stdout, output.code ?? -1);
  }

  test("preempts the lock only if its run is named, and removes that run's unapplied patch file", () => {
    const root = members.serving();
    acquire(root, THEIRS);
    root.put(PATCH, `${buildPatchHeader(THEIRS.run)}\nUPDATE nodes SET api_extensions=1;\n`);
    const other = { installation: THEIRS.installation, run: requireRunId('r111111') };
    expect(acquire(root, { ...OURS, preempts: [other] })).toMatchObject({ status: 'foreign' });
    expect(root.has(PATCH)).toBe(true);
    expect(acquire(root, { ...OURS, preempts: [other, THEIRS] })).toMatchObject({ values: { how: 'outranked' } });
    expect(root.read(LOCK_FILE)).toContain(' ops1-aa r123abc ');
    expect(root.has(PATCH)).toBe(false);
  });

  test('keeps a patch file that does not belong to the preempted run', () => {
    const root = members.serving();
    acquire(root, THEIRS);
    root.put(PATCH, '-- by hand\n');
    expect(acquire(root, { ...OURS, preempts: [THEIRS] })).toMatchObject({ values: { how: 'outranked' } });
    expect(root.read(PATCH)).toBe('-- by hand\n');
  });

  test("refuses the previous owner's steps both during and after the new run", () => {
    const root = members.serving();
    acquire(root, THEIRS);
    expect(runGuarded(root, THEIRS).code).toBe(0);
    root.remove('changed');
    acquire(root, { ...OURS, preempts: [THEIRS] });
    for (const step of ['during', 'after']) {
      const output = runGuarded(root, THEIRS);
      expect(parseStepResult('start', output.stdout, output.code ?? -1), step).toMatchObject({
        status: 'refused',
        values: { reason: 'taken-over' },
      });
      expect(root.has('changed'), step).toBe(false);
      if (step === 'during') expect(runGuarded(root, OURS).code).toBe(0);
      root.remove('changed');
      release(root, OURS);
    }
  });

  test("reads the previous owner's strategy, leftover files and start time", () => {
    const root = members.serving();
    expect(readLeftovers(root)).toMatchObject({ status: 'already' });
    acquire(root, { ...THEIRS, planned: PLANNED });
    const since = root.read(LOCK_FILE).split(' ')[5];
    root.put(`${SNAP_COMMON_DIR}/lockstep/${THEIRS.run}/database.tgz`, 'x');
    root.put(PATCH, `${buildPatchHeader(THEIRS.run)}\n`);
    acquire(root, { ...THEIRS, planned: PLANNED });
    const values = { since, planned: 'stop-patch-start', healing: '300', backup: 'yes', patch: 'unread', hold: 'no' };
    expect(readLeftovers(root)).toMatchObject({ status: 'done', values });
    release(root, THEIRS);
    expect(root.has(`${SNAP_COMMON_DIR}/lockstep/planned`)).toBe(false);
  });

  test('reads a lock file from an older Lockstep version that recorded no plan', () => {
    const root = members.serving();
    acquire(root, THEIRS);
    expect(readLeftovers(root)).toMatchObject({
      values: { planned: 'unknown', healing: 'none', backup: 'no', patch: 'none' },
    });
  });
});

describe('pruning backups of finished runs', () => {
  const prunedRun = requireRunId('r000gon');

  test('removes only the named backups', () => {
    const root = members.serving();
    for (const run of ['r000gon', 'r000new', 'r777oth'])
      root.put(`${SNAP_COMMON_DIR}/lockstep/${run}/database.tgz`, 'x');
    acquire(root, OURS);
    const script = buildPruneBackupsScript([prunedRun, requireRunId('r000non')]);
    const output = root.run(script);
    expect(parseStepResult(PRUNE_BACKUPS_KIND, output.stdout, output.code ?? -1)).toMatchObject({
      status: 'done',
      values: { removed: '1' },
    });
    expect(spawnSync('ls', [root.at(`${SNAP_COMMON_DIR}/lockstep`)]).stdout.toString()).toBe(
      'marker\nr000new\nr777oth\n',
    );
  });

  test('also removes the links outside the snap directory, even if the snap was removed', () => {
    const root = members.serving();
    for (const run of ['r000gon', 'r777oth']) root.put(`var/backups/lockstep/${run}/database.tgz`, 'x');
    root.remove(`${SNAP_COMMON_DIR}/lockstep`);
    expect(root.run(buildPruneBackupsScript([prunedRun])).code).toBe(0);
    expect(root.has('var/backups/lockstep/r000gon')).toBe(false);
    expect(root.has('var/backups/lockstep/r777oth/database.tgz')).toBe(true);
  });

  test('does not follow symlinks', () => {
    const root = members.serving();
    root.put('precious/file', 'x');
    root.link(`${SNAP_COMMON_DIR}/lockstep/r000gon`, root.at('precious'));
    expect(root.run(buildPruneBackupsScript([prunedRun])).code).toBe(6);
    expect(root.has('precious/file')).toBe(true);
  });

  test('rejects an empty list and invalid run IDs', () => {
    expect(() => buildPruneBackupsScript([])).toThrow('invalid list of run IDs');
    expect(() => buildPruneBackupsScript(['../x' as typeof prunedRun])).toThrow('invalid list of run IDs');
  });
});
