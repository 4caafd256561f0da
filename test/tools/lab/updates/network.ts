/** Gives the containers of real members a network, so that a bad update has something to break. */
import { readFileSync } from 'node:fs';
import type { Machines } from '../machines.ts';
import type { Mirror } from './mirror.ts';

const BRIDGE = 'labbr0';
const GUEST_INIT = readFileSync(new URL('files/guest-init.sh', import.meta.url), 'utf8');

export function findClient(lab: Machines): Promise<string> {
  return lab.must('m1', 'command -v incus || command -v lxc');
}

/**
 * Creates a managed bridge with DHCP and NAT for the default profile, and replaces the image `busybox` with one that uses
 * it and listens on port 80. Each member then runs two such containers, `cN` and `dN`.
 */
export async function connectInstances(lab: Machines, mirror: Mirror): Promise<void> {
  const client = await findClient(lab);
  if ((await lab.sh('m1', `${client} network show ${BRIDGE} </dev/null`)).code === 0) return;
  await mirror.addSources('release');
  await mirror.install('nftables', 'dnsmasq-base');
  // The daemon chooses its firewall driver at its start.
  for (const { name } of lab.members) {
    if (!client.includes('snap'))
      await lab.must(name, `systemctl restart ${client.endsWith('incus') ? 'incus' : 'lxd'}`);
    await lab.must('m1', `${client} network create ${BRIDGE} --target ${name} </dev/null`);
  }
  await lab.must(
    'm1',
    `set -e; cd "$(mktemp -d -p /root)"; tar -xzf /opt/lab/busybox.tar.gz
cat >rootfs/sbin/init <<'END'\n${GUEST_INIT}END
    exec </dev/null
    tar -czf image.tar.gz metadata.yaml rootfs
    ${client} image alias delete busybox
    ${client} image import image.tar.gz --alias busybox
    ${client} network create ${BRIDGE} ipv4.address=10.158.0.1/24 ipv4.nat=true ipv6.address=none
    ${client} profile device add default eth0 nic network=${BRIDGE} name=eth0`,
  );
  for (const { name } of lab.members) {
    const launches = ['c', 'd'].map((prefix) => `${client} launch busybox ${prefix}${name.slice(1)} --target ${name}`);
    await lab.must(name, `set -e; exec </dev/null; ${client} delete --force c${name.slice(1)}; ${launches.join('; ')}`);
  }
  await lab.waitUntil('the containers have a network', async () => (await listBrokenContainers(lab)).length === 0);
}

/** Asks inside each `cN` and `dN` whether it runs, serves its port and reaches another member. */
export async function listBrokenContainers(lab: Machines): Promise<readonly string[]> {
  const client = await findClient(lab);
  const checks = lab.members.flatMap(({ name }, index) =>
    ['c', 'd'].map(async (prefix) => {
      const container = `${prefix}${name.slice(1)}`;
      const peer = lab.members[(index + 1) % lab.members.length].host;
      const test = `netstat -ltn | grep -q :80 && echo | timeout 5 nc -w 3 ${peer} 22 | grep -q SSH`;
      return (await lab.sh(name, `${client} exec ${container} -- sh -c '${test}' </dev/null`)).code === 0
        ? []
        : container;
    }),
  );
  return (await Promise.all(checks)).flat();
}
