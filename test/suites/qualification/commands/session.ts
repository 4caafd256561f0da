/** An administrator who pastes printed commands on real members, and the checks that the cases share. */
import { execFile } from 'node:child_process';
import { expect } from 'vitest';
import type { ShellCommand } from '../../../../src/domain/remediation/shell-command.ts';
import type { Packaging } from '../../../../src/domain/observation/packaging.ts';
import { formatShellCommand } from '../../../../src/text/shell-commands.ts';
import type { Lab } from '../../../tools/lab/lab.ts';
import { readMemberPids, type WorkloadPids } from '../../../support/lab/cluster.ts';
import type { Workstation } from '../../../support/lab/workstation.ts';
import { type CommandPackaging, nameVariant } from './variants.ts';

export const ALL = ['m1', 'm2', 'm3'];

export interface CommandCase {
  readonly name: string;
  /** The commands that it runs, on the packagings for which they are printed. */
  readonly variants: readonly string[];
  /** Defaults to every packaging for which one of them is printed. */
  readonly on?: readonly CommandPackaging[];
  /** Further packagings of Incus on which its commands have a different effect. */
  readonly alsoOn?: readonly ('incus-7' | 'zabbly')[];
  /** Otherwise it leaves a healthy cluster, which the next case uses. */
  readonly needsReset?: true;
  run(session: Session): Promise<void>;
}

const BOOT_ID = 'cat /proc/sys/kernel/random/boot_id';
const PASTE_TIMEOUT_MS = 180_000;

export class Session {
  readonly lab: Lab;
  readonly pkg: Packaging;
  readonly pasted = new Set<string>();
  #workloads: readonly WorkloadPids[] = [];

  constructor(lab: Lab, pkg: Packaging) {
    this.lab = lab;
    this.pkg = pkg;
  }

  /** Runs the line in a login shell of the user `ops`, over SSH, and returns its output. It must succeed. */
  async paste(member: string, command: ShellCommand, answers: readonly string[] = []): Promise<string> {
    const line = this.#print(command);
    const { code, output } = await this.#logIn(member, line, answers.map((answer) => `${answer}\n`).join(''));
    expect(code, `${member}: ${line}\n${output}`).toBe(0);
    return output;
  }

  /** Like `paste`, for a line that Lockstep has printed. It may fail. */
  pasteLine(member: string, line: string, input = ''): Promise<{ readonly code: unknown; readonly output: string }> {
    return this.#logIn(member, line, input);
  }

  /** Like `paste`, for a line that must decline to do its work. */
  async pasteRefused(member: string, command: ShellCommand): Promise<string> {
    const line = this.#print(command);
    const { code, output } = await this.#logIn(member, line, '');
    expect(code, `${member}: ${line}\n${output}`).toBe(1);
    return output;
  }

  async pasteOnWorkstation(
    workstation: Workstation,
    command: ShellCommand,
    answers: Parameters<Workstation['runInTerminal']>[1] = [],
  ): Promise<void> {
    const line = this.#print(command);
    const { code, output } = await (answers.length === 0
      ? workstation.run(line)
      : workstation.runInTerminal(line, answers));
    expect(code, `${line}\n${output}`).toBe(0);
  }

  client(words: string, member = 'm1'): Promise<string> {
    return this.lab.must(member, `timeout 90 ${this.pkg.client} ${words} </dev/null`);
  }

  async sql(statement: string, member = 'm1'): Promise<string> {
    const argv = ['timeout', '30', ...this.pkg.admin.split(' '), 'sql', 'global', statement];
    const { code, stdout, stderr } = await this.lab.exec(member, argv);
    expect(code, stderr).toBe(0);
    return stdout;
  }

  /** Returns the value of a query that has one row and one column. */
  async select(query: string, member = 'm1'): Promise<string | undefined> {
    return /<(.*)>/.exec(await this.sql(`SELECT '<' || (${query}) || '>' AS value`, member))?.[1];
  }

  async findLeader(): Promise<string> {
    const list = `timeout 10 ${this.pkg.client} cluster list -f csv | grep database-leader`;
    await this.waitFor('m1', list);
    return (await this.lab.must('m1', list)).replace(/,.*/s, '');
  }

  async succeeds(member: string, script: string): Promise<boolean> {
    return (await this.lab.sh(member, script)).code === 0;
  }

  waitFor(member: string, script: string, seconds = 60): Promise<void> {
    return this.lab.waitUntil(`this succeeds on ${member}: ${script}`, () => this.succeeds(member, script), seconds);
  }

