/** Situations that people have met, as their members tell them: the log through the real reader, and what is said and planned. */
import { describe, expect, test } from 'vitest';
import { logPatterns } from '../../../src/lxd/data/index.ts';
import { mergeLogs, parseLog } from '../../../src/lxd/parse/log.ts';
import { diagnoseInWords } from '../../support/diagnosing.ts';
import { BUILDS } from '../../support/builds.ts';
import { addressOf } from '../../support/observation-spec.ts';
import { NOW, observationOf, three, UNREACHABLE } from '../../support/observation.ts';
import { plan } from '../../support/planning.ts';
import { aSnap } from '../../support/member-facts.ts';

const ZPOOL = "Required tool 'zpool' is missing";
const BEHIND =
  "Failed to initialize global database: failed to ensure schema: This cluster member's version is behind, please upgrade";

const at = (ago) => new Date(NOW - ago * 1000).toISOString();
const lxdLog = (...lines) =>
  parseLog(
    lines.map(([ago, level, rest]) => `time="${at(ago).slice(0, 19)}Z" level=${level} ${rest}`).join('\n'),
    'lxd.log',
    logPatterns,
  );
const journal = (...lines) =>
  parseLog(
    lines.map(([ago, who, text]) => `${at(ago).replace('Z', '000+0000')} m1 ${who}: ${text}`).join('\n'),
    'journal',
    logPatterns,
  );
/** One failed start as the journal has it, ending `ago` seconds back. */
const failed = (ago, error) => [
  [ago + 1.2, 'lxd.daemon[200]', '=> Starting LXD'],
  [
    ago + 0.5,
    'lxd.daemon[208]',
    `time="${at(ago).slice(0, 19)}Z" level=error msg="Failed to start the daemon" err="${error}"`,
  ],
  [ago + 0.4, 'lxd.daemon[208]', `Error: ${error}`],
  [ago + 0.2, 'lxd.daemon[200]', '=> LXD failed to start'],
  [ago, 'systemd[1]', 'snap.lxd.daemon.service: Scheduled restart job, restart counter is at 26.'],
];
const looping = (...lines) => ({ daemon: 'crash-looping', facts: { log: journal(...lines) } });

/** `severity kind members: title`, one a finding; and what recover would do. */
function told(spec) {
  const observation = observationOf(spec);
  const { findings } = diagnoseInWords(observation);
  const planned = plan(observation);
  return {
    kinds: findings.map(({ severity, kind, members }) => `${severity} ${kind} ${members.join(',')}`),
    titles: findings.map(({ title }) => title),
    ways: findings.map(({ next }) => next),
    all: findings.map(({ title, cause, next }) => `${title} ${cause} ${next}`).join('\n'),
    planned: planned.kind === 'plan' ? planned.plan.strategy : planned.refusal.next,
    plan: planned.kind === 'plan' ? planned.plan : null,
  };
}

