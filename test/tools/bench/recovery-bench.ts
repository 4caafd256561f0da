/**
 * Measures recoveries on real LXD daemons. Requires root, because it uses the lab.
 *
 * For `patch-in-place` it measures Lockstep's overhead: the time from approval until the patch is on a member, plus the
 * time from the last member being ONLINE until the final card, minus the wait that verification requires. For
 * `stop-patch-start` it compares how long members are stopped with an equivalent shell script, in every fifth round
 * and in the same lab. LXD's own recovery time is informational.
 */
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildPrograms } from '../matrix/build.ts';
import { removeDirectories } from '../../support/lab/cluster.ts';
import { type Lab, startLab } from '../lab/lab.ts';
import { computeRecoveryTimes } from './recovery/recovery-times.ts';
import { recover, type RecoveryResult } from './recovery/lockstep.ts';
import { readFileTimes, stopToStart, readUnitCalls } from './recovery/member-times.ts';
import { repeatOutage } from './recovery/outage.ts';
import { createOperator, type Operator } from './recovery/runbook.ts';
import { raceWithAbort } from '../../../src/ports/abortable.ts';
import { formatRatio, formatSeries, median, type Series } from './stats.ts';
import { startSampler } from './recovery/sampler.ts';

/** Duration of one crash-loop cycle, most of which is a leader election. */
const CYCLE_MS = 6_000;
const MAX_OVERHEAD_MS = 3_000;
const MAX_STOPPED_RATIO = 1.25;
/**
 * Limit for Lockstep's time from approval until all members are ready, relative to the script's time from its start.
 */
const MAX_READY_RATIO = 1;
const MAX_CARD_DELAY_MS = 1_000;

/** Resolves to true if all limits were met. After Ctrl-C, it judges the rounds that are complete. */
export async function benchRecovery(rounds: number): Promise<boolean> {
  buildPrograms();
  const interrupted = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interrupted.abort());
  const complete: Times[] = [];
  const lab = await startLab();
  const operator = await createOperator(lab);
  try {
    const measuring = measure(lab, operator, rounds, (times) => complete.push(times));
    // Ctrl-C also ends the child processes, which fails the round in progress.
    measuring.catch(() => undefined);
    await raceWithAbort(measuring, interrupted.signal);
    if (interrupted.signal.aborted)
      process.stdout.write(`\nInterrupted after ${complete.length} of ${rounds} rounds.\n`);
    return complete.length > 0 && report(complete);
  } finally {
    await operator.close();
    await lab.down();
    removeDirectories();
  }
}

const CARD_DELAY = 'all ready to "LXD is back"';
const OURS_READY = 'patch-in-place: approval to all ready';
/** The wait for the daemons' next start and election, which would remain if Lockstep took no time. */
const DAEMONS_READY = 'patch to all ready';
const SCRIPT_READY = 'by script: start to all ready';

type Times = readonly (readonly [name: string, ms: number])[];

async function measure(lab: Lab, operator: Operator, rounds: number, onRound: (times: Times) => void): Promise<void> {
  for (let round = 1; round <= rounds; round += 1) {
    logProgress(`round ${round} of ${rounds}`);
    await (round === 1 ? lab.scenario('downgraded-all') : repeatOutage(lab));
    const others = [() => measureRunbook(lab, operator)];
    // Measuring this fallback strategy in every round would make the benchmark half as long again.
    if (round % 5 === 1) others.unshift(() => measureStopPatchStart(lab));
    const times = [...(await measurePatchInPlace(lab, (CYCLE_MS * (round - 1)) / rounds))];
    // Alternate the order, because the second candidate benefits from warm caches.
    for (const measureNext of round % 2 === 1 ? others : others.toReversed()) {
      await repeatOutage(lab);
      times.push(...(await measureNext()));
    }
    for (const [name, ms] of times) logProgress(`  ${name} ${ms.toFixed(0)} ms`);
    onRound(times);
  }
}

/**
 * Users approve at any time between two crashes. `delayMs` spreads the
 * rounds over one crash-loop cycle.
 */
