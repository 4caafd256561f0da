/**
 * Follows docs/setup.md as a login with sudo, from the installed command to a service under systemd that repairs real daemons.
 *
 * @covers src/cli/init src/cli/service-setup src/cli/shared/root-script* src/config/yaml-edit.ts deploy/lockstep.*
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cleanup, closeAll, SLACK } from '../../support/e2e/chat-world.ts';
import { INSTALL_CHECKOUT } from '../../support/installation/own-system.ts';
import { type ServiceHost, startServiceHost } from '../../support/lab/service-host.ts';
import type { Answer } from '../../support/system/run-command.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import { allDaemonsReady } from '../../tools/lab/state.ts';
import { requirePage } from '../docs/pages.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const PATIENTLY = { timeout: 240_000, interval: 500 };
const SET_UP: Answer = [/now\? \(yes/, 'yes'];
const LOGIN: Answer = [/Your SSH login.*for ada/, 'admin'];
const cleanup: Cleanup = [];
let lab: Lab;
let host: ServiceHost;

beforeAll(async () => {
  lab = await startLab();
  cleanup.push(() => lab.down());
  host = await startServiceHost(lab, cleanup);
  asRoot(INSTALL_CHECKOUT);
});

afterAll(() => closeAll(cleanup));

function findBlock(page: string, name: string): string {
  return requirePage(page)
    .blocks.find(({ marks }) => marks.includes(`for=${name}`))
    .text.trim();
}

function asRoot(commands: string): string {
  const { code, said } = host.system.exec(commands);
  expect(code, said).toBe(0);
  return said;
}

async function asAda(commands: string, answers: readonly Answer[] = [], exitCode = 0): Promise<string> {
  const { code, output } = await host.runAsAda(`cd lockstep 2>/dev/null || :\n${commands}`, answers);
  expect(code, output).toBe(exitCode);
  return output;
}

const INSTALL_SERVICE = findBlock('setup.md', 'installed');
const readPolicy = (member: string) => lab.must(member, "sed -n 's/^allow //p' /etc/lockstep/member.conf | xargs");
const findCard = (text: string) =>
  host.slack.messages(SLACK.channel).find(({ versions }) => JSON.stringify(versions.at(-1)).includes(text));

async function awaitCard(text: string) {
  await expect.poll(() => findCard(text), PATIENTLY).toBeDefined();
  return findCard(text);
}

test('init asks for everything that the configuration needs', async () => {
  await asAda(findBlock('setup.md', 'trial'));
  await asAda(
    `printf 'SLACK_BOT_TOKEN="${host.slack.botToken}"\\r\\n \\nSLACK_APP_TOKEN=${host.slack.appToken}' > .env`,
  );
  const trust: Answer = [/Trust \d new host keys?\?/, 'yes'];
  await asAda(findBlock('setup.md', 'init'), [
    trust,
    trust,
    [/Channel \(/, SLACK.channel],
    [/Person 1/, `ada ${SLACK.ada} console:ada`],
    [/Person 2/, `ben ${SLACK.ben}`],
    [/Person 3/, ''],
    [/Access \(/, 'repair'],
    SET_UP,
  ]);
  expect(await readPolicy('m3')).toBe('service database');
});

test('the service takes over the history of the bot in the terminal, once that has stopped', async () => {
  const script = await asAda('lockstep service-setup');
  for (const secret of [host.slack.botToken, host.slack.appToken, 'PRIVATE KEY']) expect(script).not.toContain(secret);
  await asAda(`lockstep start > bot.log 2>&1 &
    until grep -q 'connected as' bot.log; do sleep 0.5; done
    lockstep incident open prod 'moved along' --severity minor
    lockstep restart prod m3 --at 'in 2h' > /dev/null
    ${INSTALL_SERVICE} 2>&1 | tee refused.log || :
    kill $!; wait`);
  expect(await asAda('cat refused.log; test ! -e /etc/lockstep')).toContain('still running');

  const listOwnFiles = () => asAda('sha256sum .env clusters.yaml prod.*');
  const ownFiles = await listOwnFiles();
  expect(await asAda('lockstep service-setup --no-start | sudo sh')).toMatch(/moved the history.*\nchanged\n$/s);
  asRoot('echo LOCKSTEP_LOG_LEVEL=loud >> /etc/lockstep/env');
  expect(await asAda(INSTALL_SERVICE, [], 1)).toContain('the service did not start');
  expect(await listOwnFiles()).toBe(ownFiles);
  asRoot("sed -i '/=loud/d' /etc/lockstep/env");

  expect(await asAda(`lockstep service-setup > ~/saved.sh; ${INSTALL_SERVICE}`)).toMatch(/\nchanged\n$/);
  expect(await asAda('sudo lockstep incident list')).toContain('moved along');
  expect(await asAda('sudo lockstep runs; sudo lockstep audit verify')).toMatch(/restart +awaiting-approval/);
  await asAda('sudo lockstep abort prod; sudo lockstep incident resolve; sudo lockstep doctor');
  expect(asRoot("cd /etc/lockstep; stat -c '%n %U %a' SLACK_* prod.key")).toBe(
    'SLACK_APP_TOKEN root 600\nSLACK_BOT_TOKEN root 600\nprod.key lockstep 600\n',
  );
});

test('no configuration, key or token stays behind', async () => {
  expect(await asAda('ls -1')).toBe(
    'bot.log\nclusters.yaml.moved-to-service\nprod.key.pub\nprod.known_hosts\nrefused.log\n',
  );
  await asAda(`grep -rlE '${host.slack.botToken}|${host.slack.appToken}|PRIVATE KEY' ~`, [], 1);
  expect(await asAda("stat -c '%U %a' .env")).toBe('ada 600\n');
  expect(await asAda('lockstep config validate', [], 2)).toContain('with sudo');
});

test('a token that is written into .env later is compared, and removed if the service has it', async () => {
  await asAda('echo SLACK_BOT_TOKEN=xoxb-0123456789-other >> .env');
  expect(await asAda(INSTALL_SERVICE)).toContain('/etc/lockstep/SLACK_BOT_TOKEN was kept, and differs');
  await asAda(`sed -i 's/xoxb-0123456789-other/${host.slack.botToken}/' .env; ${INSTALL_SERVICE}`);
  await asAda(`grep ${host.slack.botToken} .env`, [], 1);
});

test('doctor fails until the service has a secret that was added', async () => {
  const file = '/etc/lockstep/LOCKSTEP_HEARTBEAT_URL';
  asRoot(`echo http://127.0.0.1:1/ping | install -m 0600 /dev/stdin ${file}; systemctl reload lockstep`);
  const report = await asAda('sudo lockstep doctor --json', [], 1);
  expect(report).toContain('"id":"secrets"');
  expect(report).not.toContain('slack-token');
  asRoot('systemctl restart lockstep');
  expect(await asAda('sudo lockstep doctor --json || :')).not.toContain('"id":"secrets"');
  asRoot(`rm ${file}; systemctl restart lockstep; test ! -e /run/lockstep/LOCKSTEP_HEARTBEAT_URL`);
});

test("a second run restarts nothing, and keeps the service's own edits", async () => {
  const readPid = () => asRoot('systemctl show --property MainPID --value lockstep');
  const pid = readPid();
  expect(await asAda(INSTALL_SERVICE)).not.toMatch(/warning|^changed/m);
  expect(await asAda('sudo sh ~/saved.sh')).not.toMatch(/warning|^changed/m);
  asRoot(
    "sed -i 's/access: restricted/& # asked by Ben/' /etc/lockstep/clusters.yaml; echo '    watch: {every: 10s}' > /tmp/watch",
  );
  asRoot("sed -i '/^  prod:/r /tmp/watch' /etc/lockstep/clusters.yaml; systemctl reload lockstep");
  await asAda('mv clusters.yaml.moved-to-service clusters.yaml; sudo install -m 600 -o ada /etc/lockstep/prod.key .');
  expect(await asAda(INSTALL_SERVICE)).toMatch(/config-kept.*renamed.*removed \S+prod.key\n/s);
  const otherProgram = "cd; echo 'LOCKSTEP_WEBHOOK_URL=http://127.0.0.1:1/other' > .env";
  expect(await asAda(`rm -r ~/lockstep; ${otherProgram}; ${INSTALL_SERVICE}; rm .env`)).toMatch(/\nunchanged\n$/);
  expect(readPid()).toBe(pid);
});

test("init and update-program work on the service's files with the login's own agent", async () => {
  expect(await asAda(findBlock('setup.md', 'change'), [LOGIN, SET_UP])).toMatch(
    /reloaded.*OK: prod: healthy.*Next: sudo lockstep members prod\n/s,
  );
  expect(await readPolicy('m1')).toContain('packages');
  expect(asRoot("cd /etc/lockstep; stat -c '%U %G %a' clusters.yaml; cat clusters.yaml")).toMatch(
    /^root lockstep 640\n.*# asked by Ben.*cleo/s,
  );
  host.slack.allowMentions('<@U01CLEO>');

  await lab.must('m2', `sed -i 's/^CODE_HASH=.*/CODE_HASH=${'0'.repeat(64)}/' /usr/local/bin/lockstep-member`);
  expect(await asAda('sudo lockstep status', [], 1)).toContain('lockstep update-program');
  expect(await asAda('sudo lockstep update-program --login admin', [], 1)).toContain('If you used sudo');
  expect(await asAda(findBlock('members.md', 'program'), [LOGIN])).toContain('m2: updated');
  await asAda('sudo lockstep status');
});

