/**
 * Replays the incidents in `incidents/`. Each file models a public report, which its `source` field names, and its
 * `expected` field describes the right answer.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { replay } from './replay.ts';

const DIRECTORY = new URL('incidents/', import.meta.url);

interface Answer {
  readonly findings: readonly string[];
  /** Matches the title, cause and next step of all findings. */
  readonly says: readonly RegExp[];
  /** Matches the next step of the first finding, which `recover` must also name. */
  readonly next: RegExp;
  /** The cluster is healthy, so `recover` has nothing to do. */
  readonly isHealthy?: true;
  /** Matches a warning or note of monitoring. */
  readonly posted?: RegExp;
  /** Matches a note of the status card. */
  readonly note?: RegExp;
}

const ANSWERS: Readonly<Record<string, Answer>> = {
  '15254-disk-usage-of-a-stopped-container': {
    findings: ['info error-recurring m1', 'info in-step m1,m2,m3'],
    says: [/an error about old1/, /^(?!.*report it)/],
    next: /info --show-log old1/,
    isHealthy: true,
  },
  'incus-image-imports-succeed': {
    findings: ['info error-recurring m1', 'info error-recurring m1', 'info in-step m1,m2,m3'],
    says: [/^(?!.*report it)/],
    next: /logs prod m1/,
    isHealthy: true,
  },
  'incus-snapshots-fail-on-a-full-pool': {
    findings: ['info error-recurring m1', 'info in-step m1,m2,m3'],
    says: [/about db1: “Error creating snapshot[^”]*No space left on device/, /^(?!.*--sparse)/],
    next: /info --show-log db1/,
    isHealthy: true,
    posted: /No space left on device/,
  },
  '4637-no-container-starts-on-the-new-kernel': {
    findings: [
      'warning update-failed m2',
      'warning lxd-warning m2',
      'warning reboot-unsafe m1,m3',
      'warning instance-down m2',
    ],
    says: [/m2 has failed with kernel 6\.8\.0-83-generic.*booted this kernel 20 min ago/, /^(?!.*reboot prod)/],
    next: /previous kernel, 6\.8\.0-79-generic/,
    posted: /m2 has failed with kernel/,
  },
  '4712-most-instances-are-down': {
    findings: ['info in-step m1,m2,m3'],
    says: [/are not running on m1, m2 and m3.*db1, db2, db3, web2 and web3/, /^(?!.*(?:Healthy|Nothing to do))/],
    next: /stopped on purpose/,
    isHealthy: true,
  },
  'host-came-back-on-its-old-kernel': {
    findings: ['info in-step m1,m2,m3'],
    says: [],
    next: /^Nothing to do$/,
    isHealthy: true,
    note: /^m2 runs kernel 6\.8\.0-79-generic, although 6\.8\.0-83-generic was installed/,
  },
  'acme-certificate-on-day-65-of-90': {
    findings: ['info in-step m1,m2,m3'],
    says: [],
    next: /^Nothing to do$/,
    isHealthy: true,
  },
  'incus3808-acme-certificate-expired-20-minutes-ago': {
    findings: ['critical certificate-expired '],
    says: [/remote clients cannot connect/, /^(?!.*(?:quorum|does not come back|self-signed|renew-certificate))/],
    next: /why the ACME renewal fails \("lockstep logs prod m1"\)/,
  },
  'ceph-1-standing-warning': {
    findings: ['warning ceph-unhealthy '],
    says: [/^(?!.*(?:hang|redundancy|repair))/],
    next: /sudo ceph health mute AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED/,
    posted: /ceph health mute AUTH_INSECURE/,
  },
  'ceph-2-then-an-osd-fails': {
    findings: ['warning ceph-unhealthy '],
    says: [/OSD_DOWN/, /^(?!.*mute)/],
    next: /repair that/,
    posted: /not healthy \(OSD_DOWN\): “1 osds down; Degraded/,
  },
  'microceph232-refresh-took-one-host-down': {
    findings: ['warning ceph-unhealthy ', 'warning microcloud-skew m3'],
    says: [/^Ceph is not healthy on m3 /, /^(?!.*Refresh microceph)/],
    next: /^Find out why Ceph's daemons on m3 are down/,
    posted: /different version of the microceph snap.*Ceph's daemons on m3/,
  },
  'microceph67-flags-were-left-set': {
    findings: ['warning ceph-unhealthy '],
    says: [/noout keeps Ceph from restoring/, /^(?!.*mute)/],
    next: /^Once the maintenance is over.*sudo ceph osd unset noout && sudo ceph osd unset norebalance/,
    posted: /ceph osd unset noout/,
  },
  'no-leader-since-the-start-five-hours-ago': {
    findings: ['critical quorum-lost m1,m2,m3'],
    says: [/^(?!.*Wait a minute)/, /^(?!.*restart LXD.*restart LXD)/],
    next: /^This has lasted for over 10 min, so check the disk and the cluster address, and restart LXD/,
  },
  'incus3985-ovn-was-down-at-creation': {
    findings: ['warning network-unavailable m1,m2,m3,m4'],
    says: [/^(?!.*parent)/],
    next: /check that OVN.*database \(sudo ovs-vsctl show\)\. After that, delete the network and create it again\./,
  },
  '5408-pool-has-no-source': {
    findings: ['critical crash-loop-other-cause m2'],
    says: [/no "source" property/, /debug output/, /report it with/, /^(?!.*problem named in the error)/],
    next: /logs prod m2/,
  },
  'unknown-error-after-a-refresh': {
    findings: ['critical crash-loop-other-cause m2', 'info same-count-different-version m2'],
    says: [/m2 alone was refreshed 5 min ago/, /revision 39555.*m1 and m3 work with .*revision 39480/],
    next: /logs prod m2/,
  },
  '18150-thin-pool-with-280-gib-free': {
    findings: ['warning source-unreadable m2'],
    says: [/could not be measured/, /^(?!.*(?:cannot write|is full))/],
    next: /check that an instance in the pool can write/,
  },
  '4689-zpool-is-suspended': {
    findings: ['warning source-unreadable m2'],
    says: [/local gives no answer on m2/, /whether web2 and db2 can write/],
    next: /look for disk errors/,
    posted: /gives no answer/,
  },
  'ceph-pool-has-no-placeholder': {
    findings: ['warning pool-unavailable m1,m2,m3'],
    says: [/^(?!.*Ceph is reachable)/],
    next: /lacks its placeholder volume/,
  },
  '8111-pool-creation-failed-on-one-member': {
    findings: ['warning pool-unavailable m3'],
    says: [/succeeded on m1 and m2 and is still pending on m3/],
    next: /^On m3, check .* create the storage pool again/,
  },
  'incus1449-crashes-and-comes-back': {
    findings: ['warning daemon-crashed m2'],
    says: [
      /Incus on m2 has crashed: 3 times in 25 min, with “panic: concurrent write/,
      /4 min ago/,
      /restart repairs nothing/,
    ],
    next: /newer Incus release.*: upgrade prod --dry-run$/,
  },
  'incus2406-cluster-traffic-goes-through-the-proxy': {
    findings: ['warning error-recurring m1,m2,m3'],
    says: [/Failed adding member event listener client: tls/, /Every online member logs it/, /^(?!.*renew)/],
    next: /logs prod m1/,
  },
  'incus2808-panic-at-start': {
    findings: ['warning unit-failed-or-disabled m2'],
    says: [/crashes in main\.clusterRebalanceServers/, /bug in this release/, /^(?!.*(?:database|snap))/],
    next: /^Start Incus on m2/,
  },
  'incus3844-ovn-objects-are-gone': {
    findings: ['warning network-unavailable m1,m2,m3'],
    says: [/about 2 d \(2880 attempts\)/, /on every member/, /^(?!.*wait a minute)/],
    next: /delete and recreate the network/,
  },
  '15035-one-member-finds-no-leader': {
    findings: ['warning member-unresponsive m2'],
    says: [/lxc cluster list/, /m1 and m3 respond/],
    next: /^If this has lasted for over a minute, restart LXD on m2 .*: restart prod m2$/,
  },
  '15115-evacuated-and-down': {
    findings: ['warning daemon-down m2', 'warning member-evacuated m2'],
    says: [/offline for 1 d/, /changes that need every member fail/, /start LXD there: recover prod$/],
    next: /^(?!.*restore).*start/i,
  },
  '15877-evacuation-is-still-running': {
    findings: ['info member-evacuated m1'],
    says: [/m1 is being evacuated.*db1 still runs there/, /^(?!.*restore prod)/],
    next: /^Wait until the evacuation of m1 has finished/,
    isHealthy: true,
  },
  '18330-patch-needs-an-unavailable-pool': {
    findings: ['critical crash-loop-other-cause m2'],
    says: [/needs every storage pool/, /Placeholder volume does not exist/, /6\.9/],
    next: /^(?!.*back up)Bring pool remote back/,
  },
  '15644-restore-while-pool-is-down': {
    findings: ['warning pool-unavailable m3', 'info member-evacuated m3'],
    says: [/On m3, check the pool's source/],
    next: /^On m3, check the pool's source/,
  },
  '17170-evacuated-but-running': {
    findings: ['warning instance-stray m2', 'info member-evacuated m1,m2'],
    says: [/web1 and db1 run on m2, which is evacuated/, /stops with its host/],
    next: /^Move .* or else restore m2 and evacuate again/,
  },
  '18617-join-fails-again': {
    findings: ['warning not-clustered m4'],
    says: [/leave the host's server certificate/],
    next: /trust store.*lxc cluster add m4/,
  },
  'incus1032-instance-runs-twice': {
    findings: ['critical instance-duplicated m3', 'warning peer-unreachable m3', 'warning member-evacuated m3'],
    says: [
      /web3 runs on more than one member: m1 and m3/,
      /Automatic healing probably evacuated m3/,
      /^(?!.*for maintenance)/,
    ],
    next: /^Kill the copy of web3 on m3 now or power m3 off.*\/proc\/5000009\//,
  },
  'incus2063-pending-for-days': {
    findings: ['warning member-pending '],
    says: [/join of m4 has failed.*pending for 3 d/, /^(?!.*(?:still joining|Wait))/],
    next: /^Remove the pending row of m4: remove \w+ m4$/,
  },
  'incus2976-healing-stops-the-leaders-networks': {
    findings: ['warning member-unreachable m3', 'warning member-evacuated m3', 'warning healing-stopped-networks m1'],
    says: [
      /Automatic healing probably evacuated m3/,
      /the networks on m1 are up.*restart LXD/,
      /^(?!.*for maintenance)/,
    ],
    next: /^Check the power and network of m3/,
  },
  'microceph341-shutdown-hangs': {
    findings: ['warning member-unreachable m2'],
    says: [/stuck in a shutdown/, /storage or OVN stopped before/, /^(?!.*(?:may or may not|remove))/],
    next: /^On the console of m2/,
  },
  '7964-units-missing': {
    findings: ['warning units-missing m2', 'warning refresh-failed m2'],
    says: [/change 88: “Failed to get unit file state for snap\.lxd\.daemon\.service/],
    next: /sudo snap disable lxd && sudo snap enable lxd/,
  },
  'dqlite190-one-damaged-two-serve': {
    findings: ['critical raft-damaged m2'],
    says: [/nothing is lost/, /found 185 entries/],
    next: /: resync prod m2$/,
  },
  'dqlite283-disk-full-and-database-silent': {
    findings: ['critical disk-low m2,m3', 'critical database-silent m1,m2,m3'],
    says: [/restarts on a full disk does not come back/, /full disk on m2 and m3 is the likely cause/],
    next: /^(?!.*reload)Free up disk space on m2 and m3/i,
  },
  'incus3716-back-with-the-old-certificate': {
    findings: ['warning certificate-mismatch m2'],
    says: [/renewed/, /configuration is correct/],
    next: /cluster\.crt.*cluster\.key|cluster certificate/,
  },
  'microcloud247-network-unavailable': {
    findings: ['warning network-unavailable m2'],
    says: [/Network default is unavailable on m2: “Failed starting: Failed adding OVS chassis/, /continues by itself/],
    next: /^On m2, check that OVN/,
  },
  'one-member-tried-a-newer-track': {
    findings: ['critical local-schema-newer m3', 'critical row-ahead m3'],
    says: [/still has schema 60 and was not migrated/, /no other member may restart/, /^(?!.*5\.0\.9)/],
    next: /^Restore local\.db\.bak on m3.*only 5\.21\.4 or later opens the file.*cannot be undone/,
  },
  'incus3809-evacuation-broke-off': {
    findings: ['warning evacuation-unfinished m2', 'warning instance-down m2'],
    says: [/web2 is down on m2/, /The evacuation of m2 did not finish/, /^(?!.*when ready)/],
    next: /^Restore m2, which starts web2: restore prod m2$/,
    posted: /web2/,
  },
  // `test/domain/unfinished-work.test.ts` has the probes of two days.
  'incus2241-a-move-never-ends': {
    findings: ['info in-step m1,m2,m3'],
    says: [],
    next: /^Nothing to do$/,
    isHealthy: true,
  },
  'only-voter-reinstalled': {
    findings: ['critical not-clustered m1', 'critical quorum-lost m2'],
    says: [/m1 is a fresh install/, /configuration is correct/, /^(?!.*clusters\.yaml)/],
    next: /disable LXD on m1/,
  },
  '8834-leader-sends-no-heartbeats': {
    findings: ['warning heartbeat-stale m1,m2,m3'],
    says: [/The leader m1 sends no heartbeats/, /^(?!.*systemctl)/],
    next: /^Restart LXD on m1 .*: recover prod$/,
  },
  '10483-vm-fails-to-start-after-its-own-reboot': {
    findings: ['warning instance-down m2'],
    says: [/^web2 has failed on m2: “.*Failed to create the tap interfaces/],
    next: /--show-log web2 .* start web2/,
    posted: /web2 has failed on m2/,
  },
  '11741-vm-runs-although-recorded-as-stopped': {
    findings: ['warning instance-recorded-stopped m2'],
    says: [/^db2 runs on m2, although recorded as stopped/, /second copy/],
    next: /--show-log db2 .*power=RUNNING .*kill -9 7011/,
    posted: /db2 runs on m2/,
  },
  'incus330-lxcfs-was-restarted': {
    findings: ['warning lxcfs-dead m2'],
    says: [/^web2 and db2 have lost LXCFS on m2/],
    next: /incus restart web2 .* incus restart db2/,
    posted: /lost LXCFS/,
  },
  'two-instances-two-causes': {
    findings: ['warning lxd-warning m3', 'warning lxd-warning m1', 'warning instance-down m3'],
    says: [/could not start db3 on m3: “[^”]*(?:mount|file ?system)/i, /could not start lab1 on m1: “[^”]*GPU/],
    next: /--show-log db3/,
    posted: /could not start db3 on m3: “(?![^”]*GPU)/,
  },
  'ovn-server-is-stopped-on-m2': {
    findings: ['warning ovn-degraded '],
    says: [/northbound database is degraded: 1 of 3 servers is lost, on m2 /],
    next: /^Starting on m2, check that all of OVN's northbound database servers are running/,
  },
  'incus3996-evacuated-and-switched-off': {
    findings: ['warning member-unreachable m4', 'warning member-evacuated m4'],
    says: [/^m4 is down/, /^(?!.*(?:upgrade would wait|can be moved))/],
    next: /^Ask whether someone is working on m4/,
  },
  'microcloud272-host-dead': {
    findings: ['warning member-unreachable m2'],
    says: [/no heartbeat for 3 h/, /next upgrade would wait for m2/, /can be moved to m1/],
    next: /^Check the power and network of m2\. Only if m2 is gone for good: remove prod m2$/,
  },
};

test('every report has an answer', () => {
  expect(readdirSync(DIRECTORY).toSorted()).toEqual(
    Object.keys(ANSWERS)
      .map((name) => `${name}.json`)
      .toSorted(),
  );
});

test("a patch that needs an unavailable pool is also recognized in LXD 6.9's words", () => {
  const name = '18330-patch-needs-an-unavailable-pool';
  const saved = JSON.parse(readFileSync(new URL(`${name}.json`, DIRECTORY), 'utf8'));
  const error = 'Storage pool "remote" is unavailable and needs patch "storage_update"';
  const reword = (line: string): string =>
    line
      .replace('storage_zfs_remove_local_bucket_datasets', 'storage_update')
      .replace('Unvailable storage pools: [remote]', line.includes('err=') ? error.replaceAll('"', '\\"') : error);
  const { journal, 'lxd.log': log } = saved.logText.m2;
  saved.logText.m2 = { journal: journal.map(reword), 'lxd.log': log.map(reword) };
  const [finding] = replay(name, Buffer.from(JSON.stringify(saved))).findings;
  expect(`${finding.title} ${finding.cause}`).toContain('Placeholder volume does not exist');
  expect(finding.next).toMatch(ANSWERS[name].next);
});

test.each(Object.entries(ANSWERS))('diagnoses %s', (name, answer) => {
  const {
    health,
    posted,
    notes = [],
    findings,
    planned,
  } = replay(name, readFileSync(new URL(`${name}.json`, DIRECTORY)));
  expect(findings.map(({ severity, kind, members }) => `${severity} ${kind} ${members.join(',')}`)).toEqual(
    answer.findings,
  );
  const text = findings.map(({ title, cause, next }) => `${title} ${cause} ${next}`).join(' ');
  for (const pattern of answer.says) expect(text).toMatch(pattern);
  expect(text).not.toMatch(/Correct the member list|members in clusters\.yaml/);
  expect(findings[0].next).toMatch(answer.next);
  expect(health === 'ok').toBe(answer.isHealthy === true);
  expect(posted.join('\n')).toMatch(answer.posted ?? '');
  expect(notes.join('\n')).toMatch(answer.note ?? /^$/);
  // If Lockstep can take the first step itself, `recover` plans it instead of refusing.
  const first = planned.next ?? planned.remediation[0].instructions;
  const whole = answer.isHealthy
    ? 'Nothing to do. To confirm, run: status prod'
    : findings[0].next.replaceAll('/lxd ', '');
  const [lead, leftOut] = first.replaceAll('/lxd ', '').split(' The explain command lists');
  expect(leftOut === undefined ? whole : whole.slice(0, lead.length)).toBe(lead);
});
