/**
 * Lockstep's host with real logins. It is a mount namespace in which `/etc` and `/var/lib` are private copies, so that
 * this machine gets no user. Each command goes through sshd and PAM, which set the login UID.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';
import type { ProcessResult } from '../e2e/cli.ts';
import { CLI } from '../runner/build.ts';

const LAYERS = '/run/layers';
const CLIENT_KEY = `${LAYERS}/client`;

export interface LoginHost {
  runAsRoot(script: string): Promise<ProcessResult>;
  /** Logs in over SSH, without a network, and runs the command there. */
  logIn(login: string, command: string): Promise<ProcessResult>;
  /** Starts `lockstep start` as the service's user. It is killed when the test finishes. */
  startService(variables: NodeJS.ProcessEnv): void;
}

function buildSetupScript(logins: readonly string[]): string {
  return `mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/sshd
for dir in /etc /var/lib /var/log /usr/local/bin; do
  mkdir -p ${LAYERS}$dir/upper ${LAYERS}$dir/work
  mount -t overlay -o lowerdir=$dir,upperdir=${LAYERS}$dir/upper,workdir=${LAYERS}$dir/work overlay $dir
done
printf '#!/bin/sh\\nexec ${process.execPath} ${CLI} "$@"\\n' > /usr/local/bin/lockstep
chmod 755 /usr/local/bin/lockstep
useradd --system --user-group --home-dir /var/lib/lockstep lockstep
install -d -m 0750 -g lockstep /etc/lockstep
install -d -m 0700 -o lockstep -g lockstep /var/lib/lockstep
for key in host client; do ssh-keygen -q -t ed25519 -N '' -f ${LAYERS}/$key; done
printf 'HostKey ${LAYERS}/host\\nAuthorizedKeysFile ${CLIENT_KEY}.pub\\nUsePAM yes\\n' > ${LAYERS}/sshd_config
echo "host $(cat ${LAYERS}/host.pub)" > ${LAYERS}/known_hosts
for login in ${logins.join(' ')}; do
  useradd --create-home --base-dir ${LAYERS} $login
  echo "$login ALL=(ALL) NOPASSWD: ALL" > /etc/sudoers.d/$login
done
echo ready
read -r _`;
}

export async function startLoginHost(logins: readonly string[]): Promise<LoginHost> {
  const holder = spawn('unshare', ['--mount', 'sh', '-ec', buildSetupScript(logins)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  onTestFinished(() => void holder.stdin.end());
  const [ready] = await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
  if (String(ready) !== 'ready\n') throw new Error('the host with the logins could not be set up');
  const enter = ['--target', String(holder.pid), '--mount'];
  const run = (...command: readonly string[]): Promise<ProcessResult> =>
    new Promise((resolve) => {
      const child = execFile('nsenter', [...enter, ...command], (_error, stdout, stderr) =>
        resolve({ code: child.exitCode, stdout, stderr }),
      );
      child.stdin?.end();
    });
  const sshOptions = [
    `ProxyCommand=/usr/sbin/sshd -i -f ${LAYERS}/sshd_config`,
    `UserKnownHostsFile=${LAYERS}/known_hosts`,
    `IdentityFile=${CLIENT_KEY}`,
    'BatchMode=yes',
  ].flatMap((option) => ['-o', option]);
  return {
    runAsRoot: (script) => run('sh', '-ec', script),
    logIn: (login, command) => run('ssh', '-F', 'none', ...sshOptions, `${login}@host`, command),
    startService(variables) {
      const user = ['setpriv', '--reuid=lockstep', '--regid=lockstep', '--clear-groups'];
      const paths = { LOCKSTEP_CONFIG: '/etc/lockstep/clusters.yaml', LOCKSTEP_DATA: '/var/lib/lockstep' };
      const env = { PATH: process.env['PATH'], HOME: paths.LOCKSTEP_DATA, ...paths, ...variables };
      const service = spawn('nsenter', [...enter, ...user, process.execPath, CLI, 'start'], { env, stdio: 'ignore' });
      onTestFinished(() => void service.kill('SIGKILL'));
    },
  };
}
