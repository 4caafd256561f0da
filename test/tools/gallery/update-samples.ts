/** Card samples for host updates and site checks. The runs are played on the simulator's model. */
import { buildRunActions } from '../../../src/app/run/run-actions.ts';
import { runData, runMessage } from '../../../src/chat/views/run.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { getPackages, offerPackages } from '../../../src/simulator/model/packages.ts';
import type { Scenario } from '../../../src/simulator/scenario-actions.ts';
import { findScenario } from '../../../src/simulator/scenarios.ts';
import { UPDATES } from '../../../src/simulator/update-scenarios.ts';
import { openTeam } from '../../simulator/fleet-team.ts';
import { installSiteCheck } from '../../simulator/model-site-checks.ts';
import { type CardSample, hasData, pickSample } from './card-sample.ts';
import { openStage } from './procedure-samples.ts';
import type { ChatPlatform } from './stage.ts';

const GROUP = 'Updating hosts';
const REQUEST = 'update-hosts prod';
const MAX_PACKAGES = 2000;
const MIN_PACKAGES = 50;
const POLL_S = 10;

const PENDING = findScenario('updates-pending');

const WITH_SITE_CHECKS: Scenario = {
  ...PENDING,
  play(actions) {
    PENDING.play(actions);
    const failure = { exitCode: 1, output: 'Switchover failed: db2 is still the primary' };
    for (const member of actions.world.state.members) {
      installSiteCheck(actions.world, member, 'before-stop', failure);
      installSiteCheck(actions.world, member, 'after-start');
    }
  },
};

/** Every host has another list, and m1 the longest that a run takes. All lists overflow a card. */
const LARGEST: Scenario = {
  ...PENDING,
  size: 16,
  play({ world }) {
    for (const [index, member] of world.state.members.entries()) {
      const offers = Array.from({ length: index === 0 ? MAX_PACKAGES : MIN_PACKAGES + index }, (_, number) => ({
        name: `libgstreamer-plugins-extra${number}-1.0-0`,
        version: '1.24.2-1ubuntu0.3+esm2',
        isSecurity: number % 3 === 0,
        ...(number < 10 && { changedFile: `etc/gstreamer-1.0/plugins/extra${number}.conf` }),
      }));
      for (const { name } of offers) getPackages(member).installed[name] = { version: '1.24.2-1ubuntu0.1' };
      offerPackages(member, [...offers, ...UPDATES.leftOut]);
    }
  },
};

const RUNS: readonly (readonly [id: string, title: string, Scenario])[] = [
  ['updates', 'Result for each host', PENDING],
  ['updates-dkms', 'A DKMS build fails', findScenario('update-fails')],
  ['updates-boot', '/boot is full', findScenario('update-fills-boot')],
  ['updates-lock', "dpkg's lock is held", findScenario('update-locked')],
  ['updates-initrd', 'The new kernel has no initrd', findScenario('update-lacks-initrd')],
  ['updates-site-check', 'A site check fails', WITH_SITE_CHECKS],
  ['updates-largest', 'Result of 16 hosts', LARGEST],
];

/** Returns the run once it has ended or paused. */
async function playRun({ size, play }: Scenario): Promise<Run> {
  const team = await openTeam({ name: 'prod', size, isMonitored: false });
  const readRun = async (): Promise<Run> => team.store.listRuns({})[0];
  try {
    play(team.sites.prod);
    await team.type('Ada', REQUEST);
    await team.type('Ben', `approve --confirm-stop ${(await readRun()).plan.instancesStopped} &`);
    while (['approved', 'running'].includes((await readRun()).state)) await team.wait(POLL_S);
    return await readRun();
  } finally {
    await team.close();
  }
}

async function buildRunSamples(): Promise<readonly CardSample[]> {
  const samples: CardSample[] = [];
  for (const [id, title, scenario] of RUNS) {
    const run = await playRun(scenario);
    const message = runMessage({ run, now: run.endedAt ?? run.startedAt, actions: buildRunActions('key', run) });
    const meta = { id: `${id}-${run.state}`, group: GROUP, title, views: ['runMessage'], place: 'channel' } as const;
    samples.push({ ...meta, rendered: { message, data: runData(run) } });
  }
  return samples;
}

async function buildPlanSamples(platform: ChatPlatform, id: string, scenario: Scenario, title: string) {
  const stage = openStage(platform, scenario);
  const messages = await stage.say('ada', REQUEST);
  const detail = await stage.say('ben', `runs ${(await stage.newestRun()).id}`, 'thread-of-the-run');
  const describe = (name: string, view: string) => ({
    id: `${id}-${name}`,
    group: GROUP,
    title: `${title}: ${name}`,
    views: [view],
  });
  return [
    pickSample(describe('staging', 'stagingMessage'), messages),
    pickSample(describe('staged', 'stagedUpdatesMessage'), messages, ({ rendered }) =>
      rendered.message.summary.includes('were downloaded'),
    ),
    pickSample(describe('plan', 'planMessage'), messages, hasData('plan')),
    pickSample(describe('detail', 'planDetailMessage'), detail),
  ];
}

/** A run's card is the same on both platforms. */
let runSamples: Promise<readonly CardSample[]> | undefined;

export async function buildUpdateSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  runSamples ??= buildRunSamples();
  return [
    ...(await buildPlanSamples(platform, 'updates', WITH_SITE_CHECKS, 'With site checks')),
    ...(await buildPlanSamples(platform, 'updates-largest', LARGEST, '16 hosts with up to 2,000 packages')),
    ...(await runSamples),
  ];
}
