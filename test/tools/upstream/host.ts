/** The disposable host: its daemon is read over SSH, and made a cluster of one with a running container. */
import { spawnSync } from 'node:child_process';
import { getPackaging, type Packaging } from '../../../src/domain/observation/packaging.ts';

export const MEMBER = 'single';
export const CONTAINER = 'lockstep-check';

const COMMAND_TIMEOUT_MS = 300_000;
const MAX_OUTPUT_BYTES = 2 ** 27;

const FIND_PACKAGINGS = `
[ ! -e /snap/lxd/current ] || echo snap-lxd
[ ! -f /usr/bin/lxd ] || echo deb-lxd
[ ! -e /usr/libexec/incus/incusd ] || echo deb-incus
[ ! -e /opt/incus/bin/incusd ] || echo zabbly-incus`;

/** The image is made of the host's own shell, so it needs no download. */
const BUILD_IMAGE = `
work=$(mktemp -d /root/lockstep-image.XXXXXX)
cd "$work"
mkdir -p rootfs/sbin rootfs/dev rootfs/proc rootfs/sys rootfs/etc
cp -L --parents /bin/sh /bin/sleep $(ldd /bin/sh /bin/sleep | grep -o '/[^ :]*[.]so[^ ]*' | sort -u) rootfs
printf '%s\\n' '#!/bin/sh' 'trap exit PWR TERM' 'while :; do /bin/sleep 3600 & wait; done' > rootfs/sbin/init
chmod +x rootfs/sbin/init
printf '%s\\n' "architecture: $(uname -m)" 'creation_date: 1' > metadata.yaml
tar -czf image.tar.gz metadata.yaml rootfs`;

export interface Host {
  readonly destination: string;
  readonly pkg: Packaging;
  readonly version: string;
}

/** Runs a script as root, and returns its output. Throws if one of its commands fails. */
function runAsRoot({ destination }: Pick<Host, 'destination'>, script: string): string {
  const args = ['-o', 'BatchMode=yes', '-o', 'ConnectTimeout=20', '--', destination, 'sudo -n -H sh -es'];
  const { status, stdout, stderr, error } = spawnSync('ssh', args, {
    // The daemons' clients would otherwise read the rest of the script as their input.
    input: `PATH=/snap/bin:$PATH\n{ ${script}\n} < /dev/null`,
    encoding: 'utf8',
    timeout: COMMAND_TIMEOUT_MS,
    maxBuffer: MAX_OUTPUT_BYTES,
  });
  if (status !== 0) throw new Error(error?.message ?? (stderr.trim() || `A command exited with code ${status}.`));
  return stdout.trim();
}

export function queryApi(host: Omit<Host, 'version'>, path: string) {
  return JSON.parse(runAsRoot(host, `${host.pkg.client} --force-local query '${path}'`));
}

/** Throws unless the host is known to have one daemon, with no cluster and no instance. */
export function requireUnusedHost(destination: string): Host {
  const [packaging, ...others] = runAsRoot({ destination }, FIND_PACKAGINGS).split('\n');
  if (packaging === '') throw new Error('Neither LXD nor Incus is installed there. Install one, and do not set it up.');
  if (others.length > 0) throw new Error(`It has several daemons: ${[packaging, ...others].join(', ')}. Keep one.`);
  const host = { destination, pkg: getPackaging({ packaging }) };
  const { environment } = queryApi(host, '/1.0');
  if (environment.server_clustered !== false) throw new Error('It is a member of a cluster. Use a new host.');
  if (queryApi(host, '/1.0/instances?all-projects=true').length !== 0) {
    throw new Error('It has instances. Use a new host.');
  }
  return { ...host, version: environment.server_version };
}

/** The daemon listens only on loopback. The container is privileged, because the host may have no ID map. */
export function createCluster(host: Host): void {
  const client = `${host.pkg.client} --force-local`;
  runAsRoot(
    host,
    `${client} config set core.https_address=127.0.0.1:8443
    ${client} cluster enable ${MEMBER}
    ${client} storage create ${CONTAINER} dir
    ${BUILD_IMAGE}
    ${client} image import "$work/image.tar.gz" --alias ${CONTAINER}
    cd /
    rm -r "$work"
    ${client} launch ${CONTAINER} ${CONTAINER} --no-profiles --storage ${CONTAINER} --config security.privileged=true`,
  );
}

export function readPids(host: Host): { readonly daemon: number; readonly container: number } {
  return {
    daemon: queryApi(host, '/1.0').environment.server_pid,
    container: queryApi(host, `/1.0/instances/${CONTAINER}/state`).pid,
  };
}

/** Returns the printable text in the running daemon's binary. */
export function readDaemonText(host: Host): string {
  return runAsRoot(host, `LC_ALL=C grep -aoE '[ -~]{12,}' /proc/${readPids(host).daemon}/exe`);
}
