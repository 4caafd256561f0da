/** Words and exit codes of `snap` and `systemctl`, held against what snapd 2.68 and systemd answered on real members. */
import { describe, expect, test } from 'vitest';
import type { ToolResult, Tool, ToolContext } from '../../src/simulator/tools/answer.ts';
import { snap } from '../../src/simulator/tools/snap.ts';
import { systemctl } from '../../src/simulator/tools/systemctl.ts';
import { booted, downgraded } from './histories.ts';
import type { Simulation } from './simulation.ts';

function asked(simulation: Simulation, tool: Tool, line: string): ToolResult {
  const context = { world: simulation.world, member: simulation.member('m1') } as ToolContext;
  const reply = tool(context, { tool: '', argv: line.split(' '), stdin: '', root: true });
  for (let seconds = 0; seconds < 60; seconds += 1) {
    const answer = typeof reply === 'function' ? reply() : reply;
    if (answer !== null) return answer;
    simulation.pass(1);
  }
  throw new Error(`no answer: ${line}`);
}

describe('a unit that is not there', () => {
  test.each([
    ['start', 'Failed to start x.service: Unit x.service not found.', 5],
    ['stop', 'Failed to stop x.service: Unit x.service not loaded.', 5],
    ['reset-failed', 'Failed to reset failed state of unit x.service: Unit x.service not loaded.', 1],
    ['kill', 'Failed to kill unit x.service: Unit x.service not loaded.', 1],
    ['enable', 'Failed to enable unit: Unit file x.service does not exist.', 1],
  ])('%s', (verb, err, code) => {
    expect(asked(booted(), systemctl, `${verb} x.service`)).toEqual({ code, out: '', err: `${err}\n` });
  });
});

test('the revision that runs stands last, whichever number it has', () => {
  const simulation = downgraded();
  const { lower, higher } = simulation.builds;
  const rows = asked(simulation, snap, 'list --all lxd').out.split('\n').slice(1, -1);
  expect(rows.map((row) => row.split(/ +/)[2])).toEqual([higher.revision, lower.revision]);
});

test('a hold is a change on record, also beside one that hangs', () => {
  const simulation = booted({ from: 'lower' });
  asked(simulation, snap, `refresh lxd --no-wait --revision=${simulation.builds.higher.revision}`);
  simulation.pass(20);
  expect(asked(simulation, snap, 'refresh --hold lxd').code).toBe(0);
  const changes = asked(simulation, snap, 'changes lxd').out;
  expect(changes).toMatch(/Doing .* Refresh "lxd" snap\n/);
  expect(changes).toMatch(/Done .* Hold general refreshes for "lxd"\n/);
});

test('what is switched off is the activation too', () => {
  const simulation = booted();
  asked(simulation, snap, 'stop --disable lxd');
  expect(asked(simulation, snap, 'services lxd').out).toMatch(/^lxd\.activate +disabled +inactive +-$/m);
  expect(asked(simulation, systemctl, 'is-enabled snap.lxd.activate.service').out).toBe('disabled\n');
});
