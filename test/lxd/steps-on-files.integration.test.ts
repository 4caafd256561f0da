import { spawnSync } from 'node:child_process';
import { afterEach, describe, expect, test } from 'vitest';
import { buildPatchHeader } from '../../src/domain/common/ids.ts';
import type { PatchParams } from '../../src/domain/plan/step-kinds.ts';
import { listStepSql } from '../../src/lxd/step-sql.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import {
  BACKUP_STEP,
  createStepMembers,
  describeEachPackaging,
  runPostconditionCheck,
  PATCH,
  REMOVE_PATCH_STEP,
  RUN,
  runStep,
  WRITE_PATCH_STEP,
} from '../support/member/step-members.ts';

/** The statement for `PATCH`, without its deadline. */
const PATCH_STATEMENT =
  "UPDATE nodes SET api_extensions=387 WHERE schema=73 AND id IN (1,2,3) AND api_extensions IN (402,433) AND CAST(strftime('%s','now') AS INTEGER) <";

describeEachPackaging(({ members, commonDir, databaseDir }) => {
  /** Creates an online member that has a backup from this run. */
  function createBackedUpMember(): FakeMemberRoot {
    const root = members.serving();
    expect(runStep(root, { ...BACKUP_STEP, consistent: false })).toMatchObject({ status: 'done' });
    return root;
  }

  /** Runs `write-patch` at Unix time 1000000 and returns the file. */
  function writePatchFile(patch: PatchParams): string {
    const root = createBackedUpMember();
    root.standIn('date', '#!/bin/sh\necho 1000000\n');
    expect(runStep(root, { kind: 'write-patch', run: RUN, patch })).toMatchObject({ status: 'done' });
    const file = root.read(`${databaseDir}/patch.global.sql`);
    expect(root.read(`${commonDir}/lockstep/${RUN}/patch.sql`)).toBe(file);
    return file;
  }

  describe('guarded patch file', () => {
    test('restricts the UPDATE by schema version, row IDs, old counts and a deadline', () => {
      expect(writePatchFile(PATCH)).toBe(`-- lockstep r123abc\n${PATCH_STATEMENT} 1000600;\n`);
    });

    test.each<[string, PatchParams]>([
      ['one statement', PATCH],
      ['a statement that disables healing', { ...PATCH, healingS: 300 }],
      ['a raised count', { ...PATCH, target: 442, mayRaise: true }],
      ['the most rows', { ...PATCH, rowIds: Array.from({ length: 1000 }, (_, index) => 999_999_999 - index) }],
    ])('contains exactly the SQL that the approver sees: %s', (_, patch) => {
      const shown = listStepSql({ kind: 'write-patch', run: RUN, patch });
      const lines = shown.map((statement) => statement.replace('[step start + 600 s]', '1000600'));
      expect(writePatchFile(patch)).toBe([buildPatchHeader(RUN), ...lines, ''].join('\n'));
    });

    test('is not shown for a step that only removes it', () => {
      expect(listStepSql(REMOVE_PATCH_STEP)).toEqual([]);
    });

    test("raises a count only if the plan allows it, as for a dead member's row", () => {
      const up = { ...PATCH, target: 433, rowIds: [3], oldCounts: [402] };
      expect(() => writePatchFile(up)).toThrow('higher than one of the old counts');
      expect(writePatchFile({ ...up, mayRaise: true })).toContain(
        'SET api_extensions=433 WHERE schema=73 AND id IN (3) AND api_extensions IN (402)',
      );
    });

    test("is written once with mode 600, the run's header and a deadline", () => {
      const root = createBackedUpMember();
      expect(runPostconditionCheck(root, WRITE_PATCH_STEP)).toBe('not-done');
      const before = Math.floor(Date.now() / 1000);
      const result = runStep(root, WRITE_PATCH_STEP);
      expect(result).toMatchObject({ kind: 'said', status: 'done' });
      const [header, statement, end] = root.read(`${databaseDir}/patch.global.sql`).split('\n');
      expect(header).toBe(buildPatchHeader(RUN));
      expect(statement?.startsWith(`${PATCH_STATEMENT} `)).toBe(true);
      const deadline = Number(/< (\d+);$/.exec(statement ?? '')?.[1]);
      expect(deadline).toBeGreaterThanOrEqual(before + 600);
      expect(deadline).toBeLessThanOrEqual(before + 660);
      expect(end).toBe('');
      expect(spawnSync('stat', ['-c', '%a %h', root.at(`${databaseDir}/patch.global.sql`)]).stdout.toString()).toBe(
        '600 1\n',
      );
      expect(runStep(root, WRITE_PATCH_STEP)).toMatchObject({
        status: 'already',
        values: { deadline: String(deadline) },
      });
      expect(runPostconditionCheck(root, WRITE_PATCH_STEP)).toBe('done');
    });

    test('counts as written after LXD has consumed it', () => {
      const root = createBackedUpMember();
      runStep(root, WRITE_PATCH_STEP);
      root.remove(`${databaseDir}/patch.global.sql`);
      expect(runPostconditionCheck(root, WRITE_PATCH_STEP)).toBe('done');
      expect(runStep(root, { kind: 'await-patch-consumed', waitS: 1 })).toMatchObject({ status: 'done' });
    });

    test('is awaited by elapsed time, because each poll takes longer than its sleep on a busy host', () => {
      const root = createBackedUpMember();
      runStep(root, WRITE_PATCH_STEP);
      root.answer('curl.ready.code', '503');
      // The fake `date` advances one second per call, and the fake `sleep` only records the call.
      root.standIn('date', '#!/bin/sh\necho tick >>"$LOCKSTEP_ROOT/clock"\ngrep -c tick "$LOCKSTEP_ROOT/clock"\n');
      root.standIn('sleep', '#!/bin/sh\necho pause >>"$LOCKSTEP_ROOT/pauses"\n');
      expect(runStep(root, { kind: 'await-patch-consumed', waitS: 20 })).toMatchObject({ status: 'waiting' });
      expect(root.read('pauses').trim().split('\n').length).toBeLessThanOrEqual(20);
    });

    test('has an unknown state if the member crashed during the write', () => {
      const root = createBackedUpMember();
      root.put(`${commonDir}/lockstep/${RUN}/patch.log`, 'writing 1795418768\n');
      expect(runPostconditionCheck(root, WRITE_PATCH_STEP)).toBe('cannot-tell');
    });

    test.each([
      ['a foreign file', 'patch.global.sql', 'UPDATE nodes SET api_extensions=1;\n', 'foreign'],
      ['another run’s file', 'patch.global.sql', '-- lockstep r999999\nUPDATE x;\n', 'foreign'],
      [
        'a different statement under our header',
        'patch.global.sql',
        '-- lockstep r123abc\nDELETE FROM nodes;\n',
        'foreign',
      ],
      ['a local patch', 'patch.local.sql', '', 'refused'],
      ['a recovery tarball', 'lxd_recovery_db.tar.gz', '', 'refused'],
    ])('is not written if there is %s', (_, name, content, status) => {
      const root = createBackedUpMember();
      root.put(`${databaseDir}/${name}`, content);
      expect(runStep(root, WRITE_PATCH_STEP)).toMatchObject({ status });
      expect(root.read(`${databaseDir}/${name}`)).toBe(content);
    });

    test("is rewritten if this run's file has expired", () => {
      const root = createBackedUpMember();
      root.put(`${databaseDir}/patch.global.sql`, `${buildPatchHeader(RUN)}\n${PATCH_STATEMENT} 1000;\n`);
      expect(runStep(root, WRITE_PATCH_STEP)).toMatchObject({ status: 'done' });
      expect(root.read(`${databaseDir}/patch.global.sql`)).not.toContain('< 1000;');
    });

    test.each([
      ['no backup of this run', (root: FakeMemberRoot) => root.remove(`${commonDir}/lockstep/${RUN}`)],
      [
        'a backup of the wrong size',
        (root: FakeMemberRoot) => root.put(`${commonDir}/lockstep/${RUN}/database.size`, '1\n'),
      ],
      [
        'a backup with different content',
        (root: FakeMemberRoot) => {
          const name = `${commonDir}/lockstep/${RUN}/database.tgz`;
          root.put(name, 'x'.repeat(root.read(`${commonDir}/lockstep/${RUN}/database.size`).length));
        },
      ],
      [
        'a backup without its checksum',
        (root: FakeMemberRoot) => root.remove(`${commonDir}/lockstep/${RUN}/database.tgz.sha256`),
      ],
    ])('is refused with %s', (_, corrupt) => {
      const root = createBackedUpMember();
      corrupt(root);
      expect(runStep(root, WRITE_PATCH_STEP)).toMatchObject({
        status: 'refused',
        values: { reason: 'no-verified-backup' },
      });
      expect(root.has(`${databaseDir}/patch.global.sql`)).toBe(false);
    });

    test('treats a symlink at its path as foreign', () => {
      const root = createBackedUpMember();
      root.link(`${databaseDir}/patch.global.sql`, '/nowhere');
      expect(runStep(root, WRITE_PATCH_STEP)).toMatchObject({ status: 'foreign' });
      expect(runStep(root, REMOVE_PATCH_STEP)).toMatchObject({ status: 'foreign' });
    });

    test('is removed only if it belongs to this run', () => {
      const root = createBackedUpMember();
      expect(runStep(root, REMOVE_PATCH_STEP)).toMatchObject({ status: 'already' });
      runStep(root, WRITE_PATCH_STEP);
      root.answer('curl.ready.code', '503');
      expect(runStep(root, { kind: 'await-patch-consumed', waitS: 1 })).toMatchObject({ status: 'waiting' });
      expect(runPostconditionCheck(root, REMOVE_PATCH_STEP)).toBe('not-done');
      expect(runStep(root, REMOVE_PATCH_STEP)).toMatchObject({ status: 'done', values: { removed: 'yes' } });
      expect(root.has(`${databaseDir}/patch.global.sql`)).toBe(false);
      expect(runPostconditionCheck(root, WRITE_PATCH_STEP)).toBe('not-done');
      root.put(`${databaseDir}/patch.global.sql`, 'SELECT 1;\n');
      expect(runStep(root, REMOVE_PATCH_STEP)).toMatchObject({ status: 'foreign' });
      expect(runPostconditionCheck(root, REMOVE_PATCH_STEP)).toBe('cannot-tell');
    });
  });

  describe('database backup', () => {
    test('creates one complete backup of a stopped database, with a checksum', () => {
      const root = members.stopped();
      expect(runPostconditionCheck(root, BACKUP_STEP)).toBe('not-done');
      const result = runStep(root, BACKUP_STEP);
      expect(result).toMatchObject({ status: 'done', values: { consistent: 'yes', unchanged: 'yes', tries: '1' } });
      const folder = `${commonDir}/lockstep/${RUN}`;
      const listed = spawnSync('tar', ['-tzf', root.at(`${folder}/database.tgz`)])
        .stdout.toString()
        .split('\n');
      expect(listed).toContain('database/local.db');
      expect(spawnSync('stat', ['-c', '%a', root.at(folder)]).stdout.toString()).toBe('700\n');
      expect(root.read(`${folder}/database.tgz.sha256`).split(' ')[0]).toBe(
        result.kind === 'said' ? result.values['sha256'] : '',
      );
      expect(runStep(root, BACKUP_STEP)).toMatchObject({ status: 'already' });
      expect(runPostconditionCheck(root, BACKUP_STEP)).toBe('done');
    });

    test.each(['the same', 'another'])('survives removal of the package and its data on %s file system', (which) => {
      const root = members.stopped();
      if (which === 'another') root.standIn('ln', '#!/bin/sh\necho "ln: Invalid cross-device link" >&2; exit 1\n');
      runStep(root, BACKUP_STEP);
      root.remove(commonDir);
      const externalFolder = `var/backups/lockstep/${RUN}`;
      expect(root.run(`cd "$LOCKSTEP_ROOT/${externalFolder}" && sha256sum -c database.tgz.sha256`).code).toBe(0);
      expect(spawnSync('stat', ['-c', '%a', root.at(externalFolder)]).stdout.toString()).toBe('700\n');
    });

    test('succeeds even if the link outside the data directory cannot be created', () => {
      const root = members.stopped();
      root.put('var/backups', 'a file');
      expect(runStep(root, BACKUP_STEP)).toMatchObject({ status: 'done', values: { consistent: 'yes' } });
      expect(runPostconditionCheck(root, BACKUP_STEP)).toBe('done');
    });

    test('replaces a damaged backup', () => {
      const root = members.stopped();
      runStep(root, BACKUP_STEP);
      root.put(`${commonDir}/lockstep/${RUN}/database.tgz`, 'x');
      expect(runPostconditionCheck(root, BACKUP_STEP)).toBe('not-done');
      expect(runStep(root, BACKUP_STEP)).toMatchObject({ status: 'done' });
    });

    test('refuses a consistent backup of a running database, but allows a copy labeled as evidence', () => {
      const root = members.serving();
      expect(runStep(root, BACKUP_STEP)).toMatchObject({ status: 'refused', values: { reason: 'running' } });
      expect(runStep(root, { kind: 'back-up', run: RUN, consistent: false })).toMatchObject({
        status: 'done',
        values: { consistent: 'no' },
      });
      expect(root.read(`${commonDir}/lockstep/${RUN}/database.label`)).toContain('evidence');
      expect(runPostconditionCheck(root, BACKUP_STEP)).toBe('not-done');
    });

    test('fails after several attempts if the database keeps changing', () => {
      const root = members.stopped();
      root.standIn(
        'tar',
        `#!/bin/sh\n[ "$1" = -C ] && date +%N >>"$LOCKSTEP_ROOT/${databaseDir}/local.db"\nexec /usr/bin/tar "$@"\n`,
      );
      expect(runStep(root, BACKUP_STEP)).toMatchObject({
        status: 'failed',
        values: { reason: 'changing', tries: '5' },
      });
      expect(root.has(`${commonDir}/lockstep/${RUN}/database.tgz`)).toBe(false);
    });

    test('refuses if there is not enough disk space', () => {
      const root = members.stopped();
      root.standIn('stat', '#!/bin/sh\nif [ "$1" = -f ]; then echo 10 4096; else exec /usr/bin/stat "$@"; fi\n');
      expect(runStep(root, BACKUP_STEP)).toMatchObject({
        status: 'refused',
        values: { reason: 'disk-low', free: '40960' },
      });
    });

    test('succeeds with the free space that the refusal asked for', () => {
      const root = members.stopped();
      const setFreeBytes = (bytes) =>
        root.standIn('stat', `#!/bin/sh\nif [ "$1" = -f ]; then echo ${bytes} 1; else exec /usr/bin/stat "$@"; fi\n`);
      setFreeBytes(10);
      setFreeBytes(Number(runStep(root, BACKUP_STEP).values.need) + 1);
      expect(runStep(root, BACKUP_STEP).status).toBe('done');
    });
  });
});

