/**
 * The cluster's users. They work whenever simulated time passes, whatever Lockstep is doing, and keep a ledger of what
 * they have asked for. Their choices come from a random stream of their own, so they change no other part of a story.
 */
import { findInstance } from '../../../src/simulator/model/evacuation.ts';
import { listMemberOperations } from '../../../src/simulator/model/operations.ts';
import type { MemberOperation, UserRequest } from '../../../src/simulator/model/types.ts';
import { submitRequest } from '../../../src/simulator/model/user-requests.ts';
import { getGroup, listRecordedInstances } from '../../../src/simulator/model/world.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { createRandom, type Workload } from './story.ts';
import { demand } from './violation.ts';

/** A job yields a request or a pause in seconds, and learns whether the request has succeeded. */
type Job = Generator<UserRequest | number, void, boolean>;

interface User {
  readonly job: Job;
  wakeAt: number;
  pending: PendingRequest | null;
}

interface PendingRequest {
  readonly request: UserRequest;
  readonly operation: MemberOperation;
}

/** An accepted request that changes an instance, or may have done so before it failed. */
export interface InstanceChange {
  readonly instance: string;
  readonly kind: UserRequest['kind'];
  readonly startedAt: number;
  endedAt: number;
}

/** What the users expect of an instance. It is `unknown` during a request that changes that. */
type Expectation = 'running' | 'stopped' | 'unknown';

const READS_ONLY = ['snapshot', 'exec'];
const POLL_MS = 1000;
const PAUSES_S: Readonly<Record<Workload['load'], readonly number[]>> = {
  light: [5, 20, 60],
  'never idle': [0, 1, 5],
};
const RETRY_S = 45;

export class Users {
  readonly #simulation: Simulation;
  readonly #log: (line: string) => void;
  readonly #random: (below: number) => number;
  readonly #users = new Set<User>();
  /** The instances that a job or the story is working on. */
  readonly #reserved = new Set<string>();
  #launched = 0;
  readonly expected = new Map<string, Expectation>();
  readonly changes: InstanceChange[] = [];
  /** The situations that requests have met. */
  readonly seen = new Set<string>();

