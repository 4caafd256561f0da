/** Card samples for recoveries: plans, refusals, and the run card in each state. */
import { runMessage } from '../../../src/chat/views/run.ts';
import { alertMessage, eventMessage, warningMessage } from '../../../src/chat/views/thread.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { UNREACHABLE } from '../../support/observation/observation.ts';
import { deadMemberAhead, downgradedAll } from '../../support/decisions/planning.ts';
import { hasData, pickSample, toSample, type CardSample } from './card-sample.ts';
import { createStage, type ChatPlatform, type Stage } from './stage.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

const PLANS = 'Planning';
const RUNS = 'Running';
const RECOVER = 'recover prod --reason "rolled back after the upgrade"';

export async function buildRecoverySamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  return [
    ...(await plans(platform)),
    ...(await refusals(platform)),
    ...(await successfulRun(platform)),
    ...(await pausedRun(platform)),
    ...(await incompleteRuns(platform)),
  ];
}

async function plans(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const oneApproval = createStage({ platform, observation: downgradedAll() });
  const twoApprovals = createStage({ platform, observation: downgradedAll(), approvals: { required: 2 } });
  const breakGlass = createStage({ platform, observation: deadMemberAhead() });
  const dry = createStage({ platform, observation: downgradedAll() });
  const views = ['planMessage'];
  const requested = await oneApproval.say('ada', RECOVER);
  await twoApprovals.say('ada', RECOVER);
  const partlyApproved = await twoApprovals.say('ben', `approve ${(await twoApprovals.newestRun()).id}`);
  const detail = await oneApproval.say('ben', `runs ${(await oneApproval.newestRun()).id}`, 'thread-of-the-run');
  return [
    pickSample({ id: 'plan', group: PLANS, title: 'Plan awaiting approval', views }, requested, hasData('plan')),
    pickSample({ id: 'plan-detail', group: PLANS, title: 'Plan details', views: ['planDetailMessage'] }, detail),
    pickSample(
      { id: 'plan-two', group: PLANS, title: 'One of two approvals given', views },
      partlyApproved,
      hasData('run'),
    ),
    pickSample(
      { id: 'plan-break-glass', group: PLANS, title: 'Break-glass: a dead member is excluded', views },
      await breakGlass.say('ada', 'recover prod --strategy unblock-dead-row --reason "m3 hardware failure"'),
      hasData('plan'),
    ),
    pickSample(
      { id: 'plan-dry', group: PLANS, title: 'A dry run', views },
      await dry.say('ada', 'recover prod --dry-run'),
      hasData('plan'),
    ),
  ];
}

async function refusals(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform, observation: downgradedAll({ m3: { reach: UNREACHABLE } }) });
  const refused = await stage.say('ada', 'recover prod');
  const requested = createStage({ platform, observation: downgradedAll() });
  await requested.say('ada', RECOVER);
  const views = ['refusalMessage'];
  return [
    pickSample({ id: 'refusal', group: PLANS, title: 'Recovery refused', views }, refused, hasData('refusal')),
    pickSample(
      { id: 'refusal-own', group: PLANS, title: 'Self-approval refused', views },
      await requested.say('ada', 'approve'),
      hasData('refusal'),
    ),
    pickSample(
      { id: 'refusal-role', group: PLANS, title: 'Refused for a read-only user', views },
      await requested.say('dan', 'recover prod'),
      hasData('refusal'),
    ),
    pickSample(
      { id: 'problem', group: PLANS, title: 'Mistyped command', views: ['problemMessage'] },
      await requested.say('ada', 'staus prod'),
      hasData('problem'),
    ),
  ];
}

async function approved(platform: ChatPlatform): Promise<Stage> {
  const stage = createStage({ platform });
  await stage.say('ada', RECOVER);
  stage.time.advance(185_000);
  await stage.say('ben', 'approve');
  return stage;
}

const ACCEPTED: Run['explanation'] = [
  { code: 'end-accepted', by: 'Ben' },
  { code: 'found', findings: [{ title: 'LXD is stopped on m3', severity: 'critical' }], more: 0 },
];

async function successfulRun(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = await approved(platform);
  const samples: CardSample[] = [];
  stage.fake.onExec = async (sent) => {
    if (sent !== 'await-patch-consumed@m1' || samples.length > 0) return;
    const rendered = await stage.runCard();
    const base = { id: 'run-running', group: RUNS, title: 'In progress', views: ['runMessage'] };
    samples.push({ ...base, place: 'channel', rendered });
  };
  const run = await stage.work();
  const base = { group: RUNS, title: 'Succeeded', views: ['runMessage'] };
  samples.push({ ...base, id: 'run-succeeded', place: 'channel', rendered: await stage.runCard() });
  const undone: Run = { ...run, state: 'rolled-back', explanation: [{ code: 'undone', by: requireRunId('rk2x9a4') }] };
  samples.push(
    toSample(
      { ...base, id: 'run-rolled-back', title: 'Rolled back', place: 'channel' },
      runMessage({ run: undone, now: stage.time.clock.nowMs(), actions: [] }),
    ),
  );
  const accepted: Run = { ...run, state: 'accepted', explanation: ACCEPTED };
  samples.push(
    toSample(
      { ...base, id: 'run-accepted', title: 'Marked as complete by manual override', place: 'channel' },
      runMessage({ run: accepted, now: stage.time.clock.nowMs(), actions: [] }),
    ),
  );
  return [...samples, ...(await records(stage, run))];
}

