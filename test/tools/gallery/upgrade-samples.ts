/** Card samples for an upgrade: staging the snap on every member, the plan, and the run card in each state. */
import { runMessage } from '../../../src/chat/views/run.ts';
import { abortedMessage, stagingInterruptedMessage } from '../../../src/chat/views/staging.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type { Run, RunState } from '../../../src/domain/run/run.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { createFakeStaging, withStaged } from '../../support/engine/staging.ts';
import { hasData, pickSample, toSample, type CardSample } from './card-sample.ts';
import { buildOutcomeSamples } from './procedure-samples.ts';
import { createStage, type ChatPlatform, type Stage } from './stage.ts';

const GROUP = 'Upgrading';
const UPGRADE = 'upgrade prod --at "tue 02:00" --reason "monthly update"';

export async function buildUpgradeSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const before = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) });
  const stage: Stage = createStage({
    platform,
    observation: before,
    staging: createFakeStaging({
      build: '5.21.3',
      onStaged: (build) => {
        stage.observation = withStaged(before, build);
      },
      sessions: [{ member: requireMemberName('m2'), user: 'ada', command: 'exec' }],
    }),
  });
  const preview = await stage.say('ada', 'upgrade prod --dry-run');
  const messages = await stage.say('ada', UPGRADE);
  const run = await stage.newestRun();
  const detail = await stage.say('ben', `runs ${run.id}`, 'thread-of-the-run');
  return [
    pickSample(
      { id: 'upgrade-preview', group: GROUP, title: 'Dry run', views: ['previewMessage'] },
      preview,
      hasData('upgrade-preview'),
    ),
    pickSample(
      { id: 'upgrade-staging', group: GROUP, title: 'Staging in progress', views: ['stagingMessage'] },
      messages,
    ),
    pickSample(
      { id: 'upgrade-staged', group: GROUP, title: 'Staged on all members', views: ['stagedMessage'] },
      messages,
      ({ rendered }) => rendered.message.summary.includes('is downloaded on'),
    ),
    pickSample(
      { id: 'upgrade-plan', group: GROUP, title: 'Plan with a scheduled start', views: ['planMessage'] },
      messages,
      hasData('plan'),
    ),
    pickSample({ id: 'upgrade-detail', group: GROUP, title: 'Plan details', views: ['planDetailMessage'] }, detail),
    toSample(
      {
        id: 'upgrade-broken-off',
        group: GROUP,
        title: 'Staging interrupted',
        views: ['stagingInterruptedMessage'],
        place: 'channel',
      },
      stagingInterruptedMessage('prod', 'upgrade'),
    ),
    toSample(
      {
        id: 'upgrade-staging-aborted',
        group: GROUP,
        title: 'Staging aborted',
        views: ['abortedMessage'],
        place: 'channel',
      },
      abortedMessage('prod', 'Ada', 'upgrade prod'),
    ),
    ...runs(stage, run),
    ...buildOutcomeSamples(run),
  ];
}

const STATES: readonly (readonly [RunState, string])[] = [
  ['approved', 'Approved and scheduled'],
  ['running', 'In progress'],
  ['succeeded', 'Succeeded'],
];

function runs(stage: Stage, run: Run): readonly CardSample[] {
  const now = stage.time.clock.nowMs();
  const approvals = [{ by: 'slack:U2', describedAs: 'Ben', at: now, decision: 'approve', reason: null }] as const;
  return STATES.map(([state, title]) => {
    const isOver = state === 'succeeded';
    const steps = run.steps.map((step, index) => {
      const isDone = isOver || (state === 'running' && index < run.steps.length / 2);
      const [startedAt, endedAt] = [now + index * 1000, now + index * 1000 + 900];
      return isDone ? { ...step, state: 'done' as const, attempts: 1, startedAt, endedAt } : step;
    });
    const startedAt = state === 'approved' ? null : now;
    const shown: Run = { ...run, state, approvals, steps, startedAt, endedAt: isOver ? now + 64_000 : null };
    return toSample(
      { id: `upgrade-${state}`, group: GROUP, title, views: ['runMessage'], place: 'channel' },
      runMessage({ run: shown, now: now + 30_000, actions: [] }),
    );
  });
}
