/**
 * Baselines for the probe benchmark: ClusterShell's `clush`, and the OpenSSH client over open connections. Both are
 * started without a shell, and fail if the command fails on any host.
 */
import { spawn } from 'node:child_process';
import type { Farm } from './farm.ts';

/** Resolves to the program's standard output. Rejects unless it exits with code 0. */
export async function runProcess(command: string, args: readonly string[], cwd?: string): Promise<string> {
  const child = spawn(command, args, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
  const chunks: Buffer[] = [];
  const errors: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
  child.stderr.on('data', (chunk: Buffer) => errors.push(chunk));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      const output = Buffer.concat([...errors, ...chunks]);
      if (code === 0) resolve(Buffer.concat(chunks).toString());
      else reject(new Error(`${command} exited with code ${code}: ${output.toString().slice(0, 2000)}`));
    });
  });
}

/** Runs one `clush` command on all hosts. */
export async function clush(farm: Farm, config: string, remote: string): Promise<void> {
  await runProcess('clush', [
    '-S',
    '-q',
    '-f',
    '64',
    '-O',
    `ssh_options=-F ${config}`,
    '-w',
    farm.names.join(','),
    remote,
  ]);
}

/** The lower bound: runs one `ssh` per host in parallel, each over an open control connection. */
export async function runOverOpenConnections(farm: Farm, remote: string): Promise<void> {
  await Promise.all(farm.names.map((name) => runProcess('ssh', ['-n', '-F', farm.keptConfig, name, remote])));
}

/** Closes the persistent control connections to all hosts. */
export async function closeControlConnections(farm: Farm): Promise<void> {
  await Promise.all(
    farm.names.map((name) => runProcess('ssh', ['-F', farm.keptConfig, '-O', 'exit', name]).catch(() => null)),
  );
}
