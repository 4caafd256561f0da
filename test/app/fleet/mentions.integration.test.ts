/** Outages that overlap each other or a paused run. `calls.sampled.test.ts` draws such stories. */
import { expect, test } from 'vitest';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { repairHost } from '../../tools/explorer/hosts.ts';
import { createMentionJudge } from './mention-judge.ts';
import { ON_CALL, saying, startTeam } from './team.ts';

async function startJudged() {
  const team = await startTeam('prod');
  const [site, judge] = [team.sites.prod, createMentionJudge(team)];
  /** Each step is a member and its fault or its repair, and is followed by four probes. */
  async function play(...steps: readonly string[]): Promise<void> {
    for (const step of steps) {
      const [member, fault] = step.split(': ');
      if (fault === 'repair') repairHost(site, site.member(member));
      else judge.inject(site.member(member), fault);
      await judge.watch(4, step);
    }
  }
  const listMentions = () =>
    team.messages.filter(
      ({ mentions, first }) => mentions.includes(ON_CALL) && !first.includes('not been acknowledged'),
    );
  return { team, judge, play, listMentions };
}

test.for(['crash', 'hang'])(
  'with one member out for repair, each lost quorum after a %s mentions people',
  async (fault) => {
    const { team, play, listMentions } = await startJudged();
    await play('m3: crash', `m2: ${fault}`, 'm2: repair');
    team.skip(DAY_MS);
    await play(`m2: ${fault}`);
    expect(listMentions()).toHaveLength(3);
  },
);

test('the return of one of two dead hosts mentions nobody', async () => {
  const { play, listMentions } = await startJudged();
  await play('m3: crash', 'm2: power loss', 'm1: power loss', 'm2: repair');
  expect(listMentions()).toHaveLength(3);
});

test('a pause mentions people once, and so do its reminder and each outage behind it', async () => {
  const { team, judge, play, listMentions } = await startJudged();
  for (const instance of team.sites.prod.member('m2').instances) instance.failedMoves = 1;
  await team.type('Ada', 'evacuate prod m2 --move-instances');
  await team.type('Ben', 'approve --confirm-stop 2');
  await judge.watch(2);
  expect(team.store.findActiveRun('prod')).toMatchObject({ state: 'paused' });
  expect(listMentions()).toMatchObject([saying(/paused/)]);
  await play('m3: crash', 'm3: repair');
  await team.type('Ada', 'incident resolve prod');
  await judge.watch(8);
  await play('m3: crash');
  expect(listMentions()).toHaveLength(4);
  expect(listMentions()).toContainEqual(expect.objectContaining(saying(/has been paused/)));
});
