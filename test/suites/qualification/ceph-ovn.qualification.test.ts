/**
 * Monitoring with a real Ceph and real OVN database servers on the members. LXD only has the record of a Ceph pool.
 *
 * @covers src/domain/cluster/services.ts src/domain/diagnosis/rules/services.ts src/lxd/member/probe/services.sh src/lxd/parse/services.ts
 * @covers src/text/dead-host-commands.ts
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { formatSnapCommand } from '../../../src/text/shell-commands.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory, writeConfig } from '../../support/lab/cluster.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { Operator } from '../production/operator.ts';

/** Only this member has Ceph's configuration. The database leader is m1. */
const CEPH_HOST = 'm3';
const OVN_SCHEMAS = { nb: 'OVN_Northbound', sb: 'OVN_Southbound' };
const HOST_TOOLS = '/opt/host/usr';

let lab: Lab;
let operator: Operator;

beforeAll(async () => {
  lab = await startLab();
});
afterEach(async (context) => {
  await operator?.close();
  await cleanUpTest(context);
});
afterAll(() => lab?.down());

const start = (member: string, name: string, command: string) =>
  lab.must(member, `setsid ${command} >/run/${name}.log 2>&1 </dev/null & echo $! >/run/${name}.pid`);
const signal = (member: string, name: string, which = 'TERM') =>
  lab.must(member, `kill -${which} $(cat /run/${name}.pid)`);
const startCeph = (type: string, id: string) => start(CEPH_HOST, type + id, `ceph-${type} -f -i ${id}`);
const startOvn = (member: string, database: string) =>
  start(
    member,
    database,
    `ovsdb-server --unixctl=/var/run/ovn/ovn${database}_db.ctl /var/lib/ovn/ovn${database}_db.db`,
  );

async function startMonitoring(): Promise<void> {
  const yaml = readFileSync(await setUpAccess(lab, 'restricted'), 'utf8');
  operator = new Operator(await writeConfig(`${yaml}    watch: {every: 10s}\n`), newDirectory());
  await operator.ask('watch on lab', 'watch');
}

async function createCeph(): Promise<void> {
  const fsid = randomUUID();
  const settings = [
    `fsid=${fsid} mon_host=v2:127.0.0.1:3300 public_addr=127.0.0.1 run_dir=/run log_to_file=false mon_cluster_log_to_file=false`,
    'auth_cluster_required=none auth_service_required=none auth_client_required=none auth_allow_insecure_global_id_reclaim=false',
    'osd_objectstore=memstore osd_crush_chooseleaf_type=0 osd_pool_default_pg_autoscale_mode=off',
    `mon_data_avail_warn=1 mon_data_avail_crit=1 mgr_initial_modules= mgr_module_path=${HOST_TOOLS}/share/ceph/mgr`,
  ];
  // A reset of the lab leaves an earlier test's Ceph on the member's disk.
  await lab.must(CEPH_HOST, 'rm -rf /var/lib/ceph');
  await lab.must(
    CEPH_HOST,
    `set -e; mkdir -p /etc/ceph /var/lib/ceph/mon /var/lib/ceph/mgr/ceph-a; cd /var/lib/ceph
    printf '%s\\n' '[global]' ${settings.join(' ')} >/etc/ceph/ceph.conf
    printf '#!/bin/sh\\nexec ${HOST_TOOLS}/bin/python3 ${HOST_TOOLS}/bin/ceph "$@"\\n' >/usr/bin/ceph; chmod +x /usr/bin/ceph
    monmaptool --create --fsid ${fsid} --addv a '[v2:127.0.0.1:3300]' monmap; ceph-mon --mkfs -i a --monmap monmap`,
  );
  await startCeph('mon', 'a');
  await startCeph('mgr', 'a');
  for (const id of ['0', '1', '2']) {
    const uuid = randomUUID();
    await lab.must(
      CEPH_HOST,
      `timeout 60 /usr/bin/ceph osd new ${uuid} && mkdir -p /var/lib/ceph/osd/ceph-${id} && ceph-osd -i ${id} --mkfs --osd-uuid ${uuid}`,
    );
    await startCeph('osd', id);
  }
  await lab.must(
    CEPH_HOST,
    '/usr/bin/ceph osd pool create lxd 8 && timeout 120 rados -p lxd put one /etc/ceph/ceph.conf',
  );
  await lab.runSql(
    'm1',
    "INSERT INTO storage_pools (id, name, driver, description, state) VALUES (90, 'shared', 'ceph', '', 1)",
  );
}

