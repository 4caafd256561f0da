/**
 * Measures API downtime by polling each member's HTTPS port. A member that is waiting for the others accepts the
 * connection but does not respond.
 */
import { get } from 'node:https';
import type { LabMember } from '../../lab/machines.ts';

export interface ApiDowntime {
  /** Total time during which no member responded. */
  readonly nobodyMs: number;
  /** Total time during which at least one member did not respond. */
  readonly notAllMs: number;
}

const INTERVAL_MS = 100;
/** A shorter gap between two responses counts as a slow response, not as downtime. */
const GAP_MS = 600;
const TIMEOUT_MS = 1000;

export function monitorDowntime(members: readonly LabMember[]): { stop(): Promise<ApiDowntime> } {
  const controller = new AbortController();
  const answers = members.map((): number[] => []);
  const watching = members.map(async ({ host }, index) => {
    while (!controller.signal.aborted) {
      const sentAt = Date.now();
      if (await responds(host)) answers[index]?.push(Date.now());
      await new Promise((resolve) => setTimeout(resolve, Math.max(0, sentAt + INTERVAL_MS - Date.now())));
    }
  });
  return {
    async stop() {
      controller.abort();
      await Promise.all(watching);
      return computeDowntime(answers);
    },
  };
}

function responds(host: string): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { host, port: 8443, path: '/1.0', rejectUnauthorized: false, agent: false, timeout: TIMEOUT_MS };
    const request = get(options, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(false));
  });
}

/** `answers` holds the response timestamps of each member. */
export function computeDowntime(answers: readonly (readonly number[])[]): ApiDowntime {
  const all = answers.flat().toSorted((a, b) => a - b);
  const gaps = (times: readonly number[]): readonly (readonly [number, number])[] =>
    times.slice(1).flatMap((at, index) => {
      const before = times[index] ?? at;
      return at - before > GAP_MS ? [[before, at] as const] : [];
    });
  const fullGaps = gaps(all).map(([from, to]) => to - from);
  const missing = answers.flatMap(gaps).toSorted(([a], [b]) => a - b);
  let [notAllMs, until] = [0, 0];
  for (const [from, to] of missing) {
    notAllMs += Math.max(0, to - Math.max(from, until));
    until = Math.max(until, to);
  }
  return { nobodyMs: fullGaps.reduce((sum, ms) => sum + ms, 0), notAllMs };
}
