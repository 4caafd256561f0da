/** Commands that replace, stop or start a daemon, or change its files. All promise that instances keep running. */
import { expect } from 'vitest';
import { createPair } from '../../../support/system/certificate-pair.ts';
import { newDirectory } from '../../../support/lab/cluster.ts';
import { holdConsole } from '../../../support/lab/console.ts';
import { createWorkstation } from '../../../support/lab/workstation.ts';
import { ALL, type CommandCase, type Session } from './session.ts';

async function replaceDaemon(s: Session, of: 'reload' | 'kill'): Promise<void> {
  const pid = await s.readPid('m3');
  await s.paste('m3', { of });
  await s.waitForNewDaemon('m3', pid);
}

async function stopDaemon(s: Session, member: string): Promise<void> {
  await s.paste(member, { of: 'stop' });
  expect(await s.succeeds(member, `timeout 10 ${s.pkg.client} query /1.0`)).toBe(false);
  expect(await s.readPid(member)).toBe(0);
}

async function repairFrozen(s: Session): Promise<void> {
  const pid = await s.readPid('m3');
  await s.lab.must('m3', `kill -STOP ${pid}`);
  await s.paste('m3', { of: 'resume', pid });
  await s.waitUntilReady('m3');
  expect(await s.readPid('m3')).toBe(pid);

  await s.lab.must('m3', `kill -STOP ${pid}`);
  await replaceDaemon(s, 'kill');
  await s.waitUntilReady('m3');
}

async function repairCertificate(s: Session): Promise<void> {
  const workstation = await createWorkstation(s.lab);
  workstation.trustMembers();
  workstation.logInAsAdmin();
  const other = createPair({});
  await s.lab.exec('m3', ['tee', `${s.pkg.dataDir}/cluster.crt`], other.certificate);
  await s.lab.exec('m3', ['tee', `${s.pkg.dataDir}/cluster.key`], other.key);
  await s.crashInto('m3', 'bad certificate');

  const [from, to] = [
    { host: 'm1', port: 22 },
    { host: 'm3', port: 22 },
  ];
  await s.pasteOnWorkstation(workstation, { of: 'copy-certificate', from, to });
  const describe = `cd ${s.pkg.dataDir}; sha256sum cluster.*; stat -c '%U %a' cluster.*`;
  expect(await s.lab.must('m3', describe)).toBe(await s.lab.must('m1', describe));
  await replaceDaemon(s, 'kill');
  await s.waitUntilReady('m3');
}

/** m2 stays down while m3 starts with the patch file. */
async function deferHealing(s: Session): Promise<void> {
  await s.isolate('m2');
  await stopDaemon(s, 'm2');
  await s.reconnect('m2');
  // A round of heartbeats that still reached m2 would overwrite the patched row when it ends.
  const silent = "SELECT 'silent=' || (datetime(heartbeat) < datetime('now','-22 seconds')) FROM nodes WHERE name='m2'";
  await s.waitFor('m1', `timeout 10 ${s.pkg.admin} sql global "${silent}" | grep -q silent=1`);
  // LXD 5.0 does not accept the setting through its API.
  await s.sql("INSERT OR REPLACE INTO config (key, value) VALUES ('cluster.healing_threshold', '3600')");
  await s.paste('m3', { of: 'defer-healing' });
  await replaceDaemon(s, 'reload');
  await s.waitUntilReady('m3');
  expect(await s.select("SELECT heartbeat > datetime('now','+3 minutes') FROM nodes WHERE name='m2'", 'm3')).toBe('1');
  expect(await s.succeeds('m3', `test -e ${s.pkg.dataDir}/database/patch.global.sql`)).toBe(false);
  await s.paste('m2', { of: 'start', isReset: false });
  await s.waitUntilReady('m2');
  await s.sql("DELETE FROM config WHERE key='cluster.healing_threshold'");
}

async function correctCounts(s: Session): Promise<void> {
  const target = Number(await s.select('SELECT MAX(api_extensions) FROM nodes'));
  const schema = Number(await s.select('SELECT MAX(schema) FROM nodes'));
  await s.sql('UPDATE nodes SET api_extensions = api_extensions + 15');
  await s.paste('m1', { of: 'sql', statement: { target, schema, rowIds: [1, 2, 3], oldCounts: [target + 15] } });
  expect(await s.select(`SELECT COUNT(*) FROM nodes WHERE api_extensions=${target}`)).toBe('3');
}

async function restartFailed(s: Session): Promise<void> {
  const removeCause = await s.breakStart('m3');
  if (s.pkg.crashLoops) await s.waitFor('m3', `systemctl is-failed ${s.pkg.service}`);
  await removeCause();
  await s.paste('m3', { of: 'start', isReset: true });
  await s.waitUntilReady('m3');
}

async function replaceDatabase(s: Session): Promise<void> {
  const database = `${s.pkg.dataDir}/database`;
  const damage = `cd ${database}/global; for file in metadata1 metadata2; do printf %032d 7 >$file; done`;
  // Until a package's unit has seen the daemon ready, systemd would wait ten minutes before it starts another.
  await s.waitFor('m3', `systemctl is-active ${s.pkg.service}`);
  await s.lab.must('m3', `kill -STOP ${await s.readPid('m3')}; ${damage}`);
  // Some builds name the file, and others abort with a stack trace.
  await s.crashInto('m3', 'metadata|goroutine');
  await stopDaemon(s, 'm3');
  await s.paste('m3', { of: 'discard-database' });
  expect(await s.lab.must('m3', `ls ${database}/global`)).toBe('metadata1');
  await s.paste('m3', { of: 'start', isReset: true });
  await s.waitUntilReady('m3');
  if (s.pkg.resyncNeedsLeaderChange) {
    const leader = await s.findLeader();
    await s.lab.must(leader, `systemctl restart ${s.pkg.service}`);
  }
  // Without m2, a write needs the log of m3.
  await s.lab.partition('m2');
  await s.waitFor('m3', `timeout 10 ${s.pkg.admin} sql global "UPDATE projects SET description='written'"`, 60);
  await s.lab.heal('m2');
}