async function measurePatchInPlace(lab: Lab, delayMs: number): Promise<Times> {
  await sleep(delayMs);
  const done = await recover(lab, 'patch-in-place');
  const { markedAt, patchedAt, tarMs } = await readFileTimes(lab, done.run);
  const names = lab.members.map(({ name }) => name);
  const { readyAt, onlineAt, ruleAt } = computeRecoveryTimes(done.watched, names, done.approvedAt);
  const backUp = requireStage(done, 'back-up');
  const before = patchedAt - done.approvedAt - tarMs;
  const end = done.shownAt - Math.max(onlineAt, ruleAt);
  return [
    [CARD_DELAY, done.backShownAt - readyAt],
    ['acquire lock', markedAt - done.approvedAt],
    ['probe', done.startedAt - markedAt],
    ['backup, excluding tar', backUp.to - done.startedAt - tarMs],
    ['write', patchedAt - backUp.to],
    ['approval to patch, excluding tar', before],
    ['verifiable to final card', end],
    ['overhead', before + end],
    [OURS_READY, readyAt - done.approvedAt],
    ['tar', tarMs],
    [DAEMONS_READY, readyAt - patchedAt],
    ['wait: heartbeats', Math.max(0, ruleAt - onlineAt)],
    ['approval to final card', done.shownAt - done.approvedAt],
  ];
}

async function measureStopPatchStart(lab: Lab): Promise<Times> {
  const begun = Date.now();
  const done = await recover(lab, 'stop-patch-start --instances keep');
  const stages = done.stages
    .filter(({ title }) => /stop|back-up|write|start$/.test(title))
    .map(({ title, from, to }) => [`Lockstep: ${title.replace(/^\d+-/, '')}`, to - from] as const);
  return [['Lockstep: first stop to last start', stopToStart(readUnitCalls(lab, begun))], ...stages];
}

async function measureRunbook(lab: Lab, operator: Operator): Promise<Times> {
  const begun = Date.now();
  const { begunAt, stages } = await operator.runbook();
  const watch = startSampler(lab);
  await lab.waitUntil('all members are ready', async () => watch.isAllReady(), 120);
  const { readyAt } = await watch.stop();
  return [
    [SCRIPT_READY, Math.max(...Object.values(readyAt)) - begunAt],
    ['script: first stop to last start', stopToStart(readUnitCalls(lab, begun))],
    ...stages.map(([stage, ms]) => [`script: ${stage}`, ms] as const),
  ];
}

function requireStage(done: RecoveryResult, kind: string): RecoveryResult['stages'][number] {
  const found = done.stages.find(({ title }) => title.endsWith(kind));
  if (found === undefined) throw new Error(`${done.run} has no stage ${kind}`);
  return found;
}

function report(rounds: readonly Times[]): boolean {
  const times = rounds.flat();
  const series = (name: string): Series => ({ name, ms: times.filter(([each]) => each === name).map(([, ms]) => ms) });
  const isCardPrompt = median(series(CARD_DELAY).ms) <= MAX_CARD_DELAY_MS;
  const line = (name: string): string => formatSeries(series(name));
  const overhead = median(series('overhead').ms);
  const met = overhead <= MAX_OVERHEAD_MS;
  const ours = series('Lockstep: first stop to last start');
  const script = series('script: first stop to last start');
  const ratio = formatRatio('Lockstep / script', ours, script, MAX_STOPPED_RATIO);
  const ready = formatRatio(
    'Lockstep / script, until all are ready',
    series(OURS_READY),
    series(SCRIPT_READY),
    MAX_READY_RATIO,
  );
  const split = [
    'acquire lock',
    'probe',
    'backup, excluding tar',
    'write',
    'approval to patch, excluding tar',
    'verifiable to final card',
  ];
  const informational = ['tar', DAEMONS_READY, 'wait: heartbeats', 'approval to final card'];
  const stages = [...new Set(times.map(([name]) => name))].filter(
    (name) => /^(Lockstep|script): /.test(name) && !name.includes('first'),
  );
  const lines = [
    `patch-in-place on 3 members, ${rounds.length} rounds: Lockstep's overhead`,
    ...split.map(line),
    `${line('overhead')}   (at most ${MAX_OVERHEAD_MS} ms)${met ? '' : '   OVER'}`,
    'informational (no limit): backup archive, LXD startup and verification wait',
    ...informational.map(line),
    'the whole recovery',
    ...[OURS_READY, SCRIPT_READY].map(line),
    ready.text,
    formatRatio('LXD alone / script, until all are ready', series(DAEMONS_READY), series(SCRIPT_READY), null).text,
    `${line(CARD_DELAY)}   (at most ${MAX_CARD_DELAY_MS} ms)${isCardPrompt ? '' : '   OVER'}`,
    'stop-patch-start, members stopped',
    ...[ours, script].map(formatSeries),
    ratio.text,
    ...stages.map(line),
  ];
  process.stdout.write(`\n${lines.join('\n  ')}\n`);
  return met && ready.met && ratio.met && isCardPrompt;
}

function logProgress(text: string): void {
  process.stderr.write(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}\n`);
}
