/**
 * Follows the commands in the manual verbatim, from a fresh system to a running service. The Debian package is
 * installed in a copy of this machine with the real systemd, and a simulated cluster is named prod. No chat platform is
 * reachable, so the service logs that and keeps running.
 *
 * @covers deploy/debian deploy/lockstep.* src/cli/service-setup src/cli/service/start-command.ts
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { requirePage, ROOT } from '../docs/pages.ts';
import {
  ADD_CONTAINER_DROP_IN,
  startIsolatedSystem,
  type IsolatedSystem,
} from '../../support/installation/own-system.ts';

const PAGE_NAMES = ['deployment.md', 'setup.md', 'members.md'];
const [installCommands, setUpService, checkCommands] = PAGE_NAMES.flatMap((page) => requirePage(page).blocks)
  .filter(({ marks }) => marks.includes('for=installed'))
  .map(({ text }) => text);
const packages = () => readdirSync(ROOT).filter((name) => name.endsWith('.deb'));
let system: IsolatedSystem;

beforeAll(async () => {
  for (const name of packages()) rmSync(join(ROOT, name));
  system = await startIsolatedSystem();
});
afterAll(async () => {
  await system.close();
  for (const name of packages()) rmSync(join(ROOT, name));
});

function runShell(text: string, input?: string): string {
  const { code, said } = system.exec(text, input);
  expect(code, `${text}\n${said}`).toBe(0);
  return said;
}

const read = (path: string): string => readFileSync(system.hostPath(path), 'utf8');
const write = (path: string, text: string): void => writeFileSync(system.hostPath(path), text);

test('builds and installs the package', () => {
  const [install, make, apt] = installCommands.split('\n');
  expect(install).toBe('npm ci');
  const build = spawnSync('bash', ['-c', make], { cwd: ROOT, encoding: 'utf8' });
  expect(build.status, build.stderr).toBe(0);
  const [name] = packages();
  copyFileSync(join(ROOT, name), system.hostPath(`/root/${name}`));
  runShell(apt);
  expect(runShell('lockstep --version')).toMatch(/^\d+\.\d+\.\d+\n$/);
  runShell('zgrep -q "EXIT STATUS" /usr/share/man/man1/lockstep.1.gz');
  runShell('grep -q "^### Alerts" /usr/share/doc/lockstep/docs/operation.md');
  runShell('cd /usr/share; test -e bash-completion/completions/lockstep -a -e zsh/vendor-completions/_lockstep');
  expect(runShell(`fish -c 'complete -C "lockstep stat"'`)).toMatch(/^status\t/m);
  // The service stays inactive because no cluster is configured yet.
  expect(system.exec('systemctl is-active lockstep').said).toBe('inactive\n');
});

test('checks a cluster from the command line', async () => {
  system.execInBackground('lockstep rehearsal --scenario healthy --dir /srv/members');
  await expect.poll(() => system.exec('test -e /srv/members/rehearsal.json').code, { timeout: 60_000 }).toBe(0);
  const yaml = read('/srv/members/clusters.yaml');
  const key = /key: "(.*)"/.exec(yaml)?.[1] ?? '';
  runShell(`install -m 0600 '${key}' prod.key`);
  write(
    '/root/clusters.yaml',
    yaml
      .replace('  rehearsal:', '  prod:\n    watch: {every: 10s}')
      .replace(/key: ".*"/, 'key: prod.key')
      .replace(/knownHosts: ".*"/, 'knownHosts: prod.known_hosts'),
  );
  // `doctor` fails if an alert has no outlet.
  expect(runShell(`export LOCKSTEP_METRICS_PORT=9464\n${checkCommands}`, 'yes\n')).toContain('✓');
});

test('the service starts, probes the cluster and exposes metrics', async () => {
  const secret = `${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}`;
  runShell(`umask 077; printf 'DISCORD_BOT_TOKEN=${secret}\\nLOCKSTEP_METRICS_PORT=9464\\n' > .env`);
  runShell(ADD_CONTAINER_DROP_IN);
  expect(runShell(setUpService)).toMatch(/\nchanged\n$/);
  runShell('test ! -e /usr/local/lib/systemd/system/lockstep.service');
  const status = runShell('systemctl status lockstep');
  expect(status).toContain('Active: active (running)');
  expect(status).toContain('Status: "No active runs."');
  const metrics = () => system.exec('curl -sS http://127.0.0.1:9464/metrics').said;
  await expect.poll(metrics, { timeout: 120_000 }).toContain('lockstep_cluster_in_step{cluster="prod"} 1');
  expect(runShell('journalctl -u lockstep')).toContain('Discord is not connected');
  expect(runShell('systemctl reload lockstep && journalctl -u lockstep')).toContain('reloaded. Clusters: prod.');
});

test('updating the package restarts a running service, and leaves a stopped one stopped', () => {
  runShell('systemctl stop lockstep; apt-get install -y --reinstall ./lockstep_*.deb');
  expect(system.exec('systemctl is-active lockstep').said).toBe('inactive\n');
  runShell('systemctl start lockstep');
  const process = () => runShell('systemctl show --property MainPID --value lockstep');
  const before = process();
  runShell('apt-get install -y --reinstall ./lockstep_*.deb');
  expect(process()).not.toBe(before);
  expect(runShell('systemctl is-active lockstep')).toBe('active\n');
});

/**
 * Imitates a Kubernetes Secret volume: a root-owned, world-writable folder with symlinks to files that the pod reads
 * through its group.
 */
const SECRET = `mkdir -p /pod/data /pod/config
mount -t tmpfs -o mode=2775,gid=10001 none /pod/data
mount -t tmpfs -o mode=3777,gid=10001 none /pod/config
cd /pod/config
install -d -m 2755 -g 10001 ..1
ln -s ..1 ..data
for file in clusters.yaml prod.known_hosts prod.key; do
  install -m 0440 -g 10001 /etc/lockstep/$file ..1
  ln -s ..data/$file $file
done
mount -o remount,ro,bind /pod/config`;

test('an unprivileged user can run Lockstep with the volumes that Kubernetes mounts into a pod', () => {
  runShell(SECRET);
  const environment =
    'HOME=/ LOCKSTEP_CONFIG=/pod/config/clusters.yaml LOCKSTEP_DATA=/pod/data LOCKSTEP_METRICS_PORT=9464';
  const user = 'setpriv --reuid 10001 --regid 10001 --clear-groups --no-new-privs';
  expect(runShell(`cd /; ${user} env ${environment} lockstep doctor`)).toContain('✓  database');
});

test('purging the package keeps the configuration and the database', () => {
  runShell('apt-get purge -y lockstep');
  expect(system.exec('systemctl is-active lockstep').said).toBe('inactive\n');
  expect(runShell('ls /usr/lib/lockstep /usr/bin/lockstep 2>&1 || true')).not.toMatch(/^\//m);
  runShell('test -e /etc/lockstep/clusters.yaml && test -e /var/lib/lockstep/lockstep.db');
});