describe('the log has the first word', () => {
  test.each([
    [ZPOOL, /update or reboot the host/],
    ['Bind network address: listen tcp 192.168.1.90:8443: bind: cannot assign requested address', /ip address/],
    [
      'failed to apply update 55: UNIQUE constraint failed: storage_volumes.node_id',
      /copy \/var\/snap\/lxd\/common\/lxd\/database/,
    ],
    ['Failed initializing storage pool "local": Required tool \'lvm\' is missing', /^Install the package that has it/],
    ['Failed applying patch "storage_rename": database is locked', /^Look again in a minute\./],
    ['LXD is already running', /^Look which one it is.*end nothing before you know/],
    // What a line names is often what is missing: nobody may be told to remove it.
    ['Failed to load the cluster certificate: open /x/cluster.key: no such file or directory', /^Put right what that/],
    ['a new kind of trouble that nobody has met yet', /^Put right what that line names/],
  ])('%s is quoted as it stands, with what to do', (error, way) => {
    const { kinds, titles, ways, planned } = told({
      members: three({ build: '5.21.2' }, { m2: looping(...failed(3, error)) }),
    });
    expect(kinds).toEqual(['critical crash-loop-other-cause m2']);
    expect(titles[0]).toBe(`m2 fails at every start: “${error}”`);
    expect(ways[0]).toMatch(way);
    expect(planned).toMatch(way);
  });

  test.each([
    'Failed to initialize global database: failed to ensure schema: Failed to begin transaction: call exec-sql (budget 9.999982136s): receive: header: EOF',
    'Failed to initialize global database: Failed to set page cache size: failed to open database: call open (budget 9.956389004s): receive: header: EOF',
  ])('in a crash loop of all, a start under which the leader ended is no cause of its own: %s', (ended) => {
    const behind = looping(...failed(12, BEHIND));
    const members = three(
      { build: '5.0.1', ...behind },
      { m1: looping(...failed(21, BEHIND), ...failed(12, ended), ...failed(3, ended)) },
    );
    const { kinds, planned } = told({ members, rows: 318, source: 'disk' });
    expect(kinds).toEqual(['critical stale-counter m1,m2,m3']);
    expect(planned).toBe('patch-in-place');
    const alone = told({ members: three({ build: '5.0.1' }, { m1: looping(...failed(3, ended)) }) });
    expect(alone.all).not.toContain('Versions are not the cause');
  });

  test('the newest failed start counts, also when the one before it ended seconds earlier', () => {
    const each = looping(...failed(6.5, BEHIND), ...failed(3, ZPOOL));
    const { kinds, titles, planned } = told({ members: three({ build: '5.21.2', ...each }), rows: 402 });
    expect(kinds).toEqual(['critical crash-loop-other-cause m1,m2,m3', 'warning stale-counter m1,m2,m3']);
    expect(titles[0]).toContain(ZPOOL);
    expect(planned).not.toBe('patch-in-place');
  });

  test('the same the other way round is the story of the counter', () => {
    const each = looping(...failed(6.5, ZPOOL), ...failed(3, BEHIND));
    const { kinds, planned } = told({ members: three({ build: '5.21.2', ...each }), rows: 402 });
    expect([kinds, planned]).toEqual([['critical stale-counter m1,m2,m3'], 'patch-in-place']);
  });

  test('what never reaches LXD is said to be before it', () => {
    const m2 = looping(
      [4, 'systemd[1]', 'Started snap.lxd.daemon.service - Service for snap application lxd.daemon.'],
      [3.7, 'lxd.daemon[200]', 'cannot change profile for the next exec call: No such file or directory'],
      [3.6, 'lxd.daemon[200]', 'snap-update-ns failed with code 1: File exists'],
      [3.3, 'systemd[1]', 'snap.lxd.daemon.service: Main process exited, code=exited, status=1/FAILURE'],
      [3.2, 'systemd[1]', 'snap.lxd.daemon.service: Scheduled restart job, restart counter is at 5.'],
    );
    const { titles, all } = told({ members: three({}, { m2 }) });
    expect(titles[0]).toBe(
      'm2 fails at every start: “cannot change profile for the next exec call: No such file or directory”',
    );
    expect(all).toMatch(/before it runs LXD itself.*sudo systemctl restart snapd\.apparmor\.service snapd\.service/);
  });

  test.each([
    ['lxd.daemon[200]', 'cannot locate base snap core22: No such file or directory', /sudo snap install/],
    ['systemd[9]', 'snap.lxd.daemon.service: Failed at step EXEC spawning /usr/bin/snap: No such file', /snap version/],
    ['systemd[1]', 'snap.lxd.daemon.service: A process of this unit has been killed by the OOM killer.', /free -h/],
    ['lxd.daemon[200]', 'daemon.start: line 700: 99 Illegal instruction (core dumped) lxd --logfile', /lscpu/],
  ])('what %s says of the host is the cause: %s', (who, line, way) => {
    const m2 = looping(
      [4, 'systemd[1]', 'Started snap.lxd.daemon.service - Service for snap application lxd.daemon.'],
      [3.7, who, line],
      [3.5, 'lxd.daemon[200]', '=> LXD failed to start'],
      [3.3, 'systemd[1]', 'snap.lxd.daemon.service: Main process exited, code=exited, status=1/FAILURE'],
      [3.2, 'systemd[1]', 'snap.lxd.daemon.service: Scheduled restart job, restart counter is at 5.'],
    );
    const { titles, ways } = told({ members: three({}, { m2 }) });
    expect(titles).toEqual([`m2 fails at every start: “${line}”`]);
    expect(ways[0]).toMatch(way);
  });

  test('a daemon that came up and then aborts is told by its assertion', () => {
    const m2 = looping(
      [
        8.6,
        'lxd.daemon[5500]',
        'time="2026-11-23T04:39:51Z" level=warning msg="Could not notify all nodes of database upgrade" err="connect: connection refused"',
      ],
      [
        8.4,
        'lxd.daemon[5500]',
        "lxd: src/raft/uv_fs.c:566: UvFsMakeCompressedFile: Assertion `chunk_size <= lz4_max_block_size' failed.",
      ],
      [7.8, 'lxd.daemon[5341]', 'Killed'],
      [3.3, 'lxd.daemon[5341]', '=> LXD failed to start'],
      [3.1, 'systemd[1]', 'snap.lxd.daemon.service: Scheduled restart job, restart counter is at 31.'],
    );
    const { titles, ways } = told({ members: three({}, { m2 }) });
    expect(titles[0]).toContain('Assertion `chunk_size <= lz4_max_block_size');
    expect(ways[0]).toMatch(/copy \/var\/snap\/lxd\/common\/lxd\/database.*Take no other member to this release/);
  });

  test('a request that panics inside a daemon that goes on is no cause', () => {
    const noise = [
      [
        3.9,
        'lxd.daemon[208]',
        'http: panic serving @: runtime error: invalid memory address or nil pointer dereference',
      ],
      [3.9, 'lxd.daemon[208]', 'goroutine 410 [running]:'],
      [3.8, 'lxd.daemon[208]', '	net/http/server.go:1991 +0x607'],
    ];
    const { titles } = told({ members: three({}, { m2: looping(...failed(4, ZPOOL), ...noise) }) });
    expect(titles[0]).toContain(ZPOOL);
  });

  test('of a server on its own it is told as well', () => {
    const facts = {
      ...looping(...failed(3, 'failed to apply update 34: converting NULL to string is unsupported')).facts,
    };
    const alone = { clustered: false, nodes: null, raft: null, clusterAddress: null, ...facts };
    const { kinds } = told({ members: [{ name: 'm1', daemon: 'crash-looping', facts: alone }], rows: null });
    expect(kinds).toEqual(expect.arrayContaining(['critical not-clustered m1', 'critical crash-loop-other-cause m1']));
  });
});

