/** The options of `update-hosts`, its restarts and its removal of old kernels, on the simulator's model. */
import { describe, expect, test } from 'vitest';
import { KERNEL_BYTES } from '../../../src/simulator/model/old-kernels.ts';
import { offerPackages } from '../../../src/simulator/model/packages.ts';
import type { PackageOffer } from '../../../src/simulator/model/types.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { setConfig } from '../../../src/simulator/tools/cluster-api.ts';
import { listStagedRuns, RESTART_FAULTS } from '../../simulator/model-updates.ts';
import { installByHand, startHosts } from './host-updates.ts';
import { findNewestRun } from './procedure-requests.ts';

const ALL = ['m1', 'm2', 'm3'];
const MONTH = [...UPDATES.openssh, ...UPDATES.withoutReboot, ...UPDATES.library, ...UPDATES.kernel];
const OPEN_WINDOW = { days: ['mon'], from: '03:00', to: '09:00', timezone: 'UTC' };

type Hosts = Awaited<ReturnType<typeof startHosts>>;

const listStaged = ({ site }: Hosts): readonly string[] => listStagedRuns(site.world.disk(site.member('m2')));
const listStops = (hosts: Hosts) => ['instances-stopped', 'reboot-requested'].flatMap(hosts.listHosts);
const listLabels = (card): readonly string[] => card.actions.map(({ label }) => label);

async function listStepKinds({ team }: Hosts): Promise<readonly string[]> {
  return [...new Set((await findNewestRun(team)).plan.stages.map(({ steps }) => steps[0].call.kind))];
}

describe('an urgent fix', () => {
  test.for(['approved', 'awaiting-approval'])('goes first while the month is %s', async (state) => {
    const hosts = await startHosts(MONTH);
    const { team } = hosts;
    await hosts.request('update-hosts prod --at "in 2h"');
    const month = await findNewestRun(team);
    if (state === 'approved') await hosts.approve(1);

    const card = await hosts.request('update-hosts prod --only openssh');
    expect(card.text).toMatch(/Restart ssh on all 3 hosts\. No host reboots\..*not named in --only/s);
    expect(listStaged(hosts)).toHaveLength(2);
    await hosts.approve(5);
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listImpacts('m1', 'apt-started')).toEqual(['apt-started openssh-server']);
    expect(hosts.listHosts('service-restarted ssh')).toEqual(ALL);
    expect(listStops(hosts)).toEqual([]);
    expect(card.text).toMatch(/none rebooted.*Restarted on all 3 hosts: ssh.*sudo.*\(not named in --only\)/s);
    expect((await hosts.request('status prod')).text).not.toMatch(/reboot/i);
    expect(team.store.findRun(month.id).state).toBe(state);

    if (state !== 'approved')
      await team.type('Ben', `approve ${month.id} --confirm-stop ${month.plan.instancesStopped} &`);
    await team.watch(60);
    expect(listStaged(hosts)).toEqual([month.id]);
    await team.watch(100);
    expect(team.store.findRun(month.id).state).toBe('succeeded');
    expect(hosts.listHosts('reboot-requested')).toEqual(ALL);
    expect(hosts.listStaging()).toEqual([]);
  });

  test('brings no reboot that is due for another cause, even if it is scheduled', async () => {
    const hosts = await startHosts(MONTH);
    hosts.requireReboot('m2');
    const card = await hosts.request('update-hosts prod --only sudo --at "in 10m"');
    await hosts.approve(20);
    expect(await hosts.readState()).toBe('succeeded');
    expect(listStops(hosts)).toEqual([]);
    expect(card.text).toContain('A reboot is still due on m2');
  });

  test('reboots for a kernel that it names by its source', async () => {
    const hosts = await startHosts(MONTH);
    await hosts.request('update-hosts prod m2 --only linux');
    await hosts.approve();
    expect(hosts.listImpacts('m2', 'apt-started')).toEqual([
      'apt-started linux-image-generic linux-image-6.8.0-83-generic',
    ]);
    expect(hosts.getPackages('m2').runningKernel).toBe('6.8.0-83-generic');
  });

  test('loses its files after a rejection, and the month loses its own when it is canceled', async () => {
    const hosts = await startHosts(MONTH);
    await hosts.request('update-hosts prod --at "in 5h"');
    const month = await findNewestRun(hosts.team);
    await hosts.approve(1);
    await hosts.request('update-hosts prod --only sudo');
    await hosts.team.type('Ben', `reject ${(await findNewestRun(hosts.team)).id}`);
    await hosts.team.watch(35);
    expect(listStaged(hosts)).toEqual([month.id]);
    await hosts.request(`abort ${month.id}`);
    await hosts.team.watch(2);
    expect(hosts.listStaging()).toEqual([]);
  });
});

