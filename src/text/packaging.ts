/** What a packaging is called. */
import type { Packaging } from '../domain/observation/packaging.ts';

const LABELS: Readonly<Record<Packaging['id'], string>> = {
  'snap-lxd': 'the LXD snap',
  'deb-lxd': "Debian's LXD package",
  'deb-incus': "Debian's Incus package",
  'zabbly-incus': "Zabbly's Incus package",
};

export function formatPackaging({ id }: Packaging): string {
  return LABELS[id];
}

export function formatPackageKind({ hasSnapd }: Packaging): string {
  return hasSnapd ? 'snap' : 'package';
}

export function formatUntested(pkg: Packaging): string {
  return `Lockstep has not been tested with ${formatPackaging(pkg)}.`;
}
