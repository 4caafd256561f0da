/** A member of the storage lab in `restricted` mode, and an operator who does what Lockstep prints. */
import { execFile } from 'node:child_process';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { PROGRAM_PATH } from '../../../src/lxd/program.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { newDirectory } from '../../support/lab/cluster.ts';
import { type DataOf, requireLastData, runConsole } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { CLI } from '../../support/runner/build.ts';
import { type Lab, startStorageLab } from '../../tools/lab/lab.ts';
import { Session } from '../qualification/commands/session.ts';

export const PROBE = `${PROGRAM_PATH} probe`;
const RECORDINGS = new URL('../../fixtures/storage/', import.meta.url);

/** As with the snap, a login then has neither the storage tools nor the daemon's mounts. */
const HIDE_TOOLS = `mkdir -p /etc/systemd/system/ssh.service.d
printf '[Service]\\nMountFlags=private\\nBindReadOnlyPaths=%s\\n' "$(printf '/dev/null:/usr/sbin/%s ' zpool lvm dmsetup)" > /etc/systemd/system/ssh.service.d/hide.conf
systemctl daemon-reload && systemctl restart ssh`;

export async function startStorageMember(packaging: 'incus' | 'lxd', count = 1): Promise<StorageMember> {
  const lab = await startStorageLab(packaging, count);
  return new StorageMember(lab, packaging, await setUpAccess(lab, 'restricted'));
}

export class StorageMember {
  readonly lab: Lab;
  readonly session: Session;
  readonly #packaging: string;
  readonly #config: string;

  constructor(lab: Lab, packaging: 'incus' | 'lxd', config: string) {
    this.lab = lab;
    this.session = new Session(lab, LAB_PACKAGINGS[packaging]);
    this.#packaging = packaging;
    this.#config = config;
  }

  /** Runs a script as root in the host's own mount namespace. `$C` is the daemon's client. */
  async sh(script: string, member = 'm1'): Promise<string> {
    const argv = ['nsenter', '-t', '1', '-m', 'env', `C=${this.session.pkg.client}`, 'sh', '-ec', script];
    const { code, stdout, stderr } = await this.lab.exec(member, argv);
    expect(code, `${script}\n${stdout}${stderr}`).toBe(0);
    return stdout.trim();
  }

  async hideTools(): Promise<void> {
    await this.sh(HIDE_TOOLS);
    expect((await this.session.pasteLine('m1', 'sudo sh -c "command -v zpool"')).code).not.toBe(0);
  }

  /** Runs a script in a container, whether or not it fails or hangs. */
  async attempt(container: string, script: string, seconds = 15): Promise<boolean> {
    const line = `timeout -k 1 ${seconds} $C exec ${container} -- sh -c '${script}' </dev/null >/dev/null 2>&1`;
    return (await this.sh(`if ${line}; then echo done; fi`)) === 'done';
  }

  /** The truth about a pool: whether new blocks that a container writes reach the disk. */
  canWrite(container: string): Promise<boolean> {
    return this.attempt(container, 'dd if=/dev/urandom of=/root/write-$$ bs=256k count=1 conv=fsync');
  }

  /** LOCKSTEP_LAB_TRANSCRIPT names a file that receives what `explain` prints. */
  async explain(): Promise<DataOf<'explanation'> & { readonly problems: readonly string[] }> {
    const { stdout } = await this.#run('explain', '--json');
    const [data] = JSON.parse(stdout).results;
    const transcript = process.env['LOCKSTEP_LAB_TRANSCRIPT'];
    const lines = data.findings.flatMap(({ title, cause, next }) => [title, `  ${cause}`, `  ${next}`]);
    if (transcript !== undefined) appendFileSync(transcript, `${lines.join('\n')}\n\n`);
    const problems = data.findings.filter(({ severity }) => severity !== 'info');
    return { ...data, problems: problems.map(({ severity, kind, title }) => `${severity} ${kind}: ${title}`) };
  }

  /** The cluster is healthy, and nothing was left unchecked. */
  async expectAllClear(): Promise<void> {
    const { code, stdout } = await this.#run('status', '--json');
    const { findings, unchecked = [] } = JSON.parse(stdout).results[0];
    const problems = findings.filter(({ severity }) => severity !== 'info');
    expect({ code, problems, unchecked }).toEqual({ code: 0, problems: [], unchecked: [] });
  }

  async ask<K extends 'ok-to-stop' | 'plan' | 'refusal'>(command: string, kind: K): Promise<DataOf<K>> {
    const options = { config: this.#config, data: newDirectory(), as: 'alice', commands: [command] };
    return requireLastData(await runConsole(options), kind);
  }

  /** Pastes the commands of the steps, all of which must succeed. */
  async follow(steps: DataOf<'explanation'>['remediation']): Promise<void> {
    const commands = steps.flatMap((step) => step.commands);
    expect(commands).not.toEqual([]);
    for (const { member, command } of commands) {
      const { code, output } = await this.session.pasteLine(member, command);
      expect(code, `${command}\n${output}`).toBe(0);
    }
  }

  /** With LOCKSTEP_RECORD=1, saves what the member says about its storage, for the tests that need no lab. */
  async record(name: string): Promise<void> {
    if (process.env['LOCKSTEP_RECORD'] !== '1') return;
    const { output } = await this.session.pasteLine('m1', `sudo ${PROBE} nonce=pools-1 | base64`);
    const { parts } = parseFrame(Buffer.from(output, 'base64'), 'pools-1').value;
    const read = (part: string): string => Buffer.from(parts.get(part).bytes).toString().trim();
    const recording = {
      pools: JSON.parse(read('pools')).metadata.Results[0].rows.map((row) => JSON.stringify(row)),
      readings: read('pool-space').split('\n').toSorted(),
      free: read('free'),
    };
    mkdirSync(RECORDINGS, { recursive: true });
    writeFileSync(new URL(`${this.#packaging}-${name}.json`, RECORDINGS), `${JSON.stringify(recording, null, 2)}\n`);
  }

  #run(...words: readonly string[]): Promise<{ readonly code: number; readonly stdout: string }> {
    const args = [CLI, ...words, '--config', this.#config, '--data', newDirectory()];
    return new Promise((resolve) => {
      execFile(process.execPath, args, (error, stdout) => resolve({ code: Number(error?.code ?? 0), stdout }));
    });
  }
}
