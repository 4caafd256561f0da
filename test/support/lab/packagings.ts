/** The packagings of real members, for tests that run on each of them. */
import { getPackaging, type Packaging } from '../../../src/domain/observation/packaging.ts';
import type { LabPackaging } from '../../tools/lab/shell.ts';

export const LAB_PACKAGINGS: Readonly<Record<LabPackaging, Packaging>> = {
  snap: getPackaging({ packaging: 'snap-lxd' }),
  signed: getPackaging({ packaging: 'snap-lxd' }),
  lxd: getPackaging({ packaging: 'deb-lxd' }),
  incus: getPackaging({ packaging: 'deb-incus' }),
  'incus-7': getPackaging({ packaging: 'deb-incus' }),
  'incus-next': getPackaging({ packaging: 'deb-incus' }),
  zabbly: getPackaging({ packaging: 'zabbly-incus' }),
};

/** For tests of the daemons' behavior. `zabbly` has the same binaries as `incus`. */
export const DAEMON_PACKAGINGS: readonly LabPackaging[] = ['snap', 'lxd', 'incus', 'incus-7'];
