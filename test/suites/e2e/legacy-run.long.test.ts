/**
 * Opens a paused run from a data directory that Lockstep 0.1.1 wrote. Its steps are stored as shell scripts. The run
 * had paused during verification, with every step done.
 *
 * @covers src/adapters/sqlite/migrations.ts src/engine/admission src/engine/interruption
 */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import { findLastData, MEMBERS, openSimulatedConsole } from '../../support/e2e/simulated-console.ts';

const FIXTURE = new URL('../../fixtures/paused-run-0.1.1/', import.meta.url);
const RUN = 'r1uz7ol';

/** With `rewound`, the run's step records are reset so that it paused at its first stage, which matches the cluster. */
async function openWithPausedRun(access: AccessMode, progress: 'as-stored' | 'rewound') {
  const cluster = await openSimulatedConsole(access);
  const file = join(cluster.dataDir, 'lockstep.db');
  writeFileSync(file, gunzipSync(readFileSync(new URL('lockstep.db.gz', FIXTURE))), { mode: 0o600 });
  copyFileSync(new URL('timeline-head.json', FIXTURE), join(cluster.dataDir, 'timeline-head.json'));
  const database = openDatabase(file);
  // A plan is bound to the members' addresses, and the simulator listens on other ports than it did then.
  const { plan } = database.prepare('SELECT plan FROM run').get();
  const findPort = (host: string) => cluster.endpoints.find((one) => one.host === host).port;
  const moved = plan.replace(/(127\.0\.7\.\d):\d{5}/g, (_, host) => `${host}:${findPort(host)}`);
  database.prepare('UPDATE run SET plan = ?').run(moved);
  if (progress === 'rewound') {
    database.exec(`UPDATE step SET state = 'pending', attempts = 0, started_at = NULL, ended_at = NULL, says = NULL;
      UPDATE step SET state = 'failed', attempts = 1 WHERE id = '1-stop-not-ready'`);
  }
  const compiled = JSON.parse(database.prepare('SELECT compiled FROM run').get().compiled);
  database.close();
  return { ...cluster, compiled };
}

describe.skipIf(process.platform !== 'linux')('a paused run of Lockstep 0.1.1', () => {
  test.each(['shell', 'restricted'])('is refused in %s mode without contacting a member', async (access) => {
    const { type, received } = await openWithPausedRun(access, 'rewound');
    const refusal = findLastData(await type('alice', `resume ${RUN} retry`), 'refusal');
    expect(refusal.reasons).toMatchObject([
      { code: 'not-admitted', text: expect.stringContaining('member scripts of Lockstep 0.1.1') },
    ]);
    expect(refusal.next).toContain(`abort ${RUN}`);
    expect(received).toEqual([]);
  });

  test.each(['shell', 'restricted'])('shows its scripts and is aborted in %s mode', async (access) => {
    const { type, compiled, readJournal } = await openWithPausedRun(access, 'as-stored');
    // The run has been paused for days, so a reminder may come first.
    const shown = (await type('alice', `runs ${RUN} --text`)).find(({ message }) =>
      message.summary.startsWith(`Run ${RUN}`),
    );
    const scripts = shown.message.blocks.filter(({ kind }) => kind === 'code').map(({ text }) => text);
    expect(scripts).toEqual([...new Set(compiled.map(({ text }) => text))]);
    const answer = JSON.stringify(await type('alice', `abort ${RUN}`));
    expect(findLastData(await type('alice', 'runs'), 'runs').runs).toMatchObject([{ state: 'aborted' }]);
    for (const member of MEMBERS)
      expect(readJournal(member), answer).toEqual([expect.stringMatching(`^release-lock .* run=${RUN} `)]);
  });
});
