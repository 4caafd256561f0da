/**
 * Operations on the members of a lab, such as running a command, changing the revision, disconnecting the network or
 * revoking sudo. The life cycle is in lab.ts, scenarios are in scenarios.ts, and the host-side commands are in lab.sh.
 *
 * A method that needs a stand-in's cooperation, such as `slow` or `offer`, throws on real members.
 */
import { existsSync, readdirSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type LabSlot, type MemberKind, runLabScript, requireLabScript, type ShellResult } from './shell.ts';

/**
 * The revisions that the lab derives from this machine's LXD, plus the build that `fetchPair` adds. LOCKSTEP_LAB_BUILDS
 * can add more.
 */
export const REVISIONS = {
  '500': { version: '5.0.0-b0287c1', extensions: 306 },
  '501': { version: '5.0.1-9dcf35b', extensions: 313 },
  '502': { version: '5.0.2-838e1b2', extensions: 318 },
  '503': { version: '5.0.2+git20231211', extensions: 334 },
} as const;

export type Revision = keyof typeof REVISIONS;

const FIRST_POLL_MS = 250;
const MAX_POLL_MS = 1500;

const COMMON = '/var/snap/lxd/common';
export const DATABASE = `${COMMON}/lxd/database`;

export interface LabMember {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export interface PendingChange {
  readonly kind: string;
  readonly summary: string;
  readonly task: string;
}

export class Machines {
  readonly place: LabSlot;
  readonly kind: MemberKind;
  readonly members: readonly LabMember[];
  /** True if the members have not been touched since the last `up` or reset. */
  protected pristine = false;

  constructor(slot: LabSlot, count: number, kind: MemberKind) {
    this.place = slot;
    this.kind = kind;
    this.members = Array.from({ length: count }, (_, i) => ({
      name: `m${i + 1}`,
      host: `${slot.net}.${i + 1}`,
      port: 22,
    }));
  }

  requireStandIns(action: string): void {
    if (this.kind !== 'stand-in') throw new Error(`${action} needs stand-in members; start them with: npm run lab up`);
  }

  hasStore(): boolean {
    return this.kind !== 'real' || existsSync(join(this.place.dir, 'store.pid'));
  }

  isLikeUbuntu(): boolean {
    return existsSync(join(this.place.dir, 'mirror/ubuntu'));
  }

  /** Runs a shell command on a member as root. A stand-in has all tools of this machine in its PATH. */
  sh(member: string, command: string): Promise<ShellResult> {
    return this.exec(member, ['sh', '-c', command]);
  }

  exec(member: string, argv: readonly string[], input = ''): Promise<ShellResult> {
    this.pristine = false;
    return runLabScript(this.place, ['on', member, ...argv], { input });
  }

  /** Like `sh`, but throws on a nonzero exit code and returns the trimmed output. */
  async must(member: string, command: string): Promise<string> {
    const result = await this.sh(member, command);
    if (result.code !== 0) {
      throw new Error(
        `${member}: ${command} exited with code ${result.code}: ${result.stderr.trim() || result.stdout.trim()}`,
      );
    }
    return result.stdout.trim();
  }

  /** Revisions that the members can install. */
  get revisions(): readonly string[] {
    return readdirSync(join(this.place.dir, 'store')).toSorted((a, b) => Number(a) - Number(b));
  }

  /**
   * Starts a refresh to a revision on these members in parallel, without waiting for it to finish. Real members with
   * the unsigned snap have no store, so they install the revision's file, and snapd gives it a number such as x2.
   */
  async refresh(members: string | readonly string[], revision: string): Promise<void> {
    const names = typeof members === 'string' ? [members] : members;
    const command = this.hasStore()
      ? `refresh lxd --revision=${revision}`
      : `install --devmode /opt/lab/${revision}.snap`;
    await Promise.all(names.map((name) => this.must(name, `snap ${command} --no-wait`)));
  }

