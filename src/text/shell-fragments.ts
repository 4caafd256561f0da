/** The pieces that several printed shell commands share. */
import type { Packaging } from '../domain/observation/packaging.ts';

/** Values can come from a member, and the operator pastes the command into a root shell. */
export function quote(word: string): string {
  return /^\w[\w.:/-]*$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

export function listUnits(...units: readonly (string | null)[]): string {
  return units.filter((unit) => unit !== null).join(' ');
}

/** The units that start the daemon, at boot or for a client. */
export function listActivators({ socket, userSocket, bootUnit }: Packaging): string {
  return listUnits(socket, userSocket, bootUnit);
}

/** Stops a package's daemon in any state. A plain stop of the socket would shut down the instances. */
export function formatPackageStop({ socket, userSocket, service }: Packaging): string {
  const stopSockets = `systemctl stop --job-mode=ignore-requirements ${listUnits(socket, userSocket)}`;
  return `u=${service}; ${stopSockets} && systemctl stop --no-block $u; systemctl kill --kill-who=main -s KILL $u; systemctl stop $u`;
}

/** On Debian, sudo does not have the snaps in its PATH. */
export function locate(program: 'client' | 'admin' | 'daemon', pkg: Packaging): string {
  return `${pkg.hasSnapd ? '/snap/bin/' : ''}${pkg[program]}`;
}

export function formatAdmin(pkg: Packaging): string {
  return `sudo ${locate('admin', pkg)}`;
}

export function formatClient(pkg: Packaging): string {
  return `sudo ${locate('client', pkg)}`;
}

export function formatDaemonPid({ hasSnapd, commonDir, service }: Packaging): string {
  return hasSnapd ? `$(sudo cat ${commonDir}/lxd.pid)` : `$(systemctl show --value -p MainPID ${service})`;
}