  /** Returns 0 if no daemon is running. */
  async readPid(member: string): Promise<number> {
    return Number((await this.lab.sh(member, this.#findDaemon)).stdout);
  }

  /** Asks only a running daemon, because a request would start a stopped one. */
  get isReady(): string {
    return `${this.#findDaemon} && curl -s -m 2 --unix-socket ${this.pkg.dataDir}/unix.socket http://lxd/internal/ready | grep -q '"status_code":200'`;
  }

  async waitUntilReady(...members: readonly string[]): Promise<void> {
    for (const member of members) {
      await this.waitFor(member, this.isReady).catch(async (cause) => {
        const { stdout } = await this.lab.sh(member, `journalctl -u ${this.pkg.service} -n 30 --no-pager`);
        throw new Error(`${member} is not ready. Its journal:\n${stdout}`, { cause });
      });
    }
  }

  async waitForNewDaemon(member: string, oldPid: number): Promise<void> {
    await this.lab.waitUntil(
      `${member} has a new daemon`,
      async () => ![0, oldPid].includes(await this.readPid(member)),
      60,
    );
  }

  /** Kills the daemon, and waits until systemd has started another one. */
  async crash(member: string): Promise<void> {
    const pid = await this.readPid(member);
    expect(pid).not.toBe(0);
    await this.lab.must(member, `kill -KILL ${pid}`);
    await this.waitForNewDaemon(member, pid);
  }

  /** Kills the daemon, and waits until the next one has logged this error. */
  async crashInto(member: string, error: string): Promise<void> {
    const since = await this.lab.must(member, 'date +%s.%6N');
    await this.lab.must(member, `kill -KILL $(${this.#findDaemon})`);
    await this.waitFor(member, `journalctl -u ${this.pkg.service} --since @${since} | grep -qE '${error}'`);
  }

  /** All members are online and have a vote. */
  async waitUntilHealthy(): Promise<void> {
    await this.waitUntilReady(...ALL);
    await this.waitFor('m1', `[ $(timeout 10 ${this.pkg.client} cluster list -f csv | grep -c ,ONLINE,) = 3 ]`);
    const countVoters = "SELECT 'voters=' || COUNT(*) FROM raft_nodes WHERE role=0";
    await this.waitFor('m1', `${this.pkg.admin} sql local "${countVoters}" | grep -w voters=3`);
  }

  /** Leaves the member with a daemon that waits for the others, which it cannot reach until `reconnect` or a reboot. */
  async isolate(member: string): Promise<void> {
    await this.#routePeers(member, 'add');
    await this.crash(member);
    await this.waitFor(member, 'ss -ltn | grep -q :8443');
    expect(await this.succeeds(member, this.isReady)).toBe(false);
  }

  reconnect(member: string): Promise<void> {
    return this.#routePeers(member, 'del');
  }

  /** Makes every start fail, and returns a function that removes the cause. */
  async breakStart(member: string): Promise<() => Promise<unknown>> {
    const patch = `${this.pkg.dataDir}/database/patch.local.sql`;
    await this.lab.must(member, `echo 'SELECT nonsense;' >${patch}`);
    await this.crashInto(member, 'nonsense');
    return () => this.lab.must(member, `rm ${patch}`);
  }

  async noteWorkloads(): Promise<void> {
    this.#workloads = await readMemberPids(this.lab, ALL);
  }

  /** The instances and LXCFS have the PIDs that were last noted. */
  async expectUntouched(members: readonly string[] = ALL): Promise<void> {
    expect(await readMemberPids(this.lab, members)).toEqual(
      this.#workloads.filter(({ member }) => members.includes(member)),
    );
  }

  async reboot(member: string, command?: ShellCommand): Promise<void> {
    const bootId = await this.lab.must(member, BOOT_ID);
    await this.#logIn(member, command === undefined ? 'sudo systemctl reboot' : this.#print(command), '');
    await this.#waitForBoot(member, bootId);
  }

  /** The daemon and the member's container run, although no client has asked for them. */
  async expectRunning(member: string): Promise<void> {
    await this.waitUntilReady(member);
    const instance = member.replace('m', 'c');
    await this.lab.waitUntil(`${instance} runs`, async () => (await this.lab.instances(member)).includes(instance), 60);
  }

  async rebootAndExpectRunning(member: string): Promise<void> {
    await this.reboot(member);
    await this.expectRunning(member);
  }

  /** Neither the daemon nor an instance runs, and a client does not start them. */
  async expectFenced(member: string): Promise<void> {
    expect(await this.succeeds(member, `timeout 10 ${this.pkg.client} query /1.0`)).toBe(false);
    expect([await this.readPid(member), await this.lab.instances(member)]).toEqual([0, []]);
  }

  get #findDaemon(): string {
    return `pgrep -of '^[^ ]*${this.pkg.process} .*--group'`;
  }

  #print(command: ShellCommand): string {
    this.pasted.add(nameVariant(command));
    return formatShellCommand(command, this.pkg);
  }

  async #routePeers(member: string, verb: 'add' | 'del'): Promise<void> {
    for (const { name, host } of this.lab.members)
      if (name !== member) await this.lab.must(member, `ip route ${verb} blackhole ${host}`);
  }

  /** Asks over SSH. The shutdown suspends all processes, and `lab.sh` would then stay suspended. */
  async #waitForBoot(member: string, oldId: string): Promise<void> {
    const isUp = "systemctl is-system-running | grep -qE 'running|degraded'";
    const script = `[ "$(${BOOT_ID})" != ${oldId} ] && ${isUp}`;
    await this.lab.waitUntil(
      `${member} has booted`,
      async () => (await this.#logIn(member, script, '')).code === 0,
      150,
    );
  }

  #logIn(member: string, line: string, input: string): Promise<{ readonly code: unknown; readonly output: string }> {
    const { key, knownHosts, members } = this.lab;
    const options = [
      'BatchMode=yes',
      'ConnectTimeout=10',
      'IdentitiesOnly=yes',
      'ServerAliveInterval=5',
      `UserKnownHostsFile=${knownHosts}`,
    ];
    const args = ['-F', '/dev/null', '-i', key, ...options.flatMap((option) => ['-o', option])];
    const host = members.find(({ name }) => name === member)?.host;
    const remote = `bash -lc '${line.replaceAll("'", String.raw`'\''`)}'`;
    return new Promise((resolve) => {
      const child = execFile(
        'ssh',
        [...args, `ops@${host}`, remote],
        { timeout: PASTE_TIMEOUT_MS },
        (error, stdout, stderr) =>
          resolve({
            code: error === null ? 0 : error.killed === true ? 'timeout' : error.code,
            output: stdout + stderr,
          }),
      );
      child.stdin?.on('error', () => undefined).end(input);
    });
  }
}
