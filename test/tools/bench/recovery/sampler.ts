/**
 * Samples the cluster during a recovery through the members' Unix sockets: when each member becomes ready, and each
 * heartbeat that reaches the database. `recovery-times.ts` interprets the samples. Use it only on running daemons,
 * because a request would start a stopped one.
 */
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { z } from 'zod';
import type { Lab } from '../../lab/lab.ts';

interface HeartbeatSample {
  readonly at: number;
  readonly heartbeats: Readonly<Record<string, number>>;
}

export interface ClusterSamples {
  /** When each member became ready, in epoch ms. Members that are not ready yet are absent. */
  readonly readyAt: Readonly<Record<string, number>>;
  /** One sample for each change of a heartbeat in the database, in chronological order. */
  readonly sightings: readonly HeartbeatSample[];
}

export interface Sampler {
  isAllReady(): boolean;
  stop(): Promise<ClusterSamples>;
}

const INTERVAL_MS = 150;
const TIMEOUT_MS = 2_000;
const QUERY = JSON.stringify({ database: 'global', query: 'SELECT name, heartbeat FROM nodes' });
const ROWS = z.object({
  metadata: z.object({
    Results: z.tuple([z.object({ rows: z.array(z.tuple([z.string(), z.string()])) })]),
  }),
});

export function startSampler(lab: Lab): Sampler {
  const names = lab.members.map(({ name }) => name);
  const sockets = new Map(names.map((name) => [name, readSocketPath(lab, name)]));
  const readyAt: Record<string, number> = {};
  const sightings: HeartbeatSample[] = [];
  const controller = new AbortController();

  async function sample(): Promise<void> {
    for (const name of names) {
      if (readyAt[name] !== undefined) continue;
      if ((await query(sockets.get(name) ?? '', '/internal/ready', null))?.status === 200) readyAt[name] = Date.now();
    }
    const first = names.find((name) => readyAt[name] !== undefined);
    if (first === undefined) return;
    const answer = await query(sockets.get(first) ?? '', '/internal/sql', QUERY);
    const rows = ROWS.safeParse(answer === null ? null : parseJson(answer.text));
    if (!rows.success) return;
    const current = rows.data.metadata.Results[0].rows.map(([name, at]) => [name, Date.parse(at)] as const);
    const before = sightings.at(-1)?.heartbeats;
    if (current.some(([name, at]) => before?.[name] !== at)) {
      sightings.push({ at: Date.now(), heartbeats: Object.fromEntries(current) });
    }
  }

  async function sampleUntilStopped(): Promise<void> {
    while (!controller.signal.aborted) {
      await sample();
      await pause(INTERVAL_MS);
    }
  }
  const sampling = sampleUntilStopped();
  return {
    isAllReady: () => names.every((name) => readyAt[name] !== undefined),
    async stop() {
      controller.abort();
      await sampling;
      return { readyAt, sightings };
    },
  };
}

/**
 * Returns the socket path through the member's root directory in /proc, because the socket is on a private file system.
 */
function readSocketPath(lab: Lab, member: string): string {
  const pid = readFileSync(join(lab.place.dir, member, 'init.pid'), 'utf8').split(' ')[0] ?? '';
  return `/proc/${pid}/root/var/snap/lxd/common/lxd/unix.socket`;
}

interface HttpResponse {
  readonly status: number;
  readonly text: string;
}

/** Resolves to null on an error or a timeout. */
function query(socketPath: string, path: string, body: string | null): Promise<HttpResponse | null> {
  return new Promise((resolve) => {
    const method = body === null ? 'GET' : 'POST';
    const pending = request({ socketPath, path, method, agent: false, timeout: TIMEOUT_MS }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (piece: string) => {
        text += piece;
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
      response.on('error', () => resolve(null));
    });
    pending.on('timeout', () => pending.destroy());
    pending.on('error', () => resolve(null));
    pending.end(body ?? undefined);
  });
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