describe('refresh hold', () => {
  const members = createStepMembers();
  afterEach(() => members.dispose());

  const TABLE = (notes: string): string =>
    `Name Version Rev Tracking Publisher Notes\nlxd 5.21.2-2f4ba6b 30131 5.21/stable canonical✓ ${notes}\n`;

  test('does not claim or release a hold that already existed', () => {
    const root = members.serving();
    root.answer('snap.list', TABLE('in-cohort,held'));
    expect(runStep(root, { kind: 'hold-refreshes' })).toMatchObject({ status: 'already', values: { own: 'no' } });
    expect(runStep(root, { kind: 'release-hold' })).toMatchObject({ status: 'already' });
    expect(root.calls().filter((call) => call.startsWith('snap refresh'))).toEqual([]);
  });

  test('sets and releases the hold', () => {
    const root = members.serving();
    root.answer('snap.list', TABLE('-'));
    root.answer(
      'snap.refresh.sh',
      `case $2 in --hold) n=held ;; *) n=- ;; esac\nsed -i "s/canonical✓ .*/canonical✓ $n/" "$LOCKSTEP_ROOT/answers/snap.list"\n`,
    );
    expect(runStep(root, { kind: 'hold-refreshes' })).toMatchObject({ status: 'done', values: { own: 'yes' } });
    expect(runPostconditionCheck(root, { kind: 'hold-refreshes' })).toBe('done');
    expect(runPostconditionCheck(root, { kind: 'release-hold' })).toBe('not-done');
    expect(runStep(root, { kind: 'release-hold' })).toMatchObject({ status: 'done' });
    expect(runStep(root, { kind: 'hold-refreshes' })).toMatchObject({ status: 'done' });
    expect(root.calls().filter((call) => call.startsWith('snap refresh'))).toEqual([
      'snap refresh --hold lxd',
      'snap refresh --unhold lxd',
      'snap refresh --hold lxd',
    ]);
  });

  test('fails if the hold does not take effect', () => {
    const root = members.serving();
    root.answer('snap.list', TABLE('-'));
    expect(runStep(root, { kind: 'hold-refreshes' })).toMatchObject({
      status: 'failed',
      values: { reason: 'not-held' },
    });
  });
});