test('an upgrade that fails on the last member leads to its cause, not to another refresh', () => {
  const error = 'failed to apply update 55: UNIQUE constraint failed: storage_volumes.node_id';
  const members = three(
    { build: '5.0.2', daemon: 'waiting' },
    { m1: { build: '5.0.2', ...looping(...failed(3, error)) } },
  );
  const { kinds, titles, all } = told({
    members,
    row: { m1: { schema: 30, apiExtensions: 220 } },
    databaseSchema: 30,
    source: 'live',
  });
  expect(kinds.slice(0, 2)).toEqual(['critical crash-loop-other-cause m1', 'critical upgrade-waiting m2,m3']);
  expect(titles[1]).toBe('m2 and m3 wait for m1, which has the same LXD and does not come up');
  expect(all).not.toContain('Finish the upgrade');
});

describe('forward is not always up', () => {
  const strayed = { build: '6.6', kept: ['5.21.5'], daemon: 'waiting' };

  test('one member on another track is put back, and nobody follows it', () => {
    const {
      titles,
      planned,
      plan: drafted,
      all,
    } = told({ members: three({ build: '5.21.5' }, { m1: strayed }), databaseSchema: 73, source: 'live' });
    expect(titles[0]).toBe(
      'm1 was put on another track: 6.6 (448 API extensions), while m2 and m3 have 5.21.5 (442 API extensions)',
    );
    expect(planned).toBe('align-revision');
    const moved = drafted.stages.flatMap(({ steps }) => steps).filter(({ call }) => call.kind === 'refresh');
    expect(moved.map(({ member, call }) => [member, call.revision])).toEqual([['m1', '38800']]);
    expect(all).not.toMatch(/Finish the upgrade|Roll m2/);
  });

  test('two members on another track are put back as well, and the third is not told to follow their channel', () => {
    const snap = (tracking, build) => ({
      ...BUILDS[build],
      tracking,
      held: true,
      inCohort: false,
      disabled: false,
      broken: false,
    });
    const away = { ...strayed, facts: { snap: snap('6/stable', '6.6') } };
    const own = { facts: { snap: snap('5.21/stable', '5.21.5') } };
    const members = three({ build: '5.21.5' }, { m1: away, m2: away, m3: own });
    const { all, planned } = told({ members, databaseSchema: 73, source: 'live' });
    expect(planned).toBe('align-revision');
    expect(all).toContain('on m1 and m2: sudo snap switch lxd --channel=5.21/stable');
    expect(all).not.toContain('--channel=6/stable');
  });

  test('once the database has been converted there is no way back', () => {
    const { planned } = told({
      members: three({ build: '5.21.5' }, { m1: strayed }),
      databaseSchema: 78,
      source: 'live',
    });
    expect(planned).not.toBe('align-revision');
  });

  test('a member that only follows another channel is told before anything happens', () => {
    const snap = (tracking) => aSnap({ version: '5.21.4-aee7e08', revision: '38767', tracking });
    const members = three(
      { build: '5.21.4', facts: { snap: snap('5.21/stable') } },
      { m2: { facts: { snap: snap('latest/stable') } } },
    );
    const { kinds, ways } = told({ members });
    expect(kinds).toEqual(['warning channel-differs m2']);
    expect(ways[0]).toContain('on m2: sudo snap switch lxd --channel=5.21/stable');
    // The release that runs decides, not how many follow which channel.
    const most = three(
      { build: '5.21.4', facts: { snap: snap('latest/stable') } },
      { m1: { facts: { snap: snap('5.21/stable') } } },
    );
    expect(told({ members: most }).ways).toEqual([
      expect.stringContaining('on m2 and m3: sudo snap switch lxd --channel=5.21/stable'),
    ]);
  });
});

