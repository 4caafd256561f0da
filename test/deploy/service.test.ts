/** The files of `deploy/` that are copied onto hosts: what they promise is what the code does. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { USAGE_EXIT } from '../../src/cli/complain.ts';
import { FILE_VARIABLES } from '../../src/config/secret-files.ts';
import { hasProgram } from '../support/programs.ts';
import { downgradedOne, plan, requirePlan, stoppedAll } from '../support/planning.ts';

const read = (name: string): string => readFileSync(new URL(`../../deploy/${name}`, import.meta.url), 'utf8');

test('the service lets a run finish its longest step before it ends', () => {
  const seconds = Number(/^TimeoutStopSec=(\d+)$/m.exec(read('lockstep.service'))?.[1]);
  const plans = [downgradedOne(), stoppedAll()].map((seen) => requirePlan(plan(seen)));
  const steps = plans.flatMap(({ stages }) => stages.flatMap((stage) => stage.steps));
  expect(steps.map(({ call }) => call.kind)).toContain('refresh');
  expect(seconds * 1000).toBeGreaterThan(Math.max(...steps.map(({ timeoutMs }) => timeoutMs)));
});

test('the service is not started again for what only a person can mend, and leaves no core', () => {
  const unit = read('lockstep.service').split('\n');
  expect(unit).toContain(`RestartPreventExitStatus=${String(USAGE_EXIT)}`);
  expect(unit).toContain('LimitCORE=0');
  // What passes by itself is waited for: it would end with the same code.
  expect(unit.find((line) => line.startsWith('ExecStart='))).toMatch(/ lockstep start --wait$/);
  expect(unit.find((line) => line.startsWith('ExecReload='))).toMatch(/ lockstep reload$/);
});

test('the service hands over every secret as a credential, and none where there is no file', () => {
  const unit = read('lockstep.service').split('\n');
  const ids = unit.flatMap((line) => /^LoadCredential=(\w+):\/etc\/lockstep\/\1$/.exec(line)?.[1] ?? []);
  expect(ids.map((id) => `${id}_FILE`)).toEqual(FILE_VARIABLES);
  for (const id of ids) expect(unit).toContain(`SetCredential=${id}:\\n`);
});

test.skipIf(!hasProgram('systemd-analyze'))('systemd finds nothing wrong with the service', () => {
  const path = fileURLToPath(new URL('../../deploy/lockstep.service', import.meta.url));
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', path], { encoding: 'utf8' });
  // Older ones know fewer keys, and say that they pass over them.
  const known = /Unknown key '(?:RestartSteps|RestartMaxDelaySec)' in section \[Service\], ignoring\.$/;
  const said = stderr.split('\n').filter((line) => line.includes('lockstep') && !known.test(line));
  expect({ status, said }).toEqual({ status: 0, said: [] });
});

/** sudo-rs knows few of sudo's settings, and refuses a file with one that it does not know. */
test('the sudoers rule is one that every sudo knows', () => {
  const lines = read('sudoers')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
  expect(lines).toEqual(['ops ALL=(root) NOPASSWD: /bin/sh, /usr/bin/sh']);
});
