/** What the member program reads about the next boot, frozen instances and the sizes of volumes. */
import { statSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { buildCall } from '../../src/lxd/call.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseVolumeSizes } from '../../src/lxd/parse/volume-sizes.ts';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import { formatShellCommand } from '../../src/text/shell-commands.ts';
import { AptMember } from '../support/member/apt-member.ts';
import { readMaintenanceFacts } from '../support/member/maintenance-member.ts';
import { createOnlineMember, type FakeMemberRoot } from '../support/member/member-root.ts';
import { probe } from '../support/member/probe.ts';
import { createStepMembers } from '../support/member/step-members.ts';
import { hasProgram } from '../support/runner/programs.ts';

describe('the next boot', () => {
  function createMember(): FakeMemberRoot {
    const root = createOnlineMember({ current: new Uint8Array(), kept: new Uint8Array() });
    onTestFinished(() => root.dispose());
    root.put('proc/sys/kernel/osrelease', '6.1.0\n');
    for (const version of ['6.1.0', '6.2.0', '6.3.0']) root.put(`boot/vmlinuz-${version}`, '');
    return root;
  }

  test('an online member has an uptime, which tells a new kernel from one that the boot loader has passed over', () => {
    const root = createMember();
    root.put('proc/uptime', '1234.50 99.00\n');
    expect(probe(root)).toMatchObject({ ready: 'ready', uptimeMs: 1_234_500 });
  });

  test('initrds are read only on a host with dpkg, and a journal that dpkg cannot read is unknown', () => {
    const root = createMember();
    root.put('boot/initrd.img-6.1.0', 'initrd');
    root.put('boot/initrd.img-6.2.0', '');
    const readInitrds = () => probe(root).kernels.installed.map(({ initrd }) => initrd);
    expect(readInitrds()).toEqual([undefined, undefined, undefined]);
    expect(probe(root)).not.toHaveProperty('unfinishedPackages');
    root.put('var/lib/dpkg/status', '');
    root.standIn('dpkg-query', '#!/bin/sh\nexit 2\n');
    expect(readInitrds()).toEqual(['present', 'empty', 'missing']);
    expect(probe(root).unfinishedPackages).toEqual({ packages: [], isBusy: false });
    root.put('var/lib/dpkg/updates/0000', 'Package: a\nStatus: install ok unpacked\n');
    expect(probe(root).unfinishedPackages).toBeNull();
  });

  test.skipIf(!hasProgram('apt-get'))('a kernel whose installation has failed is unfinished', () => {
    const member = new AptMember('6.0.4');
    const { root } = member;
    expect(probe(root).unfinishedPackages).toEqual({ packages: [], isBusy: false });
    member.must(
      `! dpkg -i ${member.offer({ name: 'linux-image-6.2.0', version: '1', scripts: { postinst: 'exit 1' } })}`,
    );
    const packages = [{ name: 'linux-image-6.2.0', isHalfInstalled: false }];
    expect(probe(root).unfinishedPackages).toEqual({ packages, isBusy: false });
    root.put(
      'proc/locks',
      `1: POSIX  ADVISORY  WRITE 77 fd:01:${statSync(root.at('var/lib/dpkg/lock-frontend')).ino} 0 EOF\n`,
    );
    expect(probe(root).unfinishedPackages).toEqual({ packages, isBusy: true });
  });

  test("with ZFS loaded, the probe reads the snap's tools and each module's version", () => {
    const root = createMember();
    for (const version of ['2.1', '2.2']) root.put(`snap/lxd/current/zfs-${version}/bin/zfs`, '');
    root.standIn(
      'modinfo',
      '#!/bin/sh\ncase $2 in 6.1.0) echo 2.2.2-0ubuntu9 ;; 6.2.0) echo 2.3.1 ;; *) exit 1 ;; esac\n',
    );
    expect(probe(root)).not.toHaveProperty('snapZfs');
    root.put('sys/module/zfs/version', '2.2.2\n');
    const { kernels, snapZfs } = probe(root);
    expect(kernels.installed.map(({ zfsVersion }) => zfsVersion)).toEqual(['2.2.2-0ubuntu9', '2.3.1', undefined]);
    expect(snapZfs).toEqual({ tools: ['2.1', '2.2'], isExternal: false, supportsExternal: false });
    root.put('var/snap/lxd/common/config', 'ui_enable=true\nzfs_external=true\n');
    expect(probe(root).snapZfs).toMatchObject({ isExternal: true, supportsExternal: true });
  });
});

/** Answers each URL from the file of its name, which the file NAME.next replaces afterward. */
const FAKE_CURL = `#!/bin/sh
for url; do
  case $url in */ready) echo 200; exit ;; http://*) ;; *) continue ;; esac
  file=$LOCKSTEP_ROOT/answers/\${url##*/}
  cat "$file" || exit 7
  [ ! -e "$file.next" ] || mv "$file.next" "$file"
  case " $* " in *' -w , '*) printf , ;; esac
done
`;

function createServingMember(): FakeMemberRoot {
  const members = createStepMembers();
  onTestFinished(() => members.dispose());
  const root = members.serving();
  root.standIn('curl', FAKE_CURL);
  root.answer('1.0', JSON.stringify({ metadata: { api_extensions: [], environment: { server_name: 'm1' } } }));
  return root;
}

describe('frozen instances', () => {
  const [RUNNING, FROZEN] = [103, 110];
  const VM = { project: 'r&d_1', name: 'db1' };
  const withStatus = (status: number) => ({ error_code: 0, metadata: { ...VM, status_code: status } });
  const withError = (code: number) => ({ error: 'Failed', error_code: code, metadata: null });

  test.for([
    ['is frozen in both readings', [withStatus(FROZEN)], { value: [VM] }],
    ['runs', [withStatus(RUNNING)], { value: [] }],
    ['was frozen only for a moment', [withStatus(FROZEN), withStatus(RUNNING)], { value: [] }],
    ['is gone', [withError(404)], { value: [] }],
    ['is frozen after an error', [withError(500), withStatus(FROZEN)], { value: [VM] }],
    ['keeps getting an error', [withError(500)], { ok: false }],
    ['gets no answer', [], { ok: false }],
  ] as const)('a virtual machine that %s', ([, answers, expected]) => {
    const root = createServingMember();
    root.put('proc/4301/cmdline', 'qemu\0-pidfile\0/var/snap/lxd/common/lxd/logs/r&d_1_db1/qemu.pid\0');
    root.answer('web1?project=default', JSON.stringify({ metadata: { name: 'web1', status_code: RUNNING } }));
    for (const [index, answer] of answers.entries())
      root.answer(`db1?project=r%26d_1${index === 0 ? '' : '.next'}`, JSON.stringify(answer));
    expect(readMaintenanceFacts(root).frozen).toMatchObject(expected);
  });
});

describe('the sizes of volumes', () => {
  function measure(root: FakeMemberRoot, pool: string) {
    root.answer('sql', JSON.stringify({ metadata: { Results: [{ rows: [[pool], ['dir other ']] }] } }));
    const { stdout } = root.call(buildCall('measure-volumes', { nonce: 'nonce', pools: ['local'] }));
    return parseVolumeSizes(parseFrame(stdout, 'nonce').value.parts);
  }

  test('a directory counts with its snapshots, and a measurement that fails counts for nothing', () => {
    const root = createServingMember();
    const pool = `proc/${root.read('var/snap/lxd/common/lxd.pid').trim()}/root/var/snap/lxd/common/lxd/storage-pools/local`;
    for (const folder of ['containers/web1', 'containers-snapshots/web1/snap0', 'images/abc'])
      root.put(`${pool}/${folder}/data`, crypto.getRandomValues(new Uint8Array(65_536)));
    const [{ volumes }] = measure(root, 'dir local ');
    expect(volumes.map(({ name, bytes }) => [name, Math.floor(bytes / 65_536)])).toEqual([['web1', 2]]);
    for (const end of ['exit 124', 'echo "du: Input/output error" >&2; exit 1']) {
      root.standIn('du', `#!/bin/sh\necho '4 containers/web1'\n${end}\n`);
      expect(measure(root, 'dir local ')).toEqual([]);
    }
  });

  test.for([
    {
      tool: 'zfs',
      pool: 'zfs local tank',
      output: `tank/containers 24 0 999\ntank/containers/web-1 700 50 80\ntank/images/abc 650 0 650
tank/virtual-machines/shop_db1 7 0 7\ntank/virtual-machines/shop_db1.block 900 0 900`,
      volumes: [
        { name: 'web-1', bytes: 750, freedBytes: 80 },
        { name: 'shop_db1', bytes: 907, freedBytes: 907 },
      ],
    },
    {
      tool: 'lvs',
      pool: 'lvm local vg0',
      output: `  LXDThinPool 9000 12.00\n  containers_web--1 1000 25.00\n  containers_web--1-snap0 1000
  virtual-machines_shop_db1 100 10.00\n  virtual-machines_shop_db1.block 2000 50.00`,
      volumes: [
        { name: 'web-1', bytes: 1250 },
        { name: 'shop_db1', bytes: 1010 },
      ],
    },
  ])('$tool lists the volumes of each instance', ({ tool, pool, output, volumes }) => {
    const root = createServingMember();
    root.standIn(tool, `#!/bin/sh\necho '${output}'\n`);
    expect(measure(root, pool)).toMatchObject([{ pool: 'local', volumes }]);
  });
});

test.runIf(hasProgram('apt-get')).for(['6.8.0-83-generic', '6.12.57+deb13-amd64'])(
  'the advice to remove kernel %s leaves none of its packages, and installs no unsigned one',
  (kernel) => {
    const member = new AptMember('6.0.4');
    const images = [`linux-image-${kernel}`, `linux-image-unsigned-${kernel}`];
    const other = `linux-image-${kernel.replace('.', '1')}`;
    member.offer({ name: images[1], version: '1' });
    member.install({ name: other, version: '1' });
    member.install({ name: images[0], version: '1' });
    member.install({ name: `linux-modules-extra-${kernel}`, version: '1', depends: images.join(' | ') });
    member.install({ name: 'linux-image-generic', version: '1', depends: images[0] });
    const command = formatShellCommand({ of: 'remove-kernel', kernel }, getPackaging({}));
    member.must(`mkdir -p var/cache/apt/archives/partial && apt-get update && ${command.replace('sudo ', '')} -y`);
    expect(member.must("dpkg-query -W -f '${db:Status-Status} ${Package}\\n' 'linux-*' | grep ^installed")).toBe(
      `installed ${other}`,
    );
  },
);
