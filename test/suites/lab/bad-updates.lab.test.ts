/**
 * Updates that do harm only after the reboot, and harmless runs, on real members with a managed bridge. Users work
 * throughout, and all settings are the defaults. What the containers can do is asked inside them.
 *
 * @covers src/engine/execution/compare-instances.ts src/domain/verification/host-comparison.ts src/lxd/parse/instance-readings.ts
 * @covers src/lxd/member/lib/instance-readings.sh src/procedures/shared/comparison-stages.ts src/domain/run/way-back.ts
 * @covers src/lxd/member/lib/network-helpers.sh
 * @covers src/domain/run/failed-updates.ts src/engine/execution/updated-hosts.ts test/tools/lab/updates
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  findApproval,
  getRunCardJson,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { listRebooted, readBootIds, readVersions } from '../../support/lab/host-updates.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { withUsers } from '../../support/lab/users.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { findClient, listBrokenContainers } from '../../tools/lab/updates/network.ts';
import { offerUpdate } from '../../tools/lab/updates/offers.ts';
import { Session } from '../qualification/commands/session.ts';

const UPDATE = 'update-hosts lab';
const TEST_MS = 2_400_000;
/** The reboot can end the session before ssh has the exit code. */
const SSH_DISCONNECTED = 255;

let lab: Lab;
let config: string;
let data: string;

function useLab(packaging: 'incus' | 'signed'): void {
  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  beforeEach(async () => {
    await lab.reset();
    data = newDirectory();
    config = await setUpAccess(lab, 'restricted');
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());
}

const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
const run = async (request: string) => type('/as bob', findApproval(await type(request)));

function findCommands(end: ConsoleResult): string | undefined {
  return JSON.parse(getRunCardJson(end)).blocks.find(({ isVerbatim }) => isVerbatim)?.text;
}

async function pasteAndAwaitReboot(session: Session, member: string, commands: string): Promise<void> {
  const bootId = await lab.must(member, 'cat /proc/sys/kernel/random/boot_id');
  const { code, output } = await session.pasteLine(member, commands, 'y\n');
  expect([0, SSH_DISCONNECTED], `${commands}\n${output}`).toContain(code);
  const isBack = `! grep -q ${bootId} /proc/sys/kernel/random/boot_id && ${await findClient(lab)} info </dev/null`;
  await lab.waitUntil(`${member} is back`, async () => (await lab.sh(member, isBack)).code === 0, 300);
}

describe.each([
  ['incus', ['no-forwarding', 'no-dhcp', 'no-containers']],
  ['signed', ['no-forwarding']],
] as const)('a bad update with %s', (packaging, updates) => {
  useLab(packaging);

  test.for(updates)('%s stops at the first host, and the cards lead back', { timeout: TEST_MS }, async (update) => {
    await offerUpdate(lab, update);
    const [versions, bootIds] = [await readVersions(lab), await readBootIds(lab)];
    const session = new Session(lab, LAB_PACKAGINGS[packaging]);

    await withUsers(lab, async () => {
      const paused = await run(UPDATE);
      const { state, hosts, comparisons } = requireLastData(paused, 'run');
      const [first, ...others] = hosts.map(({ member }) => member);
      expect(state, getRunCardJson(paused)).toBe('paused');
      expect(comparisons?.[0].fault.capability).toBe({ 'no-forwarding': 'connectivity', 'no-dhcp': 'IPv4' }[update]);
      expect(await listBrokenContainers(lab)).toEqual([`c${first.slice(1)}`, `d${first.slice(1)}`]);
      expect(await listRebooted(lab, bootIds)).toEqual([first]);
      const changed = (await readVersions(lab)).flatMap((now, index) =>
        now === versions[index] ? [] : `m${index + 1}`,
      );
      expect(changed).toEqual([first]);

      await pasteAndAwaitReboot(session, first, findCommands(paused));
      const retried = await type('resume retry');
      expect(requireLastData(retried, 'run').state).toBe('paused');
      expect(getRunCardJson(retried)).toMatch(/update was reverted.*Press Abort/);
      await type('abort');

      const { reasons } = requireLastData(await type(UPDATE), 'refusal');
      expect(reasons.map(({ code }) => code)).toEqual(['update-failed']);
      expect(await listRebooted(lab, bootIds)).toEqual([first]);
      for (const member of others)
        expect((await readVersions(lab))[member.slice(1) - 1]).toBe(versions[member.slice(1) - 1]);
    });

    expect(await listBrokenContainers(lab)).toEqual([]);
    const { findings } = requireLastData(await type('status lab'), 'status');
    expect(findings.filter(({ severity }) => severity !== 'info')).toEqual([]);
  });
});

describe('harmless runs', () => {
  useLab('incus');

  test("a restore spares the process that has got the PID of the bridge's old dnsmasq", async () => {
    await offerUpdate(lab, 'harmless');
    expectSucceeded(await run('evacuate lab m2 --stop-instances'));
    await lab.must(
      'm2',
      `systemd-run --unit=bystander sleep 3600 && pid=$(systemctl show -P MainPID bystander) &&
      sed -i "s/^pid: .*/pid: $pid/" /var/lib/incus/networks/*/dnsmasq.pid`,
    );

    expectSucceeded(await run('restore lab m2'));

    expect(await lab.must('m2', 'systemctl is-active bystander')).toBe('active');
    await lab.waitUntil('the containers work', async () => (await listBrokenContainers(lab)).length === 0, 60);
  });

  test('five of them need no more than the approval', { timeout: TEST_MS }, async () => {
    await offerUpdate(lab, 'harmless');
    await lab.must('m2', 'incus exec c2 -- httpd -p 8080 -h /tmp </dev/null >/dev/null 2>&1');

    await withUsers(lab, async () => {
      const first = await run(UPDATE);
      expectSucceeded(first);
      expect(getRunCardJson(first)).toContain('c2 listened on 8080/tcp before');

      for (const [update, request] of [
        ['no-reboot', UPDATE],
        ['kernel', UPDATE],
        [null, 'restart lab'],
        [null, 'reboot lab'],
      ]) {
        if (update !== null) await offerUpdate(lab, update);
        const end = await run(request);
        expectSucceeded(end);
        const { comparisons } = requireLastData(end, 'run');
        expect(
          comparisons.map(({ compared, lacking }) => [compared >= 2, lacking]),
          getRunCardJson(end),
        ).toEqual(Array(3).fill([true, 0]));
      }
    });

    expect(await listBrokenContainers(lab)).toEqual([]);
  });
});
