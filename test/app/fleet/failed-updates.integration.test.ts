/** A kernel or a package with which one host has failed reaches no other host. */
import { describe, expect, test } from 'vitest';
import { getPackages, offerPackages } from '../../../src/simulator/model/packages.ts';
import { cutPower, powerOn } from '../../../src/simulator/model/reboot.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { addBadUpdate, listBadPackages, selectOldKernel } from '../../simulator/bad-updates.ts';
import { setInstanceState } from '../../simulator/model-services.ts';
import { installSiteCheck } from '../../simulator/model-site-checks.ts';
import { startHosts } from './host-updates.ts';
import { approve, findNewestRun } from './procedure-requests.ts';
import { startTeam } from './team.ts';

const [OLD, NEW] = ['6.8.0-79-generic', '6.8.0-83-generic'];
const BAD_KERNEL = { carrier: 'kernel', harm: 'containers' } as const;
const ACCEPT = `watch accept prod update-failed:${NEW} --reason <reason>`;
const CORRECTED = [
  { name: 'linux-image-generic', version: '6.8.0-84', isSecurity: true, needs: 'linux-image-6.8.0-84-generic' },
  { name: 'linux-image-6.8.0-84-generic', version: '6.8.0-84', isSecurity: true },
];

async function rebootByHand({ team, site }, name: string): Promise<void> {
  cutPower(site.world, site.member(name));
  powerOn(site.world, site.member(name));
  await team.watch(1);
}

async function purgeKernel(hosts, name: string): Promise<void> {
  const packages = hosts.getPackages(name);
  packages.kernels.pop();
  delete packages.installed[`linux-image-${NEW}`];
  packages.installed['linux-image-generic'].version = '6.8.0-79';
  await rebootByHand(hosts, name);
}

/** Without monitoring, only the run's own probes and those of the commands can keep the record. */
async function pauseOnM2(offers, prepare = (_hosts): void => undefined) {
  const hosts = await startHosts(offers, { isMonitored: false });
  prepare(hosts);
  const card = await hosts.request('update-hosts prod');
  /** Waits until the run has paused or ended. */
  const follow = async (): Promise<void> => {
    do await hosts.team.wait(20);
    while (['approved', 'running'].includes(await hosts.readState()));
  };
  const approveRun = (): Promise<void> => approve(hosts.team).then(follow);
  const resume = async (choice = 'retry'): Promise<void> => {
    await hosts.team.type(
      choice === 'done' ? 'Ben' : 'Ada',
      `resume ${(await findNewestRun(hosts.team)).id} ${choice} &`,
    );
    await follow();
  };
  await approveRun();
  expect(await hosts.readState()).toBe('paused');
  const ask = async (line: string): Promise<string> => (await hosts.request(line)).text;
  const abort = async (): Promise<void> => {
    await hosts.team.type('Ada', `abort ${(await findNewestRun(hosts.team)).id}`);
    await hosts.team.watch(1);
    expect(await hosts.readState()).toBe('aborted');
  };
  /** Types the command that the text offers. */
  const accept = async (text: string, until = ''): Promise<string> =>
    ask(`${/watch accept \S+ \S+/.exec(text)[0]} ${until} --reason "it was the switch"`);
  return { ...hosts, approve: approveRun, resume, card, ask, abort, accept };
}

const failCheck = ({ site }, behavior = { exitCode: 1 }): void =>
  installSiteCheck(site.world, site.member('m2'), 'after-start', behavior);
const failCheckOnce = (hosts): void => failCheck(hosts, { failsOnce: true });

