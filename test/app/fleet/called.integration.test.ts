/** With default settings, an outage and a paused run each call somebody. */
import { describe, expect, test } from 'vitest';
import { addCluster } from '../../../src/cli/init/config-edits.ts';
import { createYaml } from '../../../src/config/yaml-edit.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { POWER_KEY } from '../../../src/simulator/model/evacuation.ts';
import type { Instance } from '../../../src/simulator/model/types.ts';
import type { ScenarioActions } from '../../../src/simulator/scenario-actions.ts';
import { goodYaml, requireConfig } from '../../config/support.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { listCalls, ON_CALL, saying, startTeam } from './team.ts';

const ADA = 'slack:U1';
const CLEO = 'slack:U01CLEO';

const INIT_ENTRY = addCluster({
  name: 'prod',
  members: ['m1', 'm2', 'm3'].map((name) => ({
    name,
    route: { destination: { host: name, jumps: [] }, hostName: name, port: 22, proxy: null, hasKeyAlias: false },
  })),
  client: 'node-ssh',
  access: 'restricted',
  user: 'lockstep-member',
  key: '/home/op/.ssh/lockstep',
  knownHosts: '/home/op/.ssh/known_hosts',
  sshConfig: null,
});
const INIT_FILE = createYaml('init', [INIT_ENTRY]).text;
const MINIMAL_FILE = `${goodYaml().split('\n').slice(0, 9).join('\n')}\n`;

/** Returns the settings of the file plus a channel and roles. The team's own IDs are shorter than Slack's. */
function configure(file: string): Partial<ClusterConfig> {
  const roles = `{operators: [slack:U01ADA, ${CLEO}], approvers: [slack:U01BEN]}`;
  const [cluster] = requireConfig({
    yaml: `${file}    channels: {slack: C0123456789}\n    roles: ${roles}\n`,
  }).clusters;
  const { name, notify, watchEveryMs, roles: parsed } = cluster;
  const shorten = (list: readonly string[]) => list.map((one) => one.replace('U01ADA', 'U1').replace('U01BEN', 'U2'));
  const shortened = { ...parsed, operators: shorten(parsed.operators), approvers: shorten(parsed.approvers) };
  return { name, notify, watchEveryMs, roles: shortened };
}

/** Reboots a host that does not come back, and returns the message about the pause. */
async function pauseReboot(team) {
  team.sites.prod.member('m2').faults.failsToBoot = true;
  await team.type('Ada', 'reboot prod m2');
  await team.type('Ben', 'approve --confirm-stop 2');
  await team.wait(5);
  expect(await team.store.findActiveRun('prod')).toMatchObject({ state: 'paused' });
  return team.messages.findLast(({ thread, summary }) => thread !== null && summary.includes('paused'));
}

const listEvents = (team, name: string) => team.events.filter(({ event }) => event === name);

describe.for([
  ['the file that init writes', INIT_FILE],
  ['the minimal file', MINIMAL_FILE],
])('with %s, a channel and roles', ([, file]) => {
  test('a lost quorum mentions the operators, and its reminders reach the webhook too', async () => {
    const team = await startTeam(configure(file));
    team.sites.prod.cutPower(['m2', 'm3']);
    expect(listCalls(await team.watch(3))).toMatchObject([{ mentions: [ADA, CLEO] }]);
    expect(listEvents(team, 'incident.opened')).toMatchObject([{ severity: 'critical' }]);

    const reminder = /^prod: the critical incident has not been acknowledged/;
    expect(listCalls(await team.watch(80))).toMatchObject(Array(2).fill({ mentions: [ADA, CLEO] }));
    const [{ id }] = await team.listIncidents();
    expect(listEvents(team, 'incident.updated')).toMatchObject(
      Array(2).fill(saying(reminder, { incident: id, severity: 'critical' })),
    );
  });

  test('a paused run mentions the operators at once', async () => {
    expect(await pauseReboot(await startTeam(configure(file)))).toMatchObject({ mentions: [ADA, CLEO] });
  });
});