  /** Sets how long the snap's stop script waits before it kills LXD. Returns a function that restores the limit. */
  async limitStop(member: string, seconds: number): Promise<() => Promise<unknown>> {
    const file = this.kind === 'real' ? `${COMMON}/stop-seconds` : '/lab/state/stop-seconds';
    const before = await this.must(member, `cat ${file} 2>/dev/null; echo ${seconds} > ${file}`);
    return () => this.must(member, `echo ${before} > ${file}`);
  }

  /** Returns the events that affected the member's instances or LXCFS. */
  async impact(member: string): Promise<readonly string[]> {
    if (this.kind !== 'stand-in') throw new Error('real members record no events: compare readWorkloadPids instead');
    const text = await readFile(this.#stateFile(member, 'impact'), 'utf8').catch(() => '');
    return text.split('\n').filter((line) => line !== '');
  }

  async clearImpact(): Promise<void> {
    await Promise.all(this.members.map((member) => rm(this.#stateFile(member.name, 'impact'), { force: true })));
  }

  /** Returns the PID of the newest LXCFS process on the member, or null if it is not running. */
  async lxcfsAlive(member: string): Promise<number | null> {
    const { stdout } = await this.sh(
      member,
      `if [ -d ${COMMON} ]; then pgrep -x -F ${COMMON}/lxcfs.pid lxcfs; else systemctl show -P MainPID '*lxcfs.service'; fi`,
    );
    const pid = Number(stdout);
    return pid === 0 ? null : pid;
  }

  /** Returns the names of the member's running instances. */
  async instances(member: string): Promise<readonly string[]> {
    const { stdout } = await this.sh(member, String.raw`pgrep -fa '^\[lxc monitor\]'`);
    return (stdout.match(/\S+$/gm) ?? []).toSorted();
  }

  /** Ends the fake instances of stand-in members for good, and deletes their records. */
  async removeFakeInstances(): Promise<void> {
    for (const { name } of this.members) await this.must(name, ': > /lab/state/instances; labctl instances-stop');
    await this.runSql('m1', "DELETE FROM instances WHERE name GLOB 'c[1-7]'");
  }

  /**
   * Runs one statement on the cluster database. Unlike the daemon's own transactions, `lxd sql` does not wait for the
   * write lock, which the leader takes at every heartbeat. A statement that did not get the lock has changed nothing.
   */
  async runSql(member: string, statement: string, admin = 'lxd'): Promise<string> {
    let output = '';
    await this.waitUntil('the cluster database is not locked', async () => {
      const { code, stdout, stderr } = await this.sh(member, `timeout 60 ${admin} sql global "${statement}"`);
      if (code !== 0 && !stderr.includes('database is locked')) throw new Error(`${member}: ${statement}: ${stderr}`);
      output = stdout.trim();
      return code === 0;
    });
    return output;
  }

  async partition(member: string): Promise<void> {
    this.pristine = false;
    await requireLabScript(this.place, ['unplug', member]);
  }

  async heal(member: string): Promise<void> {
    await requireLabScript(this.place, ['plug', member]);
  }

  /** Kills the member's init process and everything that runs under it. The disk is preserved. */
  async powerOff(member: string): Promise<void> {
    this.pristine = false;
    await requireLabScript(this.place, ['power-off', member]);
  }

  async powerOn(member: string): Promise<void> {
    await requireLabScript(this.place, ['power-on', member]);
  }

  async powerCycle(member: string): Promise<void> {
    await this.powerOff(member);
    await this.powerOn(member);
  }

  /** Shifts the output of `date` on the member by this many seconds. LXD still sees the real time. */
  async setClockOffset(member: string, seconds: number): Promise<void> {
    await this.must(
      member,
      `echo ${Math.trunc(seconds)} > /lab/state/clock-offset && ln -sf /lab/commands/date /usr/bin/date`,
    );
  }

  /** Delays every SSH command on the member by this many seconds. Pass 0 to remove the delay. */
  async slow(member: string, seconds: number): Promise<void> {
    await this.must(member, `cd /lab/state && ${seconds > 0 ? `echo ${seconds} > slow` : 'rm -f slow'}`);
  }

  async withdrawSudo(member: string): Promise<void> {
    await this.must(member, 'rm -f /etc/sudoers.d/ops');
  }

  /** Replaces the member's host key without updating known_hosts. */
  async changeHostKey(member: string): Promise<void> {
    this.requireStandIns('Changing a host key');
    await this.must(
      member,
      "rm -f /lab/state/hostkey /lab/state/hostkey.pub && ssh-keygen -q -t ed25519 -N '' -f /lab/state/hostkey && labctl sshd-restart",
    );
  }

  /** Fills the file system of LXD's database until only `freeKib` KiB are free. */
  async fillDisk(member: string, freeKib = 512): Promise<void> {
    if (this.kind !== 'stand-in') throw new Error("the disk of a real member is this machine's, so it is never filled");
    const fill = `free=$(df --output=avail -k /var/snap | tail -1); [ "$free" -le ${freeKib} ] || fallocate -l $(( (free - ${freeKib}) * 1024 )) /var/snap/filler`;
    // Retry, because a starting daemon can allocate raft segments between `df` and `fallocate`.
    await this.must(member, `for try in 1 2 3 4 5; do ${fill} && exit; rm -f /var/snap/filler; done; exit 1`);
  }

  /** Adds a change that `snap changes` shows as Doing until `endPendingChange` is called. Resolves to the change ID. */
  setPendingChange(member: string, change: Partial<PendingChange> = {}): Promise<string> {
    const {
      kind = 'auto-refresh',
      summary = 'Auto-refresh snap "lxd"',
      task = 'Download snap "lxd" (503) from channel "5.0/stable"',
    } = change;
    this.requireStandIns('A pending snap change');
    return this.must(member, `labctl pending '${kind}' '${summary}' '${task}'`);
  }

  async endPendingChange(member: string): Promise<void> {
    await this.must(member, 'labctl pending-end');
  }

  /** Swaps the installed revision without touching services, like refreshing a stopped snap. */
  async install(member: string, revision: Revision): Promise<void> {
    this.requireStandIns('Swapping a revision');
    await this.must(member, `labctl install ${revision}`);
  }

  /** Sets the revision that the snap channel offers to the member. */
  async offer(member: string, revision: Revision): Promise<void> {
    this.requireStandIns("Setting a channel's revision");
    await this.must(member, `echo ${revision} > /lab/state/channel-head`);
  }

  /** Runs a script as root in the member's file system. This also works while the member is powered off. */
  runOnDisk(member: string, script: string): Promise<string> {
    this.pristine = false;
    return requireLabScript(this.place, ['disk', member, 'sh'], { input: script });
  }

  /** Writes LXD's patch file atomically with mode 0600. This also works while the member is powered off. */
  async putPatch(member: string, sql: string): Promise<void> {
    const target = `${DATABASE}/patch.global.sql`;
    const text = 'umask 077 && cat > "$1.new" && mv "$1.new" "$1"';
    this.pristine = false;
    await requireLabScript(this.place, ['disk', member, 'sh', '-c', text, 'sh', target], { input: sql });
  }

  /** Polls until `check` returns true. On timeout, rejects with an error that includes `what`. */
  async waitUntil(what: string, check: () => Promise<boolean>, seconds = 120): Promise<void> {
    const end = Date.now() + seconds * 1000;
    // A check starts several processes, so fast polling would take the CPU from the daemons that it waits for.
    for (let delay = FIRST_POLL_MS; !(await check()); delay = Math.min(2 * delay, MAX_POLL_MS)) {
      if (Date.now() > end) {
        throw new Error(`timed out after ${seconds} s waiting until ${what}`);
      }
      await pause(delay);
    }
  }

  #stateFile(member: string, name: string): string {
    return join(this.place.dir, member, 'state', name);
  }
}
