/**
 * The stop gate on real Incus members: a host that would not boot, a frozen container, and volumes that do not fit.
 *
 * @covers src/domain/diagnosis/shared/next-boot.ts src/domain/maintenance/stop-checks src/lxd/member/probe/boot.sh
 * @covers src/lxd/member/probe/statuses.sh src/lxd/member/commands/measure-volumes.sh src/probe/maintenance-reader.ts
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { failKernelInstallation, INITRD, KERNEL_PACKAGE, removeKernel } from '../../support/lab/kernel.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { Session } from '../qualification/commands/session.ts';

const SOURCE = '/mnt/small';

let lab: Lab;
let session: Session;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'incus' });
  session = new Session(lab, LAB_PACKAGINGS.incus);
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

async function connect() {
  const config = await setUpAccess(lab, 'restricted');
  const type = (line: string) => runConsole({ config, data: newDirectory(), as: 'alice', commands: [line] });
  return {
    askGate: async () => requireLastData(await type('ok-to-stop lab m2'), 'ok-to-stop').reasons,
    listFindings: async () => requireLastData(await type('status lab'), 'status').findings.map(({ kind }) => kind),
    expectPlan: async (line: string) => void requireLastData(await type(`${line} --dry-run`), 'plan'),
    readRefusal: async (line: string): Promise<string> => {
      const result = await type(`${line} --dry-run`);
      expect(result.lines.at(-1)?.data?.kind, formatConsoleResult(result)).toBe('refusal');
      return JSON.stringify(result.lines.at(-1)?.data);
    },
  };
}

/** Runs the command with which a reason ends. */
async function followRepair({ text }: { readonly text: string }): Promise<void> {
  const { code, output } = await session.pasteLine('m2', text.slice(text.indexOf('sudo ')));
  expect(code, output).toBe(0);
}

test('a host with an unfinished kernel, or without its initrd, is not rebooted until it is repaired', async () => {
  const { askGate, listFindings, expectPlan, readRefusal } = await connect();
  expect(await askGate()).toEqual([]);

  await failKernelInstallation(lab, 'm2');
  const unfinished = await askGate();
  expect(unfinished).toMatchObject([{ code: 'packages-unfinished' }]);
  expect(await readRefusal('reboot lab m2')).toContain(KERNEL_PACKAGE);
  const findings = await listFindings();
  expect(findings).toContain('reboot-unsafe');
  expect(findings).not.toContain('reboot-due');

  const holdLock = `perl -MFcntl -e 'open F, ">>/var/lib/dpkg/lock-frontend"; $l = pack "ssx28", F_WRLCK, 0; fcntl F, F_SETLK, $l or die; sleep 300'`;
  await lab.must(
    'm2',
    `cat >/run/hold-lock <<'END'\nexec ${holdLock}\nEND\nsystemd-run --unit=apt-at-work sh /run/hold-lock`,
  );
  await session.waitFor('m2', 'grep ":$(stat -c %i /var/lib/dpkg/lock-frontend) " /proc/locks');
  expect(await askGate()).toMatchObject([{ code: 'unknown', check: 'host' }]);
  await lab.must('m2', 'systemctl stop apt-at-work');

  await followRepair(unfinished[0]);
  expect(await lab.must('m2', `dpkg --audit; cat ${INITRD}`)).toBe('initrd');
  expect(await askGate()).toEqual([]);

  await lab.must('m2', `: >${INITRD}`);
  const withoutInitrd = await askGate();
  expect(withoutInitrd).toMatchObject([{ code: 'initrd-missing' }]);
  await followRepair(withoutInitrd[0]);
  expect(await listFindings()).toContain('reboot-due');
  await expectPlan('reboot lab --needed');
  await removeKernel(lab, 'm2');
}, 600_000);

test('a frozen container blocks every evacuation until it is stopped or unfrozen', async () => {
  const { askGate, expectPlan, readRefusal } = await connect();
  await session.client('project create shop -c features.images=false -c features.profiles=false');
  await session.client('launch busybox suspect --project shop --target m2', 'm2');
  await session.client('pause suspect --project shop');
  expect(await askGate()).toMatchObject([{ code: 'frozen', text: expect.stringContaining('shop/suspect') }]);
  for (const line of ['reboot lab', 'evacuate lab m2 --stop-instances', 'evacuate lab m2 --move-instances'])
    expect(await readRefusal(line)).toContain('shop/suspect is frozen');
  expect(await session.client('list suspect --project shop -f csv -c s')).toBe('FROZEN');

  await session.client('start suspect --project shop');
  expect(await askGate()).toEqual([]);
  await session.client('pause suspect --project shop');
  await session.client('stop --force suspect --project shop');
  await expectPlan('reboot lab m2');
  await session.client('delete suspect --project shop');
}, 600_000);

test('an evacuation and a restore are refused if the volumes do not fit, whatever else fills their pool', async () => {
  const { expectPlan, readRefusal } = await connect();
  const fill = (member: string, path: string, mebibytes: number) =>
    lab.must(member, `rm -f ${SOURCE}/${path}; fallocate -l ${mebibytes}M ${SOURCE}/${path}`);
  for (const member of ['m1', 'm2', 'm3']) {
    await lab.must(member, `mkdir -p ${SOURCE} && mount -t tmpfs -o size=200m small ${SOURCE}`);
    await session.client(`storage create small dir source=${SOURCE} --target ${member}`);
  }
  await session.client('storage create small dir');
  await session.client('init busybox tenant --storage small --target m2', 'm2');
  await lab.must('m2', `head -c 40M /dev/urandom >${SOURCE}/containers/tenant/rootfs/data`);
  await fill('m2', 'filler', 100);
  await fill('m3', 'filler', 100);
  await expectPlan('evacuate lab m2 --move-instances');

  await fill('m3', 'filler', 170);
  for (const line of ['evacuate lab m2 --move-instances', 'reboot lab m2 --move-instances'])
    expect(await readRefusal(line)).toMatch(/move to m3 need up to 4\d MiB/);
  await expectPlan('reboot lab m2');

  await lab.must('m3', `rm ${SOURCE}/filler`);
  await session.client('cluster evacuate m2 --force');
  await fill('m2', 'filler', 170);
  expect(await readRefusal('restore lab m2 --move-instances')).toMatch(/return to m2 need up to 4\d MiB/);
  await fill('m2', 'filler', 100);
  await expectPlan('restore lab m2 --move-instances');
}, 600_000);
