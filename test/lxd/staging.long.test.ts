/**
 * Tests staging a snap revision on a directory-backed member, with fakes for snapd and unsquashfs.
 *
 * @covers src/lxd/*stag*
 */
import { createHash } from 'node:crypto';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { release } from 'node:os';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import type { MemberFacts } from '../../src/domain/observation/observation.ts';
import type { MemberCall } from '../../src/domain/plan/member-call.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseMember } from '../../src/lxd/parse/member.ts';
import { buildProbeCall } from '../../src/lxd/probe-calls.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import {
  buildCancelStagingCall,
  buildStageCall,
  buildStagingProgressCall,
  buildUnstageCall,
  STAGING_TIMEOUT_S,
} from '../../src/lxd/staging.ts';
import { parseStepResult, type StepResult } from '../../src/lxd/step-result.ts';
import { buildLxdBinary } from '../../src/simulator/binary.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
const UPGRADE = 'var/lib/lockstep/upgrade';
const LOCK_FILE = 'var/snap/lxd/common/lockstep/marker';
const STORE_FILE = 'the bytes of a snap';
const HASH = createHash('sha256').update(STORE_FILE).digest('hex');
const NAMES = releaseTable.extensionNames('5.21.2');

afterEach(() => {
  members.dispose();
});

/** A fake `snap` that downloads from the file `store`. If the file `cut` exists, the first download is interrupted. */
const SNAP = `#!/bin/sh
printf 'snap %s\\n' "$*" >>"$LOCKSTEP_ROOT/calls"
cd "$LOCKSTEP_ROOT"
case $1 in
  list) printf 'Name  Version  Rev  Tracking  Publisher  Notes\\nlxd  5.21.2-x  30131  5.21/stable  canonical  -\\n' ;;
  changes) if [ -e change ]; then cat change; else echo 'error: no changes found' >&2; exit 1; fi ;;
  get) [ "$2" = lxd ] && exec cat zfs.external; if [ -e proxy ]; then cat proxy; else echo 'error: snap "core" has no "proxy" configuration option' >&2; exit 1; fi ;;
  known) echo 'type: snap-revision' ;;
  version) printf 'snap    2.68.3\\nsnapd   2.68.3+ubuntu24.04\\nseries  16\\n' ;;
  download)
    revision=\${3#--revision=} to=\${4#--target-directory=}
    [ -e slow ] && exec /bin/sleep 600
    [ -e refusal ] && { cat refusal >&2; exit 1; }
    if [ -e cut ]; then rm cut; head -c 5 store >"$to/lxd_$revision.snap.partial"; echo 'error: unexpected EOF' >&2; exit 1; fi
    rm -f "$to/lxd_$revision.snap.partial"
    cp store "$to/lxd_$revision.snap"; echo assertions >"$to/lxd_$revision.assert" ;;
esac
`;

/** A fake `unsquashfs` that always extracts the contents of `snap-content`. */
const UNSQUASHFS = `#!/bin/sh
printf 'unsquashfs %s\\n' "$*" >>"$LOCKSTEP_ROOT/calls"
[ "$1" != -l ] || { cd "$LOCKSTEP_ROOT/snap-content" && find . | sed s,^.,squashfs-root,; exit; }
while [ "$1" != -d ]; do shift; done
mkdir -p "$2" && cp -r "$LOCKSTEP_ROOT/snap-content/." "$2"
`;

const SNAP_YAML = `name: lxd
base: core24
version: '5.21.4-1374f39'
assumes:
- snapd2.75
summary: needs snapd9.9 to be read wrongly
`;

function createMember(): FakeMemberRoot {
  const root = members.serving();
  root.standIn('snap', SNAP);
  root.standIn('unsquashfs', UNSQUASHFS);
  root.put('store', STORE_FILE);
  root.put('snap/core24/current/x', '');
  root.put('snap-content/meta/snap.yaml', SNAP_YAML);
  const binary = buildLxdBinary({ names: NAMES, globalSchema: 73, localSchema: 43, version: '5.21.4' });
  root.put('snap-content/sbin/lxd', binary, 0o755);
  return root;
}

function runCall(root: FakeMemberRoot, call: MemberCall): StepResult {
  const output = root.call(call);
  return parseStepResult(call.command, output.stdout, output.code ?? -1);
}

