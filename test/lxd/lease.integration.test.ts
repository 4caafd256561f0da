import { spawn, spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { buildPatchHeader, requireRunId } from '../../src/domain/common/ids.ts';
import { buildCall } from '../../src/lxd/call.ts';
import { buildAcquireLockCall, buildReadLockCall, buildReleaseLockCall, type LockClaim } from '../../src/lxd/lock.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { parseStepResult, type StepResult } from '../../src/lxd/step-result.ts';
import { installProgram, runForced } from '../support/member/installed-program.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { describeEachPackaging } from '../support/member/step-members.ts';

const OURS: LockClaim = {
  installation: 'ops1-aa',
  run: requireRunId('r123abc'),
  by: 'console:alice; rm -rf $HOME',
  ttlS: 1800,
  replaces: null,
};
const THEIRS: LockClaim = { ...OURS, installation: 'ops2-bb', run: requireRunId('r999zzz'), by: 'slack:U01BOB' };

function acquire(root: FakeMemberRoot, claim: LockClaim): StepResult {
  const output = root.call(buildAcquireLockCall(claim));
  return parseStepResult('acquire-lock', output.stdout, output.code ?? -1);
}

function release(root: FakeMemberRoot, { installation, run }: LockClaim): StepResult {
  const output = root.call(buildReleaseLockCall({ installation, run }));
  return parseStepResult('release-lock', output.stdout, output.code ?? -1);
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
          const child = spawn('sh', ['-c', buildCallScript(buildAcquireLockCall(claim))], {
            env: { PATH: `${root.at('bin')}:/usr/bin:/bin`, LOCKSTEP_ROOT: root.path },
          });
          const chunks: Buffer[] = [];
          child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
          child.on('close', (code) => resolve(parseStepResult('acquire-lock', Buffer.concat(chunks), code ?? -1)));
        }),
    ),
  );
}

