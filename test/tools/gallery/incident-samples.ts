/** Card samples for each incident state, the home tab, and hostile input. */
import { LOG_BOMB } from './hostile.ts';
import { logLine, buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { downgradedAll } from '../../support/decisions/planning.ts';
import { hasData, pickSample, toSample, type CardSample } from './card-sample.ts';
import { createStage, type ChatPlatform, type SentMessage, type Stage } from './stage.ts';

const GROUP = 'Incidents';

export async function buildIncidentSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  return [
    ...(await lifecycleSamples(platform)),
    ...(await reportSamples(platform)),
    ...(await recoverySamples(platform)),
    ...(await homeSamples(platform)),
    ...(await hostileSamples(platform)),
  ];
}

const isCard = ({ rendered }: SentMessage): boolean =>
  rendered.data === null && rendered.message.blocks[0]?.kind === 'heading';

async function lifecycleSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform, observation: downgradedAll() });
  const views = ['incidentMessage'];
  const opened = await stage.say('ada', 'incident open prod Customers cannot start containers');
  stage.time.advance(65_000);
  const acked = await stage.say('ben', 'incident ack');
  stage.time.advance(720_000);
  const mitigated = await stage.say('ben', 'incident mitigate');
  stage.time.advance(1_300_000);
  const resolved = await stage.say(
    'ben',
    'incident resolve "All members had been downgraded. We corrected the recorded API extension count."',
  );
  return [
    pickSample({ id: 'incident-open', group: GROUP, title: 'Open', views }, opened, isCard),
    pickSample({ id: 'incident-acked', group: GROUP, title: 'Acknowledged', views }, acked, isCard),
    pickSample(
      {
        id: 'incident-answer',
        group: GROUP,
        title: 'Reply to the user who changed the incident',
        views: ['incidentAnswer'],
      },
      acked,
      (one) => !isCard(one) && one.address.user !== null,
    ),
    pickSample({ id: 'incident-mitigated', group: GROUP, title: 'Mitigated by a user', views }, mitigated, isCard),
    pickSample({ id: 'incident-resolved', group: GROUP, title: 'Resolved', views }, resolved, isCard),
    pickSample(
      { id: 'incidents', group: GROUP, title: 'Incident list', views: ['incidentsMessage'] },
      await listIncidents(stage),
      hasData('incidents'),
    ),
  ];
}

async function reportSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform, observation: downgradedAll() });
  await stage.say('ada', 'incident open prod Customers cannot start containers');
  await stage.say('ada', 'incident resolve "We corrected the recorded API extension count."');
  const shown = await stage.say('ada', 'incident report');
  const line = 'incident report --cause "The LTS channel was rolled back." --follow-up "Hold refreshes (@Ben)"';
  const saved = await stage.say('ada', line);
  const refused = await stage.say(
    'ada',
    `incident report --title "${'Customers cannot start containers. '.repeat(6)}"`,
  );
  const sample = (id: string, title: string, view: string) => ({ id, group: GROUP, title, views: [view] });
  return [
    pickSample(sample('report-text', "A report's text", 'reportTextMessage'), shown, hasData('incident')),
    pickSample(sample('report-saved', 'Reply to a save', 'reportSavedMessage'), saved, hasData('incident')),
    pickSample(
      sample('report-posted', 'The saved report in the thread', 'eventMessage'),
      saved,
      ({ rendered }) => rendered.files !== undefined,
    ),
    pickSample(
      sample('report-unsaved', 'Text that was not saved', 'unsavedTextMessage'),
      refused,
      ({ rendered }) => rendered.data === null,
    ),
  ];
}

/** Samples of the incident card during a recovery: requested, in progress and paused. */
async function recoverySamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform });
  const base = { group: GROUP, views: ['incidentMessage'], place: 'channel' } as const;
  const requested = await stage.say('ada', 'recover prod --reason "rolled back after the upgrade"');
  stage.time.advance(185_000);
  await stage.say('ben', 'approve');
  const samples: CardSample[] = [];
  stage.fake.onExec = async (sent) => {
    if (sent !== 'await-patch-consumed@m1' || samples.length > 0) return;
    const rendered = await stage.incidentCard();
    samples.push({ ...base, id: 'incident-recovering', title: 'Recovery in progress', rendered });
  };
  stage.fake.injectFault('await-patch-consumed', 'm1', { kind: 'waiting', reason: 'still-there' });
  await stage.work();
  const paused = {
    ...base,
    id: 'incident-paused',
    title: 'Recovery paused',
    rendered: await stage.incidentCard(),
  };
  return [
    pickSample({ ...base, id: 'incident-asked', title: 'Recovery needs approval' }, requested, isCard),
    ...samples,
    paused,
  ];
}

async function listIncidents(stage: Stage): Promise<readonly SentMessage[]> {
  stage.time.advance(86_400_000);
  await stage.say('ada', 'incident open prod Slow API responses after the switch replacement --severity minor');
  return stage.say('ada', 'incident list');
}

async function homeSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const stage = createStage({ platform, observation: downgradedAll() });
  await stage.say('ada', 'status prod');
  await stage.say('ada', 'recover prod --reason "rolled back after the upgrade"');
  stage.time.advance(240_000);
  const healthy = createStage({
    platform,
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
  });
  await healthy.say('ada', 'status prod');
  const base = { group: 'Home tab', views: ['homeMessage'], place: 'home' } as const;
  return [
    toSample({ ...base, id: 'home', title: 'Approval pending' }, await stage.home('ben')),
    toSample({ ...base, id: 'home-calm', title: 'All clusters healthy' }, await healthy.home('ben')),
  ];
}

async function hostileSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const log = LOG_BOMB.map((text, at) => logLine('behind_fatal', 'fatal', text, at * 1_000));
  const members = threeMemberSpecs(
    { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
    { m1: { facts: { log } } },
  );
  const stage = createStage({ platform, observation: buildObservation({ members, rows: 402 }) });
  const group = 'Edge cases';
  const explained = await stage.say('ada', 'explain prod');
  const opened = await stage.say('ada', `incident open prod ${LOG_BOMB[1] ?? ''}`);
  const note = { text: LOG_BOMB.join('\n'), author: '*Mallory* <!here> @everyone', permalink: null };
  const noted = await stage.note('ada', { ...note, writtenAt: stage.time.clock.nowMs() - 30_000 });
  return [
    pickSample(
      { id: 'hostile', group, title: 'Hostile lines in a log', views: ['explanationMessage'] },
      explained,
      hasData('explanation'),
    ),
    pickSample({ id: 'hostile-title', group, title: 'A hostile title', views: ['incidentMessage'] }, opened, isCard),
    pickSample(
      { id: 'noted', group, title: 'Message added to the timeline', views: [] },
      noted,
      ({ address }) => address.user !== null,
    ),
    pickSample(
      { id: 'hostile-timeline', group, title: 'Hostile text in a timeline', views: ['timelineMessage'] },
      await stage.say('ada', 'timeline prod'),
    ),
  ];
}
