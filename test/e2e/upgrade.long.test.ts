/** An upgrade from the built console, over real SSH to a rehearsal cluster: to its end, for later, and with a kill while it is staged. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect } from 'vitest';
import { dataOf, only } from '../app/world.ts';
import { launch, linesOf, run } from './cli.ts';
import { scene } from './support/scene.ts';

const DUE = ['--scenario', 'upgrade-due'] as const;

function stagedOn(home: string): readonly string[] {
  return ['m1', 'm2', 'm3'].filter((member) =>
    existsSync(join(home, 'rehearsal/members', member, 'var/lib/lockstep/upgrade/staged')),
  );
}

describe.skipIf(process.platform !== 'linux')('an upgrade of a rehearsal cluster', () => {
  scene('is staged, approved and verified, and leaves nothing on the members', async ({ as, home }) => {
    const ended = await run(as('alice', ...DUE), 'upgrade rehearsal', '/as bob', 'approve', 'status');
    expect(ended.code, ended.stderr).toBe(0);
    const last = dataOf(linesOf(ended)).findLast((data) => data.kind === 'run');
    expect(last).toMatchObject({ strategy: 'upgrade', state: 'succeeded' });
    const { findings, members } = only(linesOf(ended), 'status');
    expect(findings.map(({ kind }) => kind)).toEqual(['in-step']);
    expect(new Set(members.map(({ version }) => version)).size).toBe(1);
    expect(stagedOn(home.path)).toEqual([]);
  });

  scene('approved for later, the next process waits on; called off, what was staged goes', async ({ as, home }) => {
    const asked = await run(as('alice', ...DUE), 'upgrade rehearsal --at "in 3 days"', '/as bob', 'approve');
    expect(dataOf(linesOf(asked)).at(-1)).toMatchObject({ kind: 'run', state: 'approved' });
    expect(stagedOn(home.path)).toEqual(['m1', 'm2', 'm3']);
    const next = await run(as('alice'), 'runs', 'abort');
    expect(only(linesOf(next), 'runs').runs[0]?.state).toBe('approved');
    expect(dataOf(linesOf(next)).at(-1)).toMatchObject({ kind: 'run', state: 'aborted' });
    expect(stagedOn(home.path)).toEqual([]);
  });

  scene('killed while it is staged, the next process tidies up and says so on the card', async ({ as, home }) => {
    const killed = launch(as('alice', ...DUE), 'upgrade rehearsal\n');
    await killed.printed(/getting LXD/);
    // Which card it was is on record a moment after it was shown; the download takes 2 s.
    await sleep(300);
    killed.child.kill('SIGKILL');
    await killed.ended;
    const after = await run(as('alice'), 'status');
    expect(only(linesOf(after), 'status').findings.map(({ kind }) => kind)).toEqual(['in-step']);
    expect(after.stdout).toContain('getting the upgrade ready was broken off');
    expect(stagedOn(home.path)).toEqual([]);
  });
});
