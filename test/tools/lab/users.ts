/**
 * A seeded workload of users on real members. Each user works on a few instances of their own, one request at a time and
 * through any member, and leaves `exec` sessions open in the instances that ran before. A failed request is recorded and
 * not repeated. The seed fixes each user's pauses, members and choices, but what a choice means depends on earlier results.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { createRandom } from '../matrix/cases.ts';
import type { Machines } from './machines.ts';
import {
  type Contents,
  DATA_FILE,
  findDisks,
  findSecondCopies,
  judgeContents,
  judgeInstances,
  type Power,
  readInstanceContents,
  readInstanceProcesses,
  readInstanceRecords,
  type Violation,
} from './users-judge.ts';

const USERS = ['ada', 'ben', 'cleo'];
const MAX_INSTANCES_PER_USER = 2;
const MIN_PAUSE_MS = 1000;
const MAX_PAUSE_MS = 6000;
const MIN_SESSION_S = 4;
const MAX_SESSION_S = 15;
const REQUEST_TIMEOUT_S = 90;
const SAMPLE_INTERVAL_MS = 250;
const OWNER_KEY = 'user.owner';

type Action =
  | 'launch'
  | 'describe'
  | 'write'
  | 'start'
  | 'stop'
  | 'restart'
  | 'snapshot'
  | 'move'
  | 'delete'
  | 'exec'
  | 'list';

/** What a user does next with an instance in this state. An action that is listed twice is twice as likely. */
const CHOICES: Readonly<Record<Power, readonly Action[]>> = {
  absent: ['launch'],
  running: ['stop', 'stop', 'stop', 'restart', 'restart', 'move', 'snapshot', 'exec', 'delete'],
  stopped: ['start', 'start', 'start', 'move', 'move', 'snapshot', 'exec', 'delete'],
};

/** The state after a successful request, and those that a failed one can leave besides the earlier state. */
const EFFECTS: Readonly<Partial<Record<Action, { readonly done: Power; readonly failed: readonly Power[] }>>> = {
  launch: { done: 'running', failed: ['running', 'stopped'] },
  start: { done: 'running', failed: ['running'] },
  stop: { done: 'stopped', failed: ['stopped'] },
  restart: { done: 'running', failed: ['stopped'] },
  delete: { done: 'absent', failed: ['stopped', 'absent'] },
};

