/** The built console against a rehearsal cluster, to the end: a kill in between, aborts, the guided tour. */
import { describe, expect } from 'vitest';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stopSimulator } from '../../src/simulator/ensure.ts';
import { only, dataOf } from '../app/world.ts';
import { launch, linesOf, run } from './cli.ts';
import { scene } from './support/scene.ts';

describe.skipIf(process.platform !== 'linux')('the console with a rehearsal cluster', () => {
  scene(
    'killed in the middle of a run, the next process looks, finishes and exits with empty input',
    async ({ as }) => {
      await run(as('alice'), 'recover rehearsal');
      const killed = launch(as('bob'), 'approve\n');
      await killed.printed(/"state":"started"/);
      killed.child.kill('SIGKILL');
      await killed.ended;
      const after = await run(as('bob'));
      const last = dataOf(linesOf(after)).findLast((data) => data.kind === 'run');
      expect(last).toMatchObject({ kind: 'run', state: 'succeeded' });
      expect(after.code).toBe(0);
      const runs = await run(as('eve'), 'runs');
      expect(only(linesOf(runs), 'runs').runs[0]?.state).toBe('succeeded');
    },
  );

  scene('an approval that does not wait can be followed by an abort', async ({ as }) => {
    const ended = await run(as('alice'), 'recover rehearsal', '/as bob', 'approve &', '/as alice', 'abort', 'runs');
    expect(ended.code, ended.stderr).toBe(0);
    expect(only(linesOf(ended), 'runs').runs[0]?.state).toBe('aborted');
  });

  scene('an abort while a step is under way stops after it, and what is done stays done', async ({ as }) => {
    const console = launch(as('alice'), null);
    console.child.stdin?.write('recover rehearsal\n/as bob\napprove &\n');
    await console.printed(/"state":"started"/);
    console.child.stdin?.end('/as alice\nabort\n');
    const ended = await console.ended;
    const last = dataOf(linesOf(ended)).findLast((data) => data.kind === 'run');
    expect(last).toMatchObject({ state: 'aborted' });
    const states = last?.kind === 'run' ? last.steps.map((step) => step.state) : [];
    expect(states).toContain('done');
    expect(states).toContain('pending');
    expect(ended.code).toBe(0);
  });

  scene('the guided tour ends with a cluster in step, and exports', async ({ home }) => {
    const ended = await run(['demo', '--data', home.path]);
    expect(ended.code, ended.stdout.slice(-2000) + ended.stderr).toBe(0);
    expect(ended.stdout).toContain('The cluster is in step again');
    const [path = ''] = /\S+timeline-rehearsal\.png/.exec(ended.stdout) ?? [];
    const report: unknown = JSON.parse(readFileSync(path.replace(/png$/, 'json'), 'utf8'));
    expect(report).toMatchObject({
      about: { kind: 'cluster', name: 'rehearsal' },
      head: { hash: expect.any(String) },
    });
    expect(readFileSync(path).subarray(1, 4).toString()).toBe('PNG');
    expect(readFileSync(path.replace(/png$/, 'md'), 'utf8')).toContain('# Report of cluster rehearsal');
    // One screen a step.
    const steps = ended.stdout.split(/\n(?=── \d of \d)/).map((step) => step.trim().split('\n').length);
    expect(steps.length).toBeGreaterThan(6);
    expect(Math.max(...steps)).toBeLessThanOrEqual(24);
  });

  scene('whoever ends the guided tour does not leave its cluster behind', async ({ home }) => {
    const tour = launch(['demo', '--data', home.path], null);
    await tour.printed(/alice> status/);
    tour.child.kill('SIGINT');
    expect((await tour.ended).code).toBe(130);
    const [stamp = ''] = readdirSync(join(home.path, 'demo'));
    expect(await stopSimulator(join(home.path, 'demo', stamp, 'rehearsal'))).toBe(false);
  });
});
