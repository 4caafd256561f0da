/** The built console beside a running service: what was asked for in a chat is seen and decided there, while the chat is down. */
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readVersion } from '../../src/cli/version.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import { only } from '../app/world.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { kindsOf, launch, linesOf, run } from './cli.ts';
import {
  closeAll,
  clustersFor,
  openService,
  openSlack,
  SLACK,
  type Cleanup,
  type Running,
} from './support/chat-world.ts';
import type { SlackServer } from '../support/slack/server.ts';

const cleanup: Cleanup = [];
let slack: SlackServer;
let running: Running;
const as = (person: string, ...more: readonly string[]): readonly string[] => [
  ...['console', '--json', '--data', running.dataDir, '--as', person],
  ...more,
];

describe.skipIf(process.platform !== 'linux')('a console beside the service', { tags: 'long' }, () => {
  beforeAll(async () => {
    const folder = makeTemporaryDirectory();
    const rehearsal = await runSimulator({ scenario: 'stopped-all', dir: folder.path, idleMs: 0 });
    cleanup.push(async () => {
      await rehearsal.close();
      folder.remove();
    });
    slack = await openSlack(cleanup, 'record');
    const clusters = clustersFor(rehearsal.config, { slack: true, discord: false });
    running = await openService(cleanup, { clusters, slack, codeVersion: readVersion() });
  });
  afterAll(() => closeAll(cleanup));

  test('shows and ends a run that somebody asked for in the chat', async () => {
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal');
    await running.recorder.untilHandled(1);
    const seen = await run(as('ben'), 'runs', 'status rehearsal');
    expect(seen.code, seen.stderr).toBe(0);
    expect(kindsOf(linesOf(seen))).toEqual(['runs', 'run', 'status', 'explanation']);
    expect(linesOf(seen).every(({ to }) => to.channel === 'console')).toBe(true);
    const refused = await run(as('eve'), 'abort');
    expect(only(linesOf(refused), 'refusal').reasons[0]?.code).toBe('not-allowed');
    const ended = await run(as('ada'), 'abort');
    expect(ended.code, ended.stderr).toBe(0);
    expect(linesOf(ended).findLast(({ data }) => data?.kind === 'run')?.data).toMatchObject({ state: 'aborted' });
    const [entry] = (await running.service.lockstep.store.listTimeline({})).filter(
      ({ kind }) => kind === 'abort-asked',
    );
    expect(entry?.actor).toBe(`console:ada (OS user ${userInfo().username})`);
  });

  test('draws up a plan of its own, and two at once get nothing of each other', async () => {
    const [asked, other] = await Promise.all([
      run(as('ada'), 'recover rehearsal'),
      run(as('ben'), 'help', 'incident list'),
    ]);
    expect(kindsOf(linesOf(asked))).toEqual(['plan']);
    expect(kindsOf(linesOf(other))).toEqual(['help', 'incidents']);
    // The card for the channel is there as well.
    await slack.until(() => slack.messages(SLACK.channel).some(({ text }) => text.includes('waits for approval')));
    expect((await run(as('ben'), 'reject')).code).toBe(0);
  });

  test('is told when the service ends under it', async () => {
    const attached = launch(as('ben'), null);
    attached.child.stdin?.write('help\n');
    await attached.printed(/"kind":"help"/);
    await running.service.stop();
    const ended = await attached.ended;
    expect(ended.code, ended.stderr).toBe(1);
    expect(ended.stderr).toContain('the service has ended');
    expect(existsSync(join(running.dataDir, 'lockstep-console/socket'))).toBe(false);
    // No rehearsal begins on the data of real clusters.
    const after = await run(as('ben'), 'runs');
    expect(after).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('does not run') });
  });
});