describe('a kernel that has failed in a run', () => {
  test('is not installed on the next host after it was purged, not even after an abort and a restart', async () => {
    const hosts = await pauseOnM2(listBadPackages(BAD_KERNEL));
    await purgeKernel(hosts, 'm2');
    await hosts.resume();
    expect(await hosts.readState()).toBe('paused');
    expect(await hosts.ask('status prod')).toContain(ACCEPT);

    await hosts.abort();
    hosts.team.restart();
    expect(await hosts.ask('update-hosts prod')).toMatch(/Cannot update.*m3 and m1 would get kernel.*watch accept/s);
    expect(await hosts.ask('status prod')).toMatch(/held back after a failure on m2.*otherwise healthy/);
    expect(await hosts.ask('explain prod')).toContain(ACCEPT);
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);

    for (const name of hosts.site.names) offerPackages(hosts.site.member(name), CORRECTED);
    await hosts.request('update-hosts prod');
    await hosts.approve();
    expect(await hosts.readState()).toBe('succeeded');
    expect(await hosts.ask('status prod')).not.toContain('held back');
  });

  test('is remembered if the host does not come back, and is then booted into the old one', async () => {
    const hosts = await pauseOnM2(UPDATES.kernel, ({ site }) => (site.member('m2').faults.failsToBoot = true));
    selectOldKernel(hosts.site.member('m2'));
    powerOn(hosts.site.world, hosts.site.member('m2'));
    await hosts.team.watch(1);
    await hosts.resume();
    await hosts.abort();
    expect(await hosts.ask('update-hosts prod m3')).toContain('m3 would get kernel');
    expect(await hosts.ask('explain prod')).toContain('did not come back');
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
  });

  test('leads to the other updates only once its host is restored', async () => {
    const offers = [...UPDATES.kernel, ...UPDATES.openssh];
    const hosts = await pauseOnM2(offers, ({ site }) => (site.member('m2').faults.failsToBoot = true));
    await hosts.abort();
    selectOldKernel(hosts.site.member('m2'));
    powerOn(hosts.site.world, hosts.site.member('m2'));
    await hosts.team.watch(1);
    const refusal = await hosts.ask('update-hosts prod');
    expect(refusal).toMatch(/would get kernel.*restore prod m2/s);
    expect(refusal).not.toContain('--except');

    await hosts.request('restore prod m2');
    await hosts.approve();
    expect(await hosts.ask('update-hosts prod')).toContain('update-hosts prod --except linux');
  });

  test('has worked once the failed step passes on it', async () => {
    const hosts = await pauseOnM2(UPDATES.kernel, failCheckOnce);
    expect(await hosts.ask('status prod')).toContain(`m2 has failed with kernel ${NEW}`);
    await hosts.resume();
    expect(await hosts.readState()).toBe('succeeded');
    expect(await hosts.ask('status prod')).not.toContain('failed');
  });

  test('has worked once a later run passes on it', async () => {
    const hosts = await pauseOnM2(UPDATES.kernel, failCheckOnce);
    await hosts.abort();
    expect(await hosts.ask('update-hosts prod')).toContain(ACCEPT);
    await hosts.request('reboot prod m2');
    await hosts.approve();
    expect(await hosts.ask('update-hosts prod --dry-run')).toMatch(/dry run/);
  });

  test('is held back after Mark as done, and for as long as nobody has accepted it', async () => {
    const hosts = await pauseOnM2(UPDATES.kernel, failCheck);
    await hosts.resume('done');
    expect(await hosts.readState()).toBe('paused');
    expect(hosts.card.text).toContain(`m3 would get kernel ${NEW}`);
    const status = await hosts.ask('status prod');
    expect(await hosts.accept(status, '5min')).toContain('Other hosts can now install');
    await hosts.team.watch(6);
    await hosts.resume();
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);

    await hosts.accept(status);
    await hosts.resume();
    expect(hosts.listHosts('reboot-requested')).toEqual(['m1', 'm2', 'm3']);
    expect(await hosts.ask('status prod')).not.toContain('update-failed');
  });

  test('is held back again if another host fails with it after the acceptance', async () => {
    const hosts = await pauseOnM2(listBadPackages(BAD_KERNEL));
    await purgeKernel(hosts, 'm2');
    await hosts.resume();
    await hosts.abort();
    await hosts.accept(await hosts.ask('status prod'));
    await hosts.request('update-hosts prod m3');
    await hosts.approve();
    await purgeKernel(hosts, 'm3');
    await hosts.resume();
    await hosts.abort();
    expect(await hosts.ask('update-hosts prod m1')).toMatch(/m1 would get kernel .*failed on m3 of prod/);
    expect(await hosts.ask('status prod')).not.toContain('accepted');
  });

  test('is not blamed if the host came back on its old kernel', async () => {
    const hosts = await pauseOnM2(UPDATES.kernel, (each) => {
      selectOldKernel(each.site.member('m2'));
      failCheck(each);
    });
    expect(await hosts.ask('status prod')).not.toContain('has failed with kernel');
  });
});

