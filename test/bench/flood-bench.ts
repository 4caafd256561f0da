/**
 * A recovery while a whole channel asks `status`: 130 people with ten commands each, as many as one person gets in a minute. Each run has a
 * rehearsal and a Lockstep of its own, quiet and flooded in turn. Exits 1 when the flood makes the run longer than the limit.
 */
import { openStore } from '../../src/adapters/sqlite/open-store.ts';
import { closeAll, type Cleanup } from '../e2e/support/chat-world.ts';
import { realClock } from '../support/ssh/system.ts';
import { beginRun } from './chat/drops.ts';
import { openStage, type Stage } from './chat/stage.ts';
import { describeRatio, describeSeries, type Series } from './stats.ts';

const PEOPLE = 130;
const EACH = 10;
const LIMIT = 1.2;
const RUN_MS = 600_000;

export async function benchFlood(rounds: number): Promise<boolean> {
  const quiet: number[] = [];
  const flooded: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    quiet.push(await measure(0));
    flooded.push(await measure(PEOPLE));
  }
  const before: Series = { name: 'a run while nobody asks', ms: quiet };
  const after: Series = { name: `a run while ${PEOPLE * EACH} "status" come from one channel`, ms: flooded };
  const ratio = describeRatio('flooded / quiet', after, before, LIMIT);
  process.stdout.write(`\n${[describeSeries(before), describeSeries(after), ratio.text].join('\n')}\n`);
  return ratio.met;
}

async function measure(people: number): Promise<number> {
  const cleanup: Cleanup = [];
  try {
    const stage = await openStage(cleanup, { deliveries: 1 });
    await beginRun(stage);
    const asked = flood(stage, people);
    await stage.lockstep.until(() => stage.lockstep.count('discord', 'handled') > 0, 'the approval', RUN_MS);
    await stage.lockstep.settle(RUN_MS);
    const lost = (await asked).filter((kind) => kind === 'failed').length;
    if (lost > 0) process.stdout.write(`  ${lost} of ${people * EACH} commands had no first answer in time\n`);
    await stage.lockstep.stop();
    return await durationOf(stage);
  } finally {
    await closeAll(cleanup);
  }
}

function flood({ slack }: Stage, people: number): Promise<readonly string[]> {
  const ids = Array.from({ length: people }, (_, n) => `U02P${String(n).padStart(3, '0')}`);
  for (const id of ids) slack.addUser(id, id.toLowerCase());
  const channel = slack.addChannel('C02FLOOD', 'flood', ids);
  const all = ids.flatMap((id) =>
    Array.from({ length: EACH }, () => slack.command(id, channel, 'status rehearsal').ack),
  );
  return Promise.all(all.map(async (ack) => (await ack).kind));
}

/** From the store: what Lockstep itself took, without what the chat's own rates add to its cards. */
async function durationOf({ dataDir }: Stage): Promise<number> {
  const opened = openStore({ dataDir, command: 'bench', clock: realClock });
  if (!opened.ok) throw new Error(opened.error.text);
  try {
    const [run] = await opened.value.listRuns({});
    if (run?.state !== 'succeeded' || run.startedAt === null || run.endedAt === null)
      throw new Error(`the run is ${run?.state ?? 'gone'}`);
    return run.endedAt - run.startedAt;
  } finally {
    await opened.value.close();
  }
}
