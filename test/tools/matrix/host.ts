/**
 * Hosts one simulated cluster at a time in a separate process, so that other work on the event loop cannot delay the
 * members. It records every script that reaches a member, returns the cluster state on request, and exits with its
 * parent.
 */
import { appendFileSync } from 'node:fs';
import { runSimulator, type Simulator } from '../../../src/simulator/run.ts';
import type { SimulatedCluster } from '../../../src/simulator/model/types.ts';

export type HostRequest =
  | {
      readonly kind: 'open';
      readonly scenario: string;
      readonly dir: string;
      readonly seed: number;
      /** The file to which one JSON line is appended per script. */
      readonly file: string;
      /** A member on which refreshes are not held. */
      readonly unheld: string | null;
    }
  | { readonly kind: 'state' }
  | { readonly kind: 'close' };

export type HostResponse =
  | { readonly kind: 'state'; readonly state: SimulatedCluster }
  | { readonly kind: 'error'; readonly text: string };

let simulator: Simulator | null = null;

async function handleRequest(request: HostRequest): Promise<SimulatedCluster> {
  if (request.kind === 'open') simulator = await open(request);
  if (simulator === null) throw new Error('no simulated cluster is open');
  const { state } = simulator.world;
  if (request.kind === 'close') {
    await simulator.close();
    simulator = null;
  }
  return state;
}

type OpenRequest = Extract<HostRequest, { kind: 'open' }>;

async function open({ scenario, dir, seed, file, unheld }: OpenRequest): Promise<Simulator> {
  const opened = await runSimulator({
    scenario,
    dir,
    fresh: true,
    seed,
    idleMs: 0,
    onText: (member, text) => appendFileSync(file, `${JSON.stringify({ at: Date.now(), member, text })}\n`),
  });
  const { members } = opened.world.state;
  for (const member of members) if (member.name === unheld) member.held = false;
  return opened;
}

function respond(response: HostResponse): void {
  process.send?.(response);
}

process.on('message', (request) => {
  handleRequest(request as HostRequest).then(
    (state) => respond({ kind: 'state', state }),
    (error: unknown) => respond({ kind: 'error', text: error instanceof Error ? (error.stack ?? '') : String(error) }),
  );
});
process.on('disconnect', () => void Promise.resolve(simulator?.close()).then(() => process.exit(0)));
