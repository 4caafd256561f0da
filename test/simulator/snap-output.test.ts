/** Checks the output of the simulated `snap` against output recorded on a real host with systemd and snapd. */
import { expect, test } from 'vitest';
import { snap } from '../../src/simulator/tools/snap.ts';
import { booted } from './cluster-setups.ts';
import type { Simulation } from './simulation.ts';

function runSnap(simulation: Simulation, line: string): string {
  const context = {
    world: simulation.world,
    member: simulation.member('m1'),
    extensionNames: () => [],
    writeFile: () => false,
    readFile: () => null,
    root: '/',
  };
  const reply = snap(context, { tool: 'snap', argv: line.split(' '), stdin: '', root: true });
  if (typeof reply !== 'function') return reply.out + reply.err;
  for (let second = 0; second < 120; second += 1) {
    const answer = reply();
    if (answer !== null) return answer.out + answer.err;
    simulation.advanceSeconds(1);
  }
  throw new Error(`snap ${line} hangs`);
}

test('snap stop prints a waiting message only if the service is running', () => {
  const simulation = booted();
  const waits =
    /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ INFO Waiting for "snap\.lxd\.daemon\.service" to stop\.\nStopped\.\n$/;
  expect(runSnap(simulation, 'stop lxd')).toMatch(waits);
  expect(runSnap(simulation, 'stop lxd')).toBe('Stopped.\n');
});

test('a revision that is already on disk is prepared instead of downloaded', () => {
  const simulation = booted();
  const { revision } = simulation.builds.lower;
  const id = runSnap(simulation, `refresh --no-wait lxd --revision=${revision}`).trim();
  expect(runSnap(simulation, `change ${id}`)).toContain(
    `Prepare snap "/var/lib/snapd/snaps/lxd_${revision}.snap" (${revision})`,
  );
});

test('a long error wraps at 80 columns with a hanging indent', () => {
  const simulation = booted();
  simulation.member('m1').faults.store = 'refuses';
  const lines = runSnap(simulation, 'refresh --list').trimEnd().split('\n');
  expect(lines.length).toBeGreaterThan(1);
  expect(lines[0]).toMatch(/^error: cannot list updates: Post /);
  expect(lines.slice(1).every((line) => /^ {7}\S/.test(line))).toBe(true);
  expect(lines.every((line) => line.length <= 80)).toBe(true);
});
