/** What a cluster manager does with a service whose host died: its volume comes up on another one, as it was, and the service with it. */
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test } from 'vitest';
import { openStore } from '../../src/adapters/sqlite/open-store.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { kindsOf, launch, linesOf, run } from './cli.ts';
import { closeAll, openSlack, SLACK, type Cleanup } from './support/chat-world.ts';

const SERVICE = fileURLToPath(new URL('support/service-process.ts', import.meta.url));
const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

/** To the process that loads it, its host has that name. */
function onHost(name: string): string {
  const code = `import os from 'node:os'; import { syncBuiltinESMExports } from 'node:module';
    os.hostname = () => '${name}'; syncBuiltinESMExports();`;
  return `data:text/javascript,${encodeURIComponent(code)}`;
}

describe.skipIf(process.platform !== 'linux')('the volume of a service that was killed in the middle of a run', () => {
  test('comes up on another host, and the run goes on there to its end', async () => {
    const folder = makeTemporaryDirectory();
    cleanup.push(async () => folder.remove());
    const texts: string[] = [];
    const rehearsal = await runSimulator({
      scenario: 'downgraded-all',
      dir: join(folder.path, 'rehearsal'),
      idleMs: 0,
      onText: (_member, text) => texts.push(text),
    });
    cleanup.push(() => rehearsal.close());
    const slack = await openSlack(cleanup, 'record');
    const start = (host: string, data: string) => {
      const args = [rehearsal.config, data, slack.apiUrl, slack.botToken, slack.appToken];
      const service = launch(args, null, ['--import', 'tsx', '--import', onHost(host), SERVICE]);
      cleanup.push(async () => void service.child.kill('SIGKILL'));
      return service;
    };
    const shown = (text: string) =>
      slack.messages(SLACK.channel).filter((one) => JSON.stringify(one.blocks).includes(text));

    const [here, there] = [join(folder.path, 'here'), join(folder.path, 'there')];
    const first = start('node-a', here);
    await first.printed(/Slack: connected/);
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal --strategy stop-patch-start');
    await slack.until(() => shown('"text":"Approve"').length > 0);
    const cards = shown('"text":"Approve"').map(({ ts }) => ts);
    await slack.click(SLACK.ben, { channel: SLACK.channel, ts: cards.at(-1) ?? '' }, 'Approve').delivery?.ack;
    // Every LXD is stopped now.
    await expect.poll(() => texts.some((text) => text.includes('database.tgz')), { timeout: 200_000 }).toBe(true);
    first.child.kill('SIGKILL');
    await first.ended;

    renameSync(here, there);
    const holder = join(there, 'holder.json');
    const left = JSON.parse(readFileSync(holder, 'utf8'));
    expect(left).toMatchObject({ host: 'node-a', pid: first.child.pid });
    // There that number belongs to somebody else.
    writeFileSync(holder, JSON.stringify({ ...left, pid: process.pid }));
    const consoles = join(there, 'lockstep-console/socket');
    expect(statSync(consoles).isSocket()).toBe(true);
    const second = start('node-b', there);
    await slack.until(() => shown('in step again').length > 0);
    expect(JSON.parse(readFileSync(holder, 'utf8'))).toMatchObject({ host: 'node-b', pid: second.child.pid });
    const asked = await run(['console', '--json', '--data', there, '--as', 'ada'], 'runs');
    expect(kindsOf(linesOf(asked)), asked.stderr).toContain('runs');
    second.child.kill('SIGTERM');
    expect((await second.ended).code).toBe(0);

    const store = openStore({ dataDir: there, command: 'test', clock: { nowMs: () => Date.now() } });
    if (!store.ok) throw new Error(store.error.text);
    const runs = await store.value.listRuns({});
    expect(runs.map(({ state }) => state)).toEqual(['succeeded']);
    await store.value.close();
    // The cards of before say how it ended.
    expect(shown('"text":"Approve"')).toEqual([]);
    expect(shown('in step again').map(({ ts }) => ts)).toEqual(expect.arrayContaining(cards));
    expect(slack.violations).toEqual([]);
  });
});
