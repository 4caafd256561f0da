/**
 * Runs the script from `lockstep member-setup` in a private mount namespace, so that the account, the sudoers rule and
 * the program are real but never reach this machine's file systems. Requires root.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readVersion } from '../../../src/cli/shared/installation.ts';
import { buildSetupScript } from '../../../src/cli/member-setup/script.ts';
import { DEFAULT_USER } from '../../../src/cli/member-setup/settings.ts';
import { STEP_GROUPS } from '../../../src/domain/plan/step-groups.ts';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import type { TestKey } from '../../support/ssh/keys.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

export interface InstalledMember {
  /** The command prefix that runs a program in the namespace. */
  readonly within: readonly string[];
  close(): Promise<void>;
}

/** Overlays every directory that the setup writes to, and holds the namespace until standard input closes. */
const HOLD_NAMESPACE = `set -eu
mount -t tmpfs tmpfs "$1"
for path in /etc /usr/local /usr/libexec /usr/lib/systemd /var/lib /var/log; do
  mkdir -p "$1/upper$path" "$1/work$path"
  mount -t overlay -o "lowerdir=$path,upperdir=$1/upper$path,workdir=$1/work$path" overlay "$path"
done
# The member has no LXD or Incus, even if this machine does. These removals affect only the overlays.
rm -f /usr/lib/systemd/system/lxd-containers.service /usr/libexec/incus/incusd
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/sshd
# sudo resolves the host name, which must not involve a DNS server.
printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "$(uname -n)" >/etc/hosts
echo ready
read -r _`;

export async function installMember(mode: Exclude<AccessMode, 'shell'>, key: TestKey): Promise<InstalledMember> {
  const folder = makeTemporaryDirectory('lockstep-bench-member-');
  const holder = spawn(
    '/usr/bin/unshare',
    ['--mount', '--propagation=private', 'sh', '-c', HOLD_NAMESPACE, 'sh', folder.path],
    {
      stdio: ['pipe', 'pipe', 'inherit'],
    },
  );
  const ended = once(holder, 'close');
  const enter = ['--target', String(holder.pid), '--mount', '--'];
  async function close(): Promise<void> {
    holder.stdin.end();
    await ended;
    folder.remove();
  }
  try {
    const isReady = await Promise.race([once(holder.stdout, 'data').then(() => true), ended.then(() => false)]);
    if (!isReady) throw new Error('cannot create a private mount namespace');
    const input = buildSetupScript(
      {
        action: 'install',
        user: DEFAULT_USER,
        keys: [key.publicText.split(' ').slice(0, 2).join(' ')],
        otherKeys: 'remove',
        from: null,
        groups: mode === 'read-only' ? [] : STEP_GROUPS,
        policy: 'replace',
      },
      readVersion(),
    );
    const { status, stderr } = spawnSync('nsenter', [...enter, 'sh'], { input, encoding: 'utf8' });
    if (status !== 0) throw new Error(`the member setup failed: ${stderr}`);
    return { within: ['nsenter', ...enter], close };
  } catch (error) {
    await close();
    throw error;
  }
}
