/** A testbed of real members, and the built Lockstep as a service that monitors them. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Packaging } from '../../../src/domain/observation/packaging.ts';
import { readMemberPids } from '../../support/lab/cluster.ts';
import { startService } from '../bench/status-bench.ts';
import { asLogin } from '../../support/system/login.ts';
import type { Lab } from '../lab/lab.ts';
import { changesDone } from '../lab/state.ts';
import type { CutKind, CutLink, MemberFault, MemberFaultKind } from './story.ts';
import { PROBE_INTERVAL_S, type Testbed, type WriteAttempt } from './testbed.ts';

const WRITE_TIMEOUT_MS = 3000;
const ANSWER_TIMEOUT_MS = 180_000;
const STOP_TIMEOUT_S = 30;

const NFT_RULES: Readonly<Record<CutKind, string>> = {
  drop: 'tcp dport 8443 drop',
  reject: 'tcp dport 8443 reject with tcp reset',
  new: 'tcp dport 8443 tcp flags & (syn | ack) == syn drop',
  large: 'meta length > 1400 drop',
};

export interface LabTestbed extends Testbed {
  close(): Promise<void>;
}

/** `cli` is the program to judge. */
export async function startLabTestbed(lab: Lab, pkg: Packaging, cli: string): Promise<LabTestbed> {
  const members = new Members(lab, pkg);
  const lockstep = await startLockstep(lab, cli);
  const writes: WriteAttempt[] = [];
  const closing = new AbortController();
  const writers = lab.members.map(async ({ name }) => {
    while (!closing.signal.aborted) {
      await Promise.all([members.write(name).then((attempt) => writes.push(attempt)), pause(1000)]);
    }
  });
  await lockstep.ask('alice', 'watch on lab', 'watch');
  await pause(2000);
  return {
    cluster: 'lab',
    writes,
    now: Date.now,
    wait: (seconds) => pause(seconds * 1000),
    listMembersByRole: () => members.listByRole(),
    readInstancePids: async (member) => (await readMemberPids(lab, [member]))[0].instances.join(),
    setCuts: (links) => setCuts(lab, links),
    inject: (fault) => members.inject(fault),
    repair: (fault) => members.repair(fault),
    runAdvice: async (member, command) => void (await lab.must(member, command)),
    ask: lockstep.ask,
    readReport: lockstep.readReport,
    async close() {
      closing.abort();
      await Promise.all([...writers, lockstep.close()]);
    },
  };
}

function readHostPid(lab: Lab, member: string, process: 'init' | 'hardware'): string {
  return readFileSync(join(lab.place.dir, member, `${process}.pid`), 'utf8').split(' ')[0];
}

/** The rules are on the receiving side, in a network namespace that outlasts a power loss. */
export async function setCuts(lab: Lab, links: readonly CutLink[]): Promise<void> {
  const getHost = (member: string): string => lab.members.find(({ name }) => name === member).host;
  for (const { name } of lab.members) {
    const rules = links
      .filter(({ to }) => to === name)
      .map(({ kind, from }) => `ip saddr ${getHost(from)} ${NFT_RULES[kind]};`);
    const table = `table inet cuts { chain input { type filter hook input priority 0; ${rules.join(' ')} }; }`;
    const script = `add table inet cuts; delete table inet cuts; ${table}`;
    await promisify(execFile)('nsenter', ['-t', readHostPid(lab, name, 'hardware'), '-n', 'nft', script]);
  }
}

class Members {
  readonly #lab: Lab;
  readonly #pkg: Packaging;
  /** A request that waits on the socket of an exiting daemon would make systemd start it again. */
  readonly #stopping = new Set<string>();

  constructor(lab: Lab, pkg: Packaging) {
    this.#lab = lab;
    this.#pkg = pkg;
  }

