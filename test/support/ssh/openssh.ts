/** OpenSSH's tools, for tests that use them or compare against them if they are installed. */
import { spawnSync } from 'node:child_process';

export const OPENSSH_TOOLS = { ssh: 'ssh', keygen: 'ssh-keygen', agent: 'ssh-agent', add: 'ssh-add' } as const;

export function hasOpenSshClient(): boolean {
  return spawnSync(OPENSSH_TOOLS.ssh, ['-V']).status === 0;
}
