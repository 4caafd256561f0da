/**
 * Tests complete runs of the built console against a simulated cluster: a kill in mid-run, aborts, and the demo.
 *
 * @covers src/cli/console/console-command.ts src/adapters/console src/cli/console/demo-command.ts src/engine
 */
import { describe, expect } from 'vitest';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stopSimulator } from '../../../src/simulator/ensure.ts';
import { only, listData } from '../../app/world.ts';
import { launch, parseOutputLines, run } from '../../support/e2e/cli.ts';
import { consoleTest } from '../../support/e2e/console-fixtures.ts';

describe.skipIf(process.platform !== 'linux')('the console with a simulated cluster', () => {
  consoleTest('after a kill in mid-run, a new process with empty input finishes the run and exits', async ({ as }) => {
    await run(as('alice'), 'recover rehearsal');
    const killed = launch(as('bob'), 'approve\n');
    await killed.printed(/"state":"started"/);
    killed.child.kill('SIGKILL');
    await killed.ended;
    const after = await run(as('bob'));
    const last = listData(parseOutputLines(after)).findLast((data) => data.kind === 'run');
    expect(last).toMatchObject({ kind: 'run', state: 'succeeded' });
    expect(after.code).toBe(0);
    const runs = await run(as('eve'), 'runs');
    expect(only(parseOutputLines(runs), 'runs').runs[0]?.state).toBe('succeeded');
  });

  consoleTest('can abort a run that was approved in the background', async ({ as }) => {
    const result = await run(as('alice'), 'recover rehearsal', '/as bob', 'approve &', '/as alice', 'abort', 'runs');
    expect(result.code, result.stderr).toBe(0);
    expect(only(parseOutputLines(result), 'runs').runs[0]?.state).toBe('aborted');
  });

  consoleTest('an abort stops the run after the current step and keeps the completed steps', async ({ as }) => {
    const console = launch(as('alice'), null);
    console.child.stdin?.write('recover rehearsal\n/as bob\napprove &\n');
    await console.printed(/"state":"started"/);
    console.child.stdin?.end('/as alice\nabort\n');
    const result = await console.ended;
    const last = listData(parseOutputLines(result)).findLast((data) => data.kind === 'run');
    expect(last).toMatchObject({ state: 'aborted' });
    const states = last?.kind === 'run' ? last.steps.map((step) => step.state) : [];
    expect(states).toContain('done');
    expect(states).toContain('pending');
    expect(result.code).toBe(0);
  });

  consoleTest('the demo ends with a healthy cluster, the timeline and the path of the report', async ({ home }) => {
    const result = await run(['demo', '--data', home.path]);
    expect(result.code, result.stdout.slice(-2000) + result.stderr).toBe(0);
    expect(result.stdout).toContain('is healthy again');
    expect(result.stdout).toMatch(/trial\s+in\s+\S*docs\/setup\.md\.\s*$/);
    const [answer] = result.stdout.split('> explain rehearsal')[1].replace(/\s+/g, ' ').split('──');
    expect(answer).toMatch(/Version skew .* 402\b.* exits at every start, .* API is down .* Now: .* Evidence/);
    expect(result.stdout).not.toMatch(/Press any key|\.png/);
    expect(result.stdout.split('> timeline')[1].replace(/\s+/g, ' ')).toMatch(
      /alice asked to recover the cluster.*rolled back after the upgrade.* bob approved the plan to recover the cluster.* alice resolved/,
    );
    const [path = ''] = /\S+timeline-rehearsal\.html/.exec(result.stdout) ?? [];
    expect(readFileSync(path, 'utf8')).toMatch(/<title>[^<]*incident/i);
    const report: unknown = JSON.parse(readFileSync(path.replace(/html$/, 'json'), 'utf8'));
    expect(report).toMatchObject({
      about: { kind: 'cluster', name: 'rehearsal' },
      head: { hash: expect.any(String) },
    });
    expect(readFileSync(path.replace(/html$/, 'png')).subarray(1, 4).toString()).toBe('PNG');
    expect(readFileSync(path.replace(/html$/, 'md'), 'utf8')).toContain('# Report for cluster rehearsal');
    // Each demo step must fit on one screen.
    const steps = result.stdout.split(/\n(?=── \d of \d)/).map((step) => step.trim().split('\n').length);
    expect(steps.length).toBeGreaterThan(6);
    expect(Math.max(...steps)).toBeLessThanOrEqual(24);
  });

  consoleTest('interrupting the demo stops its simulator', async ({ home }) => {
    const demo = launch(['demo', '--data', home.path], null);
    await demo.printed(/alice> status/);
    demo.child.kill('SIGINT');
    expect((await demo.ended).code).toBe(130);
    const [stamp = ''] = readdirSync(join(home.path, 'demo'));
    expect(await stopSimulator(join(home.path, 'demo', stamp, 'rehearsal'))).toBe(false);
  });
});
