/** Who answers on the cluster's own port, asked from outside: a member that waits takes the connection and says nothing. */
import { get } from 'node:https';
import type { LabMember } from '../../lab/machines.ts';

export interface Silence {
  /** All times together in which no member answered. */
  readonly nobodyMs: number;
  /** All times together in which some member did not. */
  readonly notAllMs: number;
}

const EVERY_MS = 100;
/** A shorter pause between two answers is a slow answer. */
const GAP_MS = 600;
const PATIENCE_MS = 1000;

export function watchSilence(members: readonly LabMember[]): { stop(): Promise<Silence> } {
  const ending = new AbortController();
  const answers = members.map((): number[] => []);
  const watching = members.map(async ({ host }, index) => {
    while (!ending.signal.aborted) {
      const asked = Date.now();
      if (await doesAnswer(host)) answers[index]?.push(Date.now());
      await new Promise((resolve) => setTimeout(resolve, Math.max(0, asked + EVERY_MS - Date.now())));
    }
  });
  return {
    async stop() {
      ending.abort();
      await Promise.all(watching);
      return silenceOf(answers);
    },
  };
}

function doesAnswer(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { host, port: 8443, path: '/1.0', rejectUnauthorized: false, agent: false, timeout: PATIENCE_MS };
    const request = get(options, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(false));
  });
}

/** `answers`: per member, when its answers arrived. */
export function silenceOf(answers: readonly (readonly number[])[]): Silence {
  const all = answers.flat().toSorted((a, b) => a - b);
  const gaps = (times: readonly number[]): readonly (readonly [number, number])[] =>
    times.slice(1).flatMap((at, index) => {
      const before = times[index] ?? at;
      return at - before > GAP_MS ? [[before, at] as const] : [];
    });
  const nobody = gaps(all).map(([from, to]) => to - from);
  const missing = answers.flatMap(gaps).toSorted(([a], [b]) => a - b);
  let [notAllMs, until] = [0, 0];
  for (const [from, to] of missing) {
    notAllMs += Math.max(0, to - Math.max(from, until));
    until = Math.max(until, to);
  }
  return { nobodyMs: nobody.reduce((sum, ms) => sum + ms, 0), notAllMs };
}
