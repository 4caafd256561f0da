/** Card samples for the read-only commands: status, explain, check, doctor and help. */
import { progressMessage, redactionMessage } from '../../../src/chat/views/answers.ts';
import { probeFinishedMessage, probingMessage } from '../../../src/chat/views/status.ts';
import { disconnectedMessage } from '../../../src/chat/views/disconnected.ts';
import type { ClusterObservation, LogFact } from '../../../src/domain/observation/observation.ts';
import {
  logLine,
  NOW,
  buildObservation,
  threeMemberSpecs,
  UNREACHABLE,
} from '../../support/observation/observation.ts';
import type { MemberSpec } from '../../support/observation/observation-spec.ts';
import { downgradedAll, downgradedOne } from '../../support/decisions/planning.ts';
import { withProgram } from '../../support/observation/program.ts';
import { hasData, pickSample, toSample, type CardSample } from './card-sample.ts';
import { createStage, type ChatPlatform, type StageOptions } from './stage.ts';

const GROUP = 'Status';
const SIXTEEN = Array.from({ length: 16 }, (_, at) => `lxd${String(at + 1).padStart(2, '0')}`);

export async function buildStatusSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  return [
    await status(platform, 'status-in-step', 'Status: healthy', healthy()),
    ...(await skewSamples(platform)),
    await status(platform, 'status-skewed-16', 'Status: version skew, 16 members', skewedSixteen(), {
      members: SIXTEEN,
    }),
    await status(platform, 'status-one-lower', 'Status: one member was downgraded', downgradedOne()),
    await status(platform, 'status-unreachable', 'Status: a member is unreachable', unreachable()),
    await status(platform, 'status-partial', 'Status: incomplete probe of a member', partial()),
    ...progressSamples(),
    ...(await watchSamples(platform)),
    await overviewSample(platform),
    ...(await historySamples(platform)),
    await truncatedSample(platform),
    await checkSample(platform, 'check-safe', 'Check: safe', healthy(), 'check prod --to 5.21.3'),
    await checkSample(platform, 'check-unsafe', 'Check: unsafe', healthy(), 'check prod --to 5.21.1'),
    ...(await accessSamples(platform)),
    ...(await doctor(platform, 'doctor', 'Doctor: failed checks')),
    ...(await doctor(platform, 'doctor-well', 'Doctor: all checks pass')),
    ...(await help(platform)),
  ];
}

function healthy(): ClusterObservation {
  const runs = (name: string) => ({ facts: { instances: { running: [{ pid: 7, name }] } } });
  const running = { m1: runs('web1'), m2: runs('web2'), m3: runs('web3') };
  return buildObservation({ members: threeMemberSpecs({ build: '5.21.2', kept: ['5.21.3'] }, running) });
}

function skewedSixteen(): ClusterObservation {
  const members = SIXTEEN.map((name, at): MemberSpec => {
    if (at === 11) return { name, reach: UNREACHABLE };
    return at < 10
      ? { name, build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' }
      : { name, build: '5.21.3', daemon: 'waiting' };
  });
  return buildObservation({ members, rows: 402 });
}

function unreachable(): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m3: { reach: UNREACHABLE } }) });
}

function partial(): ClusterObservation {
  const failedParts = [
    { part: 'binary', reason: 'timed-out', text: 'readelf: no answer within 5 s' },
    { part: 'processes', reason: 'command-missing', text: 'pgrep: not found' },
  ] as const;
  const facts = { binaries: [], nodes: null, instances: null, failedParts };
  return buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m2: { facts } }) });
}

async function status(
  platform: ChatPlatform,
  id: string,
  title: string,
  observation: ClusterObservation,
  more: Partial<StageOptions> = {},
): Promise<CardSample> {
  const messages = await createStage({ platform, observation, ...more }).say('ada', 'status prod');
  return pickSample({ id, group: GROUP, title, views: ['statusMessage'] }, messages, hasData('status'));
}

async function accessSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const all = healthy();
  const missing = { kind: 'program-missing', text: 'lockstep-member: not found' } as const;
  const noProgram = buildObservation({ members: threeMemberSpecs({ reach: missing }) });
  const notRoot = withProgram(all, { uid: 1000, groups: null });
  const oneMember = { ...all, members: all.members.slice(0, 1) };
  const refused = async (id: string, title: string, access: 'read-only' | 'restricted'): Promise<CardSample> => {
    const observation = withProgram(downgradedAll(), { groups: [] });
    const messages = await createStage({ platform, observation, access }).say('ada', 'recover prod');
    return pickSample({ id, group: GROUP, title, views: ['refusalMessage'] }, messages, hasData('refusal'));
  };
  return [
    await status(platform, 'status-not-root', 'The probe is not root', notRoot),
    await status(platform, 'status-no-program', 'lockstep-member is not installed', noProgram),
    await status(platform, 'status-outdated', 'lockstep-member is outdated', withProgram(all, { isCurrent: false })),
    await status(platform, 'status-unconfigured', 'Members are missing from the configuration', oneMember),
    await refused('refusal-read-only', 'Recovery of a read-only cluster', 'read-only'),
    await refused('refusal-group', 'A step group is not allowed', 'restricted'),
  ];
}

async function skewSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const messages = await createStage({ platform, observation: downgradedAll() }).say('ada', 'status prod');
  return [
    pickSample(
      { id: 'status-skewed-3', group: GROUP, title: 'Status: version skew, 3 members', views: ['statusMessage'] },
      messages,
      hasData('status'),
    ),
    pickSample(
      { id: 'explanation', group: GROUP, title: 'Explanation in the thread', views: ['explanationMessage'] },
      messages,
      hasData('explanation'),
    ),
  ];
}

