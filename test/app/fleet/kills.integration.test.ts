/** The service is killed after each commit of a story, and people and the timeline get what they get without the kill. */
import { expect, test } from 'vitest';
import { openTeam } from '../../simulator/fleet-team.ts';
import { NEVER } from '../../support/engine/killable-port.ts';
import { interceptWrites, withTransaction } from '../../support/sqlite/intercept-writes.ts';
import { aPerson } from '../../support/observation/cluster.ts';
import { injectFault, repairHost } from '../../tools/explorer/hosts.ts';

interface Story {
  /** Leads up to the part in which the service is killed. */
  readonly prepare?: (team) => Promise<unknown>;
  readonly play: (team) => Promise<unknown>;
  /** The kinds of timeline entry whose commits begin and end that part, if it is not all of `play`. */
  readonly from?: string;
  readonly before?: string;
}

function crash(team, name: string): Promise<unknown> {
  injectFault(team.sites.prod, team.sites.prod.member(name), 'crash');
  return team.watch(4);
}

function repair(team, name: string): Promise<unknown> {
  repairHost(team.sites.prod, team.sites.prod.member(name));
  // A restart probes at once, and must not see a stage of the start that the undisturbed probes miss.
  team.skip(60_000);
  return team.watch(6);
}

/** A killed process never answers, so this does not wait for the reply. */
function approve(team, options: string, minutes = 8): Promise<unknown> {
  void team.process.handle({
    deliveryId: 'approval',
    person: { ...aPerson('slack:U2'), displayName: 'Ben' },
    address: { platform: 'slack', channel: 'C1', user: null, thread: null },
    body: { kind: 'line', text: `approve ${options}` },
    detached: new AbortController().signal,
  });
  return team.watch(minutes);
}

const requestRestart = (team) => team.type('Ada', 'restart prod m2');

const STORIES: Readonly<Record<string, Story>> = {
  'a member crashes': { play: (team) => crash(team, 'm3') },
  'a second one crashes after the acknowledgment': {
    prepare: (team) => crash(team, 'm3').then(() => team.type('Ada', 'incident ack')),
    play: (team) => crash(team, 'm2'),
  },
  'the member returns': { prepare: (team) => crash(team, 'm3'), play: (team) => repair(team, 'm3') },
  'it crashes again after the all-clear': {
    prepare: (team) => crash(team, 'm3').then(() => repair(team, 'm3')),
    play: (team) => crash(team, 'm3'),
  },
  'a run is approved': {
    prepare: requestRestart,
    play: (team) => approve(team, ''),
    from: 'approval-given',
    before: 'run-started',
  },
  'a run pauses': {
    prepare(team) {
      team.sites.prod.member('m2').faults.failsToBoot = true;
      return team.type('Ada', 'reboot prod m2');
    },
    play: (team) => approve(team, '--confirm-stop 2', 25),
    from: 'run-paused',
  },
  'a run ends': { prepare: requestRestart, play: (team) => approve(team, ''), from: 'run-ended' },
};

/** Returns the number of commits so far. The process is replaced after commit number `killAfter`. */
function countCommits(team, { from, before }: Story, killAfter: number): () => number {
  let [commits, writes] = [0, 0];
  const has = (kind: string): boolean => team.store.countTimeline({ kind }) > 0;
  const { transaction } = interceptWrites({ ...team.store }, (name, _args, write) => {
    const result = write();
    if (name !== 'expireRuns') writes += 1;
    return result;
  });
  const killing = withTransaction(team.store, (work) => {
    const writesBefore = writes;
    const committed = transaction(work);
    const isInPart = (from === undefined || has(from)) && (before === undefined || !has(before));
    if (writes === writesBefore || !isInPart || (commits += 1) !== killAfter) return committed;
    team.process.life.isOver = true;
    queueMicrotask(() => team.restart());
    return NEVER;
  });
  Object.assign(team.store, killing);
  return () => commits;
}

/** A restart shifts the probes, and with them the times and the IDs. */
const withoutNumbers = (text: string): string => text.replaceAll(/(?<!m)\d+(?: min \d+ s| min| s)?/g, 'N');

/** A post that was sent but not yet recorded is sent again, with the same ID. */
const firstOfEach = (posts) => posts.filter(({ id }, index) => posts.findIndex((one) => one.id === id) === index);

async function play(story: Story, killAfter: number) {
  const team = await openTeam('prod');
  try {
    await story.prepare?.(team);
    const getCommits = countCommits(team, story, killAfter);
    await story.play(team);
    const posted = firstOfEach(team.messages.filter(({ user }) => user === null));
    const outcome = {
      channel: posted.map(({ thread, mentions, summary }) => [thread === null, mentions, withoutNumbers(summary)]),
      webhook: firstOfEach(team.events).map(({ event, severity, text }) => [event, severity, withoutNumbers(text)]),
      timeline: team.store.listTimeline({}).map(({ kind, text }) => `${kind}: ${withoutNumbers(text)}`),
    };
    return { outcome, commits: getCommits() };
  } finally {
    await team.close();
  }
}

test.each(Object.entries(STORIES))('a kill after any commit changes nothing when %s', async (_, story) => {
  const undisturbed = await play(story, 0);
  expect(undisturbed.commits).toBeGreaterThan(1);
  for (let commit = 1; commit <= undisturbed.commits; commit += 1) {
    expect((await play(story, commit)).outcome, `commit ${commit}`).toEqual(undisturbed.outcome);
  }
});
