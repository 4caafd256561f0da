/**
 * Sends reads and writes through every member's HTTPS port, and counts the seconds in which users would notice a fault.
 * A read asks for the next member's instance, so it is forwarded. A write changes the cluster database. Like a user, each
 * sender waits for its answer, so that no backlog builds up on a member that hangs.
 */
import { X509Certificate } from 'node:crypto';
import { Agent, request } from 'node:https';
import { setTimeout } from 'node:timers/promises';
import { createPair } from '../../../support/system/certificate-pair.ts';
import type { Lab } from '../../lab/lab.ts';

export interface Outcome {
  /** In ms. */
  readonly sentAt: number;
  readonly endedAt: number;
  readonly isServed: boolean;
}

export interface Disruption {
  /** The seconds in which a request failed or was too slow. */
  readonly someS: number;
  /** The seconds in which every request did. */
  readonly allS: number;
}

const INTERVAL_MS = 500;
const MAX_RESPONSE_MS = 2000;
/** Members reconnect with the next heartbeat, so requests can still fail after all are ready. */
const QUIET_MS = 12_000;

/** `client` is the command of the members' own client. */
export async function startRequests(lab: Lab, client: string): Promise<{ stop(): Promise<Disruption> }> {
  const agent = await createTrustedAgent(lab, client);
  const senders = lab.members.flatMap(({ host }, index) => [
    () => send(agent, host, 'GET', `/1.0/instances/c${((index + 1) % lab.members.length) + 1}`),
    () => send(agent, host, 'PATCH', '/1.0/projects/default', { description: String(Date.now()) }),
  ]);
  const areAllServed = async (): Promise<boolean> =>
    (await Promise.all(senders.map((sendOne) => sendOne()))).every(({ isServed }) => isServed);
  await lab.waitUntil('every member serves reads and writes', areAllServed);

  const outcomes: Outcome[] = [];
  const stopping = new AbortController();
  const sending = senders.map(async (sendOne) => {
    while (!stopping.signal.aborted) outcomes.push((await Promise.all([sendOne(), setTimeout(INTERVAL_MS)]))[0]);
  });
  return {
    async stop() {
      const stoppedAt = performance.now();
      const isQuiet = async (): Promise<boolean> => {
        const last = outcomes.findLast(({ isServed }) => !isServed);
        return performance.now() - Math.max(stoppedAt, last?.endedAt ?? 0) > QUIET_MS;
      };
      try {
        await lab.waitUntil('no request fails any more', isQuiet, 120);
      } finally {
        stopping.abort();
        await Promise.all(sending);
        agent.destroy();
      }
      return countDisruption(outcomes);
    },
  };
}

async function createTrustedAgent(lab: Lab, client: string): Promise<Agent> {
  const { certificate, key } = createPair({ usage: 'clientAuth' });
  const { raw, fingerprint256 } = new X509Certificate(certificate);
  const body = { type: 'client', name: fingerprint256.replaceAll(':', ''), certificate: raw.toString('base64') };
  await lab.must('m1', `${client} query -X POST /1.0/certificates -d '${JSON.stringify(body)}'`);
  return new Agent({ cert: certificate, key, rejectUnauthorized: false, keepAlive: true });
}

function send(agent: Agent, host: string, method: string, path: string, body?: object): Promise<Outcome> {
  const sentAt = performance.now();
  return new Promise((resolve) => {
    const finish = (isServed: boolean): void => resolve({ sentAt, endedAt: performance.now(), isServed });
    const signal = AbortSignal.timeout(MAX_RESPONSE_MS);
    const headers = { 'content-type': 'application/json' };
    request({ agent, host, port: 8443, method, path, headers, signal }, (response) => {
      response.resume();
      finish((response.statusCode ?? 500) < 300);
    })
      .on('error', () => finish(false))
      .end(body && JSON.stringify(body));
  });
}

/** A request counts for every second of the clock in which it was open. */
export function countDisruption(outcomes: readonly Outcome[]): Disruption {
  const listOwnSeconds = ({ sentAt, endedAt }: Outcome): readonly number[] => {
    const [first, last] = [Math.floor(sentAt / 1000), Math.floor(endedAt / 1000)];
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  };
  const listSeconds = (isServed: boolean): ReadonlySet<number> =>
    new Set(outcomes.filter((each) => each.isServed === isServed).flatMap(listOwnSeconds));
  const [failed, served] = [listSeconds(false), listSeconds(true)];
  return { someS: failed.size, allS: [...failed].filter((second) => !served.has(second)).length };
}
