/**
 * Simulates a failover by an orchestrator: the service's host dies, and its unchanged volume is mounted on another
 * host, where the service starts again.
 *
 * @covers src/adapters/sqlite/directory-lock.ts src/cli/service/service.ts src/engine/lease
 */
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test } from 'vitest';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { listDataKinds, launch, parseOutputLines, run } from '../../support/e2e/cli.ts';
import { closeAll, openSlack, RECOVERY_HEADLINE, SLACK, type Cleanup } from '../../support/e2e/chat-world.ts';

const SERVICE = fileURLToPath(new URL('../../support/e2e/service-process.ts', import.meta.url));
const APPROVE_BUTTON = /"text":"Approve"/;
const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

/** Returns a module URL for `--import` that overrides the host name of the process. */
function overrideHostname(name: string): string {
  const code = `import os from 'node:os'; import { syncBuiltinESMExports } from 'node:module';
    os.hostname = () => '${name}'; syncBuiltinESMExports();`;
  return `data:text/javascript,${encodeURIComponent(code)}`;
}

describe.skipIf(process.platform !== 'linux')('a service that was killed in mid-run', () => {
  test('finishes the run after its volume moves to another host', async () => {
    const folder = makeTemporaryDirectory();
    cleanup.push(async () => folder.remove());
    const scripts: string[] = [];
    const simulator = await runSimulator({
      scenario: 'downgraded-all',
      dir: join(folder.path, 'rehearsal'),
      idleMs: 0,
      onText: (_member, text) => scripts.push(text),
    });
    cleanup.push(() => simulator.close());
    const slack = await openSlack(cleanup, 'record');
    const start = (host: string, data: string) => {
      const args = [simulator.config, data, slack.apiUrl, slack.botToken, slack.appToken];
      const service = launch(args, null, ['--import', 'tsx', '--import', overrideHostname(host), SERVICE]);
      cleanup.push(async () => void service.child.kill('SIGKILL'));
      return service;
    };
    const findMessages = (pattern: RegExp) =>
      slack.messages(SLACK.channel).filter((one) => pattern.test(JSON.stringify(one.blocks)));

    const [oldDataDir, newDataDir] = [join(folder.path, 'here'), join(folder.path, 'there')];
    const first = start('node-a', oldDataDir);
    await first.printed(/Slack: connected/);
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal --strategy stop-patch-start');
    await slack.until(() => findMessages(APPROVE_BUTTON).length > 0);
    const cards = findMessages(APPROVE_BUTTON).map(({ ts }) => ts);
    await slack.click(SLACK.ben, { channel: SLACK.channel, ts: cards.at(-1) ?? '' }, 'Approve').delivery?.ack;
    // LXD is stopped on every member once the database backup begins.
    await expect.poll(() => scripts.some((text) => text.includes(' -- back-up ')), { timeout: 200_000 }).toBe(true);
    first.child.kill('SIGKILL');
    await first.ended;

    renameSync(oldDataDir, newDataDir);
    const holder = join(newDataDir, 'holder.json');
    const staleHolder = JSON.parse(readFileSync(holder, 'utf8'));
    expect(staleHolder).toMatchObject({ host: 'node-a', pid: first.child.pid });
    // On the new host, the recorded PID belongs to an unrelated process.
    writeFileSync(holder, JSON.stringify({ ...staleHolder, pid: process.pid }));
    const consoles = join(newDataDir, 'lockstep-console/socket');
    expect(statSync(consoles).isSocket()).toBe(true);
    const second = start('node-b', newDataDir);
    await slack.until(() => findMessages(RECOVERY_HEADLINE).length > 0);
    expect(JSON.parse(readFileSync(holder, 'utf8'))).toMatchObject({ host: 'node-b', pid: second.child.pid });
    const listing = await run(['console', '--json', '--data', newDataDir, '--as', 'ada'], 'runs');
    expect(listDataKinds(parseOutputLines(listing)), listing.stderr).toContain('runs');
    second.child.kill('SIGTERM');
    expect((await second.ended).code).toBe(0);

    const store = openStore({ dataDir: newDataDir, command: 'test', clock: { nowMs: () => Date.now() } });
    if (!store.ok) throw new Error(store.error.text);
    const runs = store.value.listRuns({});
    expect(runs.map(({ state }) => state)).toEqual(['succeeded']);
    await store.value.close();
    // The cards posted before the failover show the outcome.
    expect(findMessages(APPROVE_BUTTON)).toEqual([]);
    expect(findMessages(RECOVERY_HEADLINE).map(({ ts }) => ts)).toEqual(expect.arrayContaining(cards));
    expect(slack.violations).toEqual([]);
  });
});
