/**
 * The simulator must answer the commands of `update-hosts` as a real member does. Each case gets the same answers from the
 * member scripts on the real apt and dpkg, from the same scripts on the simulator's fakes, and from the stand-ins.
 */
import { describe, expect, test } from 'vitest';
import { hashPackageList } from '../../src/domain/plan/operations/host-updates.ts';
import { parseRemainingUpdates, parseStagedUpdates } from '../../src/lxd/parse/staged-updates.ts';
import type { PackageOffer } from '../../src/simulator/model/types.ts';
import { UPDATES } from '../../src/simulator/update-scenarios.ts';
import { hasProgram } from '../support/runner/programs.ts';
import { openFakeApt, openRealApt, openStandIns, type PackageHost, RUN } from './package-hosts.ts';

const HOSTS = { 'the real apt': openRealApt, 'the fake apt': openFakeApt, 'the stand-ins': openStandIns };

/** Sends a command, and polls its check as the engine does. */
async function send(host: PackageHost, command: string, args = {}) {
  const { stdout } = await host.call({ command, args });
  const [, words] = /^lockstep-result \S+ (.*)$/m.exec(stdout.toString());
  const { status, ...values } = Object.fromEntries(words.split(' ').map((word) => word.split(/=(.*)/)));
  if (status === 'waiting' || status === 'unknown') return send(host, command, { ...args, mode: 'check' });
  return { stdout, result: { ...values, status } };
}

async function stage(host: PackageHost, args = {}) {
  const { stdout, result } = await send(host, 'stage-updates', { run: RUN, ...args });
  const { packages, leftOut, removals, restarts, unmatchedNames } = parseStagedUpdates(stdout, result);
  const sha256 = hashPackageList(packages, removals);
  return {
    restarts,
    unmatchedNames,
    packages: packages.map(({ sha256: _hash, ...rest }) => Object.values(rest).map(String).join(' ')),
    leftOut: leftOut.map((each) => Object.values(each).join(' ')),
    verify: async () => (await send(host, 'verify-updates', { run: RUN, sha256 })).result,
    install: async (more = {}) => (await send(host, 'install-updates', { run: RUN, sha256, ...more })).result,
  };
}

describe.skipIf(!hasProgram('apt-get')).for(Object.keys(HOSTS))('%s', (name) => {
  const open = (offers: readonly PackageOffer[]): Promise<PackageHost> => HOSTS[name](offers);

  test('selects, installs and counts the same packages', async () => {
    const host = await open([...UPDATES.withoutReboot, ...UPDATES.library, ...UPDATES.leftOut]);
    const { packages, leftOut, verify, install } = await stage(host, { security: 'yes' });
    expect(packages).toEqual([
      'curl 8.5.0-2 8.5.0-3 true false',
      'libssl3t64 3.0.13-1 3.0.13-2 true true',
      'sudo 1.9.15-3 1.9.15-4 true false',
    ]);
    expect(leftOut).toEqual([
      'ceph-common true cluster cluster',
      'qemu-block-extra false dependent dependent',
      'tzdata false not-security',
    ]);
    expect(await verify()).toEqual({ status: 'done' });
    expect(await install({ mode: 'check' })).toEqual({ status: 'not-done' });
    expect(await install()).toEqual({
      status: 'done',
      installed: '3',
      'kept-count': '1',
      kept: '/etc/sudoers.dpkg-dist',
    });
    const tidied = await send(host, 'tidy-updates', { run: RUN });
    expect(tidied.result).toEqual({ status: 'done', counted: 'yes' });
    expect(parseRemainingUpdates(tidied.stdout).updates).toEqual([
      { name: 'ceph-common', isSecurity: true, obstacle: 'cluster' },
      { name: 'qemu-block-extra', isSecurity: false, obstacle: 'dependent' },
      { name: 'tzdata', isSecurity: false, obstacle: null },
    ]);
    expect(await verify()).toEqual({ status: 'refused', reason: 'updates-gone' });
    expect((await send(host, 'unstage-updates')).result).toEqual({ status: 'already' });
  });

  test('selects by name, and tells a restart from a reboot', async () => {
    const host = await open([...UPDATES.openssh, ...UPDATES.library, ...UPDATES.kernel]);
    expect(await stage(host, { only: 'openssh,opensh' })).toMatchObject({
      packages: ['openssh-server 9.6p1-3 9.6p1-4 true false'],
      leftOut: ['libssl3t64 true not-named', 'linux-image-generic true not-named'],
      restarts: ['ssh'],
      unmatchedNames: ['opensh'],
    });
    expect(await stage(host, { except: 'linux,openssh-server' })).toMatchObject({
      packages: ['libssl3t64 3.0.13-1 3.0.13-2 true true'],
      leftOut: ['linux-image-generic true excepted', 'openssh-server true excepted'],
      restarts: undefined,
    });
  });

  test('reports a failed DKMS build until a retry has finished it, and refuses a changed file', async () => {
    const host = await open(UPDATES.kernel);
    const { install, verify } = await stage(host);
    host.setDkmsFault(true);
    const failure = { status: 'failed', reason: 'updates-dkms', error: expect.stringContaining('module~build') };
    expect(await install()).toMatchObject(failure);
    expect(await install({ mode: 'check' })).toMatchObject(failure);
    expect((await send(host, 'stage-updates')).result.reason).toBe('dpkg-unfinished');
    host.setDkmsFault(false);
    expect(await install()).toEqual({ status: 'done', installed: '2' });
    host.changeStagedFiles();
    expect(await verify()).toMatchObject({ status: 'refused', reason: 'updates-changed' });
  });
});
