/**
 * No card about a cluster with Debian's packages has the commands, paths or names of another packaging. The lists come
 * from the finding kinds and the run types, so a new one fails here until it has a case.
 */
import { describe, expect, test } from 'vitest';
import { explanationMessage, FULL_DEPTH } from '../../src/chat/views/explanation.ts';
import { runDetailData, runDetailMessage, runLineMessage, runMessage } from '../../src/chat/views/run.ts';
import { statusData, statusMessage } from '../../src/chat/views/status.ts';
import { OPERATIONS, RUN_TYPES, type RunType } from '../../src/domain/common/operation-names.ts';
import { FINDING_KINDS, type FindingKind } from '../../src/domain/finding/finding-kinds.ts';
import { NO_IMPACT } from '../../src/domain/cluster/impact.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { listUnrevertedChanges } from '../../src/domain/run/unreverted-changes.ts';
import { formatStageTitle } from '../../src/messages/plans/stages.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { openScenario, REQUESTS } from '../tools/gallery/procedure-samples.ts';
import { createStage, type SentMessage } from '../tools/gallery/stage.ts';
import { listForeignWords } from '../support/text/foreign-words.ts';
import { sampleCases } from '../support/runner/sampling.ts';
import { NOW } from '../support/observation/observation.ts';
import { planAndFormat } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { repackage } from '../support/observation/repackage.ts';
import { FAULT_CORPUS } from './fault-corpus.ts';

/** These are about snapd or the snap's files, or name two packagings on purpose. */
const SNAP_KINDS: readonly FindingKind[] = [
  'microcloud-skew',
  'release-fails',
  'mixed-binaries',
  'upgrade-waiting',
  'refresh-in-progress',
  'auto-refresh-not-held',
  'refresh-blocked-by-lxd',
  'lxd-debug',
  'extension-bump-env',
  'not-a-snap',
  'packaging-differs',
  'newer-in-channel',
  'channel-differs',
  'refresh-failed',
  'channel-mismatch',
  'store-closed',
  'units-missing',
];
/** Incus does not compare the API extension count. */
const COUNT_KINDS: readonly FindingKind[] = [
  'stale-counter',
  'stale-counter-while-serving',
  'latent-skew',
  'self-healing-version',
  'dead-row-blocks',
];
const NEEDS_SNAPD: readonly RunType[] = [
  'patch-in-place',
  'align-revision',
  'planned-downgrade',
  'rollback',
  'upgrade',
  'hold',
  'unhold',
];

const OBSERVATIONS = FAULT_CORPUS.filter(({ members }) =>
  members.every(({ facts }) => facts?.install !== 'not-a-snap'),
);

function renderDiagnosis(observation: ClusterObservation) {
  const diagnosis = diagnose(observation, RELEASES);
  const view = { cluster: 'prod', description: null, diagnosis, impact: NO_IMPACT, at: NOW, tookMs: 1, actions: [] };
  const steps = statusData('prod', diagnosis).remediation.map(({ instructions, commands }) => [instructions, commands]);
  const answer = planAndFormat(observation);
  return {
    kinds: diagnosis.findings.map(({ kind }) => kind),
    shown: [
      statusMessage(view),
      explanationMessage('prod', diagnosis, FULL_DEPTH),
      steps,
      answer.kind === 'plan'
        ? [answer.plan.rollback, answer.plan.warnings]
        : [answer.refusal.reasons.map(({ text }) => text), answer.refusal.next],
    ],
  };
}

/** Returns the run while it is at each of its steps, paused there and aborted there, and after its success. */
function listStates(planned: Run): readonly Run[] {
  const done = planned.steps.map((step) => ({ ...step, state: 'done', attempts: 1 }) as const);
  const started = { ...planned, startedAt: planned.createdAt };
  const note = { code: 'connection-lost' } as const;
  const unfinished = done.flatMap((step, index): readonly Run[] => {
    const at = (open: object): Run => ({
      ...started,
      steps: [...done.slice(0, index), { ...step, ...open }, ...planned.steps.slice(index + 1)],
    });
    const run = at({ state: 'unknown', note });
    const stage = run.plan.stages.find(({ steps }) => steps.some(({ id }) => id === step.id));
    const title = formatStageTitle(run.plan, stage, getPackaging(run.plan));
    const open = { code: 'step-open', id: step.id, member: step.member, title, state: 'unknown', note } as const;
    const aborted = { code: 'aborted', by: 'Ada', when: 'at-rest' } as const;
    return [
      { ...at({ state: 'started' }), state: 'running' },
      { ...run, state: 'paused', explanation: [open, ...listUnrevertedChanges(run, { isEnding: false })] },
      { ...run, state: 'aborted', explanation: [aborted, ...listUnrevertedChanges(run, { isEnding: true })] },
    ];
  });
  return [...unfinished, { ...started, state: 'succeeded', steps: done, endedAt: planned.createdAt }];
}

const getMessages = (sent: readonly SentMessage[]) => sent.map(({ rendered }) => rendered.message);

describe.for([
  {
    id: 'deb-incus',
    impossibleKinds: [...SNAP_KINDS, ...COUNT_KINDS],
    refused: [...NEEDS_SNAPD, 'sql-live', 'stop-patch-start', 'unblock-dead-row'],
  },
  { id: 'deb-lxd', impossibleKinds: SNAP_KINDS, refused: [...NEEDS_SNAPD, 'unblock-dead-row'] },
] as const)('the cards for $id', ({ id, impossibleKinds, refused }) => {
  const pkg = getPackaging({ packaging: id });
  const observations = OBSERVATIONS.map((one) => repackage(one, id));

  test('explain every kind of finding in its own words', () => {
    const rendered = observations.map(renderDiagnosis);
    const seen = new Set<FindingKind>(rendered.flatMap(({ kinds }) => kinds));
    expect.soft(FINDING_KINDS.filter((kind) => !seen.has(kind)).toSorted()).toEqual(impossibleKinds.toSorted());
    expect([...new Set(rendered.flatMap(({ shown }) => listForeignWords(pkg, shown)))]).toEqual([]);
  });

  test('refuse or plan every request in its own words', async () => {
    const lines = ['recover prod', ...OPERATIONS.flatMap((name) => (name.includes('hold') ? [] : REQUESTS[name][1]))];
    const foreign = [];
    for (const observation of sampleCases(observations)) {
      const stage = createStage({
        platform: 'slack',
        observation,
        members: observation.configured.map(({ name }) => name),
      });
      for (const line of lines)
        foreign.push(...listForeignWords(pkg, getMessages(await stage.say('ada', `${line} --dry-run`))));
    }
    expect([...new Set(foreign)]).toEqual([]);
  });

  test.for(RUN_TYPES.filter((name) => !refused.includes(name)))('show a run of %s in its own words', async (name) => {
    const [scenario, line] = REQUESTS[name];
    const stage = openScenario('slack', scenario);
    stage.observation = repackage(stage.observation, id);
    const plan = await stage.say('ada', line);
    const planned = await stage.newestRun();
    expect(planned.plan).toMatchObject({ strategy: name, packaging: id });
    const details = await stage.say('ada', `runs ${planned.id}`);
    const now = planned.createdAt;
    const cards = listStates(planned).map((run) => [
      runMessage({ run, now, actions: [] }),
      runLineMessage(run),
      runDetailMessage(run, now),
      runDetailData(run).backups,
    ]);
    expect(listForeignWords(pkg, [getMessages([...plan, ...details]), cards])).toEqual([]);
  });
});
