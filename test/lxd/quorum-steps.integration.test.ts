/** Runs the member steps of a quorum recovery on fake members. `test/suites/lab/quorum.lab.test.ts` runs them on real LXD. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { extendCall } from '../../src/lxd/call.ts';
import { buildStepCall } from '../../src/lxd/compile.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { formatSegmentName } from '../support/member/raft-segment.ts';
import {
  BACKUP_STEP,
  describeEachPackaging,
  RUN,
  runPostconditionCheck,
  runStep,
} from '../support/member/step-members.ts';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';

const LOCKOUT = { rowIds: [4, 5], certificates: ['a'.repeat(64), 'b'.repeat(64)], schema: 73 };
const REWRITE = { kind: 'rewrite-raft', run: RUN, lockout: LOCKOUT } as const;
const PUBLISH = { kind: 'publish-raft-log', run: RUN } as const;
const REPLACE = { kind: 'replace-raft-log', run: RUN, lockout: LOCKOUT } as const;
const DEFER = { kind: 'defer-healing', run: RUN, rowIds: [4, 5] } as const;
const RAFT_NODES = `members:
    - id: 1
      name: m1
      address: '[fd00::1]:8443'
      role: voter
    - id: 4
      name: m4
      address: 10.0.0.4:8443
      role: voter
    - id: 5
      name: "m'5"
      address: lxd5:9443
      role: spare
`;

describeEachPackaging(({ pkg, members, commonDir, databaseDir }) => {
  const GLOBAL = `${databaseDir}/global`;
  const PATCH = `${databaseDir}/patch.global.sql`;
  const TRANSFER = `${commonDir}/lockstep/${RUN}/transfer-database`;

  const ON_CLUSTER = `${pkg.process}.cluster.sh`;
  /** Like LXD, it takes the patch file of the local database. */
  const SHOW = `cd "$LOCKSTEP_ROOT"; patch=${databaseDir}/patch.local.sql
[ ! -e $patch ] || { cat $patch >applied.sql; rm $patch; }
[ "$2" != show ] || { cat raft-nodes; exit; }`;
  const APPEND_ENTRY = `cd "$LOCKSTEP_ROOT/${GLOBAL}"
[ ! -e open-1 ] || mv open-1 ${formatSegmentName(1, 9)}
echo configuration >${formatSegmentName(10, 10)}`;
  const REPLACE_TABLE = String.raw`printf 'members:\n- id: 4\n  name: m4\n  role: voter\n' >"$LOCKSTEP_ROOT/raft-nodes"`;

  function createSurvivor(
    files: Readonly<Record<string, string>> = { 'open-1': 'newest', metadata1: 'term 2' },
  ): FakeMemberRoot {
    const root = members.stopped();
    for (const [name, content] of Object.entries(files)) root.put(`${GLOBAL}/${name}`, content);
    root.put('raft-nodes', RAFT_NODES);
    root.answer(ON_CLUSTER, [SHOW, APPEND_ENTRY, REPLACE_TABLE].join('\n'));
    expect(runStep(root, BACKUP_STEP).status).toBe('done');
    return root;
  }

  function createSource(): FakeMemberRoot {
    const root = createSurvivor();
    expect(runStep(root, REWRITE)).toMatchObject({ status: 'done', values: { index: '10' } });
    return root;
  }

  function countRewrites(root: FakeMemberRoot): number {
    return root.calls().filter((call) => call === `${pkg.process} cluster recover-from-quorum-loss --quiet`).length;
  }

  function readGlobal(root: FakeMemberRoot): Readonly<Record<string, string>> {
    return Object.fromEntries(readdirSync(root.at(GLOBAL)).map((name) => [name, root.read(`${GLOBAL}/${name}`)]));
  }

  function receive(root: FakeMemberRoot, archive: Buffer): void {
    root.put(TRANSFER, archive);
    root.put(`${TRANSFER}.sha256`, `${createHash('sha256').update(archive).digest('hex')}\n`);
  }

  function createReceiver(): { readonly root: FakeMemberRoot; readonly source: FakeMemberRoot } {
    const source = createSource();
    expect(runStep(source, PUBLISH).status).toBe('done');
    const old = { 'open-3': 'old', [formatSegmentName(1, 4)]: 'old', 'snapshot-1-2-3': 'old' };
    const root = createSurvivor({ ...old, metadata1: 'term 1', metadata2: 'term 3' });
    receive(root, readFileSync(source.at(TRANSFER)));
    return { root, source };
  }

  describe('rewrite-raft', () => {
    test('rewrites once, however often it is sent', () => {
      const root = createSurvivor();
      expect(runPostconditionCheck(root, REWRITE)).toBe('not-done');
      expect([runStep(root, REWRITE).status, runStep(root, REWRITE).status]).toEqual(['done', 'already']);
      expect([runPostconditionCheck(root, REWRITE), countRewrites(root)]).toEqual(['done', 1]);
    });

    test.each([
      ['the entry without the table', APPEND_ENTRY],
      ['the table without the entry', REPLACE_TABLE],
    ])('does not take %s for a rewrite, and completes it', (_name, half) => {
      const root = createSurvivor();
      root.answer(ON_CLUSTER, `${SHOW}\n${half}`);
      expect(runStep(root, REWRITE)).toMatchObject({ status: 'failed', values: { reason: 'not-rewritten' } });
      expect(runPostconditionCheck(root, REWRITE)).toBe('not-done');
      root.answer(ON_CLUSTER, [SHOW, APPEND_ENTRY, REPLACE_TABLE].join('\n'));
      expect(runStep(root, REWRITE).status).toBe('done');
    });

    test('does not take the entry of an earlier recovery for its own', () => {
      const root = createSurvivor({ [formatSegmentName(7, 7)]: 'configuration', metadata1: 'term 2' });
      root.answer(ON_CLUSTER, `${SHOW}\n${REPLACE_TABLE}`);
      expect(runStep(root, REWRITE).status).toBe('failed');
    });

    test("reports LXD's error, and an unreadable table as unknown", () => {
      const root = createSurvivor();
      root.answer(ON_CLUSTER, `${SHOW}\n${APPEND_ENTRY}\necho 'Error: no space' >&2; exit 1`);
      expect(runStep(root, REWRITE).values).toEqual({ reason: 'rewrite-failed', error: 'Error:~no~space' });
      const source = createSource();
      source.answer(ON_CLUSTER, 'exit 1');
      expect(runPostconditionCheck(source, REWRITE)).toBe('cannot-tell');
    });
  });

  describe('the lockout', () => {
    const [OWN, DEAD] = ['a'.repeat(64), 'd'.repeat(64)];

    function apply(patch: string, query: string): unknown {
      const database = openDatabase(':memory:');
      database.exec(`CREATE TABLE raft_nodes (id PRIMARY KEY, address UNIQUE, role, name);
      CREATE TABLE config (key, value);
      CREATE TABLE nodes (id, address UNIQUE, heartbeat);
      INSERT INTO nodes VALUES (1, '[fd00::1]:8443', 0), (4, '10.0.0.4:8443', 0);
      CREATE TABLE certificates (type, fingerprint);
      INSERT INTO certificates VALUES (2, '${OWN}'), (2, '${DEAD}'), (1, 'client');
      CREATE TABLE identities (type, identifier);
      INSERT INTO identities VALUES (3, '${OWN}'), (3, '${DEAD}'), (2, 'client');
      ${patch}${patch}`);
      return database
        .prepare(query)
        .raw()
        .all()
        .map((row) => row.join(' '));
    }

    const TRUST_STORES: Record<string, [number, string, string[]][]> = {
      LXD: [
        [60, 'fingerprint FROM certificates', [OWN, 'client']],
        [73, 'identifier FROM identities', [OWN, 'client']],
        [87, 'identifier FROM identities', [OWN, '0'.repeat(16) + DEAD.slice(16), 'client']],
      ],
      Incus: [
        [73, 'fingerprint FROM certificates', [OWN, 'client']],
        [77, 'fingerprint FROM certificates', [OWN, 'client']],
      ],
    };

    test.each(TRUST_STORES[pkg.product])(
      'at schema %i changes the trust and the address of the dead, and of no one else',
      (schema, column, trusted) => {
        const root = createSurvivor();
        expect(runStep(root, { ...REWRITE, lockout: { ...LOCKOUT, schema } }).status).toBe('done');
        expect(apply(root.read(PATCH), `SELECT ${column}`)).toEqual(trusted);
        expect(apply(root.read(PATCH), 'SELECT * FROM nodes')).toEqual(['1 [fd00::1]:1 0', '4 10.0.0.4:8443 0']);
      },
    );

    test('is in local.db on every survivor before any start, and only the source changes the cluster database', () => {
      const { root, source } = createReceiver();
      runStep(root, REPLACE);
      for (const patch of [root, source].map((one) => one.read('applied.sql'))) {
        expect(apply(patch, 'SELECT * FROM raft_nodes')).toEqual([
          '1 [fd00::1]:1 2 m1',
          '4 10.0.0.4:8443 0 m4',
          '5 lxd5:9443 1 m5',
        ]);
        expect(apply(patch, 'SELECT fingerprint FROM certificates')).toEqual([OWN]);
      }
      expect(apply(root.read(PATCH), 'SELECT address FROM nodes WHERE id=1')).toEqual(['[fd00::1]:8443']);
    });

    test('is completed without a second rewrite if it was cut off', () => {
      const root = createSurvivor();
      root.answer(ON_CLUSTER, [SHOW.replace('rm $patch', ':'), APPEND_ENTRY, REPLACE_TABLE].join('\n'));
      expect(runStep(root, REWRITE).values).toEqual({ reason: 'not-locked-out' });
      expect(runPostconditionCheck(root, REWRITE)).toBe('not-done');
      root.answer(ON_CLUSTER, SHOW);
      expect([runStep(root, REWRITE).status, countRewrites(root)]).toEqual(['done', 1]);
    });

    test('is neither replaced by the patch against healing, nor written over an unknown patch', () => {
      const source = createSource();
      expect([runStep(source, DEFER).status, source.read(PATCH)]).toEqual([
        'already',
        expect.stringContaining('lockout'),
      ]);
      const root = createSurvivor({ 'open-1': 'newest', '../patch.global.sql': 'SELECT 1;' });
      expect([runStep(root, REWRITE).status, countRewrites(root)]).toEqual(['foreign', 0]);
    });
  });

  describe.each([REWRITE, REPLACE])('$kind changes nothing', (step) => {
    test.each<readonly [string, (root: FakeMemberRoot) => void]>([
      ['lxd-started', (root) => members.setUnits(root, 'active')],
      ['socket-active', (root) => members.setUnits(root, 'inactive', 'active')],
      ['no-verified-backup', (root) => root.put(`${commonDir}/lockstep/${RUN}/database.tgz`, 'damaged')],
      ['changed-since-backup', (root) => root.put(`${GLOBAL}/open-9`, 'written meanwhile')],
    ])('with the reason %s', (reason, arrange) => {
      const { root } = createReceiver();
      arrange(root);
      const before = readGlobal(root);
      expect(runStep(root, step)).toMatchObject({ status: 'refused', values: { reason } });
      expect([readGlobal(root), countRewrites(root)]).toEqual([before, 0]);
    });
  });

  describe('copying the log', () => {
    test('publishes only a log that the run has rewritten', () => {
      const root = createSurvivor();
      expect(runStep(root, PUBLISH)).toMatchObject({ status: 'refused', values: { reason: 'not-rewritten' } });
      expect(runPostconditionCheck(root, PUBLISH)).toBe('not-done');
    });

    test('removes the copies that an earlier run has left', () => {
      const source = createSource();
      const [left, backup] = ['transfer-certificate', 'database.tgz'].map(
        (name) => `${commonDir}/lockstep/r000old/${name}`,
      );
      for (const path of [left, backup]) source.put(path, 'x');
      runStep(source, PUBLISH);
      expect([left, backup, TRANSFER].map((path) => source.has(path))).toEqual([false, true, true]);
    });

    test("leaves exactly the source's log, and the member's own local.db", () => {
      const { root, source } = createReceiver();
      expect(runPostconditionCheck(root, REPLACE)).toBe('not-done');
      expect([runStep(root, REPLACE).status, runStep(root, REPLACE).status]).toEqual(['done', 'already']);
      expect(readGlobal(root)).toEqual(readGlobal(source));
      expect([root.read(`${databaseDir}/local.db`), runPostconditionCheck(root, REPLACE)]).toEqual(['local', 'done']);
    });

    test.each([1, 2, 3, 4, 5, 6, 7, 8, 9])(
      'keeps a raft term if it is cut off at move %i, and completes the next time',
      (move) => {
        const { root, source } = createReceiver();
        const count = 'echo >>"$LOCKSTEP_ROOT/moves"; [ "$(wc -l <"$LOCKSTEP_ROOT/moves")" -ne';
        root.standIn('mv', `#!/bin/sh\n${count} ${move} ] || exit 1\nPATH=/usr/bin:/bin exec mv "$@"\n`);
        expect(runStep(root, REPLACE).status).toBe('failed');
        expect(root.read(`${GLOBAL}/metadata1`)).toMatch(/^term/);
        expect(runPostconditionCheck(root, REPLACE)).toBe('not-done');
        expect(runStep(root, REPLACE).status).toBe('done');
        expect(readGlobal(root)).toEqual(readGlobal(source));
      },
    );

    test.each([
      ['no metadata', `echo x >${formatSegmentName(1, 1)}`],
      ['another name', 'echo x >metadata1; echo x >local.db'],
      ['a directory', 'echo x >metadata1; mkdir metadata2'],
      ['a symbolic link', 'ln -s elsewhere metadata1'],
    ])('refuses an archive with %s', (_name, script) => {
      const root = createSurvivor();
      receive(root, root.run(`mkdir "$HOME/archive" && cd "$HOME/archive" && { ${script}; } && tar -czf - *`).stdout);
      const before = readGlobal(root);
      expect(runStep(root, REPLACE)).toMatchObject({ status: 'refused', values: { reason: 'not-a-raft-log' } });
      expect(readGlobal(root)).toEqual(before);
    });
  });

  describe('defer-healing', () => {
    const cleanUp = (root: FakeMemberRoot): unknown =>
      root.call(extendCall(buildStepCall({ call: DEFER, timeoutMs: 60_000 }), { mode: 'cleanup' }));

    test('writes a patch for the given rows only, which its cleanup removes', () => {
      const root = members.stopped();
      expect([runStep(root, DEFER).status, runPostconditionCheck(root, DEFER)]).toEqual(['done', 'done']);
      expect(root.read(PATCH)).toMatch(
        /^-- lockstep r123abc\nUPDATE nodes SET heartbeat=.* AND id IN \(4,5\) AND .*;\n$/,
      );
      cleanUp(root);
      expect(root.has(PATCH)).toBe(false);
    });

    test('neither overwrites nor removes another patch', () => {
      const root = createSource();
      root.put(PATCH, 'SELECT 1;\n');
      expect(runStep(root, DEFER).status).toBe('foreign');
      cleanUp(root);
      expect(root.read(PATCH)).toBe('SELECT 1;\n');
    });
  });

  test('stop-not-ready leaves a daemon running that has found a leader', () => {
    const root = members.serving();
    root.standIn(
      'curl',
      `#!/bin/sh\ncase $* in *internal/sql*) echo '{"metadata":{"Results":[{"rows":[[3]]}]}}' ;; *) printf 200 ;; esac\n`,
    );
    const result = runStep(root, { kind: 'stop-not-ready', isLeaderless: true });
    expect(result).toMatchObject({ status: 'refused', values: { reason: 'has-leader' } });
    expect(root.calls().filter((call) => /^(kill|systemctl stop)/.test(call))).toEqual([]);
  });
});
