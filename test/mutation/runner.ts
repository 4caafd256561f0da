/**
 * The test runner plugin that Stryker loads in each of its processes. It translates Stryker's runs into requests to one
 * long-lived Vitest worker (worker.ts). Stryker's own Vitest runner starts a worker per mutant, which takes ten times
 * as long.
 */
import { BroadcastChannel } from 'node:worker_threads';
import { createVitest, type Vitest } from 'vitest/node';
import {
  type WorkerResponse,
  CHANNEL,
  type Coverage,
  type DryRunResponse,
  type MutantResponse,
  type WorkerRequest,
} from './protocol.ts';

/** The part of Stryker's API that is used here: https://stryker-mutator.io/docs/stryker-js/api */
interface MutantRunOptions {
  readonly activeMutant: { readonly id: string };
  /** The path of the mutated file in Stryker's sandbox. */
  readonly sandboxFileName: string;
  readonly testFilter?: readonly string[];
  readonly hitLimit?: number;
  readonly reloadEnvironment: boolean;
}

type MutantRunResult =
  | {
      readonly status: 'killed';
      readonly killedBy: readonly string[];
      readonly failureMessage: string;
      readonly nrOfTests: number;
    }
  | { readonly status: 'survived'; readonly nrOfTests: number }
  | { readonly status: 'timeout'; readonly reason: string };

interface TestResult {
  readonly id: string;
  readonly name: string;
  readonly fileName: string;
  readonly timeSpentMs: number;
  /** 0 if the test passed, 1 if it failed. */
  readonly status: 0 | 1;
  readonly failureMessage?: string;
}

interface DryRunResult {
  readonly status: 'complete';
  readonly tests: readonly TestResult[];
  readonly mutantCoverage: Coverage;
}

export class DomainTestRunner {
  private readonly channel = new BroadcastChannel(CHANNEL);
  private vitest: Vitest | null = null;
  private run: Promise<unknown> = Promise.resolve();
  private heard: (response: WorkerResponse) => void = () => {};

  capabilities(): { readonly reloadEnvironment: true } {
    return { reloadEnvironment: true };
  }

  async init(): Promise<void> {
    Object.assign(process.env, { NODE_ENV: 'test', VITEST: '1' });
    this.channel.onmessage = (message: unknown) => {
      // Only the worker in this process posts to the channel, so the cast is safe.
      this.heard((message as { readonly data: WorkerResponse }).data);
    };
    this.vitest = await createVitest('test', { config: 'test/vitest.mutation.config.ts', watch: false });
    const ready = this.nextAnswer();
    this.run = this.vitest.start();
    await Promise.race([ready, this.run.then(() => this.throwEnd())]);
  }

  async dryRun(): Promise<DryRunResult> {
    const { tests, coverage } = await this.ask<DryRunResponse>({ kind: 'dry-run' });
    const results = tests.map(({ id, name, file, ms, failure }): TestResult => {
      const test = { id, name, fileName: file, timeSpentMs: ms };
      return failure === null ? { ...test, status: 0 } : { ...test, status: 1, failureMessage: failure };
    });
    return { status: 'complete', tests: results, mutantCoverage: coverage };
  }

  async mutantRun({
    activeMutant,
    sandboxFileName,
    testFilter,
    hitLimit,
    reloadEnvironment,
  }: MutantRunOptions): Promise<MutantRunResult> {
    const { killer, ran, hits } = await this.ask<MutantResponse>({
      kind: 'mutant',
      id: activeMutant.id,
      file: sandboxFileName,
      tests: testFilter ?? null,
      hitLimit: hitLimit ?? null,
      reload: reloadEnvironment,
    });
    if (hitLimit !== undefined && hits > hitLimit)
      return { status: 'timeout', reason: `hit limit exceeded: ${hits} hits` };
    if (killer === null) return { status: 'survived', nrOfTests: ran };
    return { status: 'killed', killedBy: [killer.id], failureMessage: killer.failure ?? '', nrOfTests: ran };
  }

  async dispose(): Promise<void> {
    this.channel.postMessage({ kind: 'stop' } satisfies WorkerRequest);
    await this.run;
    await this.vitest?.close();
    this.channel.close();
  }

  private async ask<T extends WorkerResponse>(request: WorkerRequest): Promise<T> {
    const response = this.nextAnswer();
    this.channel.postMessage(request);
    const received = await response;
    if (received.kind === 'broken') throw new Error(received.message);
    // The worker's response always has the same kind as the request.
    return received as T;
  }

  private nextAnswer(): Promise<WorkerResponse> {
    return new Promise((resolve) => {
      this.heard = resolve;
    });
  }

  private throwEnd(): never {
    const errors = this.vitest?.state.getFiles().flatMap(({ result }) => result?.errors ?? []) ?? [];
    throw new Error(`the test worker exited: ${errors.map(({ message }) => message).join('; ')}`);
  }
}

export const strykerPlugins = [{ kind: 'TestRunner', name: 'domain', injectableClass: DomainTestRunner }];
