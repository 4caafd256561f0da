/** Tests the member's own validation of the snap and upgrade commands, with values that Lockstep never sends. */
import { afterEach, expect, test } from 'vitest';
import { buildCall } from '../../src/lxd/call.ts';
import { encodeMemberName } from '../../src/lxd/snap-arguments.ts';
import { parseStepResult } from '../../src/lxd/step-result.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const REVISION_AND_WAIT = { revision: '33000', wait: '1' };
const VALID_ARGUMENTS = {
  'hold-refreshes': {},
  'release-hold': {},
  'end-change': { wait: '1' },
  'ask-snapd': REVISION_AND_WAIT,
  refresh: REVISION_AND_WAIT,
  'check-refreshed': { revision: '33000' },
  'check-staged': { ...REVISION_AND_WAIT, sha256: 'a'.repeat(64) },
  'prepare-upgrade': { revision: '33000', member: 'm1', channel: '5.21/stable' },
  'install-staged': { ...REVISION_AND_WAIT, settles: 'yes' },
  'check-upgraded': REVISION_AND_WAIT,
  'check-resources': { member: 'm1', wait: '1' },
  'tidy-upgrade': { ...REVISION_AND_WAIT, 'keep-store-blocked': 'yes' },
  stage: { revision: '33000' },
  'staging-progress': {},
  'cancel-staging': {},
  unstage: {},
  sessions: {},
};

/** `undefined` leaves a required argument out. */
const INVALID_VALUES = {
  revision: [undefined, '0', 'x', '--amend', '1/../../x', '1234567890'],
  wait: [undefined, '0', '7201', 'PATH'],
  sha256: [undefined, 'a'.repeat(63), 'A'.repeat(64)],
  member: [undefined, 'm1/../x', 'a=b', 'm%', 'm%2', 'm%zz', 'm%2z', 'm'.repeat(3061)],
  channel: ['--devmode', '/stable', 'Stable', '6/stable,x', 'a'.repeat(62)],
  settles: ['no'],
  'keep-store-blocked': ['no'],
};

function runCommand(root, command: string, args) {
  const { stdout, code } = root.call(buildCall(command, args));
  return parseStepResult(command, stdout, code);
}

test.each(Object.entries(VALID_ARGUMENTS))('%s refuses invalid arguments before it runs anything', (command, valid) => {
  const root = members.serving();
  const cases = Object.keys(valid).flatMap((key) => INVALID_VALUES[key].map((value) => [key, value]));
  for (const [key, value] of [...cases, ['file', 'lxd.snap']]) {
    expect(runCommand(root, command, { ...valid, [key]: value }), `${key}=${value}`).toEqual({
      kind: 'said',
      status: 'refused',
      values: { reason: 'bad-argument', key },
    });
  }
  expect([root.calls(), root.journal()]).toEqual([[], []]);
});

test.each([
  { revision: 'x1' },
  { channel: '5.21/stable/ubuntu-24.04' },
  { member: encodeMemberName("-a.b_c ~!'()*%") },
  { member: encodeMemberName('😀'.repeat(255)) },
])('accepts the unusual values that Lockstep can send (%#)', (args) => {
  const result = runCommand(members.serving(), 'prepare-upgrade', { ...VALID_ARGUMENTS['prepare-upgrade'], ...args });
  expect(result).toMatchObject({ values: { reason: 'not-staged' } });
});
