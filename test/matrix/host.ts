/**
 * Rehearsals in a process of their own, one after the other, so that nothing else on this machine's loop makes the members late.
 * Writes down every text that reaches a member, gives the cluster's state when asked, and ends with whoever started it.
 */
import { appendFileSync } from 'node:fs';
import { runSimulator, type Simulator } from '../../src/simulator/run.ts';
import type { SimulatedCluster } from '../../src/simulator/model/types.ts';

export type HostOrder =
  | {
      readonly kind: 'open';
      readonly scenario: string;
      readonly dir: string;
      readonly seed: number;
      /** Takes a line of JSON for each text. */
      readonly file: string;
      /** A member on which refreshes are not held. */
      readonly unheld: string | null;
    }
  | { readonly kind: 'state' }
  | { readonly kind: 'close' };

export type HostAnswer =
  | { readonly kind: 'state'; readonly state: SimulatedCluster }
  | { readonly kind: 'error'; readonly text: string };

let rehearsal: Simulator | null = null;

async function obey(order: HostOrder): Promise<SimulatedCluster> {
  if (order.kind === 'open') rehearsal = await open(order);
  if (rehearsal === null) throw new Error('no rehearsal is open');
  const { state } = rehearsal.world;
  if (order.kind === 'close') {
    await rehearsal.close();
    rehearsal = null;
  }
  return state;
}

type Opening = Extract<HostOrder, { kind: 'open' }>;

async function open({ scenario, dir, seed, file, unheld }: Opening): Promise<Simulator> {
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

function tell(answer: HostAnswer): void {
  process.send?.(answer);
}

process.on('message', (order) => {
  obey(order as HostOrder).then(
    (state) => tell({ kind: 'state', state }),
    (error: unknown) => tell({ kind: 'error', text: error instanceof Error ? (error.stack ?? '') : String(error) }),
  );
});
process.on('disconnect', () => void Promise.resolve(rehearsal?.close()).then(() => process.exit(0)));
