/**
 * The real daemon is the oracle for what `ok-to-stop` and `remove` say about each instance.
 *
 * @covers src/domain/maintenance src/lxd/member/commands/maintenance-facts.sh src/lxd/parse/maintenance.ts
 */
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../../tools/lab/lab.ts';
import type { LabPackaging } from '../../../tools/lab/shell.ts';
import { setUpAccess } from '../../../support/lab/access.ts';
import { requireLastData, runConsole } from '../../../support/lab/console.ts';
import { waitForHeartbeats } from '../../../tools/lab/state.ts';
import { cleanUpTest, newDirectory } from '../../../support/lab/cluster.ts';
import { LAB_PACKAGINGS } from '../../../support/lab/packagings.ts';
import { drawCases, drawRemovalCases, isPossible, type Need, RISKY_CASES } from './cases.ts';
import { checkForecasts } from './oracle.ts';

const SEED = Number(process.env['LOCKSTEP_FORECAST_SEED'] ?? 20_261_230);
const BUILD = process.env['LOCKSTEP_LAB_LXD'];

const DAEMONS: readonly { name: string; packaging: LabPackaging; features: readonly Need[]; build?: string }[] = [
  { name: 'lxd-5.0', packaging: 'lxd', features: [] },
  ...(BUILD ? [{ name: 'lxd-6', packaging: 'lxd', features: ['lxd-6', 'after-lxd-5.0'], build: BUILD } as const] : []),
  // In 7.0, the driver of clustered LVM loads a kernel module.
  { name: 'incus-6.0', packaging: 'incus', features: ['incus', 'after-lxd-5.0', 'recorded-lvm'] },
  { name: 'incus-7.0', packaging: 'incus-7', features: ['incus', 'after-lxd-5.0', 'incus-7'] },
];

describe.for(DAEMONS)('$name', ({ name, packaging, features: own, build }) => {
  const features: readonly Need[] = [...own, 'recorded-ceph', 'third-member'];
  const pkg = LAB_PACKAGINGS[packaging];
  let lab: Lab;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    vi.stubEnv('LOCKSTEP_LAB_LXD', build);
    lab = await startLab({ kind: 'real', packaging });
    for (const { name: member } of lab.members) {
      // Older daemons ask for this version even if the bridge has no address, and so no DHCP server.
      await lab.must(
        member,
        String.raw`printf '#!/bin/sh\necho Dnsmasq version 2.91\n' | install /dev/stdin /usr/sbin/dnsmasq`,
      );
      // LXD starts a bridge only if it has found a firewall tool at its own start.
      if (pkg.product === 'LXD') await lab.must(member, 'dpkg -i /opt/lab/spare/*.deb && systemctl restart lxd');
    }
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  test(`does what Lockstep says, with the seed ${SEED}`, { timeout: 1_500_000 }, async () => {
    await lab.must('m1', `${pkg.client} delete --force c2 && ${pkg.client} config set cluster.offline_threshold=11`);
    const risky = RISKY_CASES.filter((traits) => isPossible(traits, features)).map((traits) => [traits]);
    const wrong = await checkForecasts(lab, {
      pkg,
      config: await setUpAccess(lab, 'restricted'),
      member: 'm2',
      // A daemon that is restarted after a crash finds that the pools of the last evacuation do not exist.
      evacuations: [...risky, drawCases(SEED, 100, features)],
      removal: drawRemovalCases(SEED, 40, features),
      fixture: name,
      seed: SEED,
    });
    expect(wrong).toEqual([]);
  });
});

// Debian's LXD has neither behavior.
if (BUILD !== undefined) {
  describe('LXD 5.21.4 or later', () => {
    let lab: Lab;

    const type = (line: string) =>
      runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands: [line] });
    const askOkToStop = async () => requireLastData(await type('ok-to-stop lab m2'), 'ok-to-stop');

    beforeAll(() => preparePackaging('lxd'), COLD_BUILD_MS);
    beforeAll(async () => {
      vi.stubEnv('LOCKSTEP_LAB_LXD', BUILD);
      lab = await startLab({ kind: 'real', packaging: 'lxd', members: 2 });
    });
    afterEach(cleanUpTest);
    afterAll(() => lab?.down());

    /** These members cannot run a virtual machine, so a container is recorded as one, and nothing is moved. */
    test('takes migration.stateful from the instance, its profiles and the server, as the daemon does', async () => {
      const setType = (code: number) => lab.runSql('m1', `UPDATE instances SET type = ${code} WHERE name = 'c2'`);
      async function expectLive(isLive: boolean): Promise<void> {
        await setType(1);
        const { expanded_config: config } = JSON.parse(await lab.must('m2', 'lxc query /1.0/instances/c2'));
        const { instances } = await askOkToStop();
        await setType(0);
        expect(config['migration.stateful'] === 'true').toBe(isLive);
        expect(instances).toMatchObject([{ name: 'c2', fate: isLive ? 'live-migrated' : 'migrated' }]);
      }

      await expectLive(false);
      await lab.must('m2', 'lxc config set instances.migration.stateful=true');
      await expectLive(true);
      await lab.must('m2', 'lxc profile set default migration.stateful=false');
      await expectLive(false);
      const own = "SELECT id, 'migration.stateful', 'true' FROM instances WHERE name = 'c2'";
      await lab.runSql('m1', `INSERT INTO instances_config (instance_id, key, value) ${own}`);
      await expectLive(true);
      await lab.runSql('m1', "DELETE FROM instances_config WHERE key = 'migration.stateful'");
    });

    test('refuses an evacuation while a pool is unavailable, as the daemon does, and its advice works', async () => {
      for (const { name } of lab.members) {
        await lab.must(name, `mkdir /srv/extra && lxc storage create extra dir source=/srv/extra --target ${name}`);
      }
      await lab.must('m2', 'lxc storage create extra dir');
      await lab.must(
        'm2',
        'umount /var/lib/lxd/storage-pools/extra && mv /srv/extra /srv/gone && systemctl restart lxd && lxd waitready',
      );
      await waitForHeartbeats(lab, ['m1', 'm2']);

      const { code, stderr } = await lab.sh('m2', 'lxc cluster evacuate m2 --force');
      expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('storage pools') });
      const reason = { text: expect.stringContaining('storage pool extra') };
      expect((await askOkToStop()).reasons).toMatchObject([{ code: 'resources-unavailable', ...reason }]);
      for (const command of ['evacuate', 'reboot']) {
        const { reasons } = requireLastData(await type(`${command} lab m2`), 'refusal');
        expect(reasons).toContainEqual(expect.objectContaining(reason));
      }

      await lab.must('m2', 'lxc stop c2 && lxc move c2 --target m1 && lxc start c2');
      expect(await lab.instances('m1')).toEqual(['c1', 'c2']);
      expect((await askOkToStop()).reasons).toEqual([]);
    });
  });
}
