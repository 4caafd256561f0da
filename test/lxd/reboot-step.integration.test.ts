/** The guards that keep the reboot step from rebooting the wrong host, or one host twice. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { describeEachPackaging, RUN, runPostconditionCheck, runStep } from '../support/member/step-members.ts';

const BOOT_FILE = 'proc/sys/kernel/random/boot_id';
const BOOT = '0f0e0d0c-0000-4000-8000-000000000001';
const REBOOT: StepParams = { kind: 'reboot', run: RUN, bootId: BOOT, waitS: 60 };
const EVACUATED_LXD = `#!/bin/sh
case $* in
  *http_code*) printf 200 ;;
  *'FROM nodes WHERE'*) echo '{"metadata":{"Results":[{"rows":[["state:2"]]}]}}' ;;
  */internal/sql) echo '{"metadata":{"Results":[{"rows":null}]}}' ;;
  *) echo '{"metadata":{"environment":{"server_name":"m1"}}}' ;;
esac
`;

test("the program's only reboot command is below the member's root, never found through PATH", () => {
  const dir = new URL('../../src/lxd/member/', import.meta.url);
  const lines = readdirSync(dir, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sh'))
    .flatMap((name) => readFileSync(new URL(name, dir), 'utf8').split('\n'))
    .filter((line) => !line.trim().startsWith('#'));
  const commands = /systemctl"? .*\b(?:reboot|poweroff|halt|kexec)\b|(?:^|[;&|(])\s*(?:reboot|poweroff|halt|shutdown) /;
  expect(lines.filter((line) => commands.test(line))).toEqual([
    expect.stringContaining(' "$ROOT/bin/systemctl" --no-block reboot '),
  ]);
});

describeEachPackaging(({ members, commonDir }) => {
  function createEvacuatedMember() {
    const root = members.serving();
    root.put(BOOT_FILE, `${BOOT}\n`);
    root.standIn('curl', EVACUATED_LXD);
    root.answer('systemctl.--no-block', '');
    root.answer('systemctl.is-system-running', 'running\n');
    return { root, countReboots: () => root.calls().filter((line) => line.endsWith(' reboot')).length };
  }

  test('requests the reboot once, and is done when the boot ID has changed', () => {
    const { root, countReboots } = createEvacuatedMember();
    expect(runPostconditionCheck(root, REBOOT)).toBe('not-done');
    expect(runStep(root, REBOOT)).toMatchObject({ status: 'waiting' });
    expect(runStep(root, REBOOT)).toMatchObject({ status: 'waiting' });
    expect(runPostconditionCheck(root, REBOOT)).toBe('cannot-tell');
    root.put(BOOT_FILE, `${BOOT.replace(/1$/, '2')}\n`);
    expect(runPostconditionCheck(root, REBOOT)).toBe('done');
    root.remove(`${commonDir}/lockstep`);
    expect(runStep(root, REBOOT)).toMatchObject({ status: 'already' });
    expect(countReboots()).toBe(1);
  });

  test('without a planned boot, reboots once for each run', () => {
    const { root, countReboots } = createEvacuatedMember();
    const step = { kind: 'reboot', run: RUN, waitS: 60 };
    expect(runPostconditionCheck(root, step)).toBe('not-done');
    expect(runStep(root, step)).toMatchObject({ status: 'waiting' });
    expect(runStep(root, step)).toMatchObject({ status: 'waiting' });
    root.put(BOOT_FILE, `${BOOT.replace(/1$/, '2')}\n`);
    expect(runPostconditionCheck(root, step)).toBe('done');
    expect(runStep(root, step)).toMatchObject({ status: 'already' });
    expect(countReboots()).toBe(1);
    expect(runPostconditionCheck(root, { ...step, run: 'r999999' })).toBe('not-done');
  });

  test.each([
    ['is missing', null],
    ['is damaged', 'unknown\n'],
  ])('refuses if the boot ID %s', (_, content) => {
    const { root, countReboots } = createEvacuatedMember();
    if (content === null) root.remove(BOOT_FILE);
    else root.put(BOOT_FILE, content);
    expect(runStep(root, REBOOT)).toMatchObject({ status: 'refused', values: { reason: 'boot-id' } });
    expect(runPostconditionCheck(root, REBOOT)).toBe('cannot-tell');
    expect(countReboots()).toBe(0);
  });

  test('does not send a request to a host that is already shutting down', () => {
    const { root, countReboots } = createEvacuatedMember();
    root.answer('systemctl.is-system-running', 'stopping\n');
    expect(runStep(root, REBOOT)).toMatchObject({ status: 'waiting' });
    expect(runPostconditionCheck(root, REBOOT)).toBe('cannot-tell');
    expect(countReboots()).toBe(0);
  });

  test("reports systemd's refusal, after which the step can be sent again", () => {
    const { root } = createEvacuatedMember();
    root.answer('systemctl.--no-block', 'Operation inhibited by "backup"\n');
    root.answer('systemctl.--no-block.code', '1');
    expect(runStep(root, REBOOT)).toMatchObject({
      status: 'failed',
      values: { reason: 'systemctl-reboot', error: 'Operation~inhibited~by~"backup"' },
    });
    expect(runPostconditionCheck(root, REBOOT)).toBe('not-done');
  });

  test.each([
    ['APT 0 root 912 apt-get shutdown:sleep APT is installing packages block', 'refused', 0],
    ['Unattended Upgrades Shutdown 0 root 700 unattended-upgr shutdown Stop ongoing upgrades delay', 'waiting', 1],
    ['Player 1000 ada 800 mpv sleep before shutdown block', 'waiting', 1],
  ])('with the inhibitor "%s", the step is %s', (line, status, reboots) => {
    const { root, countReboots } = createEvacuatedMember();
    root.put('usr/bin/systemd-inhibit', `#!/bin/sh\necho '${line}'\n`, 0o755);
    expect([runStep(root, REBOOT).status, countReboots()]).toEqual([status, reboots]);
  });
});
