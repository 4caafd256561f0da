/**
 * When monitoring calls a problem on real members over: with instances that die, and while Lockstep cannot see them.
 *
 * @covers src/app/problems src/app/watch src/domain/problems src/domain/watch src/lxd/member/probe
 * @covers src/domain/diagnosis/problem-sources.ts src/domain/diagnosis/shared/sources.ts
 * @covers src/domain/diagnosis/shared/unread-sources.ts src/domain/diagnosis/shared/load-excuse.ts
 * @covers src/domain/diagnosis/shared/symptom-age.ts
 */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory, writeConfig } from '../../support/lab/cluster.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { Operator } from '../production/operator.ts';

describe.for(['snap', 'incus'] as const)('%s', (packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  let lab: Lab;
  let operator: Operator;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  beforeEach(async () => {
    await lab.reset();
    const yaml = readFileSync(await setUpAccess(lab, 'restricted'), 'utf8');
    operator = new Operator(await writeConfig(`${yaml}    watch: {every: 10s}\n`), newDirectory());
    await operator.ask('watch on lab', 'watch');
    expect(await listWarnings()).toEqual([]);
  });
  afterEach(async (context) => {
    await operator?.close();
    await cleanUpTest(context);
  });
  afterAll(() => lab?.down());

  const client = (command: string) => lab.must('m1', `${pkg.client} ${command} </dev/null`);
  const readStatus = async () => (await operator.ask('status lab', 'status')).data;
  const listWarnings = async () => (await readStatus()).findings.filter(({ severity }) => severity !== 'info');

  /** Kills the container's init process together with its monitor, which would otherwise tell the daemon. */
  async function killContainer(member: string, name: string): Promise<void> {
    const { pid } = JSON.parse(await client(`query /1.0/instances/${name}/state`));
    const monitor = await lab.must(member, `awk '/^PPid:/ { print $2 }' /proc/${pid}/status`);
    // The init process can die with its monitor, so it goes first.
    await lab.must(member, `kill -STOP ${monitor} && kill -KILL ${pid} ${monitor}`);
  }

  async function startAsAdvised(member: string, instance: string): Promise<void> {
    const { commands } = (await readStatus()).remediation.find(({ action }) => action === 'start-instance');
    for (const one of commands) await lab.must(one.member, one.command);
    expect(await lab.instances(member)).toEqual([instance]);
  }

  test('a killed container is named, and one that its owner stops from outside or inside is not', async () => {
    await killContainer('m2', 'c2');
    await operator.awaitPost(/c2 is down on m2/);
    await startAsAdvised('m2', 'c2');

    await client('config set c1 boot.autostart=true');
    await client('stop --force c1');
    await lab.sh('m1', `${pkg.client} exec c2 -- busybox poweroff -f </dev/null`);
    await lab.waitUntil('c2 has stopped', async () => (await lab.instances('m2')).length === 0);
    await killContainer('m3', 'c3');
    expect(await listWarnings()).toMatchObject([{ title: 'c3 is down on m3' }]);
    await client('config set c3 volatile.last_state.power=STOPPED');
    expect(await listWarnings()).toEqual([]);
  });

  test('a host that returns without a container leaves its incident mitigated until that runs', async () => {
    await client('config set c3 boot.autostart=false');
    await lab.powerOff('m3');
    await operator.awaitPost(/m3 is down.*c3 may be down/);
    await lab.powerOn('m3');
    await operator.awaitPost(/c3 is still down/);
    await operator.awaitIncidents('mitigated');
    expect(await lab.instances('m3')).toEqual([]);
    // No start is advised on a member until the cluster has its heartbeat again.
    await lab.waitUntil('m3 is online', async () =>
      (await client('query /1.0/cluster/members/m3')).includes('"Online"'),
    );
    await startAsAdvised('m3', 'c3');
    await operator.awaitIncidents('resolved');
  });

  if (packaging === 'snap') {
    test("the incident is major if snap stop has shut down a member's instances", async () => {
      await lab.must('m3', 'snap stop lxd');
      expect(await lab.instances('m3')).toEqual([]);
      await operator.awaitIncidents('open');
      const list = async () => (await operator.ask('incident list', 'incidents')).data.incidents;
      await expect.poll(list, { timeout: 60_000, interval: 2000 }).toMatchObject([{ severity: 'major' }]);
    });
  }

  if (packaging === 'incus') {
    test("a quorum that is lost while Lockstep's link is cut opens an incident of its own", async () => {
      const setLink = (verb: string) =>
        Promise.all(lab.members.map(({ name }) => lab.must(name, `ip rule ${verb} sport 22 blackhole`)));
      const control = (verb: string) =>
        Promise.all(
          ['m2', 'm3'].map((name) => lab.must(name, `systemctl kill --kill-who=main --signal=${verb} ${pkg.service}`)),
        );
      await setLink('add');
      await operator.awaitPost(/No member is reachable/);
      await operator.ask('incident resolve lab "only our VPN"', 'incident');
      await control('STOP');
      await setLink('del');
      await operator.awaitPost(/the API is down/);
      await operator.awaitIncidents('resolved', 'open');
      await control('CONT');
      await operator.awaitIncidents('resolved', 'resolved');
    });
  }
});
