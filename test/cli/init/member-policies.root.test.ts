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
import { STEP_GROUPS, type StepGroup } from '../../../src/domain/plan/step-groups.ts';
import { buildInstalledProgram, PROGRAM_PATH } from '../../../src/lxd/program.ts';
import { type IsolatedSystem, startIsolatedSystem } from '../../support/installation/own-system.ts';

const POLICY_FILE = '/etc/lockstep/member.conf';
let system: IsolatedSystem;

beforeAll(async () => {
  system = await startIsolatedSystem();
  const install = `mkdir -p /etc/lockstep .ssh; ssh-keygen -q -t ed25519 -N '' -f key
    cat > ${PROGRAM_PATH}; chmod 755 ${PROGRAM_PATH}`;
  expect(system.exec(install, buildInstalledProgram({ version: '1.2.3' })).code).toBe(0);
});

afterAll(() => system.close());

/** The one system plays each member in turn. Another key may do everything there, and null means that it is the only one. */
function createShell(groups: string | null): RootShell {
  const own = `command="${PROGRAM_PATH} --allow=${groups?.replaceAll(' ', ',') || 'none'} --ssh" $(cat key.pub)`;
  const write = `printf 'allow %s\\n' ${STEP_GROUPS.join(' ')} > ${POLICY_FILE}
    echo "${groups === null ? '' : own.replaceAll('"', '\\"')}" > .ssh/authorized_keys`;
  return (script) => {
    const { code, said } = system.exec(`${write}; sh`, script);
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
  [[null, 'database snap'], {}, 'read-only', ['', '']],
  [['service snap', 'snap reboot', null], {}, 'restricted', ['kept', 'kept', 'snap']],
  [['', null], {}, 'restricted', ['kept', '']],
  [['snap', '', null], { access: 'restricted' }, 'restricted', ['kept', 'snap', 'snap']],
  [['snap', null], { access: 'restricted', groups: ['reboot'] }, 'restricted', ['reboot', 'reboot']],
  [['snap', null], { access: 'read-only' }, 'read-only', ['', '']],
  [['snap', 'snap reboot'], { access: 'restricted', added: ['reboot'] }, 'restricted', ['snap reboot', 'kept']],
  [['', null], { access: 'restricted', added: ['database'] }, 'restricted', ['database', 'database']],
])(
  'members on which the key has %j, with the options %j and %s access, get %j',
  async (current, given, access, expected) => {
    const members = current.map((groups, index) => ({ name: `m${index}`, shell: ok(createShell(groups)) }));
    const options = { access: null, groups: null, user: null, from: null, ...given };
    const target = { user: 'root', keyPath: system.hostPath('/root/key') };
    const policies = await chooseMemberPolicies(members, target, { options, access, addedGroups: given.added ?? [] });
    const outcomes = policies.map(({ groups, policy }, index) =>
      policy === 'keep' && current[index] !== null ? 'kept' : groups.join(' '),
    );
    expect(outcomes).toEqual(expected);
  },
);