const stage = (root: FakeMemberRoot, revision = '33000'): StepResult => runCall(root, buildStageCall(revision));
const progress = (root: FakeMemberRoot): StepResult => runCall(root, buildStagingProgressCall());
const unstage = (root: FakeMemberRoot): StepResult => runCall(root, buildUnstageCall('upgrade'));

function probe(root: FakeMemberRoot): MemberFacts {
  const frame = parseFrame(root.call(buildProbeCall({ nonce: 'nonce' })).stdout, 'nonce');
  if (!frame.ok) throw new Error(frame.error.text);
  const context = { knownBinaries: new Map(), releases: releaseTable, patterns: logPatterns };
  return parseMember(frame.value, { sentAt: 0, receivedAt: 1000, ...context }).facts;
}

const SHA3 = '00ff10'.repeat(16);

/** Serves a fake snapd download endpoint on the member's socket. The first response is cut off after five bytes. */
async function serveDownloads(root, canResume) {
  const requests = [];
  const serve = async (request, response) => {
    const { range = null } = request.headers;
    requests.push({ range, token: JSON.parse(await text(request))['resume-token'] ?? null });
    const from = range !== null && canResume ? Number(/\d+/.exec(range)[0]) : 0;
    const length = STORE_FILE.length - from;
    response.writeHead(from > 0 ? 206 : 200, {
      'Snap-Sha3-384': SHA3,
      'Snap-Download-Token': 'abc',
      'Content-Length': length,
    });
    if (requests.length === 1) response.write(STORE_FILE.slice(0, 5), () => response.destroy());
    else response.end(STORE_FILE.slice(from));
  };
  const server = createServer((request, response) => void serve(request, response));
  root.put('run/x', '');
  root.remove('bin/curl');
  await once(server.listen(root.at('run/snapd.socket')), 'listening');
  onTestFinished(() => server.close());
  return requests;
}

