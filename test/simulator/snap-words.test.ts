/** `snap` of a rehearsal speaks as the real one does, whose words were taken down on a host with systemd and snapd. */
import { expect, test } from 'vitest';
import { snap } from '../../src/simulator/tools/snap.ts';
import { booted } from './histories.ts';
import type { Simulation } from './simulation.ts';

function say(simulation: Simulation, line: string): string {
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
    simulation.pass(1);
  }
  throw new Error(`snap ${line} hangs`);
}

test('a stop that has something to stop says that it waits', () => {
  const simulation = booted();
  const waits =
    /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ INFO Waiting for "snap\.lxd\.daemon\.service" to stop\.\nStopped\.\n$/;
  expect(say(simulation, 'stop lxd')).toMatch(waits);
  expect(say(simulation, 'stop lxd')).toBe('Stopped.\n');
});

test('a revision that is on the disk is prepared, not downloaded', () => {
  const simulation = booted();
  const { revision } = simulation.builds.lower;
  const id = say(simulation, `refresh --no-wait lxd --revision=${revision}`).trim();
  expect(say(simulation, `change ${id}`)).toContain(
    `Prepare snap "/var/lib/snapd/snaps/lxd_${revision}.snap" (${revision})`,
  );
});

test('a long error is broken at 80 columns, under its first word', () => {
  const simulation = booted();
  simulation.member('m1').faults.store = 'refuses';
  const lines = say(simulation, 'refresh --list').trimEnd().split('\n');
  expect(lines.length).toBeGreaterThan(1);
  expect(lines[0]).toMatch(/^error: cannot list updates: Post /);
  expect(lines.slice(1).every((line) => /^ {7}\S/.test(line))).toBe(true);
  expect(lines.every((line) => line.length <= 80)).toBe(true);
});
