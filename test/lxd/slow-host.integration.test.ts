import { describe, expect, onTestFinished, test } from 'vitest';
import { classifyExecFailure } from '../../src/probe/reachability.ts';
import { createOnlineMember, type FakeMemberRoot } from '../support/member/member-root.ts';
import { PROBE_CALL, parseProbeOutput, probe } from '../support/member/probe.ts';

const CALM = {
  'proc/uptime': '100.00 50.00\n',
  'proc/loadavg': '15.90 3.00 1.00 2/300 77\n',
  'sys/devices/system/cpu/online': '0-3\n',
  'proc/pressure/memory': 'some avg10=19.99 avg60=0.00 avg300=0.00 total=0\n',
};

const SLOW: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'a load of four per CPU': { 'proc/loadavg': '16.00 3.00 1.00 2/300 77\n' },
  'memory pressure': { 'proc/pressure/memory': 'some avg10=63.10 avg60=0.00 avg300=0.00 total=0\n' },
  'a slow start of processes': {
    'bin/mktemp': '#!/bin/sh\necho 100.04 50.00 >"$LOCKSTEP_ROOT/proc/uptime"\nexec /usr/bin/mktemp "$@"\n',
  },
};

function createMember(files: Readonly<Record<string, string>>): FakeMemberRoot {
  const root = createOnlineMember({ current: new Uint8Array(), kept: new Uint8Array() });
  onTestFinished(() => root.dispose());
  for (const [path, text] of Object.entries(files)) root.put(path, text, 0o755);
  root.standIn('timeout', '#!/bin/sh\necho "timeout $*" >>"$LOCKSTEP_ROOT/calls"\nexec /usr/bin/timeout "$@"\n');
  return root;
}

function readLimits(root: FakeMemberRoot, shell: string) {
  const { stdout, stderr } = root.call(PROBE_CALL, shell);
  expect([parseProbeOutput(stdout).ready, stderr]).toEqual(['ready', '']);
  const calls = root.calls().join('\n');
  const read = (pattern: RegExp): number => Number(pattern.exec(calls)?.[1]);
  return {
    unit: read(/(\d+) systemctl show/),
    api: read(/(\d+) curl -q --fail-early -sS/),
    ready: read(/-f -m (\d+)/),
  };
}

describe.each(['sh', 'bash'])('the time limits of the probe in %s', (shell) => {
  test.each([
    ['just below every threshold', CALM],
    ['that reports no load', {}],
  ])('are short on a host %s', (_, files) => {
    expect(readLimits(createMember(files), shell)).toEqual({ unit: 3, api: 7, ready: 2 });
  });

  test.each(Object.entries(SLOW))('are extended on a host with %s', (_, files) => {
    expect(readLimits(createMember({ ...CALM, ...files }), shell)).toEqual({ unit: 11, api: 23, ready: 10 });
  });
});

describe('the load', () => {
  const OVERLOADED = { ...CALM, ...SLOW['memory pressure'], ...SLOW['a slow start of processes'] };
  const LOAD = 'load 15.90 on 4 CPUs, memory pressure 63%, 40 ms to start a process';

  test('is a fact only on an overloaded host', () => {
    expect(probe(createMember(CALM))).not.toHaveProperty('overload');
    expect(probe(createMember(OVERLOADED)).overload).toBe(`${LOAD}, service active, daemon ready`);
  });

  test('is reported with whatever else arrived before a timeout, wherever the output ends', () => {
    const { stdout } = createMember(OVERLOADED).call(PROBE_CALL);
    const classify = (length: number) =>
      classifyExecFailure({ kind: 'timed-out', isLoggedIn: true, stdout: stdout.subarray(0, length) });
    const results = Array.from({ length: 400 }, (_, length) => Object.values(classify(length)).join(': '));
    expect([...new Set(results)]).toEqual([
      'slow: the probe timed out',
      `slow: the probe timed out (${LOAD})`,
      `slow: the probe timed out (${LOAD}, service active)`,
      `slow: the probe timed out (${LOAD}, service active, daemon ready)`,
    ]);
  });
});