describe('packages with which a host has failed on its old kernel', () => {
  test('are not installed on another host after a downgrade, until they are accepted', async () => {
    const hosts = await pauseOnM2(listBadPackages({ carrier: 'library', harm: 'containers' }));
    hosts.getPackages('m2').installed.libssl3t64 = { version: '3.0.13-1', service: 'ssh' };
    await rebootByHand(hosts, 'm2');
    await hosts.resume();
    await hosts.abort();
    const refusal = await hosts.ask('update-hosts prod m3');
    expect(refusal).toMatch(/Cannot update.*m3 would get libssl3t64/s);
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
    await hosts.accept(refusal);
    expect(await hosts.ask('update-hosts prod m3 --dry-run')).toMatch(/dry run/);
  });

  test.for(['library', 'withoutReboot'])(
    'are held back after an abort if only the comparison fails: %s',
    async (name) => {
      const hosts = await pauseOnM2(UPDATES[name], ({ site, afterStep }) =>
        afterStep('install-updates', 'm2', () => {
          if (name === 'withoutReboot') site.member('m2').faults.instancesLack = 'connectivity';
          else afterStep('reboot', 'm2', () => (site.member('m2').faults.instancesLack = 'connectivity'));
        }),
      );
      await hosts.abort();
      expect(await hosts.ask('update-hosts prod m3')).toMatch(/m3 would get .*watch accept/s);
      expect(await hosts.ask('status prod')).toContain('step compare-instances');
    },
  );

  test('are held back if the hosts have no kernel in /boot', async () => {
    const hosts = await pauseOnM2(listBadPackages({ carrier: 'library', harm: 'address' }), (each) => {
      for (const name of each.site.names) each.getPackages(name).hasEmptyBoot = true;
    });
    expect(await hosts.ask('status prod')).toContain('m2 has failed with libssl3t64');
    await hosts.abort();
    expect(await hosts.ask('update-hosts prod')).toMatch(/Cannot update.*m3 and m1 would get libssl3t64/s);
    expect(await hosts.ask('status prod')).toContain('m2 has failed with libssl3t64');
  });

  test.for([undefined, true])('have worked once the failed step passes, with an empty /boot: %s', async (isEmpty) => {
    const hosts = await pauseOnM2(UPDATES.library, (each) => {
      for (const name of each.site.names) each.getPackages(name).hasEmptyBoot = isEmpty;
      failCheckOnce(each);
    });
    await hosts.resume();
    expect(await hosts.readState()).toBe('succeeded');
  });
});

describe.for(['kernel', 'library'])('a %s has not worked if the steps pass', (carrier) => {
  const stopInstances = ({ site }): void => {
    for (const { name } of site.member('m2').instances) setInstanceState(site, name, 'stopped');
  };

  test('without an instance to compare', async () => {
    const hosts = await pauseOnM2(UPDATES[carrier], (each) => {
      stopInstances(each);
      failCheckOnce(each);
    });
    await hosts.resume();
    expect(await hosts.readState()).toBe('paused');
    expect(hosts.card.text).toContain('m3 would get');
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
  });

  test('because users have stopped all but one of the instances that lack their ports', async () => {
    const hosts = await pauseOnM2(listBadPackages({ carrier, harm: 'ports' }));
    for (const { name } of hosts.site.member('m2').instances.slice(1)) setInstanceState(hosts.site, name, 'stopped');
    await hosts.resume();
    expect(hosts.card.text).toContain('m3 would get');
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
  });

  test('on a host that was already evacuated', async () => {
    const hosts = await pauseOnM2(listBadPackages({ carrier, harm: 'connectivity' }));
    const succeed = async (line: string): Promise<void> => {
      await hosts.request(line);
      await hosts.approve();
      expect(await hosts.readState()).toBe('succeeded');
    };
    await hosts.abort();
    await succeed('evacuate prod m2 --stop-instances');
    if (carrier === 'kernel') {
      selectOldKernel(hosts.site.member('m2'));
      await rebootByHand(hosts, 'm2');
      delete hosts.getPackages('m2').defaultKernel;
      await succeed('reboot prod m2');
      expect(hosts.getPackages('m2').runningKernel).toBe(NEW);
    } else {
      await hosts.accept(await hosts.ask('update-hosts prod m3'), '1h');
      await succeed('evacuate prod m3 --stop-instances');
      await succeed('update-hosts prod m3');
      await hosts.team.watch(61);
    }
    expect(await hosts.ask('update-hosts prod m1')).toContain('m1 would get');
  });
});

test('after an abort before the restore, status advises the restore and then a check of the instances', async () => {
  const hosts = await startHosts(UPDATES.library, { isMonitored: false });
  for (const name of hosts.site.names) hosts.requireReboot(name);
  await hosts.request('update-hosts prod');
  await approve(hosts.team);
  while (hosts.listHosts('reboot-requested').length === 0) await hosts.team.wait(1);
  await hosts.request(`abort ${(await findNewestRun(hosts.team)).id}`);
  await hosts.team.watch(3);
  expect((await hosts.request('status prod')).text).toContain('Now: Restore m2');
  await hosts.request('restore prod m2');
  await hosts.approve(3);
  expect((await hosts.request('status prod')).text).toContain('Now: Check the instances on m2');
});