  constructor(simulation: Simulation, seed: number, workload: Workload | undefined, log: (line: string) => void) {
    this.#simulation = simulation;
    this.#log = log;
    this.#random = createRandom(`users ${seed}`);
    for (const name of this.#listInstances()) this.expected.set(name, 'running');
    if (workload === undefined) return;
    this.seen.add(`users: ${workload.load}`);
    simulation.sql(
      `INSERT INTO config (key, value) VALUES ('core.shutdown_timeout', '${workload.shutdownTimeoutMin}')`,
    );
    for (const job of [this.#work(workload), this.#work(workload)]) this.#add(job);
    if (workload.load === 'never idle') for (const name of simulation.names) this.#add(this.#keepBusy(name));
    const { world } = simulation;
    const advanceSeconds = simulation.advanceSeconds.bind(simulation);
    simulation.advanceSeconds = (seconds) => {
      const end = world.state.now + Math.round(seconds * 1000);
      do {
        const next = Math.min(end, ...[...this.#users].map(({ wakeAt }) => wakeAt));
        advanceSeconds(Math.max(0, next - world.state.now) / 1000);
        for (const user of this.#users) this.#continue(user);
      } while (world.state.now < end);
    };
  }

  get #world() {
    return this.#simulation.world;
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.#random(values.length)];
  }

  #add(job: Job): void {
    this.#users.add({ job, wakeAt: this.#world.state.now, pending: null });
  }

  #listInstances(): readonly string[] {
    return this.#world.state.members.flatMap(listRecordedInstances).map(({ name }) => name);
  }

  hasStarted(name: string, since: number): boolean {
    return this.changes.some(({ instance, kind, endedAt }) => instance === name && kind === 'start' && endedAt > since);
  }

  /** Keeps the users away from an instance. Returns the function that ends this, or null if a user is working on it. */
  reserve(name: string): (() => void) | null {
    if (this.#reserved.has(name)) return null;
    this.#reserved.add(name);
    return () => void this.#reserved.delete(name);
  }

  /** Has a user stop the instance now. No other user changes it. */
  stop(name: string): void {
    this.reserve(name);
    this.#add(this.#stop(name));
  }

  *#stop(name: string): Job {
    if (yield { kind: 'stop', instance: name, durationMs: 1000 }) this.seen.add(`users: stop ${name}`);
  }

  /** Has a user move the instance as soon as it has stopped. No other user changes it. It may be created later. */
  moveWhenStopped(name: string): void {
    const isReserved = this.#reserveExisting(name);
    this.#add(this.#moveStopped(name, isReserved));
  }

  #reserveExisting(name: string): boolean {
    return this.#listInstances().includes(name) && this.reserve(name) !== null;
  }

  *#moveStopped(name: string, isReserved: boolean): Job {
    if (!isReserved) while (!this.#reserveExisting(name)) yield 1;
    const { member, instance } = findInstance(this.#world, name);
    const target = this.#simulation.names.find((other) => other !== member.name);
    while (instance.pid !== null) yield 1;
    while (!(yield { kind: 'move', instance: name, target, durationMs: 2000 })) yield 5;
  }

  *#work({ load }: Workload): Job {
    for (;;) {
      yield this.#pick(PAUSES_S[load]);
      const all = this.#listInstances();
      const { length: size } = this.#simulation.names;
      const isLaunch = all.length < 3 * size && this.#random(6) === 0;
      const free = all.filter((name) => !this.#reserved.has(name));
      const name = isLaunch || free.length === 0 ? `app${(this.#launched += 1)}` : this.#pick(free);
      const release = this.reserve(name);
      const requests = all.includes(name)
        ? this.#chooseRequests(name, all.length > 2 * size - 2)
        : this.#chooseLaunch();
      for (const request of requests) {
        const durationMs = request.durationMs ?? 1000 + 100 * this.#random(50);
        if (request.kind === 'exec') this.#add(this.#leaveOpen({ ...request, instance: name, durationMs }));
        else if (!(yield { ...request, instance: name, durationMs })) {
          yield RETRY_S;
          break;
        }
      }
      release();
    }
  }

  #chooseLaunch(): readonly Partial<UserRequest>[] {
    const target = this.#pick(this.#simulation.names);
    return [{ kind: 'create', target, pool: this.#pick(['local', 'remote']) }, { kind: 'start' }];
  }

  /** As with `lxc`, a container must be stopped for a move or a deletion. */
  #chooseRequests(name: string, mayDelete: boolean): readonly Partial<UserRequest>[] {
    const { member, instance } = findInstance(this.#world, name);
    const target = this.#pick(this.#simulation.names.filter((other) => other !== member.name));
    const move = { kind: 'move', target, durationMs: this.#pick([2000, 8000, 45_000]) } as const;
    const removal = mayDelete ? ([{ kind: 'delete' }] as const) : [];
    if (instance.pid === null) return this.#pick([[{ kind: 'start' }], [{ kind: 'start' }], [move], removal]);
    return this.#pick([
      [{ kind: 'stop' }],
      [{ kind: 'restart' }],
      [{ kind: 'restart' }],
      [{ kind: 'snapshot' }],
      [{ kind: 'stop' }, move, { kind: 'start' }],
      [{ kind: 'stop' }, ...removal],
      [{ kind: 'exec', durationMs: this.#pick([10_000, 40_000, 150_000, 600_000]) }],
    ]);
  }

  *#leaveOpen(session: UserRequest): Job {
    yield session;
  }

  /** Takes one snapshot after another on the member. */
  *#keepBusy(name: string): Job {
    for (;;) {
      const [instance] = listRecordedInstances(this.#simulation.member(name));
      const durationMs = 8000 + 100 * this.#random(100);
      if (instance === undefined || !(yield { kind: 'snapshot', instance: instance.name, durationMs })) yield 15;
    }
  }

  /** Collects the user's result, and sends the next request if it is time. */
  #continue(user: User): void {
    const { now } = this.#world.state;
    let hasSucceeded = false;
    if (user.pending !== null) {
      const { operation, request } = user.pending;
      if (operation.endedAt === null && listMemberOperations(this.#world).includes(operation)) {
        if (user.wakeAt <= now) user.wakeAt = now + POLL_MS;
        return;
      }
      hasSucceeded = this.#recordResult(request, operation);
      Object.assign(user, { pending: null, wakeAt: now });
    }
    while (user.wakeAt <= now) {
      const { done, value } = user.job.next(hasSucceeded);
      hasSucceeded = false;
      if (done === true) return void this.#users.delete(user);
      if (typeof value === 'number') user.wakeAt = now + value * 1000;
      else this.#submit(user, value);
    }
  }

  #submit(user: User, request: UserRequest): void {
    const operation = this.#findModelLimit(request) ?? submitRequest(this.#world, request);
    if (typeof operation === 'string') {
      if (operation.endsWith('is shutting down')) this.seen.add('users: refused by a daemon that waits');
      this.#logRequest(request, this.#world.state.now, `refused: ${operation}`);
      return;
    }
    Object.assign(user, { pending: { request, operation }, wakeAt: operation.createdAt + request.durationMs });
    if (READS_ONLY.includes(request.kind)) return;
    this.changes.push({
      instance: request.instance,
      kind: request.kind,
      startedAt: operation.createdAt,
      endedAt: Infinity,
    });
    if (request.kind !== 'move') this.expected.set(request.instance, 'unknown');
  }

  /** The model has one list of instances for all histories, so users stay away from a second history or a second copy. */
  #findModelLimit(request: UserRequest): string | null {
    const { state } = this.#world;
    const isSplit =
      state.splits.length > 0 || (getGroup(state, state.members[0]).log.recovery ?? 0) < (state.recovery ?? 0);
    const hasStray = state.members.some(({ instances }) =>
      instances.some(({ name, isStray }) => name === request.instance && isStray === true),
    );
    return isSplit || hasStray ? 'not sent during a split' : null;
  }

  #recordResult(request: UserRequest, { createdAt, endedAt, error }: MemberOperation): boolean {
    const { instance: name, kind } = request;
    const { now } = this.#world.state;
    const failure = endedAt === null ? 'cut off' : error;
    if (endedAt === null) this.seen.add('users: a request is cut off');
    this.#logRequest(request, createdAt, `${failure ?? 'done'} after ${((endedAt ?? now) - createdAt) / 1000} s`);
    if (READS_ONLY.includes(kind)) return failure === null;
    this.changes.findLast(({ instance }) => instance === name).endedAt = endedAt ?? now;
    const instance = findInstance(this.#world, name)?.instance;
    if (kind === 'move') return failure === null;
    if (instance === undefined) this.expected.delete(name);
    else if (failure === null) this.expected.set(name, ['start', 'restart'].includes(kind) ? 'running' : 'stopped');
    return failure === null;
  }

  #logRequest(request: UserRequest, at: number, result: string): void {
    const place = 'target' in request ? ` to ${request.target}` : '';
    this.#log(
      `      user at ${new Date(at).toISOString().slice(11, 19)}: ${request.kind} ${request.instance}${place}: ${result}`,
    );
  }

  /** Holds in every state: a fault can stop an instance, but the simulator's LXD neither forgets nor starts one. */
  check(): void {
    for (const [name, expectation] of this.expected) {
      if (expectation === 'unknown') continue;
      const found = findInstance(this.#world, name);
      demand(found !== null, 'instance lost', name);
      demand(expectation !== 'stopped' || found.instance.pid === null, 'started what a user stopped', name);
    }
  }
}
