/** Pictures of an upgrade: the snap on its way to every member, the plan, the run's card in each of its states. */
import { runMessage } from '../../src/chat/views/run.ts';
import { abortedMessage, stagingInterruptedMessage } from '../../src/chat/views/staging.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import type { Run, RunState } from '../../src/domain/run/run.ts';
import { observationOf, three } from '../support/observation.ts';
import { aStaging, withStaged } from '../support/staging.ts';
import { hasData, pictureOf, pictureOfMessage, type Picture } from './picture.ts';
import { createStage, type ChatPlatform, type Stage } from './stage.ts';

const GROUP = 'Upgrading';
const UPGRADE = 'upgrade prod --at "tue 02:00" --reason "monthly update"';

export async function upgrading(platform: ChatPlatform): Promise<readonly Picture[]> {
  const before = observationOf({ members: three({ build: '5.21.2' }) });
  const stage: Stage = createStage({
    platform,
    observation: before,
    staging: aStaging({
      build: '5.21.3',
      onStaged: (build) => {
        stage.observation = withStaged(before, build);
      },
      sessions: [{ member: requireMemberName('m2'), user: 'ada', command: 'exec' }],
    }),
  });
  const preview = await stage.say('ada', 'upgrade prod --dry-run');
  const said = await stage.say('ada', UPGRADE);
  const run = await stage.newestRun();
  const whole = await stage.say('ben', `runs ${run.id}`, 'thread-of-the-run');
  return [
    pictureOf(
      { id: 'upgrade-preview', group: GROUP, title: 'Dry run', views: ['previewMessage'] },
      preview,
      hasData('upgrade-preview'),
    ),
    pictureOf(
      { id: 'upgrade-staging', group: GROUP, title: 'On its way to every member', views: ['stagingMessage'] },
      said,
    ),
    pictureOf(
      { id: 'upgrade-staged', group: GROUP, title: 'Ready everywhere', views: ['stagedMessage'] },
      said,
      ({ rendered }) => rendered.message.summary.includes('lies ready'),
    ),
    pictureOf(
      { id: 'upgrade-plan', group: GROUP, title: 'The plan, for the night', views: ['planMessage'] },
      said,
      hasData('plan'),
    ),
    pictureOf({ id: 'upgrade-detail', group: GROUP, title: 'The plan in full', views: ['planDetailMessage'] }, whole),
    pictureOfMessage(
      {
        id: 'upgrade-broken-off',
        group: GROUP,
        title: 'Broken off',
        views: ['stagingInterruptedMessage'],
        place: 'channel',
      },
      stagingInterruptedMessage('prod'),
    ),
    pictureOfMessage(
      {
        id: 'upgrade-staging-aborted',
        group: GROUP,
        title: 'Staging aborted',
        views: ['abortedMessage'],
        place: 'channel',
      },
      abortedMessage('prod', 'Ada'),
    ),
    ...runs(stage, run),
  ];
}

const STATES: readonly (readonly [RunState, string])[] = [
  ['approved', 'Approved for the night'],
  ['running', 'Under way'],
  ['succeeded', 'Succeeded'],
];

function runs(stage: Stage, run: Run): readonly Picture[] {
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
    return pictureOfMessage(
      { id: `upgrade-${state}`, group: GROUP, title, views: ['runMessage'], place: 'channel' },
      runMessage({ run: shown, now: now + 30_000, actions: [] }),
    );
  });
}
