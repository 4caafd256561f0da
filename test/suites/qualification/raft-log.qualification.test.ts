/**
 * Compares Lockstep's raft log reader with dqlite, on the files that real daemons wrote.
 *
 * @covers src/lxd/member/commands/read-raft-log.sh src/lxd/parse/raft-*
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { loadConfig } from '../../../src/config/load.ts';
import type { RaftLog } from '../../../src/domain/observation/raft-log.ts';
import { readRaftLog } from '../../../src/probe/raft-log-reader.ts';
import { createMemoryLog, realClock, realTimers } from '../../support/ssh/system.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';

const DATA = '/var/snap/lxd/common/lxd';
const transport = createSshTransport({ clock: realClock, timers: realTimers, log: createMemoryLog() });
let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
  for (let count = 0; count < 5; count += 1) await lab.must('m1', `lxc config set user.count ${count}`);
  // Frozen daemons leave their open segments as a power cut would.
  await Promise.all(lab.members.map(({ name }) => lab.must(name, 'kill -STOP "$(cat /var/snap/lxd/common/lxd.pid)"')));
});

afterAll(async () => {
  await transport.close();
  await lab.down();
});

async function read(name: string): Promise<RaftLog> {
  const loaded = loadConfig({ cwd: '/', env: {}, clusters: 'required', clustersPath: lab.configPath });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  const [cluster] = loaded.value.clusters;
  return readRaftLog(
    { transport, ids: createIds() },
    cluster,
    cluster.members.find((one) => one.name === name),
  );
}

/** Has dqlite load a copy of the log and append one entry, in a segment that is named after the entry's index. */
async function askDqliteForLastIndex(member: string): Promise<number> {
  const newest = await lab.must(
    member,
    `set -e; mkdir /tmp/copy; cp -a --sparse=always ${DATA}/database /tmp/copy/
    echo yes | LXD_DIR=/tmp/copy /lab/commands/run-lxd cluster recover-from-quorum-loss >/dev/null
    ls /tmp/copy/database/global | grep '^[0-9]' | tail -n 1; rm -r /tmp/copy`,
  );
  return Number(newest.slice(0, 16)) - 1;
}

test.each(['m1', 'm2', 'm3'])('finds the last entry that dqlite finds on %s', async (member) => {
  // A leader writes an entry at once, so in a healthy cluster the last entry has the current term.
  const metadata = await lab.must(
    member,
    `for f in ${DATA}/database/global/metadata?; do od -An -tu8 -j16 -N8 $f; done`,
  );
  const term = Math.max(...metadata.split(/\s+/).map(Number));
  expect(await read(member)).toEqual({ kind: 'intact', term, index: await askDqliteForLastIndex(member) });
});

test('refuses a real segment in which one payload byte was changed', async () => {
  const file = await lab.must(
    'm2',
    `cd ${DATA}/database/global; f=$(ls | grep -E '^(open-|[0-9])' | head -n 1); echo $f
    old=$(od -An -tu1 -j3000 -N1 $f); printf "\\\\$(printf %o $((old ^ 1)))" | dd of=$f bs=1 seek=3000 conv=notrunc status=none`,
  );
  expect(await read('m2')).toEqual({ kind: 'damaged', file, damage: 'corrupt' });
});
