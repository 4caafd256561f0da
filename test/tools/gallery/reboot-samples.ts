/** Card samples for an evacuation and a rolling reboot: the plans, and the run card with its progress per member. */
import { runMessage } from '../../../src/chat/views/run.ts';
import { ok } from '../../../src/domain/common/result.ts';
import type { RunEvent } from '../../../src/domain/timeline/event-payloads.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { listUnrevertedChanges } from '../../../src/domain/run/unreverted-changes.ts';
import { buildInstance, buildMaintenance, buildWorkload, THREE_VOTERS } from '../../support/observation/maintenance.ts';
import { withTestedLinks } from '../../support/observation/links.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { hasData, pickSample, toSample, type CardSample } from './card-sample.ts';
import { createStage, type ChatPlatform } from './stage.ts';

const GROUP = 'Running';
const MINUTE_MS = 60_000;
const NOT_BACK = { code: 'limit', seconds: 1200, last: { code: 'unreachable' } } as const;

export async function buildRebootSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const instances = (number: number) => [
    buildInstance({ name: `web${number}` }),
    buildInstance({ name: `db${number}`, evacuateMode: 'stop' }),
  ];
  const hosts = [1, 2, 3].map((number) => [
    `m${number}`,
    { workload: ok(buildWorkload({ instances: instances(number) })) },
  ]);
  const stage = createStage({
    platform,
    observation: withTestedLinks(buildObservation({ members: threeMemberSpecs({ build: '5.21.2', ...THREE_VOTERS }) })),
    maintenance: { read: async () => buildMaintenance(Object.fromEntries(hosts)) },
  });
  const plans = {
    evacuate: await stage.say('ada', 'evacuate prod m2 --move-instances --dry-run'),
    reboot: await stage.say('ada', 'reboot prod'),
  };
  const planned = await stage.newestRun();
  const now = stage.time.clock.nowMs();
  const current = planned.steps.findIndex(({ id, member }) => id.endsWith('-reboot') && member === 'm2');
  const buildRun = (state: 'running' | 'paused' | 'aborted', why: readonly RunEvent[]): Run => {
    const open =
      state === 'running' ? ({ state: 'started' } as const) : ({ state: 'unknown', note: NOT_BACK } as const);
    const run: Run = {
      ...planned,
      state,
      startedAt: now,
      approvals: [{ by: 'slack:U2', describedAs: 'Ben', at: now, decision: 'approve', reason: null }],
      steps: planned.steps.map((step, index) =>
        index > current ? step : { ...step, attempts: 1, ...(index === current ? open : { state: 'done' }) },
      ),
    };
    const leftovers = listUnrevertedChanges(run, { isEnding: state === 'aborted' });
    return state === 'running' ? run : { ...run, explanation: [...why, ...leftovers] };
  };
  const { id, member } = planned.steps[current];
  const runs = [
    ['Rolling reboot', buildRun('running', [])],
    [
      'A host is not back',
      buildRun('paused', [{ code: 'step-open', id, member, title: 'Reboot m2', state: 'unknown', note: NOT_BACK }]),
    ],
    ['Rolling reboot aborted', buildRun('aborted', [{ code: 'aborted', by: 'Ada', when: 'at-rest' }])],
  ] as const;
  return [
    ...Object.entries(plans).map(([name, messages]) =>
      pickSample(
        { id: `${name}-plan`, group: 'Planning', title: `Plan to ${name}`, views: ['planMessage'] },
        messages,
        hasData('plan'),
      ),
    ),
    ...runs.map(([title, run]) =>
      toSample(
        { id: `reboot-${run.state}`, group: GROUP, title, views: ['runMessage'], place: 'channel' },
        runMessage({ run, now: now + 32 * MINUTE_MS, actions: [] }),
      ),
    ),
  ];
}
