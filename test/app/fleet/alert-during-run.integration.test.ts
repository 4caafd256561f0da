/** An alert during a run leads with the repair that the run needs, and says what the run has to do with it. */
import { expect, test } from 'vitest';
import { injectFault } from '../../tools/explorer/hosts.ts';
import { listTopLevel, startTeam } from './team.ts';

const lastRun = async (team) => (await team.store.listRuns({}))[0];
const findIncidentCard = (team) => listTopLevel(team.messages).find(({ text }) => /Incident i\d+ · /.test(text));
const readNow = ({ text }) => /Now: (.*)/.exec(text)[1];

/** Returns once m3 has been evacuated and told to reboot. web3 is on shared storage, and has moved to m1. */
async function startReboot({ size = 3, returns = true } = {}) {
  const team = await startTeam({ name: 'prod', size });
  const { prod } = team.sites;
  prod.member('m3').instances[0].devices = { root: { type: 'disk', path: '/', pool: 'remote' } };
  prod.sql(`INSERT INTO storage_pools (id, name, driver, state) VALUES (2, 'remote', 'ceph', 1);
    INSERT INTO storage_pools_nodes (storage_pool_id, node_id, state) SELECT 2, id, 1 FROM nodes`);
  prod.member('m3').faults.failsToBoot = !returns;
  await team.type('Ada', 'restart prod m2');
  await team.type('Ben', 'approve');
  await team.watch(3);
  await team.type('Ada', 'reboot prod m3 --at "in 5m"');
  await team.type('Ben', 'approve --confirm-stop 2');
  await team.watch(4);
  const isSent = ({ id, state }) => id.endsWith('-reboot') && state !== 'pending';
  for (let waited = 0; waited < 180 && !(await lastRun(team)).steps.some(isSent); waited += 1) await team.wait(1);
  return team;
}

async function readAdvice(team): Promise<readonly string[]> {
  const [status] = listTopLevel(await team.type('Ada', 'status prod'));
  const [explanation] = listTopLevel(await team.type('Ada', 'explain prod'));
  return [findIncidentCard(team), status, explanation].map(readNow);
}

test('a host that dies pauses the run, and the alert names that run and what it had moved there', async () => {
  const team = await startReboot();
  team.sites.prod.cutPower(['m1']);
  await team.watch(4);

  const { id, state } = await lastRun(team);
  const { text } = findIncidentCard(team);
  expect(state).toBe('paused');
  expect(await readAdvice(team)).toEqual(Array(3).fill(expect.stringMatching(/^Check the power and network of m1/)));
  expect(text).toContain(
    `during the reboot of m3 (run ${id}, by Ada), which is now paused. That run had moved web3 to m1.`,
  );
  expect(text).toContain(`Then resume run ${id}.`);
  expect(text).not.toContain('LXD restart');

  await team.type('Ada', 'abort');
  await team.watch(1);
  const aborted = team.messages.find(({ summary }) => summary === 'prod: reboot of m3 aborted');
  expect(aborted.text).toMatch(/Left stopped: db3\..* Moved, and not back yet: web3 to m1\./);
});

test('a host that dies while the run waits for another is to be brought back at once', async () => {
  const team = await startReboot({ returns: false });
  team.sites.prod.cutPower(['m2']);
  await team.watch(4);

  expect((await lastRun(team)).state).toBe('running');
  expect(await readAdvice(team)).toEqual(Array(3).fill(expect.stringMatching(/^Bring m2 .*back/)));
});

test('a daemon that has crashed is to be started by hand only once the run has paused', async () => {
  const team = await startReboot({ size: 5, returns: false });
  const { prod } = team.sites;
  injectFault(prod, prod.member('m2'), 'crash');
  await team.watch(4);
  expect((await lastRun(team)).state).toBe('running');
  expect(readNow(findIncidentCard(team))).toMatch(
    /^Change nothing by hand until run \w+ \(reboot\) has ended or paused/,
  );

  await team.watch(20);
  expect((await lastRun(team)).state).toBe('paused');
  const [status] = listTopLevel(await team.type('Ada', 'status prod'));
  for (const { text } of [findIncidentCard(team), status]) expect(text).toMatch(/Now: [^]*(?:start|enable) LXD on m2/i);
});
