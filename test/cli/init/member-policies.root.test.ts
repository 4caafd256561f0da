/**
 * The step groups that `init` chooses, read from the real program in a copy of this machine.
 *
 * @covers src/cli/init/member-policies.ts
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { chooseMemberPolicies } from '../../../src/cli/init/member-policies.ts';
import type { RootShell } from '../../../src/cli/init/root-shell.ts';
import type { AccessOptions, InstalledAccess } from '../../../src/cli/member-setup/settings.ts';
import { ok } from '../../../src/domain/common/result.ts';
import type { StepGroup } from '../../../src/domain/plan/step-groups.ts';
import { buildInstalledProgram, PROGRAM_PATH } from '../../../src/lxd/program.ts';
import { type IsolatedSystem, startIsolatedSystem } from '../../support/installation/own-system.ts';

const POLICY_FILE = '/etc/lockstep/member.conf';
let system: IsolatedSystem;

beforeAll(async () => {
  system = await startIsolatedSystem();
  const install = `mkdir -p /etc/lockstep; cat > ${PROGRAM_PATH}; chmod 755 ${PROGRAM_PATH}`;
  expect(system.exec(install, buildInstalledProgram({ version: '1.2.3' })).code).toBe(0);
});

afterAll(() => system.close());

/** The one system plays each member in turn. Null is a member without a policy file. */
function createShell(groups: string | null): RootShell {
  const write = `for group in ${groups}; do echo allow $group; done > ${POLICY_FILE}`;
  return (script) => {
    const { code, said } = system.exec(`${groups === null ? `rm -f ${POLICY_FILE}` : write}; sh`, script);
    return Promise.resolve({ code, stdout: Buffer.from(said), stderr: '' });
  };
}

test.each<
  [
    readonly (string | null)[],
    Partial<AccessOptions> & { added?: readonly StepGroup[] },
    InstalledAccess,
    readonly string[],
  ]
>([
  [[null, null], { access: 'restricted' }, 'restricted', ['service database', 'service database']],
  [['', null], { access: 'restricted' }, 'restricted', ['service database', 'service database']],
  [['database', null], {}, 'restricted', ['kept', 'database']],
  [[null, 'database snap'], {}, 'read-only', ['database snap', 'kept']],
  [['service snap', 'snap reboot', null], {}, 'restricted', ['kept', 'kept', 'snap']],
  [['', null], {}, 'restricted', ['kept', '']],
  [['snap', '', null], { access: 'restricted' }, 'restricted', ['kept', 'snap', 'snap']],
  [['snap', null], { access: 'restricted', groups: ['reboot'] }, 'restricted', ['reboot', 'reboot']],
  [['snap', null], { access: 'read-only' }, 'read-only', ['', '']],
  [['snap', 'snap reboot'], { access: 'restricted', added: ['reboot'] }, 'restricted', ['snap reboot', 'kept']],
  [['', null], { access: 'restricted', added: ['database'] }, 'restricted', ['database', 'database']],
])('members that allow %j, with the options %j and %s access, get %j', async (current, given, access, expected) => {
  const members = current.map((groups, index) => ({ name: `m${index}`, shell: ok(createShell(groups)) }));
  const options = { access: null, groups: null, user: null, from: null, ...given };
  const policies = await chooseMemberPolicies(members, { options, access, addedGroups: given.added ?? [] });
  const outcomes = policies.map(({ groups, policy }, index) =>
    policy === 'keep' && current[index] !== null ? 'kept' : groups.join(' '),
  );
  expect(outcomes).toEqual(expected);
});