function progressSamples(): readonly CardSample[] {
  const members = [
    { name: 'm1', answered: true },
    { name: 'm2', answered: null },
    { name: 'm3', answered: null },
  ];
  const base = { group: GROUP, place: 'channel' } as const;
  return [
    toSample(
      { ...base, id: 'asking', title: 'Probe in progress', views: ['probingMessage'] },
      probingMessage('prod', members),
    ),
    toSample(
      { ...base, id: 'asked', title: 'Result posted in another message', views: ['probeFinishedMessage'] },
      probeFinishedMessage('prod'),
    ),
    toSample(
      { ...base, id: 'progress', title: 'Progress of a long command', views: ['progressMessage'] },
      progressMessage('Checking prod and staging…'),
    ),
    toSample(
      { ...base, id: 'redacted', title: 'A note without its secret', views: ['redactionMessage'] },
      redactionMessage('The join token is [redacted]'),
    ),
    toSample(
      { ...base, id: 'absent', title: 'The other chat platform is unavailable', views: ['disconnectedMessage'] },
      disconnectedMessage('discord', 'the bot token was rejected'),
    ),
  ];
}

async function watchSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform, observation: healthy() });
  await stage.say('ada', 'status prod');
  const base = { id: 'watch', group: GROUP, title: 'Monitored clusters', views: ['watchMessage'] };
  return [pickSample(base, await stage.say('ada', 'watch list'), hasData('watch'))];
}

async function overviewSample(platform: ChatPlatform): Promise<CardSample> {
  const stage = createStage({ platform, observation: healthy(), others: { ci: healthy(), staging: downgradedAll() } });
  const base = { id: 'status-overview', group: GROUP, title: 'Several clusters', views: ['overviewMessage'] };
  return pickSample(base, await stage.say('ada', 'status'), ({ rendered }) => rendered.interim !== true);
}

async function historySamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform, observation: downgradedAll() });
  await stage.say('ada', 'incident open prod Customers cannot start containers');
  stage.time.advance(90_000);
  const messages = await stage.say('ada', 'status prod --since 2h');
  const base = {
    id: 'status-since',
    group: GROUP,
    title: 'Status with recent events',
    views: ['statusMessage'],
  };
  const past = { id: 'past', group: GROUP, title: 'Recent events in the thread', views: ['historyMessage'] };
  return [
    pickSample(base, messages, hasData('status')),
    pickSample(past, messages, ({ rendered }) => rendered.message.summary.includes('the last 2 h')),
  ];
}

/**
 * One member runs a much newer release, so the explanation has more extension names and log lines than fit in a
 * message.
 */
async function truncatedSample(platform: ChatPlatform): Promise<CardSample> {
  const log = Array.from({ length: 30 }, (_, at): LogFact => {
    const err = 'failed to ensure schema: this node is behind, please upgrade '.repeat(4);
    return logLine(
      'behind_fatal',
      'fatal',
      `level=error msg="Failed to start the daemon" err="${err}${at}"`,
      at * 5_000,
    );
  });
  const looping = { build: '5.0.2', daemon: 'crash-looping', facts: { log } } as const;
  const observation = buildObservation({
    members: threeMemberSpecs(looping, { m1: { build: '6.6', daemon: 'waiting' } }),
    rows: 448,
  });
  const messages = await createStage({ platform, observation }).say('ada', 'explain prod');
  const base = { id: 'cut', group: 'Edge cases', title: 'A truncated card', views: ['explanationMessage'] };
  return pickSample(base, messages, hasData('explanation'));
}

async function checkSample(
  platform: ChatPlatform,
  id: string,
  title: string,
  observation: ClusterObservation,
  line: string,
): Promise<CardSample> {
  const messages = await createStage({ platform, observation }).say('ada', line);
  return pickSample({ id, group: GROUP, title, views: ['checkMessage'] }, messages, hasData('check'));
}

async function doctor(
  platform: ChatPlatform,
  id: 'doctor' | 'doctor-well',
  title: string,
): Promise<readonly CardSample[]> {
  const target = 'lockstep';
  const checks = ['configuration', 'data-directory', 'disk', 'database'].map(
    (check) => ({ id: check, target, state: 'ok', next: null }) as const,
  );
  const refused = { kind: 'host-key-refused', reason: 'changed', text: 'another key' } as const;
  const overrides =
    id === 'doctor'
      ? { m2: { reach: refused }, m3: { facts: { clockOffsetMs: 9_400 } } }
      : ({} as Record<string, Omit<MemberSpec, 'name'>>);
  const observation = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, overrides) });
  const messages = await createStage({ platform, observation, checks, channel: 'C1' }).say('ada', 'doctor');
  const card = pickSample({ id, group: GROUP, title, views: ['doctorMessage'] }, messages);
  const [, detail] = messages;
  if (detail === undefined) return [card];
  const base = {
    id: `${id}-detail`,
    group: GROUP,
    title: 'All checks in the thread',
    views: ['doctorDetailMessage'],
  };
  return [card, pickSample(base, [detail])];
}

async function help(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform, observation: healthy() });
  const base = { group: GROUP, title: 'Help' };
  return [
    pickSample({ ...base, id: 'help', views: ['helpMessage'] }, await stage.say('ada', 'help')),
    pickSample(
      { ...base, id: 'help-recover', title: 'Help for one command', views: ['commandHelpMessage'] },
      await stage.say('ada', 'help recover'),
    ),
    pickSample(
      { ...base, id: 'whoami', title: 'Your roles', views: ['identityMessage'] },
      await stage.say('ada', 'whoami'),
    ),
    pickSample(
      { ...base, id: 'version', title: 'Version', views: ['versionMessage'] },
      await stage.say('ada', 'version'),
    ),
  ];
}

/** The current time in all samples. */
export const SAMPLE_TIME = NOW;
