/**
 * Checks the output and exit codes of the fake `snap` and `systemctl` against those of snapd 2.68 and systemd on real
 * members.
 */
import { describe, expect, test } from 'vitest';
import type { ToolResult, Tool, ToolContext } from '../../src/simulator/tools/tool.ts';
import { snap } from '../../src/simulator/tools/snap.ts';
import { systemctl } from '../../src/simulator/tools/systemctl.ts';
import { booted, downgraded } from './cluster-setups.ts';
import type { Simulation } from './simulation.ts';

function runTool(simulation: Simulation, tool: Tool, line: string): ToolResult {
  const context = { world: simulation.world, member: simulation.member('m1') } as ToolContext;
  const reply = tool(context, { tool: '', argv: line.split(' '), stdin: '', root: true });
  for (let seconds = 0; seconds < 60; seconds += 1) {
    const answer = typeof reply === 'function' ? reply() : reply;
    if (answer !== null) return answer;
    simulation.advanceSeconds(1);
  }
  throw new Error(`command did not finish: ${line}`);
}

describe('systemctl with an unknown unit', () => {
  test.each([
    ['start', 'Failed to start x.service: Unit x.service not found.', 5],
    ['stop', 'Failed to stop x.service: Unit x.service not loaded.', 5],
    ['reset-failed', 'Failed to reset failed state of unit x.service: Unit x.service not loaded.', 1],
    ['kill', 'Failed to kill unit x.service: Unit x.service not loaded.', 1],
    ['enable', 'Failed to enable unit: Unit file x.service does not exist.', 1],
  ])('%s fails with the real error and exit code', (verb, err, code) => {
    expect(runTool(booted(), systemctl, `${verb} x.service`)).toEqual({ code, out: '', err: `${err}\n` });
  });
});

test('snap list --all shows the active revision last, regardless of its number', () => {
  const simulation = downgraded();
  const { lower, higher } = simulation.builds;
  const rows = runTool(simulation, snap, 'list --all lxd').out.split('\n').slice(1, -1);
  expect(rows.map((row) => row.split(/ +/)[2])).toEqual([higher.revision, lower.revision]);
});

test('a refresh hold is recorded as a change, even while another change is in progress', () => {
  const simulation = booted({ from: 'lower' });
  runTool(simulation, snap, `refresh lxd --no-wait --revision=${simulation.builds.higher.revision}`);
  simulation.advanceSeconds(20);
  expect(runTool(simulation, snap, 'refresh --hold lxd').code).toBe(0);
  const changes = runTool(simulation, snap, 'changes lxd').out;
  expect(changes).toMatch(/Doing .* Refresh "lxd" snap\n/);
  expect(changes).toMatch(/Done .* Hold general refreshes for "lxd"\n/);
});

test('snap stop --disable also disables the activation service', () => {
  const simulation = booted();
  runTool(simulation, snap, 'stop --disable lxd');
  expect(runTool(simulation, snap, 'services lxd').out).toMatch(/^lxd\.activate +disabled +inactive +-$/m);
  expect(runTool(simulation, systemctl, 'is-enabled snap.lxd.activate.service').out).toBe('disabled\n');
});

test('a socket cannot be started while its service is running', () => {
  const simulation = booted();
  const socket = 'snap.lxd.daemon.unix.socket';
  runTool(simulation, systemctl, `stop ${socket}`);
  expect(runTool(simulation, systemctl, `start ${socket}`).code).toBe(1);
  expect(runTool(simulation, systemctl, `start --no-block ${socket}`).code).toBe(0);
  expect(runTool(simulation, systemctl, `is-active ${socket}`).out).toBe('inactive\n');
});
