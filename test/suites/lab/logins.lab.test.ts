/**
 * Two Unix users with sudo repair the founding downgrade on real members while the chat is down. The members allow only
 * the default step groups, and no command names a path.
 *
 * @covers src/config/login.ts src/config/locations.ts src/domain/policy/identity.ts src/cli/console
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { DEFAULT_GROUPS } from '../../../src/domain/plan/step-groups.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectClusterRecovered } from '../../support/lab/assertions.ts';
import { readWorkloadPids } from '../../support/lab/cluster.ts';
import { startLoginHost } from '../../support/lab/login-host.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';

let lab: Lab;

beforeAll(() => preparePackaging('signed'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'signed' });
});
afterAll(() => lab?.down());

/** Returns the variables of a Slack that cannot be reached, because its proxy drops every connection. */
async function breakSlack(): Promise<NodeJS.ProcessEnv> {
  const proxy = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  onTestFinished(() => void proxy.close());
  return {
    SLACK_BOT_TOKEN: 'xoxb-1234567890-abcdef',
    SLACK_APP_TOKEN: 'xapp-1234567890-abcdef',
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
  };
}

test('one login requests the repair and cannot approve it under any name, and the other approves it', async () => {
  await lab.scenario('downgraded-all');
  const readInstances = async () => (await readWorkloadPids(lab)).map((pids) => pids.instances);
  const instances = await readInstances();
  const config = await setUpAccess(lab, 'restricted', { groups: DEFAULT_GROUPS });
  const host = await startLoginHost(['ada', 'ben']);
  const installed = await host.runAsRoot(`cd /etc/lockstep
install -m 0600 -o lockstep ${lab.key} lab.key
install -m 0644 ${lab.knownHosts} lab.known_hosts
sed 's/key: .*/key: lab.key/; s/knownHosts: .*/knownHosts: lab.known_hosts/; /^    roles:/,$d' ${config} > clusters.yaml
echo '    channels: {slack: C01OPS}
    roles: {operators: [console:ada, console:ben], approvers: [console:ada, console:ben, console:root]}' >> clusters.yaml`);
  expect(installed).toMatchObject({ code: 0 });
  host.startService(await breakSlack());
  const ask = async (login: string, command: string) => {
    const { stdout, stderr } = await host.logIn(login, `${command} --json`);
    expect(stdout, stderr).toMatch(/^\{/);
    return JSON.parse(stdout).results[0];
  };
  await expect
    .poll(() => ask('ada', 'sudo lockstep whoami'), { timeout: 120_000, interval: 1000 })
    .toMatchObject({ principal: 'console:ada' });
  const { stdout: uids } = await host.logIn('ada', 'id -u; sudo cat /proc/self/loginuid');
  expect(uids).toMatch(/^(\d+)\n\1$/);

  const { run } = await ask('ada', 'sudo lockstep recover lab');
  for (const command of [
    `sudo lockstep approve ${run}`,
    `sudo lockstep approve ${run} --as ben`,
    `sudo env SUDO_USER=ben lockstep approve ${run}`,
    `sudo -u ben sudo lockstep approve ${run}`,
    `sudo sudo lockstep approve ${run}`,
    `sudo -u lockstep lockstep approve ${run}`,
  ])
    expect(await ask('ada', command), command).toMatchObject({ reasons: [{ code: 'own-approval' }] });
  const { stdout } = await host.logIn('ada', `printf '/as ben\\napprove ${run}\\n' | sudo lockstep console --as ben`);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/Only a simulated cluster accepts \/as.*You requested this run/);

  expect(await ask('ben', `sudo lockstep approve ${run} --wait`)).toMatchObject({ run, state: 'succeeded' });
  await expectClusterRecovered(lab, 313);
  expect(await readInstances()).toEqual(instances);
  expect(await ask('ada', 'sudo lockstep status lab')).toMatchObject({ health: 'ok' });
  expect(await lab.must('m1', 'journalctl -t lockstep-member -o cat')).toContain('console:ben');
});
