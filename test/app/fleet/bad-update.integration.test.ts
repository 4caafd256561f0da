/** Updates that do harm only after the reboot, on the simulator's model. The operator does only what the cards say. */
import { describe, expect, test } from 'vitest';
import { runData } from '../../../src/chat/views/run.ts';
import { offerPackages } from '../../../src/simulator/model/packages.ts';
import { powerOn, requestReboot } from '../../../src/simulator/model/reboot.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { countCardLines, getLineBudget } from '../../tools/gallery/budget.ts';
import { installByHand, startHosts } from './host-updates.ts';
import { findNewestRun } from './procedure-requests.ts';

const [OLD, NEW] = ['6.8.0-79-generic', '6.8.0-83-generic'];
const BAD_KERNEL = [UPDATES.kernel[0], { ...UPDATES.kernel[1], harm: 'containers' }] as const;
const BAD_LIBRARY = [{ ...UPDATES.library[0], harm: 'containers' }] as const;
const BUDGET = getLineBudget({ id: 'updates-paused', views: [], rendered: undefined });

type Hosts = Awaited<ReturnType<typeof startHosts>>;

const listLabels = (card): readonly string[] => card.actions.map(({ label }) => label);
const findCommands = (card): string => card.message.blocks.find(({ isVerbatim }) => isVerbatim).text;

/** Applies the printed lines to the model. */
async function paste({ site, team, getPackages }: Hosts, name: string, commands: string): Promise<void> {
  const [member, packages] = [site.member(name), getPackages(name)];
  for (const line of commands.split(' &&\n')) {
    const removed = /apt-get remove '~i~n(.*)'$/.exec(line)?.[1];
    if (removed !== undefined) {
      const image = Object.keys(packages.installed).find((each) => new RegExp(removed).test(each));
      const kernel = image.replace('linux-image-', '');
      for (const each of [image, 'linux-image-generic']) delete packages.installed[each];
      packages.kernels = packages.kernels.filter(({ version }) => version !== kernel);
      site.world.disk(member).remove(`boot/vmlinuz-${kernel}`);
    }
    for (const [, each, version] of line.includes('--allow-downgrades') ? line.matchAll(/(\S+)=(\S+)/g) : [])
      packages.installed[each] = { ...packages.installed[each], version, harm: undefined };
    for (const each of /apt-mark hold (.*)/.exec(line)?.[1].split(' ') ?? []) packages.installed[each].isHeld = true;
    if (line === 'sudo systemctl reboot') requestReboot(site.world, member);
  }
  await team.watch(1);
}

async function press({ team }: Hosts, card, label: string, minutes = 3) {
  const posted = await team.press('Ada', card, label);
  await team.watch(minutes);
  return posted[0];
}

async function runUntilPaused(offers, request = 'update-hosts prod', prepare?: (hosts: Hosts) => unknown) {
  const hosts = await startHosts(offers, { isMonitored: false });
  await prepare?.(hosts);
  const card = await hosts.request(request);
  await hosts.approve(5);
  return { hosts, card };
}

async function expectWorking({ site, request }: Hosts): Promise<void> {
  const instances = site.world.state.members.flatMap((member) => member.instances);
  expect(instances.filter(({ pid }) => pid === null)).toEqual([]);
  expect((await request('status prod')).summary).toMatch(/^prod: An update is held back .*otherwise healthy/);
}

test('a bad kernel is named, and going back stops the run before the next host', async () => {
  const { hosts, card } = await runUntilPaused([...BAD_KERNEL, ...UPDATES.withoutReboot]);
  expect(card.text).toMatch(new RegExp(`kernel of m2 from ${OLD} to ${NEW}\\.\\s+Now: To get m2's instances working`));
  expect(countCardLines(card.message)).toBeLessThanOrEqual(BUDGET);
  expect((await press(hosts, card, 'Details', 0)).text).toMatch(/If that does not help.*curl=8\.5\.0-2 sudo=/s);

  await paste(hosts, 'm2', findCommands(card));
  expect(hosts.getPackages('m2').runningKernel).toBe(OLD);
  await press(hosts, card, 'Retry step');
  expect(await hosts.readState()).toBe('paused');
  expect(listLabels(card)).toEqual(['Abort', 'Details']);
  expect(card.text).toMatch(/m2 +update reverted.*Now: Press Abort/s);
  expect(hosts.listHosts('apt-started')).toEqual(['m2']);

  await hosts.resume();
  expect(hosts.listHosts('apt-started')).toEqual(['m2']);
  await press(hosts, card, 'Abort');
  expect(card.text).not.toMatch(/updated and rebooted|updates were installed/);
  await expectWorking(hosts);
  const run = await findNewestRun(hosts.team);
  const report = await hosts.team.readReport(run);
  expect(report).toMatch(/\| m2 \| 3 \(2 reverted\) \|.*\| curl \|/s);
  expect(report).not.toMatch(/^\| linux-image/m);
  expect(runData(run).hosts[0].result.reverted).toEqual({
    kernel: NEW,
    packages: expect.arrayContaining([`linux-image-${NEW}`]),
  });
});

