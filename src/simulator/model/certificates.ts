/** The certificates of simulated members. They are valid from 2020 to 2099, and their private keys were discarded. */
import type { SimulatedMember } from './types.ts';
import { COMMON_DIR, type World } from './world.ts';

export const CLUSTER_CERTIFICATE_FILE = `${COMMON_DIR}/lxd/cluster.crt`;
const SERVER_CERTIFICATE_FILE = `${COMMON_DIR}/lxd/server.crt`;

const CLUSTER_CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIHhMIGUAgEBMAUGAytlcDAcMRowGAYDVQQDDBFzaW11bGF0ZWQtY2x1c3RlcjAg
Fw0yMDAxMDEwMDAwMDBaGA8yMDk5MTIzMTAwMDAwMFowHDEaMBgGA1UEAwwRc2lt
dWxhdGVkLWNsdXN0ZXIwKjAFBgMrZXADIQBFgn3blbm3lZjQxpSDDUs8H0KPHXdR
I6y/TliA0SYL4TAFBgMrZXADQQBIHA0L4o4FatDoiMGd53QNMm+IjNUu8F/GSkv9
QJYof6lSXEYa74GADIzl6cwS7uYApovvRJdRhTcQaNMbzNkP
-----END CERTIFICATE-----
`;

export const SERVER_CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIHfMIGSAgECMAUGAytlcDAbMRkwFwYDVQQDDBBzaW11bGF0ZWQtc2VydmVyMCAX
DTIwMDEwMTAwMDAwMFoYDzIwOTkxMjMxMDAwMDAwWjAbMRkwFwYDVQQDDBBzaW11
bGF0ZWQtc2VydmVyMCowBQYDK2VwAyEAqGzmZEelA4XR//5QjatgmcWnxIqDFMfT
gSP0Xifp1zYwBQYDK2VwA0EAsW8xJ4WWs5T5VJKQgaQWDYymQVMtywpVnPxEnBvN
gtZhrANtDCnegwSHWA73K3kjUdyY5/VyWx900ZPuXanoCQ==
-----END CERTIFICATE-----
`;

/** Does nothing if the member has its certificates. A simulation saved by Lockstep 0.1 has only a placeholder. */
export function installCertificates(world: World, member: SimulatedMember): void {
  const disk = world.disk(member);
  if (disk.read(SERVER_CERTIFICATE_FILE) !== null) return;
  disk.write(SERVER_CERTIFICATE_FILE, SERVER_CERTIFICATE);
  disk.write(CLUSTER_CERTIFICATE_FILE, CLUSTER_CERTIFICATE);
  disk.write(`${COMMON_DIR}/lxd/cluster.key`, 'The simulator uses no private key.\n');
}

/** Returns whether most members have a cluster certificate on disk that differs from this member's. */
export function hasOtherCertificate(world: World, member: SimulatedMember): boolean {
  const { members } = world.state;
  const own = world.disk(member).read(CLUSTER_CERTIFICATE_FILE);
  return members.filter((one) => world.disk(one).read(CLUSTER_CERTIFICATE_FILE) !== own).length * 2 > members.length;
}
