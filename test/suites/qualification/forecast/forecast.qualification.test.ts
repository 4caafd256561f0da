/**
 * The real daemon is the oracle for what `ok-to-stop` and `remove` say about each instance.
 *
 * @covers src/domain/maintenance src/lxd/member/commands/maintenance-facts.sh src/lxd/parse/maintenance.ts
 */
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../../tools/lab/lab.ts';
import type { LabPackaging } from '../../../tools/lab/shell.ts';
import { setUpAccess } from '../../../support/lab/access.ts';
import { cleanUpTest } from '../../../support/lab/cluster.ts';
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