test('a bad package is downgraded and held, and no later run installs it', async () => {
  const { hosts, card } = await runUntilPaused(BAD_LIBRARY);
  expect(card.text).toMatch(/updated OpenSSL on m2\.\s+Now: To get m2's instances working/);
  expect(card.text).toContain('On m2, only while all other members are online');
  expect(countCardLines(card.message)).toBeLessThanOrEqual(BUDGET);
  expect((await hosts.request('status prod')).text).toMatch(/Now: .*commands in the details of run r\w+/);
  await paste(hosts, 'm2', findCommands(card));
  await press(hosts, card, 'Retry step');
  expect(listLabels(card)).toEqual(['Abort', 'Details']);
  expect(countCardLines(card.message)).toBeLessThanOrEqual(BUDGET);
  await press(hosts, card, 'Abort');
  expect(card.text).toContain('On m3 and m1');
  for (const name of ['m1', 'm3']) await paste(hosts, name, findCommands(card));
  await expectWorking(hosts);
  const { text } = await hosts.request('update-hosts prod');
  expect(text).toMatch(/no updates that update-hosts can install.*Keep the update that has failed on a host held/s);
  expect(hosts.listHosts('apt-started')).toEqual(['m2']);
});

test('if the kernel was not the cause, the next pause offers the packages', async () => {
  const { hosts, card } = await runUntilPaused([...UPDATES.kernel, ...BAD_LIBRARY]);
  await paste(hosts, 'm2', findCommands(card));
  await press(hosts, card, 'Retry step');
  expect(findCommands(card)).toMatch(/--no-remove libssl3t64=3\.0\.13-1 &&\n/);
  expect(countCardLines(card.message)).toBeLessThanOrEqual(BUDGET);
  await paste(hosts, 'm2', findCommands(card));
  await press(hosts, card, 'Retry step');
  await press(hosts, card, 'Abort');
  await expectWorking(hosts);
  expect((await hosts.request('update-hosts prod m3')).text).toContain('m3 would get libssl3t64');
});

describe('a reboot stops after the first host', () => {
  const installKernel = (offers) => async (hosts: Hosts) => {
    for (const name of hosts.site.names) installByHand(hosts.site, name, offers);
    await hosts.team.watch(1);
  };

  test('if that was pinned to its old kernel', async () => {
    const { hosts, card } = await runUntilPaused([], 'reboot prod', installKernel(BAD_KERNEL));
    expect(card.text).toContain(`kernel of m2 from ${OLD} to ${NEW}`);
    hosts.getPackages('m2').defaultKernel = OLD;
    await paste(hosts, 'm2', 'sudo systemctl reboot');
    await press(hosts, card, 'Retry step');
    expect(listLabels(card)).toEqual(['Abort', 'Details']);
    expect(hosts.listHosts('reboot-requested')).toEqual(['m2']);
  });

  test('if that came back only with its old kernel', async () => {
    const { hosts, card } = await runUntilPaused([], 'reboot prod', (each) => {
      each.site.member('m2').faults.failsToBoot = true;
      return installKernel(UPDATES.kernel)(each);
    });
    await hosts.team.watch(20);
    expect(card.text).toMatch(/was to change the kernel of m2.*Now: Check m2's console.*Advanced options/s);
    expect(countCardLines(card.message)).toBeLessThanOrEqual(BUDGET);
    hosts.getPackages('m2').defaultKernel = OLD;
    powerOn(hosts.site.world, hosts.site.member('m2'));
    await press(hosts, card, 'Retry step');
    expect(card.text).toContain(`m2 was taken off kernel ${NEW}`);
    expect(hosts.listHosts('reboot-requested')).toEqual(['m2']);
  });
});

test('a run does not succeed if its last host has gone back', async () => {
  const { hosts, card } = await runUntilPaused(BAD_LIBRARY, 'update-hosts prod m2');
  await paste(hosts, 'm2', findCommands(card));
  await press(hosts, card, 'Retry step');
  expect(listLabels(card)).toEqual(['Abort', 'Details']);
});

test('an abort keeps the commands in Details', async () => {
  const { hosts, card } = await runUntilPaused(BAD_KERNEL);
  const commands = findCommands(card);
  await press(hosts, card, 'Abort', 1);
  expect(findCommands(await press(hosts, card, 'Details', 0))).toBe(commands);
});

test('an abort and its report name the instances that had no address at the last comparison', async () => {
  const { hosts, card } = await runUntilPaused([{ ...UPDATES.library[0], harm: 'address' }]);
  await hosts.team.watch(6);
  await press(hosts, card, 'Abort', 1);
  const loss = /At the last comparison on m2: \S+ had \S+ .*now has no IPv4 address/s;
  expect(card.text).toMatch(loss);
  const [summary, open] = (await hosts.team.readReport(await findNewestRun(hosts.team))).split('## Still open');
  expect(summary).toMatch(/On m2, (\d) of \1 instances have lost their IPv4 address\. The downtime does not include/);
  expect(open).toMatch(loss);
});

test('the card advises no reboot while another member is down', async () => {
  const { card } = await runUntilPaused(BAD_KERNEL, 'update-hosts prod', (hosts) =>
    hosts.afterStep('restore', 'm2', () => void (hosts.site.member('m3').power = 'lost')),
  );
  expect(card.text).toContain(`from ${OLD} to ${NEW}`);
  expect(card.text).not.toContain('systemctl reboot');
});

test('a finished host may get a newer version', async () => {
  const { hosts } = await runUntilPaused(UPDATES.withoutReboot, 'update-hosts prod', (each) =>
    each.afterStep('install-updates', 'm2', () => void (each.getPackages('m2').installed.curl.version = '8.5.0-10')),
  );
  expect(await hosts.readState()).toBe('succeeded');
});

test('a host that comes back on its old kernel is named in the result and the report', async () => {
  const { hosts, card } = await runUntilPaused([], 'update-hosts prod', (each) => {
    for (const name of each.site.names) offerPackages(each.site.member(name), UPDATES.kernel);
    each.getPackages('m2').defaultKernel = OLD;
  });
  await hosts.team.watch(5);
  const run = await findNewestRun(hosts.team);
  const sentence = `m2 runs kernel ${OLD}, although ${NEW} was installed`;
  expect(run.state).toBe('succeeded');
  expect(card.text).toContain(sentence);
  expect(card.text).not.toContain('Nothing is pending');
  expect((await hosts.team.readReport(run)).split('## Still open')[1]).toContain(sentence);
  expect(runData(run).hosts.map(({ result }) => result.unusedKernel)).toEqual([
    { running: OLD, installed: NEW },
    null,
    null,
  ]);
  expect((await hosts.request('reboot prod --needed')).text).toContain('No reboot is needed');
});

test('during the pause, the member is left evacuated once, and nothing offers a restore by hand', async () => {
  const { hosts } = await runUntilPaused(BAD_KERNEL);
  for (const command of ['status prod', 'explain prod']) {
    const answer = await hosts.request(command);
    expect(answer.text).toContain('left evacuated by run');
    expect(answer.text).not.toMatch(/^\W*m2 is evacuated|for maintenance|cluster restore/m);
  }
});

test.each([
  ['a kernel', UPDATES.kernel, 'reboot'],
  ['a library', UPDATES.library, 'reboot'],
  ['packages that need no reboot', UPDATES.withoutReboot, 'install-updates'],
])('instances that lose their network after %s get the way back', async (_, offers, step) => {
  const { hosts, card } = await runUntilPaused(offers, 'update-hosts prod', (each) =>
    each.afterStep(step, 'm2', () => void (each.site.member('m2').faults.instancesLack = 'address')),
  );
  await hosts.team.watch(3);
  expect(countCardLines(card.message)).toBeLessThanOrEqual(BUDGET);
  expect(card.text).toMatch(/Now: To get m2's instances working/);
  await paste(hosts, 'm2', findCommands(card));
  delete hosts.site.member('m2').faults.instancesLack;
  await press(hosts, card, 'Retry step');
  expect([listLabels(card), hosts.listHosts('apt-started')]).toEqual([['Abort', 'Details'], ['m2']]);
});