test('OVN stays critical when its last server dies or is stopped, until the servers are back', async () => {
  const [first, ...others] = lab.members;
  for (const { name, host } of lab.members) {
    await lab.must(name, `mkdir -p /var/run/ovn /var/lib/ovn && ln -sf ${HOST_TOOLS}/bin/ovn-appctl /usr/bin/`);
    for (const [index, [database, schema]] of Object.entries(OVN_SCHEMAS).entries()) {
      const [file, port] = [`/var/lib/ovn/ovn${database}_db.db`, 6643 + index];
      const create = `create-cluster ${file} /run/schema tcp:${host}:${port}`;
      const join = `join-cluster ${file} ${schema} tcp:${host}:${port} tcp:${first.host}:${port}`;
      // OVN's own schemas come in a package that starts its servers. The tables do not matter here.
      await lab.must(name, `echo '${JSON.stringify({ name: schema, version: '1.0.0', tables: {} })}' >/run/schema`);
      await lab.must(name, `ovsdb-tool ${name === first.name ? create : join}`);
      await startOvn(name, database);
    }
  }
  await startMonitoring();
  const listFindings = async () =>
    (await operator.ask('status lab', 'status')).data.findings.filter(({ kind }) => kind === 'ovn-degraded');
  await expect.poll(listFindings, { timeout: 60_000 }).toEqual([]);

  for (const { name } of others) await signal(name, 'nb', 'KILL');
  await operator.awaitPost(/northbound database has no quorum/);
  await signal(first.name, 'nb', 'KILL');
  for (const { name } of lab.members) await signal(name, 'sb');
  await operator.awaitPost(/No server of OVN's northbound and southbound/);
  expect(await listFindings()).toMatchObject([{ severity: 'critical' }]);
  await operator.awaitIncidents('open');

  for (const { name } of lab.members) for (const database of Object.keys(OVN_SCHEMAS)) await startOvn(name, database);
  await operator.awaitIncidents('resolved');
});

test('a standing warning of Ceph hides neither a stopped OSD nor a stopped monitor, and outlasts their repair', async () => {
  await createCeph();
  await startMonitoring();
  await operator.awaitPost(/application enabled/);
  await signal(CEPH_HOST, 'osd2');
  await operator.awaitPost(/1 osds down/);
  await operator.awaitIncidents();

  await signal(CEPH_HOST, 'mona');
  await operator.awaitPost(/Detected: Ceph does not answer m3/);
  await operator.awaitIncidents('open');

  await startCeph('mon', 'a');
  await startCeph('osd', '2');
  await operator.awaitIncidents('resolved');
  const [incident] = (await operator.ask('incident list', 'incidents')).data.incidents;
  expect(incident.summary).toMatch(/Still open: Ceph is not healthy/);

  const readAdvice = async () => JSON.stringify((await operator.ask('status lab', 'status')).data.remediation);
  const mute = 'sudo ceph health mute POOL_APP_NOT_ENABLED';
  await expect.poll(readAdvice, { timeout: 120_000 }).toContain(mute);
  await lab.must(CEPH_HOST, mute);
  await expect.poll(readAdvice, { timeout: 30_000 }).not.toContain('POOL_APP_NOT_ENABLED');
});

test("the printed command removes a dead host from Ceph, unless data waits for that host's OSDs", async () => {
  await lab.reset();
  await createCeph();
  const ceph = (command: string) => lab.must(CEPH_HOST, `/usr/bin/ceph ${command}`);
  const remove = () => lab.sh(CEPH_HOST, formatSnapCommand({ of: 'remove-from-ceph', member: 'm2' }));
  const awaitGroups = (state: RegExp) =>
    lab.waitUntil(`Ceph has ${state}`, async () => state.test(await ceph('pg stat')));
  const expectRefusal = async () => {
    expect(await remove()).toMatchObject({ code: 1, stdout: expect.stringContaining('Nothing was removed') });
    expect(await ceph('osd ls')).toBe('0\n1\n2');
  };
  await lab.must(CEPH_HOST, 'ln -s /usr/bin/ceph /snap/bin/microceph.ceph');
  await ceph('osd crush move osd.2 root=default host=m2');
  // The monitor of m2 never starts, so the quorum needs a second one.
  await ceph('mon getmap -o /run/monmap && ceph-mon --mkfs -i b --monmap /run/monmap');
  await start(CEPH_HOST, 'monb', 'ceph-mon -f -i b --public-addr v2:127.0.0.1:3301');
  await lab.waitUntil('two monitors vote', async () => /quorum 0,1 /.test(await ceph('mon stat')));
  await ceph('mon add m2 127.0.0.1:3302');

  for (const option of ['size_one', 'delete']) await ceph(`config set global mon_allow_pool_${option} true`);
  await ceph('osd pool create single 16');
  await ceph('osd pool set single size 1 --yes-i-really-mean-it');
  await lab.waitUntil('some groups have their only copy on m2', async () =>
    /active\+clean .* \[2\]p2 +\[2\]p2 /.test(await ceph('pg ls-by-pool single')),
  );
  await awaitGroups(/^\d+ pgs: \d+ active\+clean;/);
  await signal(CEPH_HOST, 'osd2');
  await awaitGroups(/stale/);
  await expectRefusal();

  // A new manager has never heard of those groups. No other state may be left that would cause the refusal.
  await lab.must(CEPH_HOST, 'mkdir /var/lib/ceph/mgr/ceph-b');
  await startCeph('mgr', 'b');
  await signal(CEPH_HOST, 'mgra', 'KILL');
  await ceph('mgr fail a');
  await awaitGroups(/^(?=.*unknown)(?=.*active)\d+ pgs: (?:\d+ (?:active\S*|unknown)[,;] ?)+ \d+ \S*B data/);
  await lab.waitUntil('the other groups have reported', async () => !/unknown/.test(await ceph('pg ls-by-pool lxd')));
  await expectRefusal();
  await ceph('osd pool rm single single --yes-i-really-really-mean-it');

  await signal(CEPH_HOST, 'osd1');
  await awaitGroups(/peered/);
  await expectRefusal();

  await startCeph('osd', '1');
  await awaitGroups(/^\d+ pgs: (?:\d+ active\S*[,;] ?)+ \d+ \S*B data/);
  const { code, stdout, stderr } = await remove();
  expect(code, stderr).toBe(0);
  expect(await ceph('osd ls')).toBe('0\n1');
  expect(`${await ceph('osd tree')} ${await ceph('mon dump')}`).not.toContain('m2');

  await ceph('config set global osd_pool_default_size 8');
  await lab.must(CEPH_HOST, /run: (.+)/.exec(stdout)[1]);
  expect(await ceph('config get mon osd_pool_default_size')).toBe('3');
});