describe('the names', () => {
  test.for([
    ['--only opensh,sudo', /No binary or source package named opensh is installed/],
    ['--except opensh', /No binary or source package named opensh is installed/],
    ['--only kernel', /The kernel's name is linux/],
    ['--only sudo,curl --except sudo', /--only and --except both name sudo/],
    ['--no-reboot --stop-local', /--stop-local has no effect with --no-reboot/],
    ['--only OpenSSH', /--only takes package names in lowercase/],
    ['--only ceph-common', /no updates of ceph-common to install on m1, m2 and m3\n/],
    ['--only curl', /no updates of curl that update-hosts can install.*curl \(on hold/s],
  ] as const)('%s plans nothing', async ([options, answer]) => {
    const hosts = await startHosts(MONTH);
    for (const name of ALL) hosts.getPackages(name).installed.curl.isHeld = true;
    hosts.requireReboot('m1');
    expect((await hosts.request(`update-hosts prod ${options}`)).text).toMatch(answer);
    expect(await hosts.readState()).toBeUndefined();
  });

  test('the advice after a refusal keeps the start time', async () => {
    const hosts = await startHosts(MONTH);
    const { text } = await hosts.request('update-hosts prod --only opensh --at "in 2h"');
    expect(text).toContain('update-hosts prod --dry-run --at "in 2h"');
  });

  test.for(['--only openssh --only sudo', '--only openssh, sudo'])('%s installs both', async (options) => {
    const hosts = await startHosts(MONTH);
    await hosts.request(`update-hosts prod ${options} m2`);
    await hosts.approve();
    expect(hosts.listImpacts('m2', 'apt-started')).toEqual(['apt-started openssh-server sudo']);
  });

  test('--except keeps back what needs the package, and may name one that has no update', async () => {
    const curl = { name: 'curl', version: '8.5.0-4', isSecurity: true, needs: 'libssl3t64' };
    const hosts = await startHosts([...MONTH.filter(({ name }) => name !== 'curl'), curl]);
    const card = await hosts.request('update-hosts prod --except linux,libssl3t64,ceph-common');
    const leftOut = /libssl3t64 \(named in --except\).*curl \(needs a package that is named in --except\)/s;
    expect(card.text).toMatch(leftOut);
    await hosts.approve();
    expect(hosts.listImpacts('m1', 'apt-started')).toEqual(['apt-started openssh-server sudo tzdata']);
    expect(card.text).toMatch(leftOut);
  });
});

describe('--no-reboot', () => {
  test('leaves healing on, names the old code, and has a button for the reboot', async () => {
    const hosts = await startHosts([...UPDATES.openssh, ...UPDATES.library], { changeWindow: OPEN_WINDOW });
    const settings = { config: { 'cluster.healing_threshold': '60' } };
    setConfig({ world: hosts.site.world, member: hosts.site.member('m1') }, JSON.stringify(settings));
    const card = await hosts.request('update-hosts prod --no-reboot');
    expect(card.text).toContain('No host reboots. Expect a reboot to be due on all 3 hosts afterward.');
    expect(card.text).not.toMatch(/healing/i);
    expect(await listStepKinds(hosts)).toEqual([
      'verify-updates',
      'record-instances',
      'install-updates',
      'restart-services',
      'check-login',
      'compare-instances',
      'tidy-updates',
    ]);
    await hosts.approve();
    expect(await hosts.readState()).toBe('succeeded');
    expect(listStops(hosts)).toEqual([]);
    expect(card.text).toMatch(
      /due on m1, m2 and m3, where systemd-networkd still runs old code.*--needed --at window/s,
    );
    expect(card.text).not.toContain('Nothing is pending');

    await hosts.team.press('Ada', card, 'Schedule reboot');
    expect(await listStepKinds(hosts)).toContain('healing-off');
    await hosts.approve(30);
    expect(hosts.listHosts('reboot-requested')).toEqual(ALL);
  });

  test('names the scheduled run that will reboot the hosts, and offers no other', async () => {
    const hosts = await startHosts(MONTH);
    await hosts.request('update-hosts prod --at "in 5h"');
    const month = await findNewestRun(hosts.team);
    await hosts.approve(1);
    const card = await hosts.request('update-hosts prod --only libssl3t64 --no-reboot');
    await hosts.approve();
    expect(card.text).toContain(`Run ${month.id} will do that at`);
    expect(listLabels(card).join()).not.toMatch(/reboot/);
  });

  test('also holds for a scheduled run with a kernel', async () => {
    const hosts = await startHosts(MONTH);
    const card = await hosts.request('update-hosts prod --no-reboot --at "in 10m"');
    await hosts.approve(25);
    expect(await hosts.readState()).toBe('succeeded');
    expect(listStops(hosts)).toEqual([]);
    expect(card.text).toContain('for kernel 6.8.0-83-generic, and systemd-networkd still runs old code');
    expect(listLabels(card)).toContain('Plan reboot');
  });

  test('gives no second host a kernel that could not boot', async () => {
    const hosts = await startHosts(UPDATES.kernel);
    hosts.site.member('m2').faults.nextApt = 'no-initrd';
    const card = await hosts.request('update-hosts prod --no-reboot');
    await hosts.approve(15);
    expect(await hosts.readState()).toBe('paused');
    expect(card.text).toContain('initrd');
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
  });
});

describe('restarts', () => {
  test.for([
    ['config', /configuration of sshd is invalid.*"sshd -t" passes, then press Retry/s],
    ['service', /did not stay up.*Service: ssh/s],
    ['login', /login was refused.*Repair the SSH login on m2/s],
  ] as const)('a fault of the %s pauses the run before the next host', async ([fault, advice]) => {
    const hosts = await startHosts(UPDATES.openssh);
    const disk = hosts.site.world.disk(hosts.site.member('m2'));
    disk.write(RESTART_FAULTS[fault], '');
    const card = await hosts.request('update-hosts prod --only openssh');
    await hosts.approve();
    expect(await hosts.readState()).toBe('paused');
    expect(card.text).toMatch(advice);
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);

    disk.remove(RESTART_FAULTS[fault]);
    await hosts.resume();
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listHosts('service-restarted ssh')).toEqual(ALL);
  });

  test('are left out on a host that reboots anyway', async () => {
    const hosts = await startHosts(UPDATES.openssh);
    offerPackages(hosts.site.member('m1'), UPDATES.library);
    offerPackages(hosts.site.member('m2'), UPDATES.kernel);
    const card = await hosts.request('update-hosts prod');
    expect(card.text).toContain('Restart ssh on m3. Only m1 and m2 may reboot.');
    await hosts.approve();
    expect(hosts.listHosts('service-restarted')).toEqual(['m3']);
    expect(hosts.listHosts('reboot-requested')).toEqual(['m1', 'm2']);
  });

  test('take the place of a reboot after an update that was installed by hand', async () => {
    const hosts = await startHosts([]);
    installByHand(hosts.site, 'm3', UPDATES.openssh);
    await hosts.team.watch(1);
    await hosts.request('update-hosts prod');
    await hosts.approve();
    expect(await hosts.readState()).toBe('succeeded');
    expect(hosts.listHosts('service-restarted')).toEqual(['m3']);
    expect(listStops(hosts)).toEqual([]);
  });
});

