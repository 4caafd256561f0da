/** The lines of the shell commands that repair local storage and a host's next boot. Lockstep prints them, and runs none. */
import { fromProcessName } from '../domain/cluster/instances.ts';
import { assertNever } from '../domain/common/assert-never.ts';
import type { StorageCommand, StorageToolCommand } from '../domain/remediation/shell-command.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import { formatClient, formatDaemonPid, quote } from './shell-fragments.ts';

type Lines = {
  readonly [K in StorageCommand['of']]: (command: StorageCommand & { readonly of: K }, pkg: Packaging) => string;
};

export const STORAGE_COMMAND_LINES: Lines = {
  'show-zpool': formatOnHost,
  'clear-zpool': formatOnHost,
  'scrub-zpool': formatOnHost,
  'show-volume-group': formatOnHost,
  'extend-thin-data': formatOnHost,
  'extend-thin-metadata': formatOnHost,
  'with-daemon-tools': ({ command }, pkg) =>
    `p=${formatDaemonPid(pkg)}; sudo nsenter -t $p -m env $(sudo grep -zE '^(PATH|LD_LIBRARY_PATH)=' /proc/$p/environ | xargs -0) ${formatTool(command)}`,
  'resize-loop-pool': ({ pool, member, mebibytes }, pkg) =>
    `${formatClient(pkg)} storage set ${quote(pool)} size=${mebibytes}MiB --target ${quote(member)}`,
  // The daemon changes the owner of the volume's directory when the container stops. If that fails, it leaves the volume
  // mounted, and the container cannot start again. The container keeps a mount of its own until it stops. The snap's
  // mounts exist only in its own namespace.
  'detach-volume': ({ pool, name }, pkg) =>
    `sudo nsenter -t ${formatDaemonPid(pkg)} -m umount -l ${quote(`${pkg.dataDir}/storage-pools/${pool}/containers/${name}`)}`,
  'force-restart-instance': ({ name }, pkg) => `${formatClient(pkg)} restart --force ${formatInstance(name)}`,
  'build-modules': ({ kernel }) => `sudo dkms autoinstall -k ${quote(kernel)}`,
  // Unlike update-initramfs, this also gives the boot loader's entry its initrd.
  'reconfigure-kernel': ({ kernel }) => `sudo dpkg-reconfigure ${quote(`linux-image-${kernel}`)}`,
  'configure-pending': () => 'sudo dpkg --configure -a',
  'reinstall-packages': ({ packages }) => `sudo apt-get install --reinstall -y ${packages.map(quote).join(' ')}`,
  // The pattern names every installed package of that version. If Ubuntu's modules stayed, apt would install the unsigned
  // kernel for them. The script of a running kernel would ask whether to abort, with yes as the default.
  'remove-kernel': ({ kernel, mayBeRunning }) =>
    `sudo ${mayBeRunning ? 'env DEBIAN_FRONTEND=noninteractive ' : ''}apt-get remove ${quote(`~i~n^linux-.*-${kernel.replaceAll(/[.+]/g, String.raw`\$&`)}$`)}`,
  'require-kernel': ({ kernel }) => `ls /boot/vmlinu?-${quote(kernel)}`,
  'downgrade-packages': formatDowngrade,
  'hold-packages': ({ packages }) => `sudo apt-mark hold ${packages.map(quote).join(' ')}`,
  'reboot-host': () => 'sudo systemctl reboot',
};

/** The update of the lists fails if any source does, even an unrelated one, so its result is ignored. */
function formatDowngrade({ versions, added = [] }: StorageCommand & { readonly of: 'downgrade-packages' }): string {
  const requests = [
    ...versions.map(({ name, version }) => `${quote(name)}=${quote(version)}`),
    ...added.map((name) => quote(`${name}-`)),
  ];
  const options = added.length === 0 ? '-y --allow-downgrades --no-remove ' : '';
  return `sudo sh -c 'apt-get update || true' && sudo apt-get install ${options}${requests.join(' ')}`;
}

function formatOnHost(command: StorageToolCommand): string {
  return `sudo ${formatTool(command)}`;
}

function formatTool(command: StorageToolCommand): string {
  switch (command.of) {
    case 'show-zpool':
      return `zpool status ${command.listsFiles ? '-v ' : ''}${quote(command.zpool)}`;
    case 'clear-zpool':
      return `zpool clear ${quote(command.zpool)}`;
    case 'scrub-zpool':
      return `zpool scrub ${quote(command.zpool)}`;
    case 'show-volume-group':
      return `lvs -o +vg_free ${quote(command.group)}`;
    case 'extend-thin-data':
      return `lvextend -l +25%LV ${quote(`${command.group}/${command.name}`)}`;
    case 'extend-thin-metadata':
      return `lvextend --poolmetadatasize +${command.mebibytes}m ${quote(`${command.group}/${command.name}`)}`;
    default:
      return assertNever(command);
  }
}

function formatInstance(processName: string): string {
  const { project, name } = fromProcessName(processName);
  return `${quote(name)} --project ${quote(project)}`;
}
