/** The production lab in `restricted` mode with monitoring on, and what the tests read on its members. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { attachTimeline } from '../../support/runner/timeline-tail.ts';
import { type Lab, startProductionLab } from '../../tools/lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { newDirectory, removeDirectories, writeConfig } from '../../support/lab/cluster.ts';
import { Operator } from './operator.ts';
import { listDoubleRuns, parseQemuLog, type QemuProcess } from './qemu-log.ts';

const ALL = ['m1', 'm2', 'm3'];
const GUESTS = ['m2', 'm3'];
export const AT_HOME = { vm1: 'RUNNING m2', web: 'RUNNING m2' };
export const AWAY = { vm1: 'RUNNING m3', web: 'RUNNING m3' };

export class ProductionCluster {
  lab!: Lab;
  operator!: Operator;
  readonly client: string;
  #data = '';
  #config: string | null = null;
  #startedAt = 0;
  #needsReset = false;

  /** Registers the hooks of a test file. After each test, no virtual machine may have run twice. */
  constructor(packaging: 'incus' | 'lxd') {
    this.client = packaging === 'lxd' ? 'lxc' : 'incus';
    beforeAll(async () => {
      this.lab = await startProductionLab(packaging);
    });
    afterEach(async ({ task }) => {
      this.#needsReset ||= task.result?.state === 'fail';
      await this.operator?.close();
      if (this.#data !== '') attachTimeline(task, this.#data);
      removeDirectories();
      this.#data = '';
      const processes = this.listQemuProcesses();
      expect(processes).not.toEqual([]);
      expect(listDoubleRuns(processes)).toEqual([]);
    });
    afterAll(() => this.lab?.down());
  }

  /** Starts Lockstep. A test continues on the cluster that the one before has left, unless that one failed. */
  async start(probeInterval = '2m'): Promise<void> {
    if (this.#needsReset) await this.lab.reset();
    if (this.#needsReset || this.#config === null) this.#config = await this.#setUp();
    this.#needsReset = false;
    this.#startedAt = Date.now() / 1000;
    this.#data = newDirectory();
    this.operator = new Operator(
      await writeConfig(`${this.#config}    watch: {every: ${probeInterval}}\n`),
      this.#data,
    );
    await this.operator.ask('watch on lab', 'watch');
  }

  /** The next test starts on a new cluster. */
  discard(): void {
    this.#needsReset = true;
  }

  /** Writes to the container's volumes, sets up access, and returns the configuration. */
  async #setUp(): Promise<string> {
    // On a slow guest, this unit can fail at boot, and monitoring rightly warns of that.
    const unit = this.client === 'lxc' ? 'lxd-containers' : 'incus-startup';
    await Promise.all(GUESTS.map((member) => this.lab.must(member, `systemctl start ${unit}`)));
    const [path] = await Promise.all([
      setUpAccess(this.lab, 'restricted'),
      this.run('m2', "exec web -- sh -c 'echo root >/root/mark && echo volume >/data/mark && sync'"),
    ]);
    return `${readFileSync(path, 'utf8')}    reboot: {settleTime: 5s}\n`;
  }

  run(member: string, words: string): Promise<string> {
    return this.lab.must(member, `timeout 300 ${this.client} ${words} </dev/null`);
  }

  /** Returns each instance's state and member according to the daemon, such as `RUNNING m2`. */
  async readRecords(through = 'm1'): Promise<Record<string, string>> {
    const rows = (await this.run(through, 'list -f csv -c nsL')).split('\n').map((row) => row.split(','));
    return Object.fromEntries(rows.map(([name, state, member]) => [name, `${state} ${member}`]));
  }

  /** Returns the members that have a process of each instance. */
  async readProcesses(members: readonly string[] = ALL): Promise<Record<string, string[]>> {
    const lists = await Promise.all(members.map((member) => this.lab.must(member, 'ps -eo args')));
    const found: Record<string, string[]> = {};
    for (const [index, list] of lists.entries())
      for (const [, container, vm] of list.matchAll(/^\[lxc monitor\] \S+ (\S+)|^\S*qemu-system\S* .*-name (\S+)/gm))
        (found[container ?? vm] ??= []).push(members[index]);
    return found;
  }

  /** Both instances run where they are recorded and nowhere else, and the container has its data. */
  async expectIntact(members: readonly string[] = ALL): Promise<Record<string, string>> {
    const [records, processes] = await Promise.all([this.readRecords(members[0]), this.readProcesses(members)]);
    const running = Object.entries(processes).map(([name, hosts]) => [name, `RUNNING ${hosts.join()}`]);
    expect(Object.fromEntries(running)).toEqual(records);
    expect(Object.keys(records)).toEqual(['vm1', 'web']);
    expect(await this.run(processes['web'][0], 'exec web -- cat /root/mark /data/mark')).toBe('root\nvolume');
    return records;
  }

  /** Lists the QEMU processes that the members have seen since the cluster was resumed, oldest first. */
  listQemuProcesses(): readonly QemuProcess[] {
    const read = (member: string): string => readFileSync(join(this.lab.place.dir, member, 'journal'), 'utf8');
    return GUESTS.flatMap((member) => parseQemuLog(member, read(member))).toSorted((a, b) => a.from - b.from);
  }

  /** In this test, the virtual machine has not been started again, and has moved live from m2 and back. */
  expectLiveMoves(): void {
    const [first, ...later] = this.listQemuProcesses().filter(({ until }) => until >= this.#startedAt);
    expect(first.member).toBe('m2');
    expect(later.filter(({ isIncoming }) => !isIncoming)).toEqual([]);
    // QEMU forks when it starts, so one move can show two processes.
    expect(later.map(({ member }) => member).join(' ')).toMatch(/^(?:m3 )+m2(?: m2)*$/);
  }

  /** Lists what monitoring has told the channel. */
  async readAlerts(): Promise<readonly string[]> {
    const { entries } = (await this.operator.ask('timeline lab', 'timeline')).data;
    return entries.filter(({ kind }) => kind === 'watch-said').map(({ text }) => text);
  }

  async evacuateAndRestore(): Promise<void> {
    const { operator } = this;
    const { data: forecast } = await operator.ask('ok-to-stop lab m2', 'ok-to-stop');
    expect(forecast, JSON.stringify(forecast)).toMatchObject({
      verdict: 'yes',
      instances: [
        { name: 'vm1', fate: 'live-migrated' },
        { name: 'web', fate: 'migrated' },
      ],
    });
    const evacuated = await operator.approve(await operator.ask('evacuate lab m2', 'plan'));
    expect(evacuated.data.instances).toBeNull();
    expect(await this.expectIntact()).toEqual(AWAY);
    const restored = await operator.approve(await operator.ask('restore lab m2', 'plan'));
    expect(restored.data.instances).toBeNull();
    expect(await this.expectIntact()).toEqual(AT_HOME);
    this.expectLiveMoves();
    expect(await this.readAlerts()).toEqual([]);
  }
}