test.for(['mute prod 6h', 'off prod'])('"watch %s" covers neither a pause nor its reminders', async (setting) => {
  const team = await startTeam('prod');
  await team.type('Ada', `watch ${setting}`);
  expect(await pauseReboot(team)).toMatchObject({ mentions: [ADA, ON_CALL] });
  const reminder = saying(/has been paused for/, { mentions: [ADA, ON_CALL] });
  expect(listCalls(await team.watch(80))).toMatchObject([reminder, reminder]);
  expect(listEvents(team, 'run.paused')).toHaveLength(3);
});

test('a shared outage has one reminder in the channel, and one for each incident at the webhook', async () => {
  const team = await startTeam('ci', 'prod');
  team.setLink('down');
  await team.watch(5);
  expect(listCalls(await team.watch(80))).toHaveLength(2);
  const clusters = listEvents(team, 'incident.updated').map(({ cluster }) => cluster);
  expect(clusters.toSorted()).toEqual(['ci', 'ci', 'prod', 'prod']);
});

describe('an incident with one stopped daemon', () => {
  /** LXD still records the instance as running, so it was not stopped on purpose. */
  function endProcess(instance: Instance): void {
    Object.assign(instance, { pid: null, config: { [POWER_KEY]: 'RUNNING' } });
  }

  function stopSnap(site: ScenarioActions): void {
    site.snapStop(['m3']);
    for (const instance of site.member('m3').instances) endProcess(instance);
  }

  async function crash() {
    const team = await startTeam('prod');
    const site = team.sites.prod;
    injectFault(site, site.member('m3'), 'crash');
    await team.watch(3);
    expect(await team.listIncidents()).toMatchObject([{ severity: 'minor' }]);
    return { team, site, member: site.member('m3') };
  }

  test('is major if its instances are down, and the webhook names them', async () => {
    const team = await startTeam('prod');
    stopSnap(team.sites.prod);
    await team.watch(20);
    expect(team.events.filter(({ event }) => event.startsWith('incident.'))).toMatchObject([
      saying(/db3 and web3 are down/, { event: 'incident.opened', severity: 'major' }),
      saying(/not been acknowledged.*db3 and web3 are down/, { event: 'incident.updated', severity: 'major' }),
    ]);
  });

  test('becomes major when an instance stops later', async () => {
    const { team, member } = await crash();
    endProcess(member.instances[0]);
    expect(listCalls(await team.watch(3))).toHaveLength(1);
    expect(listEvents(team, 'incident.updated')).toMatchObject([saying(/\w+3 is down/, { severity: 'major' })]);
  });

  test('becomes major when an instance of another member goes down, which is no alert', async () => {
    const { team, site } = await crash();
    endProcess(site.member('m1').instances[0]);
    expect(listCalls(await team.watch(10))).toMatchObject([saying(/\w+1 is down\. Incident \w+ is now major/)]);
    expect(listEvents(team, 'incident.updated')).toMatchObject([saying(/\w+1 is down/, { severity: 'major' })]);
  });

  test('keeps the severity that a user has chosen while the instances were down', async () => {
    const team = await startTeam('prod');
    stopSnap(team.sites.prod);
    await team.watch(3);
    await team.type('Ada', 'incident severity minor');
    expect(listCalls(await team.watch(30))).toEqual([]);
    expect(await team.listIncidents()).toMatchObject([{ severity: 'minor' }]);
  });

  test('stays minor if its instances keep running', async () => {
    const { team, site, member } = await crash();
    repairHost(site, member);
    expect(listCalls(await team.watch(10))).toEqual([]);
    expect(await team.listIncidents()).toMatchObject([{ severity: 'minor', state: 'resolved' }]);
  });
});

test('doctor in chat checks the alerts of each cluster', async () => {
  const team = await startTeam('prod');
  await team.type('Ada', 'watch off prod');
  expect((await team.type('Ada', 'doctor'))[0]).toMatchObject(saying(/alerts \(prod\): Monitoring was turned off/));
});