test('a person is added without a login on the members', async () => {
  const output = await asAda('SSH_AUTH_SOCK= lockstep init --person "dan U01DAN"', [SET_UP]);
  expect(output).toMatch(/\+ +dan: .*reloaded/s);
  host.slack.allowMentions('<@U01DAN>');
});

test('an outage alerts the people, and one of them approves its repair', async () => {
  await reachScenario(lab, 'downgraded-all');
  const alert = await awaitCard('"Plan recovery"');
  expect(JSON.stringify(host.slack.messages(SLACK.channel))).toContain(`<@${SLACK.ben}>`);
  host.slack.click(SLACK.ada, alert, 'Plan recovery');
  host.slack.click(SLACK.ben, await awaitCard('"Approve"'), 'Approve');
  await expect.poll(() => allDaemonsReady(lab, MEMBERS), PATIENTLY).toBe(true);
  await expect.poll(() => asAda('sudo lockstep runs'), PATIENTLY).toContain('succeeded');
  expect(host.slack.violations).toEqual([]);
});

test('a cluster behind a jump host is added once the service can pass that host with its own key', async () => {
  const other = `{members: [{name: x, host: 127.0.0.1}], ssh: {user: x, key: prod.key, knownHosts: prod.known_hosts}}`;
  asRoot(`echo 'clusters: {other: ${other}}' > /etc/lockstep/clusters.yaml; lockstep config reload`);
  const [first, , gate] = lab.members.map((member) => member.host);
  const aliases = `Host lxd1\\n HostName ${first}\\n ProxyJump gate\\nHost gate\\n HostName ${gate}\\n User admin\\n`;
  await asAda(`mkdir -p .ssh; printf '${aliases}' > .ssh/config; chmod 600 .ssh/config`);
  const init = `lockstep init admin@lxd1 --name edge --channel ${SLACK.channel} --yes --accept-new-host-keys`;

  const refused = await asAda(init, [], 1);
  expect(refused).toContain(`authorized_keys of admin@${gate}`);
  expect(asRoot('cat /etc/lockstep/clusters.yaml')).not.toContain('edge');

  const [line] = /restrict,port-forwarding.*/.exec(refused);
  await lab.must('m3', `echo '${line.trim()}' >> /home/admin/.ssh/authorized_keys`);
  await asAda(init);
  host.slack.command(SLACK.ada, SLACK.channel, 'status edge');
  await awaitCard('edge: healthy');
});
