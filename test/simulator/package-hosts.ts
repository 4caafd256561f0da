/** One host with a simulated member's packages, in the three forms that `package-contract.integration.test.ts` compares. */
import type { MemberCall } from '../../src/domain/plan/member-call.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { getLibraryPath } from '../../src/simulator/model/package-files.ts';
import { getPackages, offerPackages } from '../../src/simulator/model/packages.ts';
import type { PackageOffer, SimulatedMember } from '../../src/simulator/model/types.ts';
import type { World } from '../../src/simulator/model/world.ts';
import { AptMember } from '../support/member/apt-member.ts';
import { setUnit } from '../support/member/incus-member.ts';
import { openCluster } from '../support/member/simulated-steps.ts';
import { callMember } from './model-steps.ts';
import { changeStagedPackages } from './model-updates.ts';
import { simulate } from './simulation.ts';

export const RUN = 'r123abc';

export interface PackageHost {
  call(call: MemberCall): Promise<{ readonly stdout: Buffer }>;
  setDkmsFault(isSet: boolean): void;
  changeStagedFiles(): void;
}

const BUILD_MODULE = '[ ! -e "$DPKG_ROOT/fault" ] || { echo "Error! Bad return status for module build" >&2; exit 1; }';

export async function openRealApt(offers: readonly PackageOffer[]): Promise<PackageHost> {
  const member = new AptMember('6.0.4');
  const { root } = member;
  const { installed } = getPackages(simulate().member('m1'));
  for (const { name, version, isSecurity, source = name, needs, changedFile } of offers) {
    const library = getLibraryPath(name);
    const build = (dummyVersion: string) => ({
      name,
      source,
      version: dummyVersion,
      files: { [library.slice(1)]: dummyVersion, ...(changedFile && { [changedFile]: dummyVersion }) },
    });
    if (name in installed) member.install(build(installed[name].version));
    if (changedFile !== undefined) root.put(changedFile, 'changed');
    if (installed[name]?.service !== undefined) {
      const pid = 700 + Object.keys(installed).indexOf(name);
      setUnit(root, `${installed[name].service}.service`, 'active', pid);
      root.put(`proc/${pid}/cgroup`, `0::/system.slice/${installed[name].service}.service\n`);
      root.put(`proc/${pid}/maps`, `7f00-7f01 r-xp 00000000 08:01 42 ${library}\n`);
    }
    member.offer({
      ...build(version),
      ...(isSecurity && { suite: 'stable-security' }),
      ...(needs && { depends: `${needs} (>= ${offers.find((other) => other.name === needs).version})` }),
      ...(/^linux-image-\d/.test(name) && { scripts: { postinst: BUILD_MODULE } }),
    });
  }
  return {
    call: async (call) => root.call(call),
    setDkmsFault: (isSet) => (isSet ? root.put('fault', '') : root.remove('fault')),
    changeStagedFiles: () => void member.must('truncate -s 1 var/cache/lockstep-updates-*/archives/*.deb'),
  };
}

function openModel(world: World, member: SimulatedMember, offers: readonly PackageOffer[]): Omit<PackageHost, 'call'> {
  offerPackages(member, offers);
  return {
    setDkmsFault: (isSet) => void (member.faults.nextApt = isSet ? 'dkms' : undefined),
    changeStagedFiles: () => changeStagedPackages(world.disk(member), [RUN]),
  };
}

export async function openFakeApt(offers: readonly PackageOffer[]): Promise<PackageHost> {
  const { world, member, run } = await openCluster('healthy');
  return { ...openModel(world, member('m1'), offers), call: (call) => run('m1', buildCallScript(call)) };
}

export async function openStandIns(offers: readonly PackageOffer[]): Promise<PackageHost> {
  const simulation = simulate();
  const [{ world }, member] = [simulation, simulation.member('m1')];
  const until = async (condition: () => boolean, seconds: number): Promise<boolean> => {
    simulation.advanceSeconds(seconds);
    return condition();
  };
  return { ...openModel(world, member, offers), call: (call) => callMember(world, member, { call }, until) };
}
