/** Commands that leave the daemon alone: inspections, copies, Lockstep's own files, and its installation. */
import { expect } from 'vitest';
import type { Inspection } from '../../../../src/domain/remediation/shell-command.ts';
import { createWorkstation } from '../../../support/lab/workstation.ts';
import { offerPackages } from './apt.ts';
import type { CommandCase, Session } from './session.ts';

/** What each inspection has to show on m3. */
const SHOWN: Readonly<Partial<Record<Inspection, RegExp>>> = {
  disk: /Avail.*\n.*\d+%/,
  'file-system': /TARGET +SOURCE.*\n.* rw/,
  clock: /System clock synchronized: /,
  addresses: /eth0.* 10\.77\.\d+\.3\/24/,
  firewall: /tcp dport 9 drop/,
  listeners: /:8443 .*"(lxd|incusd)"/,
  'snap-changes': /Status.*Summary/,
  log: /Started /,
  unit: /^ExecStart=/m,
  processes: /\d+ .*(lxd|incusd) .*--group/,
  'blocked-processes': /^STAT +PID/,
  memory: /Mem: /,
  storage: /Mounted on/,
  networks: /eth0.* UP /,
  certificate: /notAfter=.*\nsha256 Fingerprint=/,
  'trust-store': /m1 +\| [\da-f]{64}/,
  'raft-members': /address: 10\.77\.\d+\.1:8443/,
  warnings: /SEVERITY/,
};

async function inspect(s: Session): Promise<void> {
  await s.lab.must('m3', 'dpkg -r sqlite3');
  await offerPackages(s.lab, 'm3');
  await s.paste('m3', { of: 'install-packages', packages: ['sqlite3', 'nftables'] });
  await s.lab.must('m3', "nft 'table inet lab { chain in { type filter hook input priority 0; tcp dport 9 drop; }; }'");
  for (const [what, shown] of Object.entries(SHOWN) as [Inspection, RegExp][]) {
    if (what !== 'snap-changes' || s.pkg.hasSnapd)
      expect.soft(await s.paste('m3', { of: 'inspect', what })).toMatch(shown);
  }
}

async function copyDatabase(s: Session): Promise<void> {
  await s.paste('m3', { of: 'dump' });
  const readDump = `stat -c '%U %a' /root/cluster.sql; sqlite3 :memory: '.read /root/cluster.sql' 'SELECT COUNT(*) FROM nodes'`;
  expect(await s.lab.must('m3', readDump)).toBe('root 600\n3');

  await s.paste('m3', { of: 'back-up-database' });
  const readCopy = `cd ${s.pkg.dataDir}/database.saved-* && ls global/metadata1 && sqlite3 local.db 'SELECT COUNT(*) FROM raft_nodes'`;
  expect(await s.lab.must('m3', readCopy)).toBe('global/metadata1\n3');
}

async function removeFiles(s: Session): Promise<void> {
  const directory = `${s.pkg.commonDir}/lockstep`;
  const files = 'marker r1/transfer-log r1/transfer-log.part r1/database.tgz r2/transfer-log';
  await s.lab.must('m3', `umask 077; mkdir -p ${directory}/r1 ${directory}/r2; cd ${directory}; touch ${files}`);
  await s.paste('m3', { of: 'remove-lock' });
  await s.paste('m3', { of: 'remove-transfers', run: 'r1' });
  expect(await s.lab.must('m3', `cd ${directory}; find . -type f | sort`)).toBe('./r1/database.tgz\n./r2/transfer-log');
  // A later case looks for the only backup.
  await s.lab.must('m3', `rm -r ${directory}/r1 ${directory}/r2`);
}

async function installProgram(s: Session): Promise<void> {
  const program = '/usr/local/bin/lockstep-member';
  const workstation = await createWorkstation(s.lab);
  workstation.trustMembers();
  workstation.logInAsAdmin();
  const init = await workstation.run('lockstep init m1 --name prod --access restricted --allow all --yes');
  expect(init.code, init.output).toBe(0);
  const checksum = await s.lab.must('m1', `sha256sum ${program}`);

  await s.lab.must('m2', `rm ${program}`);
  await s.pasteOnWorkstation(workstation, { of: 'set-up-member', cluster: 'prod', host: { host: 'm2', port: 22 } });
  expect(await s.lab.must('m2', `sha256sum ${program}`)).toBe(checksum);

  await s.lab.must('m2', `echo '# another version' >>${program}`);
  await s.pasteOnWorkstation(workstation, { of: 'update-program' });
  expect(await s.lab.must('m2', `sha256sum ${program}`)).toBe(checksum);

  await s.lab.must('m3', `echo '# another version' >>${program}`);
  await s.pasteOnWorkstation(workstation, { of: 'update-members', cluster: 'prod' }, [
    [/Channel/, ''],
    [/Person 1/, ''],
    [/Access \(/, ''],
    [/now\? \(yes or no\)/, 'yes'],
  ]);
  expect(await s.lab.must('m3', `sha256sum ${program}`)).toBe(checksum);
}

export const HOST_CASES: readonly CommandCase[] = [
  {
    name: 'host: inspections, copies of the database, and the files of Lockstep',
    variants: [
      ...Object.keys(SHOWN).map((what) => `inspect:${what}`),
      ...['install-packages', 'dump', 'back-up-database', 'remove-lock', 'remove-transfers'],
      ...['set-healing', 'set-up-member', 'update-program', 'update-members'],
    ],
    async run(s) {
      await inspect(s);
      await copyDatabase(s);
      await removeFiles(s);
      if (s.pkg.product === 'Incus') {
        await s.paste('m3', { of: 'set-healing', thresholdS: 300 });
        expect(await s.client('config get cluster.healing_threshold')).toBe('300');
        await s.client('config unset cluster.healing_threshold');
      }
      await installProgram(s);
      await s.expectUntouched();
      await s.rebootAndExpectRunning('m3');
    },
  },
];