describeEachPackaging(({ members, commonDir, databaseDir }) => {
  const LOCK_FILE = `${commonDir}/lockstep/marker`;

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
      expect(spawnSync('ls', ['-A', root.at(`${commonDir}/lockstep`)]).stdout.toString()).toBe('marker\n');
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
      root.remove(commonDir);
      expect(acquire(root, OURS)).toMatchObject({ status: 'refused', values: { reason: 'no-lxd' } });
      expect(root.has(commonDir)).toBe(false);
    });

    test.each([
      ['a space in the installation ID', { ...OURS, installation: 'a b' }, 'invalid installation ID'],
      ['a TTL of several days', { ...OURS, ttlS: 1_000_000 }, 'from 60 to 21600'],
      ['a TTL of zero', { ...OURS, ttlS: 0 }, 'from 60 to 21600'],
    ])('rejects a claim with %s', (_, claim, error) => {
      expect(() => buildAcquireLockCall(claim)).toThrow(error);
    });
  });

  describe('lock commands of the installed program', () => {
    const ACQUIRE = 'acquire-lock installation=ops run=r123abc by=ada ttl=600';

    function callInstalled(root: FakeMemberRoot, request: string): string | undefined {
      return runForced(root, `lockstep-member ${request}`).stdout.trimEnd().split('\n').at(-1);
    }

    test('need any one step group, except for reading the lock', () => {
      const root = members.serving();
      installProgram(root, null);
      expect(callInstalled(root, ACQUIRE)).toMatch(/status=refused reason=not-allowed$/);
      expect(callInstalled(root, 'release-lock installation=ops run=r123abc')).toMatch(/reason=not-allowed$/);
      expect(callInstalled(root, 'read-lock')).toMatch(/status=already there=no$/);
      expect(root.has(LOCK_FILE)).toBe(false);
      installProgram(root, 'allow snap\n');
      expect(callInstalled(root, ACQUIRE)).toMatch(/status=done how=placed /);
    });

    test.each([
      ['acquire-lock installation=../x run=r123abc by=ada ttl=600', 'installation'],
      ['acquire-lock installation=-ops run=r123abc by=ada ttl=600', 'installation'],
      ['acquire-lock installation=ops run=../../x by=ada ttl=600', 'run'],
      ['acquire-lock installation=ops run=r123abc by=%s ttl=600', 'by'],
      ['acquire-lock installation=ops run=r123abc by=ada ttl=21601', 'ttl'],
      ['acquire-lock installation=ops run=r123abc by=ada ttl=now=0', 'ttl'],
      ['acquire-lock installation=ops run=r123abc by=ada', 'ttl'],
      [`${ACQUIRE} renew=no`, 'renew'],
      [`${ACQUIRE} replaces=none`, 'replaces'],
      [`${ACQUIRE} preempts=ops2`, 'preempts'],
      [`${ACQUIRE} preempts=ops2:r999zzz,`, 'preempts'],
      [`${ACQUIRE} strategy=-n`, 'strategy'],
      [`${ACQUIRE} strategy=upgrade healing=0`, 'healing'],
      [`${ACQUIRE} healing=300`, 'healing'],
      ['release-lock installation=ops run=x/../..', 'run'],
      ['read-lock run=r123abc', 'run'],
    ])('refuse %s', (request, key) => {
      const root = members.serving();
      installProgram(root, 'allow snap\n');
      expect(callInstalled(root, request)).toMatch(new RegExp(`status=refused reason=bad-argument key=${key}$`));
      expect(root.has(`${commonDir}/lockstep`)).toBe(false);
    });
  });

  describe('takeover from an installation that is gone', () => {
    const PLANNED = { strategy: 'stop-patch-start', healingS: 300 } as const;
    const PATCH = `${databaseDir}/patch.global.sql`;

    function readLeftovers(root: FakeMemberRoot): StepResult {
      const output = root.call(buildReadLockCall());
      return parseStepResult('read-lock', output.stdout, output.code ?? -1);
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

    test("reads the previous owner's strategy, leftover files and start time", () => {
      const root = members.serving();
      expect(readLeftovers(root)).toMatchObject({ status: 'already' });
      acquire(root, { ...THEIRS, planned: PLANNED });
      const since = root.read(LOCK_FILE).split(' ')[5];
      root.put(`${commonDir}/lockstep/${THEIRS.run}/database.tgz`, 'x');
      root.put(PATCH, `${buildPatchHeader(THEIRS.run)}\n`);
      acquire(root, { ...THEIRS, planned: PLANNED });
      const values = { since, planned: 'stop-patch-start', healing: '300', backup: 'yes', patch: 'unread', hold: 'no' };
      expect(readLeftovers(root)).toMatchObject({ status: 'done', values });
      release(root, THEIRS);
      expect(root.has(`${commonDir}/lockstep/planned`)).toBe(false);
    });

    test.each([
      ['written 1\n', 'taken'],
      ['written 1\nremoved\n', 'none'],
    ])('reads the patch log %j as %s', (log, patch) => {
      const root = members.serving();
      acquire(root, THEIRS);
      root.put(`${commonDir}/lockstep/${THEIRS.run}/patch.log`, log);
      root.put(`${commonDir}/lockstep/hold`, '');
      expect(readLeftovers(root)).toMatchObject({ values: { patch, hold: 'yes' } });
    });

    test('reads a lock file from an older Lockstep version that recorded no plan', () => {
      const root = members.serving();
      acquire(root, THEIRS);
      expect(readLeftovers(root)).toMatchObject({
        values: { planned: 'unknown', healing: 'none', backup: 'no', patch: 'none' },
      });
    });
  });

  describe('the lock check before a call', () => {
    /** Sends a step that starts LXD, and tells whether it ran or was refused without touching the member. */
    function attempt(root: FakeMemberRoot, { installation, run }: LockClaim): 'ran' | 'refused' {
      root.remove('calls');
      root.remove('journal');
      const { stdout, code } = root.call(buildCall('start', { lock: `${installation}:${run}` }));
      if (root.calls().some((call) => call.startsWith('systemctl start'))) return 'ran';
      expect(parseStepResult('start', stdout, code ?? -1)).toMatchObject({
        status: 'refused',
        values: { reason: 'taken-over' },
      });
      expect([root.calls(), root.journal()]).toEqual([[], []]);
      return 'refused';
    }

    test("refuses the previous owner's steps both during and after a takeover", () => {
      // On a member whose unit never becomes active, each start would wait for its timeout.
      const root = members.serving();
      acquire(root, THEIRS);
      expect(attempt(root, THEIRS)).toBe('ran');
      acquire(root, { ...OURS, preempts: [THEIRS] });
      expect([attempt(root, THEIRS), attempt(root, OURS)]).toEqual(['refused', 'ran']);
      release(root, OURS);
      expect([attempt(root, THEIRS), attempt(root, OURS)]).toEqual(['refused', 'refused']);
    });

    test.each([
      ['has expired', expiredLock(OURS)],
      ['belongs to another run of this installation', 'lockstep-marker 1 ops1-aa r000old 99999999999 900 ada\n'],
      ['belongs to the same run of another installation', 'lockstep-marker 1 ops2-bb r123abc 99999999999 900 ada\n'],
      ['has no valid expiry time', 'lockstep-marker 1 ops1-aa r123abc soon 900 ada\n'],
      ['is empty', ''],
    ])('refuses a step if the lock %s', (_case, content) => {
      const root = members.stopped();
      root.put(LOCK_FILE, content, 0o600);
      expect(attempt(root, OURS)).toBe('refused');
    });
  });

  test("allows cleanup under the run's own expired lock, but not under another run's", () => {
    const root = members.stopped();
    const cleanup = buildCall('tidy-upgrade', { revision: '33110', wait: 1, mode: 'cleanup', lock: 'ops1-aa:r123abc' });
    root.put(LOCK_FILE, expiredLock(OURS), 0o600);
    expect(root.call(cleanup).stdout.toString()).toBe('lockstep-result tidy-upgrade status=already\n');
    root.put(LOCK_FILE, expiredLock(THEIRS), 0o600);
    expect(root.call(cleanup).stdout.toString()).toBe(
      'lockstep-result tidy-upgrade status=refused reason=taken-over\n',
    );
  });
});