describe('old kernels', () => {
  const buildKernel = (abi: number): readonly PackageOffer[] => [
    {
      name: 'linux-image-generic',
      version: `6.8.0-${abi}`,
      isSecurity: true,
      needs: `linux-image-6.8.0-${abi}-generic`,
    },
    { name: `linux-image-6.8.0-${abi}-generic`, version: `6.8.0-${abi}`, isSecurity: true },
  ];

  async function installKernel(hosts: Hosts, abi: number) {
    offerPackages(hosts.site.member('m2'), buildKernel(abi));
    const card = await hosts.request('update-hosts prod m2');
    const plan = card.text;
    if ((await hosts.readState()) === 'awaiting-approval') await hosts.approve();
    return { plan, result: card.text };
  }

  test('go before a new one, so that a /boot for three kernels never fills', async () => {
    const hosts = await startHosts([]);
    hosts.getPackages('m2').bootBytes = 3.5 * KERNEL_BYTES;
    for (const abi of [80, 81]) expect((await installKernel(hosts, abi)).plan).not.toContain('Old kernels');
    const { plan, result } = await installKernel(hosts, 82);
    expect(plan).toContain('Old kernels are removed first: linux-image-6.8.0-79-generic.');
    expect(result).toContain('Old kernels removed from m2: linux-image-6.8.0-79-generic.');
    expect(await hosts.team.readReport(await findNewestRun(hosts.team))).toMatch(/Removed kernels.*6\.8\.0-79/);
    await installKernel(hosts, 83);
    const versions = hosts.getPackages('m2').kernels.map(({ version }) => version);
    expect(versions).toEqual([81, 82, 83].map((abi) => `6.8.0-${abi}-generic`));
  });

  test('leave the way back from a bad kernel open', async () => {
    const hosts = await startHosts([]);
    for (const abi of [80, 81]) await installKernel(hosts, abi);
    offerPackages(
      hosts.site.member('m2'),
      buildKernel(82).map((offer) => (offer.needs ? offer : { ...offer, harm: 'address' })),
    );
    const card = await hosts.request('update-hosts prod m2');
    await hosts.approve(20);
    expect(await hosts.readState()).toBe('paused');
    expect(card.text).toContain('6.8.0-81-generic');
    expect(hosts.listImpacts('m2', 'apt-purged')).toEqual(['apt-purged linux-image-6.8.0-79-generic']);
    expect(hosts.getPackages('m2').installed).toHaveProperty(['linux-image-6.8.0-81-generic']);
  });

  test('do not include the two that apt keeps, so a /boot for two refuses the request', async () => {
    const hosts = await startHosts([]);
    hosts.getPackages('m2').bootBytes = 2.5 * KERNEL_BYTES;
    await installKernel(hosts, 80);
    expect((await installKernel(hosts, 81)).plan).toContain('/boot on m2 has no room');
  });
});
