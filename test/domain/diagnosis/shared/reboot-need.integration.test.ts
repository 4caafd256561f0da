/** Tests when a reboot is due, from the member's files to the finding. */
import { expect, onTestFinished, test } from 'vitest';
import { assessHealth } from '../../../../src/domain/diagnosis/health.ts';
import { needsReboot } from '../../../../src/domain/diagnosis/shared/reboot-need.ts';
import { DAY_MS } from '../../../../src/domain/time/units.ts';
import { diagnose } from '../../../../src/advice/triage.ts';
import { FakeMemberRoot } from '../../../support/member/member-root.ts';
import { buildObservation, NOW, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { probe } from '../../../support/member/probe.ts';
import { RELEASES } from '../../../support/observation/releases.ts';

const RUNNING = '6.12.9+deb13-amd64';
const NEWER = '6.12.10+deb13-amd64';

/** m2 was booted 10 days ago. `installed` has the age of each kernel in days. */
function observe(installed: Readonly<Record<string, number>> | null, facts = {}) {
  const list = Object.entries(installed ?? {}).map(([version, days]) => ({
    version,
    installedAt: NOW - days * DAY_MS,
  }));
  const kernels = installed === null ? {} : { kernels: { running: RUNNING, installed: list } };
  const own = { uptimeMs: 10 * DAY_MS, isRebootRequired: false, ...kernels, ...facts };
  return buildObservation({ members: threeMemberSpecs({}, { m2: { facts: own } }) });
}

test.for([
  ['only the running kernel', { [RUNNING]: 20 }, {}, false],
  ['a newer kernel since the boot', { [RUNNING]: 20, [NEWER]: 1 }, {}, true],
  ['a newer kernel that the boot loader passed over', { [RUNNING]: 20, [NEWER]: 11 }, {}, false],
  ['the running kernel replaced by an update', { [RUNNING]: 1 }, {}, true],
  ['an update of an older series', { [RUNNING]: 20, '6.1.0-40-amd64': 1 }, {}, false],
  ['the running kernel removed in favor of a newer one', { [NEWER]: 1 }, {}, true],
  ['a kernel that was booted from elsewhere', { [NEWER]: 11 }, {}, null],
  ['a newer kernel and an unknown uptime', { [RUNNING]: 20, [NEWER]: 11 }, { uptimeMs: undefined }, true],
  ['a clock that is a day ahead', { [RUNNING]: 20, [NEWER]: 9.5 }, { clockOffsetMs: DAY_MS }, false],
  ['unknown kernels', null, {}, null],
  ['unknown kernels and the flag file', null, { isRebootRequired: true }, true],
] as const)('%s', ([, installed, facts, expected]) => {
  expect(needsReboot(observe(installed, facts).members[1])).toBe(expected);
});

test('a due reboot is information, with an optional step', () => {
  const diagnosis = diagnose(observe({ [RUNNING]: 20, [NEWER]: 1 }), RELEASES);
  expect(diagnosis).toMatchObject({
    findings: [
      { kind: 'reboot-due', severity: 'info', members: ['m2'], says: { kernels: [NEWER] } },
      { kind: 'in-step' },
    ],
    remediation: [{ isOptional: true, lockstep: { command: { name: 'reboot', options: { needed: true } } } }],
  });
  expect(assessHealth(diagnosis)).toBe('ok');
});

test('the probe reads the running kernel and those in /boot', () => {
  const root = new FakeMemberRoot();
  onTestFinished(() => root.dispose());
  root.put('usr/libexec/incus/incusd', '', 0o755);
  root.put('proc/sys/kernel/osrelease', `${RUNNING}\n`);
  expect(probe(root).kernels).toBeUndefined();
  for (const name of [`vmlinuz-${RUNNING}`, `vmlinuz-${NEWER}.dpkg-new`, `initrd.img-${NEWER}`])
    root.put(`boot/${name}`, '');
  expect(probe(root).kernels).toEqual({
    running: RUNNING,
    installed: [{ version: RUNNING, installedAt: expect.closeTo(Date.now(), -6) }],
  });
});