async function records(stage: Stage, run: Run): Promise<readonly CardSample[]> {
  const messages = await stage.say('ada', 'runs');
  const thread = 'thread-of-the-run';
  return [
    pickSample({ id: 'runs', group: RUNS, title: 'Run list', views: ['runsMessage'] }, messages, hasData('runs')),
    pickSample(
      { id: 'run-detail', group: RUNS, title: 'Run details', views: ['runDetailMessage'] },
      await stage.say('ada', `runs ${run.id}`, thread),
    ),
    pickSample(
      { id: 'run-text', group: RUNS, title: 'The command of every step', views: ['runTextMessage'] },
      await stage.say('ada', `runs ${run.id} --text`, thread),
    ),
    pickSample(
      { id: 'run-line', group: RUNS, title: 'Summary of a finished run', views: ['runLineMessage'] },
      await stage.say('ben', `wait ${run.id}`),
    ),
    pickSample(
      { id: 'timeline', group: 'Reports', title: 'The timeline, compact', views: ['timelineMessage'] },
      await stage.say('ada', `timeline ${run.id}`),
    ),
    pickSample(
      { id: 'timeline-file', group: 'Reports', title: 'The timeline as a file', views: ['fileMessage'] },
      await stage.say('ada', `timeline ${run.id} --format md`),
    ),
  ];
}

async function pausedRun(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = await approved(platform);
  stage.fake.injectFault('await-patch-consumed', 'm1', { kind: 'waiting', reason: 'still-there' });
  const run = await stage.work();
  if (run.state !== 'paused') throw new Error(`the run is ${run.state}`);
  const base = { group: RUNS, views: ['runMessage'], place: 'channel' } as const;
  const rendered = await stage.runCard();
  const entries = stage.store.listTimeline({ run: run.id });
  const milestone = entries.findLast(({ kind }) => kind === 'run-paused' || kind === 'step-failed') ?? entries.at(-1);
  const detail = await stage.say('ada', `runs ${run.id}`, 'thread-of-the-run');
  return [
    { ...base, id: 'run-paused', title: 'Paused for an operator decision', rendered },
    ...(milestone === undefined ? [] : await entrySamples(stage, milestone.sequence)),
    pickSample(
      { id: 'run-paused-detail', group: RUNS, title: 'Details of a paused run', views: ['runDetailMessage'] },
      detail,
    ),
  ];
}

async function entrySamples(stage: Stage, sequence: number): Promise<readonly CardSample[]> {
  const entry = stage.store.findTimelineEntry(sequence);
  if (entry === null) throw new Error('timeline entry not found');
  const base = { group: RUNS, place: 'thread' } as const;
  const view = { entry, run: await stage.newestRun(), impact: null, actions: [] };
  const text = 'm3 is down. It does not respond over SSH, and has sent no heartbeat for 2 min.';
  const alert = { ...entry, kind: 'watch-said', run: null, text, says: [{ code: 'trouble' }] };
  const card = {
    headline: 'prod: Space is running out on m2 for storage pool local: 90 GiB of 1000 GiB free',
    cause: 'Less than a tenth is free, and db2 and web2 cannot write once it is full.',
    step: 'Free up space',
    command: 'explain prod',
  };
  return [
    toSample(
      { ...base, id: 'event', title: 'An event in the thread', views: ['eventMessage'] },
      eventMessage(view, SNAP_LXD),
    ),
    toSample(
      { ...base, id: 'alert', title: 'An alert in the thread', views: ['alertMessage'] },
      alertMessage({ ...view, entry: alert, impact: 'db3 and web3 are down.' }, SNAP_LXD),
    ),
    toSample(
      { ...base, id: 'warning', title: 'A warning', views: ['warningMessage'] },
      warningMessage({ ...view, entry: { ...alert, says: [{ code: 'warning', card }] } }),
    ),
  ];
}

/** Samples of runs that ended without completing their plan. */
async function incompleteRuns(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const base = { group: RUNS, views: ['runMessage'], place: 'channel' } as const;
  const failed = await approved(platform);
  for (const name of ['m1', 'm2', 'm3']) failed.fake.injectFault('hold-refreshes', name, { kind: 'exit', code: 3 });
  for (const name of ['m1', 'm2', 'm3'])
    failed.fake.injectFault('back-up', name, { kind: 'waiting', reason: 'disk-low' });
  await failed.work();
  const stale = await approved(platform);
  stale.fake.member('m2').daemon = 'serving';
  await stale.work();
  const rejected = createStage({ platform, observation: downgradedAll() });
  await rejected.say('ada', RECOVER);
  await rejected.say('ben', 'reject "wait until the backup has finished"');
  return [
    { ...base, id: 'run-failed', title: 'Failed before anything was changed', rendered: await failed.runCard() },
    { ...base, id: 'run-stale', title: 'The cluster changed after the approval', rendered: await stale.runCard() },
    { ...base, id: 'run-rejected', title: 'Rejected', rendered: await rejected.runCard() },
  ];
}
