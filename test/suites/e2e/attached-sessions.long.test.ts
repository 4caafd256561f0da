/**
 * Tests the built console attached to a running service, where an operator can view and decide runs without using chat.
 *
 * @covers src/cli/console/console-command.ts src/adapters/console src/cli/console/attached-console.ts
 */
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readVersion } from '../../../src/cli/shared/installation.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import { only } from '../../app/world.ts';
import type { SlackServer } from '../../support/slack/server.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { listDataKinds, launch, parseOutputLines, run } from '../../support/e2e/cli.ts';
import {
  closeAll,
  loadChatClusters,
  openService,
  openSlack,
  SLACK,
  type Cleanup,
  type RunningService,
} from '../../support/e2e/chat-world.ts';

const cleanup: Cleanup = [];
let slack: SlackServer;
let running: RunningService;
const as = (person: string, ...more: readonly string[]): readonly string[] => [
  ...['console', '--json', '--data', running.dataDir, '--as', person],
  ...more,
];

describe.skipIf(process.platform !== 'linux')('a console attached to the service', () => {
  beforeAll(async () => {
    const folder = makeTemporaryDirectory();
    const simulator = await runSimulator({ scenario: 'stopped-all', dir: folder.path, idleMs: 0 });
    cleanup.push(async () => {
      await simulator.close();
      folder.remove();
    });
    slack = await openSlack(cleanup, 'record');
    const clusters = loadChatClusters(simulator.config, { slack: true, discord: false });
    running = await openService(cleanup, { clusters, slack, codeVersion: readVersion() });
  });
  afterAll(() => closeAll(cleanup));

  test('shows and aborts a run that was requested in chat', async () => {
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal');
    await running.recorder.untilHandled(1);
    const listing = await run(as('ben'), 'runs', 'status rehearsal');
    expect(listing.code, listing.stderr).toBe(0);
    expect(listDataKinds(parseOutputLines(listing))).toEqual(['runs', 'run', 'status', 'explanation']);
    expect(parseOutputLines(listing).every(({ to }) => to.channel === 'console')).toBe(true);
    const refused = await run(as('eve'), 'abort');
    expect(only(parseOutputLines(refused), 'refusal').reasons[0]?.code).toBe('not-allowed');
    const result = await run(as('ada'), 'abort');
    expect(result.code, result.stderr).toBe(0);
    expect(parseOutputLines(result).findLast(({ data }) => data?.kind === 'run')?.data).toMatchObject({
      state: 'aborted',
    });
    const [entry] = running.service.lockstep.store.listTimeline({}).filter(({ kind }) => kind === 'abort-asked');
    expect(entry?.actor).toBe(`console:ada (OS user ${userInfo().username})`);
  });

  test('creates its own plan, and does not see the output of a concurrent console', async () => {
    const [requested, other] = await Promise.all([
      run(as('ada'), 'recover rehearsal'),
      run(as('ben'), 'help', 'incident list'),
    ]);
    expect(listDataKinds(parseOutputLines(requested))).toEqual(['plan']);
    expect(listDataKinds(parseOutputLines(other))).toEqual(['help', 'incidents']);
    // The plan's card is also posted to the Slack channel.
    await slack.until(() => slack.messages(SLACK.channel).some(({ text }) => text.includes('approval needed')));
    expect((await run(as('ben'), 'reject')).code).toBe(0);
  });

  test('reports an error when the service stops', async () => {
    const attached = launch(as('ben'), null);
    attached.child.stdin?.write('help\n');
    await attached.printed(/"kind":"help"/);
    await running.service.stop();
    const result = await attached.ended;
    expect(result.code, result.stderr).toBe(1);
    expect(result.stderr).toContain('the service has stopped');
    expect(existsSync(join(running.dataDir, 'lockstep-console/socket'))).toBe(false);
    // The console must not start a simulator in the data directory of real clusters.
    const after = await run(as('ben'), 'runs');
    expect(after).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('is not running') });
  });
});
