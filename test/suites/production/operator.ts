/** A console that stays open, so that it monitors the cluster, and two people who act on what it shows. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { expect } from 'vitest';
import { LINE_SCHEMA } from '../../../src/json/documents.ts';
import { CLI } from '../../support/runner/build.ts';
import { asLogin } from '../../support/system/login.ts';
import { type Data, type DataOf, extractApproval, transcribe } from '../../support/lab/console.ts';

export interface Answer<K extends Data['kind']> {
  readonly data: DataOf<K>;
  /** The message as JSON text. */
  readonly card: string;
}

const IN_PROGRESS: readonly string[] = ['drafted', 'awaiting-approval', 'approved', 'running'];

export class Operator {
  /** The text of each message that is not a card with data, such as those in an incident's thread. */
  readonly posts: string[] = [];
  readonly #args: readonly string[];
  readonly #answers: Answer<Data['kind']>[] = [];
  #child!: ChildProcessByStdio<Writable, Readable, null>;
  #closed!: Promise<unknown>;
  #notify = (): void => undefined;

  constructor(config: string, data: string) {
    this.#args = [CLI, 'console', '--json', '--config', config, '--data', data];
    this.#open('alice');
  }

  #open(login: string): void {
    const env = { ...process.env, ...asLogin(login) };
    this.#child = spawn(process.execPath, this.#args, { stdio: ['pipe', 'pipe', 'inherit'], env });
    this.#closed = once(this.#child, 'close');
    createInterface({ input: this.#child.stdout }).on('line', (text) => {
      transcribe(text);
      const line = LINE_SCHEMA.parse(JSON.parse(text));
      if (line.data !== null) this.#answers.push({ data: line.data, card: JSON.stringify(line.message) });
      else this.posts.push(JSON.stringify(line.message));
      this.#notify();
    });
  }

  /** Types a command, and expects an answer of this kind. */
  async ask<K extends Data['kind']>(command: string, kind: K): Promise<Answer<K>> {
    const answer = await this.#send(command, (data) => [kind, 'refusal', 'problem'].includes(data.kind));
    expect(answer.data.kind, `${command}: ${answer.card}`).toBe(kind);
    return answer as Answer<K>;
  }

  /** Waits for a message that matches, and forgets it and those before it. */
  async awaitPost(pattern: RegExp): Promise<void> {
    await expect.poll(() => this.posts.join('\n'), { timeout: 180_000, interval: 1000 }).toMatch(pattern);
    this.posts.splice(0, 1 + this.posts.findIndex((text) => pattern.test(text)));
  }

  /** Waits until the incidents have these states, oldest first. */
  async awaitIncidents(...states: readonly string[]): Promise<void> {
    const list = async () => (await this.ask('incident list', 'incidents')).data.incidents.map(({ state }) => state);
    await expect.poll(list, { timeout: 180_000, interval: 2000 }).toEqual(states.toReversed());
  }

  /** A second person approves with the command on the plan's card. The run must succeed without a pause. */
  async approve({ data: { run }, card }: Answer<'plan'>, dead = ''): Promise<Answer<'run'>> {
    const approval = extractApproval(run, card).replace('NAMES', dead);
    const hasStopped = (data: Data): boolean =>
      data.kind === 'run' ? data.run === run && !IN_PROGRESS.includes(data.state) : data.kind === 'problem';
    const end = await this.#sendAsApprover(approval, hasStopped);
    expect(end.data, end.card).toMatchObject({ state: 'succeeded' });
    return end as Answer<'run'>;
  }

  /** Returns once the run waits for its start time. */
  async approveScheduled({ data: { run }, card }: Answer<'plan'>): Promise<void> {
    const isAnswer = (data: Data): boolean =>
      data.kind === 'run' ? data.state === 'approved' : data.kind === 'problem';
    const answer = await this.#sendAsApprover(extractApproval(run, card), isAnswer);
    expect(answer.data.kind, answer.card).toBe('run');
  }

  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }

  /** One console holds the data directory, so the two logins take turns. */
  async #sendAsApprover(text: string, isAwaited: (data: Data) => boolean): Promise<Answer<Data['kind']>> {
    await this.#reopen('bob');
    const answer = await this.#send(text, isAwaited);
    await this.#reopen('alice');
    return answer;
  }

  async #reopen(login: string): Promise<void> {
    this.#child.stdin.end();
    await this.#closed;
    this.#open(login);
  }

  #send(text: string, isAwaited: (data: Data) => boolean): Promise<Answer<Data['kind']>> {
    const from = this.#answers.length;
    this.#child.stdin.write(`${text}\n`);
    return new Promise((resolve, reject) => {
      void this.#closed.then(() => reject(new Error(`Lockstep exited before it answered: ${text}`)));
      this.#notify = () => {
        const answer = this.#answers.slice(from).find(({ data }) => isAwaited(data));
        if (answer !== undefined) resolve(answer);
      };
    });
  }
}