/** These change nothing, so they must not excuse an instance that something else has stopped or started. */
const REJECTED = /is switched off|member is evacuated|already (?:stopped|running)|(?:isn't|is not) running/;

export interface UsersOptions {
  readonly seed: number;
  /**
   * `shell`, the default, runs the member's client on its Unix socket. `remote` connects over HTTPS with a client that is
   * no part of the snap, as from a workstation.
   */
  readonly connection?: 'shell' | 'remote';
  readonly onRequest?: (request: UserRequest) => void;
}

export interface UserRequest {
  /** When it was sent, in milliseconds since the epoch. */
  readonly at: number;
  readonly durationMs: number;
  readonly user: string;
  readonly member: string;
  readonly action: Action;
  readonly command: string;
  /** Null if the request succeeded. */
  readonly error: string | null;
}

interface Tools {
  readonly client: readonly string[];
  readonly admin: string;
}

interface ExistingInstances {
  readonly powers: Map<string, readonly Power[]>;
  readonly contents: Map<string, Contents>;
}

export async function startUsers(lab: Machines, options: UsersOptions): Promise<Users> {
  if (lab.kind !== 'real') throw new Error('users need real members; start them with: npm run lab real');
  const tools = await setUpTools(lab, options);
  const running = readInstanceProcesses(lab).map(({ name }) => name);
  const records = await readInstanceRecords(lab, tools.admin);
  const existing = records.map(({ name }): [string, Power[]] => [
    name,
    [running.includes(name) ? 'running' : 'stopped'],
  ]);
  const contents = (await readInstanceContents(lab, tools.client)).map(
    ({ name, description, config, hasData }): [string, Contents] => [
      name,
      { descriptions: [description], config, hasData },
    ],
  );
  return new Users(lab, tools, { powers: new Map(existing), contents: new Map(contents) }, options);
}

async function setUpTools(lab: Machines, { connection }: UsersOptions): Promise<Tools> {
  const packaging = readFileSync(join(lab.place.dir, 'packaging'), 'utf8').trim();
  const isIncus = packaging.startsWith('incus') || packaging === 'zabbly';
  const [client, admin] = isIncus ? ['incus', 'incus admin'] : ['lxc', 'lxd'];
  if (connection !== 'remote') return { client: [client], admin };
  const binary = ['snap', 'signed'].includes(packaging) ? '/snap/core22/current/usr/bin/lxc' : client;
  const remote = ['env', 'LXD_CONF=/root/workstation', 'INCUS_CONF=/root/workstation', binary];
  for (const { name } of lab.members) {
    await lab.must(
      name,
      `set -e; [ ! -e /root/workstation ] || exit 0
      token=$(${client} config trust add ${isIncus ? '' : '--name'} users-${name} | tail -n 1)
      ${remote.join(' ')} remote add lab "$token" && ${remote.join(' ')} remote switch lab`,
    );
  }
  return { client: remote, admin };
}

export class Users {
  /** In the order in which they ended. */
  readonly requests: UserRequest[] = [];
  readonly #lab: Machines;
  readonly #tools: Tools;
  readonly #options: UsersOptions;
  readonly #expectations: Map<string, readonly Power[]>;
  readonly #contents: Map<string, Contents>;
  /** The instances that ran before, which no user changes. */
  readonly #shared: readonly string[];
  readonly #owned: string[] = [];
  readonly #secondCopies = new Map<string, Violation>();
  readonly #lostDisks: Violation[] = [];
  readonly #stopping = new AbortController();
  readonly #work: Promise<unknown>;

  constructor(lab: Machines, tools: Tools, existing: ExistingInstances, options: UsersOptions) {
    this.#lab = lab;
    this.#tools = tools;
    this.#options = options;
    this.#expectations = existing.powers;
    this.#contents = existing.contents;
    this.#shared = [...existing.powers].filter(([, [power]]) => power === 'running').map(([name]) => name);
    const sampler = setInterval(() => this.#sample(), SAMPLE_INTERVAL_MS);
    this.#work = Promise.all(USERS.map((user) => this.#play(user))).finally(() => clearInterval(sampler));
  }

  /** Resolves when every request and session has ended. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#work;
  }

  /** Stops the users, and renames each copy that a run's result names. One whose name is taken or given up is deleted. */
  async settleMoveCopies(result: string): Promise<void> {
    await this.stop();
    const instances = await readInstanceContents(this.#lab, this.#tools.client);
    for (const { name, description } of instances) {
      if (!name.startsWith('lxd-move-of-') || !result.includes(name)) continue;
      const [, original] = /"(.+)"/.exec(description) ?? [];
      const isDeleted = this.#expectations.get(original)?.join() === 'absent';
      const isMissed = !isDeleted && !instances.some((one) => one.name === original);
      const command = isMissed ? `rename ${name} ${original}` : `delete ${name}`;
      await this.#lab.must('m1', `${this.#tools.client.join(' ')} ${command}`);
    }
  }

  /** Stops the users. The cluster must be online, and no member may be evacuated. */
  async judge(): Promise<readonly Violation[]> {
    await this.stop();
    const records = await readInstanceRecords(this.#lab, this.#tools.admin);
    const violations = judgeInstances(this.#expectations, records, readInstanceProcesses(this.#lab));
    const withoutDisk = records.filter(({ name, member }) => !findDisks(this.#lab, name).includes(member));
    return [
      ...this.#secondCopies.values(),
      ...this.#lostDisks,
      ...withoutDisk.map(({ name }) => describeLostDisk(name)),
      ...violations,
      ...judgeContents(this.#contents, await readInstanceContents(this.#lab, this.#tools.client)),
    ];
  }

  async deleteInstances(): Promise<void> {
    await this.stop();
    const records = await readInstanceRecords(this.#lab, this.#tools.admin);
    for (const { name, member } of records.filter((record) => this.#owned.includes(record.name))) {
      await this.#lab.must(member, `${this.#tools.client.join(' ')} delete --force ${name}`);
    }
  }

  /** The members are not read at the same instant, so both processes must still be there in a second reading. */
  #sample(): void {
    const first = readInstanceProcesses(this.#lab);
    if (findSecondCopies(first).length === 0) return;
    const lasting = readInstanceProcesses(this.#lab).filter(({ member, pid }) =>
      first.some((process) => process.member === member && process.pid === pid),
    );
    for (const copy of findSecondCopies(lasting)) {
      if (this.#secondCopies.has(copy.instance)) continue;
      this.#secondCopies.set(copy.instance, { ...copy, detail: `${copy.detail} at ${new Date().toISOString()}` });
    }
  }

  async #play(user: string): Promise<void> {
    const random = createRandom(this.#options.seed * USERS.length + USERS.indexOf(user));
    const slots = Array.from({ length: MAX_INSTANCES_PER_USER }, () => this.#reserveName(user));
    const sessions: Promise<unknown>[] = [];
    const { members } = this.#lab;
    for (;;) {
      // Every turn draws the same numbers, so that a failed request does not shift the later ones.
      const pauseMs = MIN_PAUSE_MS + random(MAX_PAUSE_MS - MIN_PAUSE_MS);
      const [slot, choice, detail] = [random(slots.length), random(1000), random(1000)];
      const turn = { user, member: members[random(members.length)].name, instance: slots[slot] };
      await pause(pauseMs, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
      if (this.#stopping.signal.aborted) break;

      const power = await this.#findPower(turn);
      if (power === null) continue;
      const action = CHOICES[power][choice % CHOICES[power].length];
      if (action === 'exec') sessions.push(this.#openSession(turn, detail));
      else if (action === 'move') await this.#move(turn, detail);
      else await this.#change(turn, action);
      if (this.#expectations.get(turn.instance).join() === 'absent') slots[slot] = this.#reserveName(user);
    }
    await Promise.all(sessions);
  }

  #reserveName(user: string): string {
    let number = 1;
    while (this.#expectations.has(`${user}-${number}`)) number += 1;
    const name = `${user}-${number}`;
    this.#expectations.set(name, ['absent']);
    this.#owned.push(name);
    return name;
  }

  /** After a failed request, the user looks at the instance. What they see guides them, but changes no expectation. */
  async #findPower(turn: Turn): Promise<Power | null> {
    const allowed = this.#expectations.get(turn.instance);
    return allowed.length === 1 ? allowed[0] : ((await this.#look(turn))?.power ?? null);
  }

  async #look(turn: Turn): Promise<Sighting | null> {
    const { error, stdout } = await this.#send(turn, 'list', ['-f', 'csv', '-c', 'nsL']);
    if (error !== null) return null;
    const row = stdout.split('\n').find((line) => line.startsWith(`${turn.instance},`));
    const [, status, location] = (row ?? ',ABSENT,').split(',');
    const power = (['running', 'stopped', 'absent'] as const).find((word) => word === status.toLowerCase());
    return power === undefined ? null : { power, location };
  }

  async #change(turn: Turn, action: Action): Promise<void> {
    const { instance, user } = turn;
    const args: Partial<Record<Action, readonly string[]>> = {
      launch: ['busybox', instance, '--config', `${OWNER_KEY}=${user}`],
      stop: [instance, '--timeout', '10'],
      restart: [instance, '--timeout', '10'],
      delete: [instance, '--force'],
    };
    // A deletion would hide that the instance was already lost.
    const isLost = action === 'delete' && findDisks(this.#lab, instance, { orMoving: true }).length === 0;
    const { error } = await this.#send(turn, action, args[action] ?? [instance]);
    if (isLost && error === null) this.#lostDisks.push(describeLostDisk(instance));
    if (action === 'launch') {
      this.#contents.set(instance, { descriptions: [''], config: { [OWNER_KEY]: user }, hasData: false });
      if (error === null) await this.#furnish(turn);
    }
    const effect = EFFECTS[action];
    if (effect === undefined) return;
    if (error === null) this.#expectations.set(instance, [effect.done]);
    else if (action === 'launch' || !REJECTED.test(error)) {
      this.#expectations.set(instance, [...new Set([...this.#expectations.get(instance), ...effect.failed])]);
    }
  }

  /** Gives a new instance a description and a file. */
  async #furnish(turn: Turn): Promise<void> {
    const { instance, user } = turn;
    const description = `The "${instance}" server of ${user}`;
    const patch = ['-X', 'PATCH', '-d', JSON.stringify({ description }), `/1.0/instances/${instance}`];
    const described = await this.#send(turn, 'describe', patch);
    const written = await this.#send(turn, 'write', [instance, '--', 'sh', '-c', `echo ${instance} >/${DATA_FILE}`]);
    this.#contents.set(instance, {
      ...this.#contents.get(instance),
      descriptions: described.error === null ? [description] : ['', description],
      hasData: written.error === null,
    });
  }

  /** A user moves whatever is stopped, also if an evacuation has stopped it, and to any other member. */
  async #move(turn: Turn, detail: number): Promise<void> {
    const seen = await this.#look(turn);
    if (seen?.power !== 'stopped') return;
    const targets = this.#lab.members.filter(({ name }) => name !== seen.location);
    await this.#send(turn, 'move', [turn.instance, '--target', targets[detail % targets.length].name]);
  }

  async #openSession(turn: Turn, detail: number): Promise<void> {
    if (this.#shared.length === 0) return;
    const seconds = MIN_SESSION_S + (detail % (MAX_SESSION_S - MIN_SESSION_S + 1));
    const instance = this.#shared[Math.floor(detail / 100) % this.#shared.length];
    await this.#send(turn, 'exec', [instance, '--', 'sleep', String(seconds)]);
  }

  async #send({ user, member }: Turn, action: Action, args: readonly string[]): Promise<Answer> {
    const at = Date.now();
    const words = [...this.#toSubcommand(action), ...args];
    const limit = ['timeout', '-k', '1', String(REQUEST_TIMEOUT_S)];
    const { code, stdout, stderr } = await this.#lab.exec(member, [...limit, ...this.#tools.client, ...words]);
    const message = /(?:Error|lab): .*/s.exec(stderr)?.[0] ?? `exit code ${code} ${stderr}`;
    const error = code === 0 ? null : message.replaceAll(/\s+/g, ' ').trim();
    const request = { at, durationMs: Date.now() - at, user, member, action, command: words.join(' '), error };
    this.requests.push(request);
    this.#options.onRequest?.(request);
    return { error, stdout };
  }

  #toSubcommand(action: Action): readonly string[] {
    if (action === 'snapshot' && this.#tools.admin !== 'lxd') return [action, 'create'];
    if (action === 'describe') return ['query'];
    return [action === 'write' ? 'exec' : action];
  }
}

function describeLostDisk(instance: string): Violation {
  return { kind: 'lost', instance, detail: 'has a record, but no files' };
}

interface Turn {
  readonly user: string;
  /** The member that gets the request. */
  readonly member: string;
  readonly instance: string;
}

interface Sighting {
  readonly power: Power;
  readonly location: string;
}

interface Answer {
  readonly error: string | null;
  readonly stdout: string;
}

export function formatRequest({ at, durationMs, user, member, command, error }: UserRequest): string {
  const time = new Date(at).toISOString().slice(11, 21);
  return `${time} ${user.padEnd(4)} ${member} ${command} (${(durationMs / 1000).toFixed(1)} s): ${error ?? 'ok'}`;
}
