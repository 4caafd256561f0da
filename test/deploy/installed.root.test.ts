/**
 * From nothing to a running service, by the lines of the manual as they stand there: the Debian package in a copy of this machine, with
 * the real systemd, and a rehearsal cluster that is called prod. There is no chat to reach: the service says so and stays.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pageNamed, ROOT } from '../docs/pages.ts';
import { startOwnSystem, type OwnSystem } from '../support/own-system.ts';

const [packaged, tried, copied, token, started] = pageNamed('setup.md')
  .blocks.filter(({ marks }) => marks.includes('for=installed'))
  .map(({ text }) => text);
const packages = () => readdirSync(ROOT).filter((name) => name.endsWith('.deb'));
let system: OwnSystem;

beforeAll(async () => {
  for (const name of packages()) rmSync(join(ROOT, name));
  system = await startOwnSystem();
});
afterAll(async () => {
  await system.close();
  for (const name of packages()) rmSync(join(ROOT, name));
});

function typed(text: string, input?: string): string {
  const { code, said } = system.type(text, input);
  expect(code, `${text}\n${said}`).toBe(0);
  return said;
}

const read = (path: string): string => readFileSync(system.place(path), 'utf8');
const write = (path: string, text: string): void => writeFileSync(system.place(path), text);

test('the package is made and installed', () => {
  const [install, make, apt] = packaged.split('\n');
  expect(install).toBe('npm ci');
  const made = spawnSync('bash', ['-c', make], { cwd: ROOT, encoding: 'utf8' });
  expect(made.status, made.stderr).toBe(0);
  const [name] = packages();
  copyFileSync(join(ROOT, name), system.place(`/root/${name}`));
  typed(apt);
  expect(typed('lockstep --version')).toMatch(/^\d+\.\d+\.\d+\n$/);
  // Nobody has said yet which clusters there are.
  expect(system.type('systemctl is-active lockstep').said).toBe('inactive\n');
});

test('a cluster is tried from the command line', async () => {
  system.begin('lockstep rehearsal --scenario healthy --dir /srv/members');
  await expect.poll(() => system.type('test -e /srv/members/rehearsal.json').code, { timeout: 60_000 }).toBe(0);
  const yaml = read('/srv/members/clusters.yaml');
  const key = /key: "(.*)"/.exec(yaml)?.[1] ?? '';
  typed(`install -d -m 0700 .ssh && install -m 0600 '${key}' .ssh/lockstep`);
  write(
    '/root/clusters.yaml',
    yaml
      .replace('  rehearsal:', '  prod:\n    watch: {every: 10s}')
      .replace(/key: ".*"/, 'key: ~/.ssh/lockstep')
      .replace(/knownHosts: ".*"/, 'knownHosts: ~/.ssh/known_hosts'),
  );
  expect(typed(tried, 'yes\n')).toContain('✓');
});

test('the service starts, looks at the cluster and tells its metrics', async () => {
  typed(copied);
  const yaml = read('/etc/lockstep/clusters.yaml');
  write(
    '/etc/lockstep/clusters.yaml',
    yaml.replace('~/.ssh/lockstep', 'key').replace('~/.ssh/known_hosts', 'known_hosts'),
  );
  const secret = `${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}`;
  write('/usr/local/bin/nano', `#!/bin/sh\necho ${secret} > "$1"\n`);
  typed(`chmod +x /usr/local/bin/nano; ${token}`);
  write('/etc/lockstep/env', 'LOCKSTEP_METRICS_PORT=9464\n');
  const { code, said: status } = system.type(started);
  expect(code, `${status}${system.type('journalctl -u lockstep').said}`).toBe(0);
  expect(status).toContain('Active: active (running)');
  expect(status).toContain('Status: "Nothing is under way."');
  const metrics = () => system.type('curl -sS http://127.0.0.1:9464/metrics').said;
  await expect.poll(metrics, { timeout: 120_000 }).toContain('lockstep_cluster_in_step{cluster="prod"} 1');
  expect(typed('journalctl -u lockstep')).toContain('Discord is not connected');
  expect(typed('systemctl reload lockstep && journalctl -u lockstep')).toContain('Reloaded. Clusters: prod.');
});

test('an update starts a running service anew', () => {
  const process = () => typed('systemctl show --property MainPID --value lockstep');
  const before = process();
  typed('apt-get install -y --reinstall ./lockstep_*.deb');
  expect(process()).not.toBe(before);
  expect(typed('systemctl is-active lockstep')).toBe('active\n');
});

/** The folder belongs to root and everybody may write into it, with links to files that only the pod's group reads. */
const SECRET = `mkdir -p /pod/data /pod/config
mount -t tmpfs -o mode=2775,gid=10001 none /pod/data
mount -t tmpfs -o mode=3777,gid=10001 none /pod/config
cd /pod/config
install -d -m 2755 -g 10001 ..1
ln -s ..1 ..data
for file in clusters.yaml known_hosts key; do
  install -m 0440 -g 10001 /etc/lockstep/$file ..1
  ln -s ..data/$file $file
done
mount -o remount,ro,bind /pod/config`;

test('what Kubernetes mounts into a pod will do, for a user without any rights', () => {
  typed(SECRET);
  const environment = 'HOME=/ LOCKSTEP_CONFIG=/pod/config/clusters.yaml LOCKSTEP_DATA=/pod/data';
  const user = 'setpriv --reuid 10001 --regid 10001 --clear-groups --no-new-privs';
  expect(typed(`cd /; ${user} env ${environment} lockstep doctor`)).toContain('✓  database');
});

test('the package is removed: what people wrote and what Lockstep kept stays', () => {
  typed('apt-get purge -y lockstep');
  expect(system.type('systemctl is-active lockstep').said).toBe('inactive\n');
  expect(typed('ls /usr/lib/lockstep /usr/bin/lockstep 2>&1 || true')).not.toMatch(/^\//m);
  typed('test -e /etc/lockstep/clusters.yaml && test -e /var/lib/lockstep/lockstep.db');
});