describe('facts are held against each other', () => {
  test('all ready, and the database answers nobody', () => {
    const log = lxdLog(
      ...[30, 20, 10].map((ago) => [
        ago,
        'warning',
        'msg="Failed to get current cluster members" err="Failed to begin transaction: not an error"',
      ]),
    );
    const failedParts = [
      { part: 'global', reason: 'failed', text: 'the daemon is ready and its global database does not answer' },
    ];
    const { kinds, titles, planned } = told({ members: three({ facts: { log, failedParts } }), source: 'disk' });
    expect(kinds).toEqual(['critical database-silent m1,m2,m3']);
    expect(titles[0]).toContain('“Failed to begin transaction: not an error”');
    expect(planned).toMatch(/^Reload LXD on every member.*sudo systemctl reload snap\.lxd\.daemon/);
  });

  test('and its line names the disk: that is looked at first', () => {
    const line = 'msg="Failed to get members" err="Failed to begin transaction: database disk image is malformed"';
    const failedParts = [{ part: 'global', reason: 'failed', text: 'its global database does not answer' }];
    const members = three({ facts: { log: lxdLog([20, 'warning', line]), failedParts } });
    expect(told({ members, source: 'disk' }).ways[0]).toMatch(/^Look at the disk of every member first/);
  });

  test('one answer of the database that came too late, while others still start, is looked at again', () => {
    const failedParts = [{ part: 'global', reason: 'timed-out', text: 'exit code 124' }];
    const members = three({}, { m1: { facts: { failedParts } }, m2: { daemon: 'waiting' }, m3: { daemon: 'unknown' } });
    expect(told({ members, source: 'disk' }).kinds.join()).not.toContain('database-silent');
  });

  test('the snap’s LXD is stopped since yesterday, and the cluster hears that member: another one runs there', () => {
    const log = lxdLog([90_000, 'warning', 'msg="Dqlite last entry" index=120 term=4']);
    const m2 = { daemon: 'stopped', facts: { log } };
    const { kinds, titles, ways, planned } = told({ members: three({}, { m2 }) });
    expect(kinds).toEqual(['critical running-differs-from-installed m2']);
    expect(titles[0]).toMatch(/stopped on m2, yet the cluster hears it: another LXD runs there/);
    expect(ways[0]).toMatch(/^Start nothing on m2 yet/);
    expect(planned).toBe(ways[0]?.replace(/status prod$/, '/lxd status prod'));
    const gone = told({ members: three({}, { m2 }), row: { m2: { heartbeatMs: NOW - 90_000_000 } } });
    expect(gone.kinds).toEqual(['warning daemon-down m2']);
  });

  test('renamed members go by their old names until they are restarted: the configuration is right', () => {
    const api = (index) => ({
      version: '5.0.2',
      extensions: ['a'],
      serverName: `10.0.0.${index + 1}`,
      clustered: true,
      clusterAddress: addressOf(index),
    });
    const members = [0, 1, 2].map((index) => ({ name: `m${index + 1}`, facts: { api: api(index) } }));
    const { all, planned } = told({ members });
    expect(all).toMatch(/m1, m2 and m3 were renamed.*configuration, which is right/);
    expect(all).not.toContain('Correct the members');
    expect(planned).toContain('sudo systemctl reload snap.lxd.daemon');
  });

  test('a member that was installed again is new, and its old row a ghost', () => {
    const facts = { clustered: false, nodes: null, raft: null, clusterAddress: null };
    const { kinds, ways } = told({
      members: three({}, { m3: { facts } }),
      row: { m3: { heartbeatMs: NOW - 108_000_000 } },
    });
    expect(kinds).toEqual(['warning not-clustered m3']);
    expect(ways[0]).toMatch(/^On m1 or m2: lxc cluster remove m3 --force\. Then join m3 anew/);
  });

  test('snapd has stopped LXD in the middle of a refresh: nobody did that on purpose', () => {
    const changes = [{ id: '311', status: 'Doing', summary: 'Auto-refresh snap "lxd"', spawn: 'today at 06:40 CEST' }];
    const { kinds, titles, ways, all } = told({
      members: three({}, { m2: { daemon: 'stopped', facts: { changes } } }),
    });
    expect(kinds).toEqual(['warning refresh-in-progress m2']);
    expect(titles[0]).toBe('snapd has stopped LXD on m2 in the middle of a refresh, since today at 06:40 CEST');
    expect(ways[0]).toMatch(/snap change 311.*snap abort 311/);
    expect(all).not.toContain('on purpose');
  });

  test('files of “lxd cluster edit” belong together: none is to be removed alone', () => {
    const leftovers = { patchGlobal: null, patchLocal: false, recoveryTarball: true, lxdDebug: false };
    const edited = {
      ...leftovers,
      recoveryTarball: false,
      patchGlobal: 'UPDATE nodes SET address = "10.0.0.11:8443" WHERE id = 1;\n',
    };
    const members = three(
      { daemon: 'stopped', facts: { leftovers } },
      { m1: { daemon: 'stopped', facts: { leftovers: edited } } },
    );
    const { kinds, all, planned } = told({ members });
    expect(kinds).toEqual(['critical daemon-down m1,m2,m3', 'warning recovery-tarball m1,m2,m3']);
    expect(all).not.toMatch(/remove it on the host|recover prod/);
    expect(planned).toMatch(/To finish it.*start LXD on all members at the same time.*never remove one file alone/);
  });
});

