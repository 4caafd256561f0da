/**
 * Two logins with sudo use the shell on the service's host, in a copy of this machine with the real systemd and the unit
 * from `deploy/`. Each has an old database and a configuration of their own, which no command may use.
 *
 * @covers deploy/*.service src/config/locations.ts src/config/system-service.ts src/cli/shared src/cli/records
 */
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import {
  CHECKOUT,
  INSTALL_CHECKOUT,
  type IsolatedSystem,
  startIsolatedSystem,
} from '../../support/installation/own-system.ts';
import { ensureBuilt } from '../../support/runner/build.ts';

const LOGINS = ['ada', 'ben'];
let system: IsolatedSystem;

function runShell(text: string, input?: string): string {
  const { code, said } = system.exec(text, input);
  expect(code, `${text}\n${said}`).toBe(0);
  return said;
}

const asLogin = (login: string, line: string): string => `cd /home/${login}; runuser -u ${login} -- ${line}`;
const sudo = (login: string, args: string, input?: string): string =>
  runShell(asLogin(login, `sudo lockstep ${args}`), input);
const listForeignFiles = (directory: string): string => runShell(`find ${directory} ! -user lockstep`);

beforeAll(async () => {
  ensureBuilt();
  system = await startIsolatedSystem();
  runShell(`${INSTALL_CHECKOUT}
useradd --system --user-group lockstep
install -d -m 0750 -g lockstep /etc/lockstep
cp ${CHECKOUT}/deploy/lockstep.service /etc/systemd/system/
mkdir /etc/systemd/system/lockstep.service.d`);
  system.execInBackground('lockstep rehearsal --scenario healthy --dir /srv/members');
  await vi.waitFor(() => runShell('test -e /srv/members/rehearsal.json'), { timeout: 300_000, interval: 500 });
  runShell(`install -m 0600 "$(sed -n 's/.*key: "\\(.*\\)"/\\1/p' /srv/members/clusters.yaml)" prod.key
install -m 0644 /srv/members/known_hosts prod.known_hosts
sed 's/  rehearsal:/  prod:/; s/key: ".*"/key: prod.key/; s/knownHosts: ".*"/knownHosts: prod.known_hosts/' /srv/members/clusters.yaml > prod.yaml
sed 's/  prod:/  old:/' prod.yaml > clusters.yaml
lockstep console --config clusters.yaml </dev/null`);
  for (const login of LOGINS) {
    runShell(`useradd --create-home ${login}
echo '${login} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/${login}
cp -a clusters.yaml prod.key prod.known_hosts .local /home/${login}
chown -R ${login} /home/${login}`);
  }
  runShell(`install -m 0640 -g lockstep prod.yaml /etc/lockstep/clusters.yaml
install -m 0600 -o lockstep prod.key /etc/lockstep`);
});

afterAll(() => system.close());

test('root sets up a new host without leaving a file that the service cannot open', () => {
  sudo('ada', 'trust prod', 'yes\n');
  runShell('runuser -u lockstep -- test -r /etc/lockstep/prod.known_hosts');
  expect(system.exec('lockstep backup create /tmp/none.db')).toMatchObject({ code: 2 });
  runShell('lockstep backup create /tmp/old.db --data .local/state/lockstep');
  expect(sudo('ada', 'backup restore /tmp/old.db')).toContain('/var/lib/lockstep');
  expect(listForeignFiles('/var/lib/lockstep')).toBe('');
});

describe.each([
  ['the default directory', '/var/lib/lockstep', ':'],
  [
    'a directory from the environment file',
    '/srv/lockstep',
    `install -d -m 0700 -o lockstep -g lockstep /srv/lockstep
echo LOCKSTEP_DATA=/srv/lockstep > /etc/lockstep/env
printf '[Service]\\nReadWritePaths=/srv/lockstep\\n' > /etc/systemd/system/lockstep.service.d/data.conf`,
  ],
  [
    'a directory from a drop-in',
    '/var/lib/other',
    `rm /etc/lockstep/env
printf '[Service]\\nStateDirectory=other\\nEnvironment=LOCKSTEP_DATA=%%S/other\\n' > /etc/systemd/system/lockstep.service.d/data.conf`,
  ],
])('a service with %s', (_name, directory, configure) => {
  const backup = (login: string, state: string): string => `/tmp/${login}-${state}${directory.replaceAll('/', '-')}.db`;

  beforeAll(() => void runShell(`${configure}\nsystemctl daemon-reload\nsystemctl start lockstep`));
  afterAll(() => void runShell('systemctl stop lockstep'));

  test('is reached by both logins while it runs', () => {
    for (const login of LOGINS) {
      expect(sudo(login, `backup create ${backup(login, 'running')}`)).toContain(`Backed up ${directory} `);
    }
    expect(sudo('ada', 'status')).toContain('prod');
    expect(sudo('ben', 'config reload')).toContain('Clusters: prod.');
    expect(sudo('ben', 'console', 'whoami\n')).toMatch(/PID \d+/);
    expect(listForeignFiles(directory)).toBe('');
  });

  test('is reached while it is stopped, and starts again afterwards', () => {
    runShell('systemctl stop lockstep');
    expect(system.exec(asLogin('ada', 'sudo lockstep restart prod')).said).toContain('systemctl start lockstep');
    for (const [login, args, input] of [
      ['ada', 'console', 'timeline prod --format md\n'],
      ['ben', 'audit verify'],
      ['ben', `backup create ${backup('ben', 'stopped')}`],
      ['ada', `backup restore ${backup('ben', 'stopped')}`],
    ]) {
      sudo(login, args, input);
      expect(listForeignFiles(directory), args).toBe('');
    }
    expect(runShell(`ls ${directory}/exports`)).toMatch(/\.md$/m);
    runShell('systemctl start lockstep');
  });
});

test.each([
  'backup create /tmp/mine.db',
  'audit verify',
  'runs',
  'doctor',
  'console',
  'config reload',
  'config validate',
  'trust old',
  'approve',
])('"%s" without sudo fails and names sudo', (args) => {
  const result = system.exec(asLogin('ada', `lockstep ${args}`));
  expect(result).toEqual({ code: 2, said: expect.stringContaining('Run this command with sudo') });
});

test('a second installation works with its data directory', () => {
  expect(runShell(asLogin('ada', 'lockstep status --data .local/state/lockstep'))).toContain('old');
});
