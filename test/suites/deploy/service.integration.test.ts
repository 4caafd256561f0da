/** Checks that the systemd unit and the sudoers file in `deploy/` match the behavior of the code. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { USAGE_EXIT } from '../../../src/cli/shared/usage-error.ts';
import { SECRETS } from '../../../src/config/secret-files.ts';
import { hasProgram } from '../../support/runner/programs.ts';
import { downgradedOne, planAndFormat, requirePlan, stoppedAll } from '../../support/decisions/planning.ts';

const read = (name: string): string => readFileSync(new URL(`../../../deploy/${name}`, import.meta.url), 'utf8');

test('the stop timeout exceeds the longest step timeout', () => {
  const seconds = Number(/^TimeoutStopSec=(\d+)$/m.exec(read('lockstep.service'))?.[1]);
  const plans = [downgradedOne(), stoppedAll()].map((observation) => requirePlan(planAndFormat(observation)));
  const steps = plans.flatMap(({ stages }) => stages.flatMap((stage) => stage.steps));
  expect(steps.map(({ call }) => call.kind)).toContain('refresh');
  expect(seconds * 1000).toBeGreaterThan(Math.max(...steps.map(({ timeoutMs }) => timeoutMs)));
});

test('a stop leaves the ssh processes of the current step to Lockstep', () => {
  const unit = read('lockstep.service').split('\n');
  expect(unit).toContain('KillMode=mixed');
});

test('the unit does not restart after a usage error, and disables core dumps', () => {
  const unit = read('lockstep.service').split('\n');
  expect(unit).toContain(`RestartPreventExitStatus=${String(USAGE_EXIT)}`);
  expect(unit).toContain('LimitCORE=0');
  // `--wait` is required, because a temporary condition would otherwise cause the same exit code.
  expect(unit.find((line) => line.startsWith('ExecStart='))).toMatch(/ lockstep start --wait$/);
  expect(unit.find((line) => line.startsWith('ExecReload='))).toMatch(/ lockstep reload$/);
});

test('the unit passes every secret without credentials, which a system container lacks', () => {
  const unit = read('lockstep.service');
  expect(/for name in ([^;]+);/.exec(unit)?.[1].match(/\w+/g)).toEqual(SECRETS);
  expect(unit).not.toMatch(/^\w+Credential/m);
});

test.skipIf(!hasProgram('systemd-analyze'))('the unit passes systemd-analyze verify', () => {
  const path = fileURLToPath(new URL('../../../deploy/lockstep.service', import.meta.url));
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', path], { encoding: 'utf8' });
  // Older systemd versions do not support these keys and warn that they ignore them.
  const unknownKeyWarning = /Unknown key '(?:RestartSteps|RestartMaxDelaySec)' in section \[Service\], ignoring\.$/;
  const warnings = stderr.split('\n').filter((line) => line.includes('lockstep') && !unknownKeyWarning.test(line));
  expect({ status, warnings }).toEqual({ status: 0, warnings: [] });
});

/** sudo-rs supports few of sudo's settings, and rejects a file that contains an unsupported one. */
test('the sudoers rule works with every sudo implementation', () => {
  const lines = read('sudoers')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
  expect(lines).toEqual(['ops ALL=(root) NOPASSWD: /bin/sh, /usr/bin/sh']);
});
