/** A fake member with Debian's Incus, whose units are run by `incus-systemd.sh`. */
import { cpSync, readFileSync } from 'node:fs';
import { answerAsOnline, FAKE_COMMAND, FakeMemberRoot } from './member-root.ts';

const SYSTEMD = readFileSync(new URL('incus-systemd.sh', import.meta.url), 'utf8');
const DAEMON = 'usr/libexec/incus/incusd';

/** Keeps a step from reaching the host's program of the same name. */
const NOT_INSTALLED = '#!/bin/sh\necho "${0##*/}: not found" >&2\nexit 127\n';

/** Creates an online member with the same PIDs as `createOnlineMember`, and one running container. */
export function createOnlineIncusMember(): FakeMemberRoot {
  const root = new FakeMemberRoot();
  root.standIn('answering-curl', root.read('bin/curl'));
  for (const name of ['systemctl', 'kill', 'curl']) root.standIn(name, SYSTEMD);
  for (const name of ['snap', 'lxd', 'lxc']) root.standIn(name, NOT_INSTALLED);
  for (const path of ['bin/incus', 'bin/dpkg-query', DAEMON]) root.put(path, FAKE_COMMAND, 0o755);
  root.put('var/lib/incus/database/global/db.bin', '');
  root.put('var/lib/incus/database/local.db', 'local');
  root.put('.curlrc', 'ipv4\n');

  root.link('units/daemon/exe', root.at(DAEMON));
  root.put('units/daemon/cmdline', `/${DAEMON}\0--group\0incus-admin\0--logfile=/var/log/incus/incus.log\0`);
  root.put('units/last-pid', '4242\n');
  cpSync(root.at('units/daemon'), root.at('proc/4242'), { recursive: true });
  root.put('proc/4100/cmdline', '/usr/bin/lxcfs\0/var/lib/lxcfs\0');
  root.put('proc/4300/cmdline', '[lxc monitor] /var/lib/incus/containers web1\0');
  root.started({ 4242: 900, 4100: 200, 4300: 300 });

  setUnit(root, 'incus.service', 'active', 4242);
  setUnit(root, 'lxcfs.service', 'active', 4100);
  for (const unit of ['incus.socket', 'incus-user.socket', 'incus-startup.service']) setUnit(root, unit, 'active');
  setUnit(root, 'incus-user.service', 'inactive');
  answerAsOnline(root);
  return root;
}

export function setUnit(root: FakeMemberRoot, unit: string, state: string, mainPid = 0): void {
  root.put(`units/${unit}`, `${state} ${mainPid}\n`);
}

/** Returns the ActiveState of each unit of Incus, and whether the container runs. */
export function readIncusState(root: FakeMemberRoot) {
  const read = (unit: string) =>
    root.run(`systemctl show --value --property=ActiveState ${unit}`).stdout.toString().trim();
  return {
    service: read('incus.service'),
    socket: read('incus.socket'),
    userSocket: read('incus-user.socket'),
    shutdownUnit: read('incus-startup.service'),
    isInstanceRunning: root.has('proc/4300'),
  };
}