describe('everything has an age', () => {
  test('a start that hangs since yesterday is no matter of a minute', () => {
    const day = 26 * 3600;
    const log = lxdLog(
      [day, 'info', 'msg="LXD is starting" mode=normal'],
      [day - 4, 'info', 'msg="Initializing storage pools"'],
    );
    const { titles, all } = told({ members: three({}, { m3: { daemon: 'waiting', facts: { log } } }) });
    expect(titles[0]).toBe(
      'LXD on m3 was started 1 d 2 h ago and is still not ready: the last that it says is “Initializing storage pools”',
    );
    expect(all).not.toMatch(/just been started|in a minute/);
  });

  test('it is looked for where LXD was about to go on', () => {
    const day = 26 * 3600;
    const log = lxdLog(
      [day, 'info', 'msg="LXD is starting" mode=normal'],
      [day - 4, 'info', 'msg="Initializing storage pools"'],
      [day - 5, 'info', 'msg="Initializing networks"'],
    );
    const { ways, all } = told({ members: three({}, { m3: { daemon: 'waiting', facts: { log } } }) });
    expect(ways[0]).toMatch(/^On m3 look at its networks \(ip -br link/);
    expect(all).not.toContain('zpool');
  });

  test('one that began a minute ago may go on', () => {
    const log = lxdLog(
      [60, 'info', 'msg="LXD is starting" mode=normal'],
      [56, 'info', 'msg="Initializing storage pools"'],
    );
    expect(told({ members: three({}, { m3: { daemon: 'waiting', facts: { log } } }) }).all).toContain(
      'for 1 min and does not serve yet',
    );
  });
});

describe('no leader is not no voters', () => {
  const dialled = (reason) =>
    lxdLog(
      ...[0, 1, 2].map((index) => [
        8,
        'warning',
        `msg="Dqlite: attempt 3: server ${addressOf(index)}: dial: Failed connecting to HTTP endpoint "${addressOf(index)}": ${reason}"`,
      ]),
      [
        4,
        'error',
        'msg="Failed connecting to global database" attempt=12 err="failed to create dqlite connection: no available dqlite leader server found"',
      ],
    );

  test.each([
    [
      'tls: failed to verify certificate: x509: certificate has expired or is not yet valid',
      'refuse each other’s certificate',
      /timedatectl/,
    ],
    [
      'tls: failed to verify certificate: x509: certificate signed by unknown authority',
      'refuse each other’s certificate',
      /^All members must hold the same certificate/,
    ],
    ['dial tcp: lookup m2: no such host', 'can’t resolve each other’s names', /\/etc\/hosts/],
    ['dial tcp 10.0.0.2:8443: i/o timeout', 'do not reach each other on the cluster’s network', /port 8443/],
    ['dial tcp 10.0.0.2:8443: connect: connection refused', 'find nobody listening', /ss -ltnp/],
  ])('all voters run, and "%s" keeps them apart', (reason, words, way) => {
    const { kinds, titles, ways, all } = told({
      members: three({ build: '5.21.4', daemon: 'waiting', facts: { log: dialled(reason) } }),
      rows: null,
    });
    expect(kinds).toEqual(['critical quorum-lost m1,m2,m3']);
    expect(titles[0]).toContain(`m1, m2 and m3 run, but ${words}`);
    expect(ways[0]).toMatch(way);
    expect(all).not.toContain('voters back');
  });

  test('of two members one is away: it is asked whether for good, and LXD’s own way is named for that alone', () => {
    const members = [
      { name: 'm1', reach: UNREACHABLE },
      { name: 'm2', build: '5.21.4', daemon: 'waiting', facts: { log: dialled('connect: no route to host') } },
    ];
    const { titles, ways, all } = told({ members, source: 'disk' });
    expect(titles[0]).toBe('m2 alone has no majority: 1 of 2 voters is known to run, 2 are needed');
    expect(all).toContain('Is m1 gone for good?');
    expect(ways[0]).toMatch(
      /^Bring m1 back, if that can be\. Only if never:.*recover-from-quorum-loss.*lxc cluster remove m1 --force/,
    );
  });

  test('beside members that crash-loop a search for the leader is no loss of the majority', () => {
    const log = dialled('dial tcp 10.0.0.2:8443: connect: connection refused');
    const members = three(
      { build: '5.21.2', daemon: 'crash-looping' },
      { m2: { build: '5.21.2', daemon: 'waiting', facts: { log } } },
    );
    expect(told({ members, rows: 402, source: 'disk' }).kinds).toEqual(['critical stale-counter m1,m2,m3']);
  });

  test('nobody sends heartbeats for 45 minutes, though all serve', () => {
    const old = { heartbeatMs: NOW - 2_700_000 };
    const { kinds } = told({ members: three({}), row: { m1: old, m2: old, m3: old } });
    expect(kinds).toEqual(['warning heartbeat-stale m1,m2,m3']);
  });
});

test('a release that is newer than the table shows by its log that it has the fix', () => {
  const snap = aSnap({ version: '5.21.8-1234567', revision: '41000', tracking: '5.21/stable' });
  const binaries = [
    { revision: '41000', path: '/snap/lxd/41000/bin/lxd', extensions: 450, schema: 73, localSchema: 43, names: null },
  ];
  const log = lxdLog([
    20,
    'warning',
    'msg="Wait for other cluster members to align their versions, cluster not started yet"',
  ]);
  const process = { pid: 1001, exe: '/snap/lxd/41000/bin/lxd', extensions: 450 };
  const member = { build: '5.21.5', daemon: 'waiting', facts: { snap, binaries, log, process } };
  const stopped = { build: '5.21.5', daemon: 'stopped', facts: { snap, binaries, log: [] } };
  const { kinds, planned } = told({
    members: three(member, { m3: stopped }),
    rows: { m1: 450, m2: 450, m3: 460 },
    source: 'disk',
  });
  expect(kinds).toEqual(['critical daemon-down m3', 'warning self-healing-version m1,m2,m3']);
  expect(planned).toMatch(/^Start LXD on m3: /);
});

test('two logs of one member are read in one order', () => {
  const log = mergeLogs(
    lxdLog([5, 'error', 'msg="x" err="first thing that failed"']),
    journal([3, 'lxd.daemon[1]', 'Error: the second thing failed']),
  );
  expect(log.map(({ said }) => said)).toEqual([
    'first thing that failed',
    'first thing that failed',
    'the second thing failed',
  ]);
});
