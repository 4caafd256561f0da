/**
 * The plan, pause and result cards of every procedure. Each plan comes from the real planner, on the simulator's model
 * of the scenario that calls for it.
 */
import { runData, runMessage } from '../../../src/chat/views/run.ts';
import { buildRunActions } from '../../../src/app/run/run-actions.ts';
import { err, ok } from '../../../src/domain/common/result.ts';
import type { RunType } from '../../../src/domain/common/operation-names.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { listUnrevertedChanges } from '../../../src/domain/run/unreverted-changes.ts';
import { formatStageTitle } from '../../../src/messages/plans/stages.ts';
import { getPackaging } from '../../../src/domain/observation/packaging.ts';
import { findScenario } from '../../../src/simulator/scenarios.ts';
import { hasSsh } from '../explorer/hosts.ts';
import { probeModel } from '../../simulator/model-probe.ts';
import { readMaintenanceFacts, readRaftLog, readRemovalFacts } from '../../simulator/model-readers.ts';
import { simulate } from '../../simulator/simulation.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { createStagingPorts } from '../../simulator/model-staging.ts';
import { callMember } from '../../simulator/model-steps.ts';
import { createManualTimers } from '../../engine/model/gates.ts';
import { bootCluster, type Scenario } from '../../../src/simulator/scenario-actions.ts';
import { hasData, pickSample, type CardSample } from './card-sample.ts';
import { createStage, type ChatPlatform, type Stage } from './stage.ts';

const GROUP = 'Procedures';

/** A scenario and the request. An upgrade has its own samples, because it needs a staged snap. */
export const REQUESTS: Readonly<Record<Exclude<RunType, 'upgrade'>, readonly [scenario: string, line: string]>> = {
  'sql-live': ['stale-while-serving', 'recover prod'],
  'patch-in-place': ['downgraded-all', 'recover prod'],
  'stop-patch-start': ['stopped-all', 'recover prod'],
  'align-revision': ['downgraded-one', 'recover prod'],
  'planned-downgrade': ['upgraded', 'recover prod --strategy planned-downgrade --to 5.21.2'],
  rollback: ['downgraded-all', 'recover prod --strategy rollback --of RUN'],
  'unblock-dead-row': ['dead-row', 'recover prod --strategy unblock-dead-row'],
  restart: ['member-stopped', 'restart prod m3'],
  hold: ['auto-refresh-not-held', 'hold prod'],
  unhold: ['healthy', 'unhold prod'],
  evacuate: ['healthy', 'evacuate prod m2 --move-instances'],
  restore: ['evacuated', 'restore prod m3 --move-instances'],
  reboot: ['healthy', 'reboot prod'],
  'update-hosts': ['updates-pending', 'update-hosts prod --security'],
  resync: ['database-damaged', 'resync prod m2'],
  'renew-certificate': ['certificate-expiring', 'renew-certificate prod'],
  remove: ['member-dead', 'remove prod m3'],
  'recover-quorum': ['majority-dead', 'recover-quorum prod m2 m3'],
};

export async function buildProcedureSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const samples: CardSample[] = [];
  for (const [name, [scenario, line]] of Object.entries(REQUESTS)) {
    const stage = openScenario(platform, scenario);
    const earlier = line.includes('RUN') ? await leaveAbortedRun(stage) : '';
    const messages = await stage.say('ada', line.replace('RUN', earlier));
    const meta = { id: `procedure-${name}-plan`, group: GROUP, title: `${name}: plan`, views: ['planMessage'] };
    samples.push(pickSample(meta, messages, hasData('plan')));
    const run = await stage.newestRun();
    if (run.strategy === 'remove' || run.strategy === 'recover-quorum') {
      const incident = { id: `procedure-${name}-incident`, title: `${name}: incident`, views: ['incidentMessage'] };
      samples.push({ ...meta, ...incident, place: 'channel', rendered: await stage.incidentCard() });
    }
    samples.push(...buildOutcomeSamples(run));
  }
  return samples;
}

export function openScenario(platform: ChatPlatform, name: string, elapsedS = 60): Stage {
  return openStage(platform, findScenario(name), elapsedS);
}

export function openStage(platform: ChatPlatform, scenario: Scenario, elapsedS = 60): Stage {
  const simulation = simulate({ from: scenario.from ?? 'higher', size: scenario.size });
  bootCluster(simulation);
  scenario.play(simulation);
  simulation.advanceSeconds(elapsedS);
  const { world } = simulation;
  const readEach = (names: readonly string[], read: (member) => object, failure: object) =>
    Promise.resolve(
      names.map((member) => ({
        member,
        ...(hasSsh(simulation.member(member)) ? read(simulation.member(member)) : failure),
      })),
    );
  const exec = ({ member }, request) =>
    callMember(world, simulation.member(member.name), request, async (condition) => condition());
  return createStage({
    platform,
    realReleases: true,
    members: simulation.names,
    observation: probeModel(simulation, aCluster({ members: simulation.names }), hasSsh),
    staging: { stager: createStagingPorts(() => simulation, { exec }, createManualTimers()).stager },
    raftLogs: {
      read: (_cluster, names) =>
        readEach(names, (one) => ({ log: readRaftLog(world, one) }), { log: { kind: 'unknown', text: 'timed out' } }),
    },
    maintenance: {
      read: (_cluster, names, request) =>
        request?.name === 'remove'
          ? readEach(names, (one) => ({ removal: readRemovalFacts(world, one, request.members[0]) }), {
              removal: err('timed out'),
            })
          : readEach(names, (one) => ({ facts: ok(readMaintenanceFacts(world, one)) }), { facts: err('timed out') }),
    },
  });
}

async function leaveAbortedRun(stage: Stage): Promise<string> {
  await stage.say('ada', 'recover prod');
  await stage.say('ada', 'abort');
  return (await stage.newestRun()).id;
}

/** Builds the card of a run whose middle stage has lost its connection, and that of the same run after its success. */
export function buildOutcomeSamples(planned: Run): readonly CardSample[] {
  const at = planned.createdAt;
  const approvals = [{ by: 'slack:U2', describedAs: 'Ben', at, decision: 'approve', reason: null }] as const;
  const stage = planned.plan.stages[Math.floor(planned.plan.stages.length / 2)];
  const [{ id, member }] = stage.steps;
  const current = planned.steps.findIndex((step) => step.id === id && step.member === member);
  const note = { code: 'connection-lost' } as const;
  const done = planned.steps.map((step) => ({ ...step, state: 'done', attempts: 1 }) as const);
  const paused: Run = {
    ...planned,
    state: 'paused',
    approvals,
    startedAt: at,
    steps: [
      ...done.slice(0, current),
      { ...done[current], state: 'unknown', note },
      ...planned.steps.slice(current + 1),
    ],
  };
  const title = formatStageTitle(planned.plan, stage, getPackaging(planned.plan));
  const explanation = [
    { code: 'step-open', id, member, title, state: 'unknown', note } as const,
    ...listUnrevertedChanges(paused, { isEnding: false }),
  ];
  const runs: readonly Run[] = [
    { ...paused, explanation },
    { ...paused, state: 'succeeded', steps: done, endedAt: at + 20_000 },
  ];
  return runs.map((run) => ({
    id: `procedure-${run.strategy}-${run.state}`,
    group: GROUP,
    title: `${run.strategy}: ${run.state}`,
    views: ['runMessage'],
    place: 'channel',
    rendered: {
      message: runMessage({ run, now: at + 20_000, actions: buildRunActions('key', run) }),
      data: runData(run),
    },
  }));
}
