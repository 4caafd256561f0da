/** Reading a host's packages, and the printed commands that downgrade them, with the real apt and dpkg. */
import { describe, expect, test } from 'vitest';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';
import { listPackageCommands } from '../../src/domain/run/way-back.ts';
import { buildCall } from '../../src/lxd/call.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseInstalledPackages } from '../../src/lxd/parse/maintenance.ts';
import { formatShellCommand } from '../../src/text/shell-commands.ts';
import { AptMember } from '../support/member/apt-member.ts';
import { hasProgram } from '../support/runner/programs.ts';

const [OLD, NEW] = ['1:2.0~rc1-1+deb13u1', '1:2.0-1'];

function read(member: AptMember): ReadonlyMap<string, string> {
  const { stdout } = member.root.call(buildCall('installed-packages', { nonce: 'nonce' }));
  return parseInstalledPackages(parseFrame(stdout, 'nonce').value.parts).value;
}

/** Leaves out the reboot. */
function paste(member: AptMember, packages): void {
  const commands = listPackageCommands(packages).filter(({ of }) => of !== 'reboot-host');
  const lines = commands.map((command) => formatShellCommand(command, SNAP_LXD).replaceAll('sudo ', ''));
  member.must(`echo y | { ${lines.join(' &&\n')}; }`);
}

describe.skipIf(!hasProgram('apt-get'))('going back', () => {
  test.each([[[]], [[{ name: 'helper', from: null }]]])('with the new dependencies %j', (added) => {
    const member = new AptMember('6.0.4');
    member.must('mkdir -p var/cache/apt/archives/partial');
    member.offer({ name: 'firewall', version: OLD });
    member.offer({ name: 'firewall', version: NEW, suite: 'stable-security' });
    member.install({ name: 'firewall', version: NEW });
    for (const { name } of added) member.install({ name, version: '1' });
    expect(read(member).get('firewall')).toBe(NEW);

    paste(member, [{ name: 'firewall', from: OLD }, ...added]);
    member.must('apt-get upgrade -y');
    expect([read(member).get('firewall'), read(member).has('helper')]).toEqual([OLD, false]);
  });
});