/** Runs the staging script asynchronously, so that this process can serve or cancel the download. */
async function stageAsync(root) {
  const env = { PATH: `${root.at('bin')}:/usr/bin:/bin`, LOCKSTEP_ROOT: root.path };
  const child = spawn('sh', ['-c', buildCallScript(buildStageCall('33000'))], {
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const [stdout, [code]] = await Promise.all([buffer(child.stdout), once(child, 'close')]);
  return parseStepResult('stage', stdout, code);
}

const downloads = (root: FakeMemberRoot) => root.calls().filter((call) => call.startsWith('snap download'));

describe('staging', () => {
  test('stages the snap, and the probe reports it with its measured binary', () => {
    const root = createMember();
    expect(probe(root).staged).toBeNull();
    expect(progress(root)).toMatchObject({ status: 'done', values: { at: 'nothing' } });
    expect(stage(root)).toMatchObject({ status: 'done', values: { revision: '33000', sha256: HASH } });
    expect(progress(root)).toMatchObject({ values: { at: 'staged', bytes: String(STORE_FILE.length) } });
    const facts = probe(root);
    expect(facts.staged).toEqual({
      revision: '33000',
      version: '5.21.4-1374f39',
      sha256: HASH,
      base: 'core24',
      hasBase: true,
      snapdWanted: '2.75',
      isSnapdTooOld: true,
      localBuckets: null,
      certificateUntil: null,
      companions: [],
      kernel: release(),
      kernelWanted: null,
      nvidiaRuntimeUses: null,
      zfs: { isExternal: false, module: null, pools: null, tools: [] },
    });
    expect(facts.binaries.find(({ revision }) => revision === '33000')).toMatchObject({
      extensions: NAMES.length,
      schema: 73,
      localSchema: 43,
      path: `/${UPGRADE}/read/sbin/lxd`,
    });
  });

  test('downloads nothing on a second run, and detects a base snap installed in between', () => {
    const root = createMember();
    root.remove('snap/core24');
    stage(root);
    expect(probe(root).staged?.hasBase).toBe(false);
    root.put('snap/core24/current/x', '');
    expect(stage(root)).toMatchObject({ status: 'already', values: { sha256: HASH } });
    expect(downloads(root).length).toBe(1);
    expect(probe(root).staged?.hasBase).toBe(true);
  });

  test('retries an interrupted download', () => {
    const root = createMember();
    root.put('cut', '');
    expect(stage(root)).toMatchObject({ status: 'done' });
    expect(downloads(root).length).toBe(2);
  });

  test('removes a previously staged revision', () => {
    const root = createMember();
    stage(root);
    stage(root, '33001');
    expect(root.has(`${UPGRADE}/lxd_33000.snap`)).toBe(false);
    expect(probe(root).staged?.revision).toBe('33001');
  });

  test('copies a revision that snapd retains instead of downloading it', () => {
    const root = createMember();
    root.put('var/lib/snapd/snaps/lxd_33000.snap', STORE_FILE);
    expect(stage(root)).toMatchObject({ status: 'done', values: { sha256: HASH } });
    expect(downloads(root)).toEqual([]);
  });

  test('proceeds despite an open change if LXD is waiting for other members on the requested revision', () => {
    const root = createMember();
    root.put('change', 'ID Status Spawn Ready Summary\n8 Doing a - Refresh\n');
    expect(stage(root, '30131')).toMatchObject({ status: 'done' });
  });

  test.each([
    { server: 'resumes', ranges: [null, 'bytes=5-'] },
    { server: 'starts over', ranges: [null, 'bytes=5-', null] },
  ])(
    'recovers with real curl from an interrupted snapd download when the server $server',
    async ({ server, ranges }) => {
      const root = createMember();
      root.put('proxy', 'Key Value\nproxy.store x\n');
      const requests = await serveDownloads(root, server === 'resumes');
      expect(await stageAsync(root)).toMatchObject({ status: 'done', values: { sha256: HASH } });
      expect(requests).toEqual(ranges.map((range) => ({ range, token: range === null ? null : 'abc' })));
      expect(downloads(root)).toEqual([]);
      const key = Buffer.from(SHA3, 'hex').toString('base64url');
      expect(root.calls()).toContain(`snap known --remote snap-revision snap-sha3-384=${key}`);
    },
  );

  test("falls back to snapd if only snapd's environment has the proxy", async () => {
    const root = createMember();
    root.put('refusal', 'error: dial tcp: i/o timeout\n');
    await serveDownloads(root, true);
    expect(await stageAsync(root)).toMatchObject({ status: 'done', values: { sha256: HASH } });
    expect(downloads(root)).toHaveLength(3);
  });

  test('stops a canceled download and can start it again', async () => {
    const root = createMember();
    root.put('slow', '');
    let result;
    const staging = stageAsync(root).then((outcome) => (result = outcome));
    // Repeat the cancellation until the staging script exits, as the production stager does.
    for (;;) {
      await Promise.race([staging, sleep(100)]);
      if (result !== undefined) break;
      root.call(buildCancelStagingCall());
    }
    expect(result).toMatchObject({ status: 'refused', values: { reason: 'cancelled' } });
    root.remove('slow');
    expect(stage(root)).toMatchObject({ status: 'done' });
  });

  test("reads the snap's ZFS and kernel requirements and what the host provides", () => {
    const root = createMember();
    for (const version of ['2.2', '2.3']) root.put(`snap-content/zfs-${version}/bin/zfs`, '');
    const manual = '<p>The minimum supported kernel version is 6.8, but older kernels should also work.</p>';
    root.put('snap-content/share/lxd-documentation/requirements/index.html', manual);
    root.put('sys/module/zfs/version', '2.1.5-1ubuntu6~22.04.4\n');
    root.put('snap/microceph/current/x', '');
    root.put('zfs.external', 'true\n');
    root.standIn(
      'curl',
      `#!/bin/sh\ncase "$*" in *"'zfs'"*) echo '{"metadata":{"Results":[{"rows":[[1]]}]}}' ;; *SELECT*) echo '{"metadata":{"Results":[{"rows":[[0]]}]}}' ;; *) printf 200 ;; esac\n`,
    );
    stage(root);
    const { zfs, kernelWanted, kernel, companions, nvidiaRuntimeUses } = probe(root).staged;
    expect({ ...zfs, tools: zfs.tools.toSorted() }).toEqual({
      tools: ['2.2', '2.3'],
      module: '2.1.5-1ubuntu6~22.04.4',
      pools: 1,
      isExternal: false,
    });
    expect([kernelWanted, kernel, companions, nvidiaRuntimeUses]).toEqual(['6.8', release(), ['microceph'], 0]);
    root.put('snap-content/meta/hooks/configure', 'zfs_external=$(snapctl get zfs.external)\n');
    stage(root, '33001');
    expect(probe(root).staged.zfs.isExternal).toBe(true);
  });

  test('does not bypass a proxy whose setting could not be read', () => {
    const root = createMember();
    root.standIn('snap', root.read('bin/snap').replace('#!/bin/sh\n', '#!/bin/sh\n[ "$1" != get ] || exit 124\n'));
    expect(stage(root)).toMatchObject({ status: 'failed', values: { reason: 'snapd' } });
    expect(downloads(root)).toEqual([]);
  });

  test('counts storage buckets on local storage', () => {
    const root = createMember();
    root.standIn(
      'curl',
      `#!/bin/sh\ncase "$*" in *storage_buckets*) echo '{"metadata":{"Results":[{"rows":[[2]]}]}}' ;; *) printf 200 ;; esac\n`,
    );
    stage(root);
    expect(root.read(`${UPGRADE}/staged`)).toContain('local-buckets=2\n');
  });

  test.each([
    [
      'a snapd change is in progress',
      { change: 'ID Status Spawn Ready Summary\n8 Doing a - Refresh\n' },
      'change-in-progress',
    ],
    [
      'the snap store has no such revision',
      { refusal: 'error: no snap revision available as specified\n' },
      'no-revision',
    ],
    ['a run is using the staged files', { [`${UPGRADE}/prepared`]: 'x\n', [LOCK_FILE]: 'x\n' }, 'in-use'],
  ])('refuses when %s', (_, files, reason) => {
    const root = createMember();
    for (const [name, content] of Object.entries(files)) root.put(name, content);
    expect(stage(root)).toMatchObject({ status: 'refused', values: { reason } });
    expect(probe(root).staged).toBeNull();
  });

  test("refuses if there is no space for the file, snapd's copy and the binary", () => {
    const root = createMember();
    root.standIn(
      'stat',
      '#!/bin/sh\ncase "$*" in *"%a %S"*) echo "50000 4096" ;; *) exec /usr/bin/stat "$@" ;; esac\n',
    );
    expect(stage(root)).toMatchObject({
      status: 'refused',
      values: { reason: 'disk-low', place: 'lockstep' },
    });
    expect(downloads(root)).toEqual([]);
  });

  test('succeeds with the free space that the refusal asked for', () => {
    const root = createMember();
    const setFreeBytes = (bytes) =>
      root.standIn(
        'stat',
        `#!/bin/sh\ncase "$*" in *"%a %S"*) echo ${bytes} 1 ;; *) exec /usr/bin/stat "$@" ;; esac\n`,
      );
    setFreeBytes(10);
    setFreeBytes(Number(stage(root).values.need) + 1);
    expect(stage(root).status).toBe('done');
  });

  test('enforces a timeout on the member', () => {
    expect(buildCallScript(buildStageCall('33000'))).toContain(`timeout -k 5 ${STAGING_TIMEOUT_S} sh`);
  });

  test.each(['0', '1; reboot', '$(id)'])('rejects the revision %j', (revision) => {
    expect(() => buildStageCall(revision)).toThrow('invalid snap revision');
  });

  test.each(['', '5.21.3'])('a member with the snap rejects %j, which only apt accepts', (revision) => {
    const root = createMember();
    const { stdout, stderr } = root.call(buildStageCall(revision));
    expect(stdout + stderr).toMatch(/invalid.*revision|revision.*(?:missing|required)|missing.*revision/);
    expect(root.has(UPGRADE)).toBe(false);
  });
});

describe('unstaging', () => {
  test('removes all staged files and is idempotent', () => {
    const root = createMember();
    stage(root);
    expect(unstage(root)).toMatchObject({ status: 'done' });
    expect(root.has(UPGRADE)).toBe(false);
    expect(unstage(root)).toMatchObject({ status: 'already' });
  });

  test('refuses while a run holds the lock, and restores settings left by an abandoned run', () => {
    const root = createMember();
    stage(root);
    root.put(`${UPGRADE}/prepared`, 'store=ours\nchannel=5.21/stable\ncohort=yes\n');
    root.put(LOCK_FILE, 'x\n');
    expect(unstage(root)).toMatchObject({ status: 'refused', values: { reason: 'in-use' } });
    root.remove(LOCK_FILE);
    expect(unstage(root)).toMatchObject({ status: 'done' });
    // The run's progress is unknown, so unblocking snap store access is left to the timer.
    expect(root.calls()).not.toContain('snap unset system store.access');
    expect(root.calls()).toContain('snap switch lxd --cohort=+');
  });
});
