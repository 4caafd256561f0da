/** Runs a play of this directory on a lab's members, with pipelining and shared SSH connections. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { newDirectory } from '../../../support/lab/cluster.ts';
import type { Lab } from '../../lab/lab.ts';
import type { LabMember } from '../../lab/machines.ts';
import { runProcess } from '../baselines.ts';

export type Play = 'evacuate-first' | 'upgrade-first' | 'needrestart';

/** The play goes through the members in the given order. */
export async function runPlay(lab: Lab, play: Play, members: readonly LabMember[]): Promise<void> {
  const dir = newDirectory();
  const config = `[defaults]
inventory = ${dir}/inventory
remote_user = ops
private_key_file = ${lab.key}
interpreter_python = /usr/bin/python3
local_tmp = ${dir}/tmp
display_ok_hosts = false

[ssh_connection]
pipelining = true
control_path_dir = ${dir}
ssh_args = -F /dev/null -o ControlMaster=auto -o ControlPersist=60s -o UserKnownHostsFile=${lab.knownHosts}
`;
  await writeFile(join(dir, 'ansible.cfg'), config);
  await writeFile(join(dir, 'inventory'), members.map(({ name, host }) => `${name} ansible_host=${host}\n`).join(''));
  await runProcess('ansible-playbook', [fileURLToPath(new URL(`${play}.yml`, import.meta.url))], dir);
}
