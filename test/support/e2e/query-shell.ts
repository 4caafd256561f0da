/** A home directory with `lockstep` in its PATH, and a configuration for simulated clusters. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { DOCUMENT_SCHEMA, type JsonDocument } from '../../../src/json/documents.ts';
import { runSimulator, type Simulator } from '../../../src/simulator/run.ts';
import { CLI } from '../runner/build.ts';
import { allowOwnApproval } from '../system/login.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';
import type { ProcessResult } from './cli.ts';
import { restoreDefaultSshTimeout } from './ssh-timeout.ts';

/** Sets the directory up for the calling test file, with the healthy cluster `prod` and the unreachable `dark`. */
export function useQueryShell() {
  const folder = makeTemporaryDirectory();
  const home = join(folder.path, 'home');
  const environment = { PATH: `${join(home, 'bin')}:${process.env['PATH']}`, HOME: home };
  const simulators: Simulator[] = [];
  /** The YAML of each cluster, by name. */
  const clusters = new Map<string, string>();

  function shell(line: string, env: NodeJS.ProcessEnv = {}): Promise<ProcessResult> {
    return new Promise((resolve) => {
      const options = { cwd: home, env: { ...environment, ...env } };
      const child = execFile('sh', ['-c', line], options, (_error, stdout, stderr) =>
        resolve({ code: child.exitCode, stdout, stderr }),
      );
    });
  }

  /** Parses all of standard output as one document. */
  async function query(args: string): Promise<JsonDocument & ProcessResult> {
    const result = await shell(`lockstep ${args} --json`);
    const document = DOCUMENT_SCHEMA.parse(JSON.parse(result.stdout));
    expect(result.stdout).not.toMatch(/(?<!\/bin|\/common)\/lxd /);
    return { ...result, ...document };
  }

  function writeConfig(file: string, names: readonly string[], more = ''): void {
    const text = names.map((name) => `  ${name}:\n${more}${clusters.get(name)}`).join('');
    writeFileSync(join(home, file), `clusters:\n${text}`, { mode: 0o600 });
  }

  async function addCluster(name: string, scenario: string): Promise<void> {
    const simulator = await runSimulator({ scenario, dir: join(folder.path, name), idleMs: 0 });
    simulators.push(simulator);
    restoreDefaultSshTimeout(simulator.config);
    const text = allowOwnApproval(readFileSync(simulator.config, 'utf8'));
    clusters.set(name, text.split('  rehearsal:\n')[1] ?? '');
  }

  beforeAll(async () => {
    mkdirSync(join(home, 'bin'), { recursive: true, mode: 0o700 });
    writeFileSync(join(home, 'bin/lockstep'), `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`, { mode: 0o755 });
    await addCluster('prod', 'healthy');
    // The same members with an empty known_hosts file, so that none of them can be probed.
    writeFileSync(join(home, 'empty'), '', { mode: 0o600 });
    clusters.set('dark', clusters.get('prod')?.replace(/knownHosts: .*/, 'knownHosts: empty') ?? '');
    writeConfig('clusters.yaml', ['prod']);
  });

  afterAll(async () => {
    await Promise.all(simulators.map((simulator) => simulator.close()));
    folder.remove();
  });

  return { folder, home, environment, clusters, shell, query, writeConfig, addCluster };
}