/** The daemon is frozen, so that the files are written as by a newer one that has just started. */
async function restoreLocalDatabase(s: Session): Promise<void> {
  const database = `${s.pkg.dataDir}/database`;
  await s.pasteRefused('m3', { of: 'restore-local-database' });
  await s.waitFor('m3', `systemctl is-active ${s.pkg.service}`);
  const migrate = `cp local.db local.db.bak; sqlite3 local.db 'INSERT INTO schema (version, updated_at) SELECT MAX(version) + 1, 0 FROM schema'`;
  await s.lab.must('m3', `kill -STOP ${await s.readPid('m3')}; cd ${database}; ${migrate}`);
  await s.crashInto('m3', 'more recent than expected');
  await s.paste('m3', { of: 'restore-local-database' });
  await s.paste('m3', { of: 'start', isReset: true });
  await s.waitUntilReady('m3');
  expect(await s.succeeds('m3', `test -s ${database}/local.db.saved-*`)).toBe(true);
}

export const DAEMON_CASES: readonly CommandCase[] = [
  {
    name: 'daemon: a frozen, waiting or stopped daemon',
    variants: ['resume', 'kill', 'reload', 'stop', 'start', 'copy-certificate', 'defer-healing', 'sql'],
    async run(s) {
      for (const repair of [repairFrozen, repairCertificate, deferHealing, correctCounts]) {
        await repair(s);
        await s.expectUntouched();
      }
    },
  },
  {
    name: 'failure: a failed start, and a damaged database',
    variants: ['start+isReset', 'stop', 'discard-database'],
    async run(s) {
      await restartFailed(s);
      await replaceDatabase(s);
      await s.expectUntouched();
    },
  },
  {
    name: 'local database: the copy from before a migration is restored',
    variants: ['restore-local-database', 'start+isReset'],
    async run(s) {
      await restoreLocalDatabase(s);
      await s.expectUntouched();
    },
  },
  {
    name: 'crash loop: a stop spares the instances and LXCFS at any point of a start',
    variants: ['stop', 'start+isReset'],
    on: ['snap'],
    async run(s) {
      const removeCause = await s.breakStart('m3');
      for (let round = 0; round < 12; round += 1) {
        await s.lab.must('m3', `sleep ${round / 10}`);
        await stopDaemon(s, 'm3');
        await s.expectUntouched(['m3']);
        if (round === 11) await removeCause();
        await s.paste('m3', { of: 'start', isReset: true });
      }
      await s.waitUntilReady('m3');
    },
  },
  {
    name: 'debug: a failing start with debug output, and the next one without',
    variants: ['debug+isOn', 'debug', 'start+isReset', 'inspect:log', 'inspect:unit'],
    on: ['incus', 'lxd'],
    needsReset: true,
    async run(s) {
      const removeCause = await s.breakStart('m3');
      await s.paste('m3', { of: 'debug', isOn: true });
      await s.paste('m3', { of: 'start', isReset: true });
      await expect
        .poll(() => s.paste('m3', { of: 'inspect', what: 'log' }), { timeout: 30_000 })
        .toMatch(/level=debug/);
      await s.paste('m3', { of: 'debug', isOn: false });
      expect(await s.paste('m3', { of: 'inspect', what: 'unit' })).not.toContain('--debug');
      await removeCause();
      await s.paste('m3', { of: 'start', isReset: true });
      await s.waitUntilReady('m3');
      await s.expectUntouched();
    },
  },
  {
    name: 'socket: a daemon whose socket is gone',
    variants: ['stop', 'start'],
    async run(s) {
      await s.lab.must('m3', `rm ${s.pkg.dataDir}/unix.socket`);
      // A reload would pass the same deleted socket to the next daemon.
      await stopDaemon(s, 'm3');
      await s.paste('m3', { of: 'start', isReset: false });
      await s.waitUntilReady('m3');
      await s.expectUntouched();
    },
  },
  {
    name: 'backup: a quorum recovery that was cut off is undone',
    variants: ['restore-backup', 'start'],
    async run(s) {
      const dead = ['m1', 'm2'];
      await Promise.all(dead.map((member) => s.lab.powerOff(member)));
      const commands = ['recover-quorum lab m1 m2', '/as bob', 'approve --confirm-dead m1,m2'];
      const options = { config: s.lab.configPath, data: newDirectory(), as: 'alice', commands };
      await (await holdConsole(options, { failpoint: 'after-exec', step: 'rewrite-raft' })).kill();
      const run = await s.lab.must('m3', `basename $(dirname ${s.pkg.commonDir}/lockstep/*/database.tgz)`);

      await s.paste('m3', { of: 'restore-backup', run });
      await Promise.all(dead.map((member) => s.lab.powerOn(member)));
      await s.paste('m3', { of: 'start', isReset: false });
      await s.waitUntilReady(...ALL);
      await s.client('profile create shared', 'm3');
      expect(await s.client('profile list -f csv')).toContain('shared');
      await s.expectUntouched(['m3']);
    },
  },
];