  #getRoot(member: string): string {
    return `/proc/${readHostPid(this.#lab, member, 'init')}/root`;
  }

  /** Returns systemd's ID of the current start, or null if the service or its host is down. */
  #findInvocation(member: string): string | null {
    try {
      return readlinkSync(`${this.#getRoot(member)}/run/systemd/units/invocation:${this.#pkg.service}`);
    } catch {
      return null;
    }
  }

  /** Returns null if the request fails. It is sent from this process, because a process per write would load the members. */
  #send(member: string, method: string, path: string, body = ''): Promise<unknown> {
    const socketPath = `${this.#getRoot(member)}${this.#pkg.dataDir}/unix.socket`;
    return new Promise((resolve) => {
      const options = { socketPath, method, path, agent: false, signal: AbortSignal.timeout(WRITE_TIMEOUT_MS) };
      request(options, (response) => {
        void response.toArray().then(
          (chunks) => resolve(response.statusCode === 200 ? JSON.parse(chunks.join('')) : null),
          () => resolve(null),
        );
      })
        .on('error', () => resolve(null))
        .end(body);
    });
  }

  /** Changing a project's description notifies no other member. A request would start a stopped daemon. */
  async write(member: string): Promise<WriteAttempt> {
    const daemon = this.#findInvocation(member);
    const body = JSON.stringify({ description: `${member} ${Date.now()}` });
    const mayAsk = daemon !== null && !this.#stopping.has(member);
    const isOk = mayAsk && (await this.#send(member, 'PATCH', '/1.0/projects/default', body)) !== null;
    return { member, at: Date.now(), isOk, daemon };
  }

  async listByRole(): Promise<readonly string[]> {
    let listed = [];
    const getRank = ({ roles }): number => (roles.includes('database-leader') ? 0 : roles.includes('database') ? 1 : 2);
    await this.#lab.waitUntil('the cluster has three voters', async () => {
      listed = (await this.#send('m1', 'GET', '/1.0/cluster/members?recursion=1'))?.metadata ?? [];
      return listed.filter((member) => getRank(member) < 2).length === 3;
    });
    return listed.toSorted((a, b) => getRank(a) - getRank(b)).map(({ server_name }) => server_name);
  }

  async inject({ kind, member }: MemberFault): Promise<void> {
    const lab = this.#lab;
    const injectors: Record<MemberFaultKind, () => Promise<unknown>> = {
      frozen: () => lab.sh(member, `kill -STOP ${this.#daemonPid}`),
      stopped: () => this.#stopDaemon(member),
      'crash-looping': async () => {
        await this.#stopDaemon(member);
        await lab.must(member, `echo nonsense > ${this.#patch}\n${this.#start}`);
      },
      downgraded: () => lab.refresh(member, '501'),
      unplugged: () => lab.partition(member),
      // A dying host would still reset its connections.
      dead: () => lab.partition(member).then(() => lab.powerOff(member)),
    };
    await injectors[kind]();
  }

  async repair({ kind, member }: MemberFault): Promise<void> {
    const lab = this.#lab;
    const repairs: Record<MemberFaultKind, () => Promise<unknown>> = {
      frozen: () => lab.sh(member, `kill -CONT ${this.#daemonPid}`),
      stopped: () => lab.must(member, this.#start),
      'crash-looping': () => lab.must(member, `rm -f ${this.#patch}\n${this.#start}`),
      downgraded: async () => {
        await lab.waitUntil(`snapd is idle on ${member}`, () => changesDone(lab, [member]));
        await lab.refresh(member, '502');
      },
      unplugged: () => lab.heal(member),
      dead: () => lab.heal(member).then(() => lab.powerOn(member)),
    };
    await repairs[kind]();
  }

  /** One of Lockstep's probes can also arrive as the daemon exits, and so start the next. */
  async #stopDaemon(member: string): Promise<void> {
    this.#stopping.add(member);
    await this.#lab.waitUntil(`the daemon on ${member} is stopped`, async () => {
      await this.#lab.must(member, this.#stop);
      return this.#findInvocation(member) === null;
    });
    this.#stopping.delete(member);
  }

  get #patch(): string {
    return `${this.#pkg.dataDir}/database/patch.global.sql`;
  }

  /** A shell expression. The containers' monitors run the same program, so the name does not identify the daemon. */
  get #daemonPid(): string {
    const { hasSnapd, commonDir, service } = this.#pkg;
    return hasSnapd ? `"$(cat ${commonDir}/lxd.pid)"` : `"$(systemctl show -P MainPID ${service} | grep -vx 0)"`;
  }

  /** A daemon without a quorum does not exit, and is killed. */
  get #stop(): string {
    const dropIn = `/run/systemd/system/${this.#pkg.service}.d`;
    return `mkdir -p ${dropIn} && printf '[Service]\\nRestart=no\\n' > ${dropIn}/stay-down.conf && systemctl daemon-reload
      pid=${this.#daemonPid}
      kill -TERM "$pid"
      timeout ${STOP_TIMEOUT_S} tail -s 0.2 --pid "$pid" -f /dev/null || kill -KILL "$pid"
      sleep 1`;
  }

  get #start(): string {
    const { service } = this.#pkg;
    return `rm -f /run/systemd/system/${service}.d/stay-down.conf && systemctl daemon-reload
      systemctl reset-failed && systemctl start --no-block ${this.#pkg.socket} ${service}`;
  }
}

/** Each command gets a console of its own, because a piped one reads no further line while a run is executing. */
async function startLockstep(lab: Lab, cli: string): Promise<Pick<LabTestbed, 'ask' | 'readReport' | 'close'>> {
  const directory = mkdtempSync(join(lab.place.dir, 'judge-'));
  const yaml = lab.clustersYaml.replace('timeout: 10s', 'timeout: 3s');
  writeFileSync(join(directory, 'clusters.yaml'), `${yaml}    watch: {every: ${PROBE_INTERVAL_S}s}\n`);
  const service = await startService(directory, cli);
  const closed = once(service, 'close');
  return {
    async ask(person, line, kind) {
      const args = [cli, 'console', '--json', '--config', 'clusters.yaml', '--data', 'data'];
      const child = spawn(process.execPath, args, {
        cwd: directory,
        env: { ...process.env, ...asLogin(person) },
        stdio: ['pipe', 'pipe', 'inherit'],
        timeout: ANSWER_TIMEOUT_MS,
      });
      child.stdin.end(`${line}\n`);
      try {
        for await (const text of createInterface({ input: child.stdout })) {
          const { data } = JSON.parse(text);
          if ([kind, 'refusal', 'problem'].includes(data?.kind)) return data;
        }
        throw new Error(`Lockstep did not answer: ${line}`);
      } finally {
        child.kill('SIGKILL');
      }
    },
    async readReport(incident, format) {
      const args = [cli, 'timeline', incident, '--format', format, '--config', 'clusters.yaml', '--data', 'data'];
      return (await promisify(execFile)(process.execPath, args, { cwd: directory })).stdout;
    },
    async close() {
      service.kill('SIGKILL');
      await closed;
    },
  };
}