describe('a kernel that all hosts have installed, and that m2 boots outside a run', () => {
  async function bootM2(harm) {
    const hosts = await startHosts([]);
    for (const name of hosts.site.names)
      addBadUpdate(hosts.site.world, hosts.site.member(name), { carrier: 'kernel', harm, isInstalled: true });
    await hosts.team.watch(1);
    await rebootByHand(hosts, 'm2');
    await hosts.team.watch(1);
    return { ...hosts, ask: async (line: string): Promise<string> => (await hosts.request(line)).text };
  }

  test.for(['containers', 'pool', 'network'])(
    'is held back if it breaks the %s, also after going back',
    async (harm) => {
      const hosts = await bootM2(harm);
      expect(await hosts.ask('explain prod')).toMatch(new RegExp(`m2 has failed with kernel ${NEW}.*${OLD}`, 's'));
      selectOldKernel(hosts.site.member('m2'));
      await rebootByHand(hosts, 'm2');
      expect(await hosts.ask('status prod')).not.toContain('reboot prod');
      for (const line of ['reboot prod --needed', 'reboot prod m3', 'ok-to-stop prod m3'])
        expect(await hosts.ask(line)).toContain(ACCEPT);
      expect(await hosts.ask('update-hosts prod')).toContain(ACCEPT);
      expect(await hosts.readState()).toBeUndefined();

      for (const name of hosts.site.names) offerPackages(hosts.site.member(name), CORRECTED);
      expect(await hosts.ask('update-hosts prod --dry-run')).toMatch(/dry run/);
    },
  );

  test('has worked once the fault ends on it', async () => {
    const hosts = await bootM2('containers');
    delete hosts.getPackages('m2').installed[`linux-image-${NEW}`].harm;
    await rebootByHand(hosts, 'm2');
    expect(await hosts.ask('status prod')).toContain('reboot prod --needed');
  });

  test('is not held back by a stop on purpose, one lost instance, or a fault on a host with the old kernel', async () => {
    const hosts = await bootM2(undefined);
    const { site } = hosts;
    const [first, second] = site.member('m2').instances;
    setInstanceState(site, first.name, 'killed');
    for (const { name } of site.member('m3').instances) setInstanceState(site, name, 'killed');
    await hosts.team.watch(2);
    expect(await hosts.ask('explain prod')).toMatch(/^(?!.*has failed with).*down on/s);
    for (const { name } of [first, second]) setInstanceState(site, name, 'stopped');
    await hosts.team.watch(2);
    expect(await hosts.ask('explain prod')).not.toContain('has failed with');
  });

  test('cancels an update that was scheduled before', async () => {
    const hosts = await startHosts(listBadPackages(BAD_KERNEL));
    const card = await hosts.request('update-hosts prod m3 --at "in 10m"');
    await hosts.approve(1);
    addBadUpdate(hosts.site.world, hosts.site.member('m2'), { ...BAD_KERNEL, isInstalled: true });
    await rebootByHand(hosts, 'm2');
    await hosts.team.watch(1);
    await purgeKernel(hosts, 'm2');
    await hosts.team.watch(10);
    expect(hosts.listHosts('apt-started')).toEqual(['m2']);
    expect(card.text).toContain(ACCEPT);
  });
});

test('a kernel that has failed on staging is held back on prod, until it is accepted there', async () => {
  const team = await startTeam('staging', { name: 'prod', upgradeAfter: 'staging' });
  const { staging, prod } = team.sites;
  const ask = async (line: string): Promise<string> => (await team.type('Ada', line)).at(-1).text;
  addBadUpdate(staging.world, staging.member('m2'), { ...BAD_KERNEL, isInstalled: true });
  addBadUpdate(prod.world, prod.member('m2'), BAD_KERNEL);
  addBadUpdate(prod.world, prod.member('m3'), { ...BAD_KERNEL, isInstalled: true });
  await rebootByHand({ team, site: staging }, 'm2');
  await team.watch(1);
  await purgeKernel({ team, site: staging, getPackages: (name) => getPackages(staging.member(name)) }, 'm2');

  const way = `watch accept staging update-failed:${NEW}`;
  for (const line of ['update-hosts prod m2', 'reboot prod m3 --at "in 1h"', 'explain prod'])
    expect(await ask(line)).toContain(way);
  await ask(`${way} --reason "only staging has that NIC"`);
  await ask('reboot prod m3');
  await approve(team);
  await team.watch(1);
  expect((await findNewestRun(team)).startedAt).not.toBeNull();
});
