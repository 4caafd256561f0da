/**
 * A recovery while a whole channel asks `status`: 130 people with ten commands each, as many as one person gets in a minute. Each run has a
 * rehearsal and a Lockstep of its own, quiet and flooded in turn. Exits 1 when the flood makes the run longer than the limit.
 */
import { closeAll, type Cleanup } from '../e2e/support/chat-world.ts';
import { beginRun } from './chat/drops.ts';
import { openStage, type Stage } from './chat/stage.ts';
import { describeRatio, describeSeries, type Series } from './stats.ts';
import { entriesNow } from '../soak/entries.ts';
import { setTimeout as sleep } from 'node:timers/promises';

const PEOPLE = 130;
const EACH = 10;
const LIMIT = 1.2;
const RUN_MS = 600_000;

/** A run ends at the second heartbeat after its steps, 10 to 20 s later: the rounds begin at all points between two of them. */
const HEARTBEAT_MS = 10_000;

interface Took {
  readonly untilStartMs: number;
  readonly runMs: number;
}

export async function benchFlood(rounds: number): Promise<boolean> {
  const quiet: Took[] = [];
  const flooded: Took[] = [];
  for (let round = 0; round < rounds; round += 1) {
    process.stderr.write(`round ${round + 1} of ${rounds}\n`);
    const afterMs = (round * HEARTBEAT_MS) / rounds;
    quiet.push(await measure(0, afterMs));
    flooded.push(await measure(PEOPLE, afterMs));
  }
  const series = (name: string, all: readonly Took[], of: keyof Took): Series => ({
    name,
    ms: all.map((took) => took[of]),
  });
  const before = series('a run while nobody asks', quiet, 'runMs');
  const after = series(`a run while ${PEOPLE * EACH} "status" come`, flooded, 'runMs');
  const ratio = describeRatio('flooded / quiet', after, before, LIMIT);
  const starts = [
    series('approval to start, quiet', quiet, 'untilStartMs'),
    series('approval to start, flooded', flooded, 'untilStartMs'),
  ];
  const lines = [
    describeSeries(before),
    describeSeries(after),
    ratio.text,
    'not judged',
    ...starts.map(describeSeries),
  ];
  process.stdout.write(`\n${lines.join('\n')}\n`);
  return ratio.met;
}

async function measure(people: number, afterMs: number): Promise<Took> {
  const cleanup: Cleanup = [];
  try {
    const stage = await openStage(cleanup, { deliveries: 1 });
    await sleep(afterMs);
    await beginRun(stage);
    const asked = flood(stage, people);
    const took = await untilEnded(stage);
    const lost = (await asked).filter((kind) => kind === 'failed').length;
    if (lost > 0) process.stdout.write(`  ${lost} of ${people * EACH} commands had no first answer in time\n`);
    return took;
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

/** From the timeline: what Lockstep itself took, without what the chat's own rates add to its cards. */
async function untilEnded({ dataDir }: Stage): Promise<Took> {
  for (const until = Date.now() + RUN_MS; Date.now() < until; await sleep(500)) {
    const entries = entriesNow(dataDir);
    const [approved, started, verified] = ['approval-given', 'run-started', 'verified'].map(
      (wanted) => entries.find(({ kind }) => kind === wanted)?.happenedAt,
    );
    if (approved !== undefined && started !== undefined && verified !== undefined)
      return { untilStartMs: started - approved, runMs: verified - started };
  }
  throw new Error(`the run was not verified within ${RUN_MS / 1000} s`);
}
