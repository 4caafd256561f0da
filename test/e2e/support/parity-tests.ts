/**
 * Parity: one incident through Slack (Socket Mode and HTTP), Discord and the console, over real SSH to rehearsal clusters. What was
 * said, in which order and how deep, its data, its buttons and the words that people read are the same, but for the differences that
 * stand in one table (parity.ts). Owns what is compared; a test file brings the story.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { JsonOutput } from '../../../src/domain/json-output.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { closeAll, type Cleanup } from './chat-world.ts';
import { lostWords, plainOf, strangeWords, told, type Told } from './parity.ts';
import { consoleSide, discordSide, slackSide, type Side } from './sides.ts';

export interface ParityStory {
  readonly scenario: string;
  /** A cluster of its own for each side, for a story that changes it: the run of one must not be the history of another. */
  readonly ownClusters: boolean;
  readonly play: (side: Side) => Promise<void>;
  /** What the console has to tell, so that four empty stories are no parity. */
  readonly tells: { readonly kinds: readonly JsonOutput['kind'][]; readonly words: string };
}

const SIDES: readonly ((cleanup: Cleanup, config: string) => Promise<Side>)[] = [
  consoleSide,
  (cleanup, config) => slackSide(cleanup, config, 'socket'),
  (cleanup, config) => slackSide(cleanup, config, 'http'),
  discordSide,
];

async function startCluster(scenario: string, cleanup: Cleanup): Promise<string> {
  const folder = makeTemporaryDirectory();
  const rehearsal = await runSimulator({ scenario, dir: folder.path, idleMs: 0 });
  cleanup.push(async () => {
    await rehearsal.close();
    folder.remove();
  });
  return rehearsal.config;
}

/** The sides play one after the other, so that one cluster at a time is at work. */
async function playAll(story: ParityStory, cleanup: Cleanup): Promise<readonly Side[]> {
  const shared = story.ownClusters ? null : await startCluster(story.scenario, cleanup);
  const sides: Side[] = [];
  for (const open of SIDES) {
    const clusters: Cleanup = [];
    const side = await open(cleanup, shared ?? (await startCluster(story.scenario, clusters)));
    await story.play(side);
    sides.push(side);
    await closeAll(clusters);
  }
  return sides;
}

/** A private answer on a chat may go unseen, so a refused decision stands in the thread, too; the console shows it at once. */
function isForChatsAlone({ summary }: Told): boolean {
  return /^Tried to \w+ \S+ and was refused/.test(summary);
}

export function testParity(name: string, story: ParityStory): void {
  const cleanup: Cleanup = [];
  let sides: readonly Side[];
  let stories: readonly { readonly side: Side; readonly story: readonly Told[] }[];

  describe.skipIf(process.platform !== 'linux')(name, () => {
    beforeAll(async () => {
      sides = await playAll(story, cleanup);
      stories = sides.map((side) => ({ side, story: told(side).filter((one) => !isForChatsAlone(one)) }));
    }, 1_200_000);

    afterAll(() => closeAll(cleanup), 60_000);

    test(`the console tells the whole story: ${story.tells.kinds.join(', ')}`, () => {
      const kinds = stories[0]?.story.flatMap(({ data }) => data.map(({ kind }) => kind));
      expect(kinds).toEqual(expect.arrayContaining([...story.tells.kinds]));
      expect(JSON.stringify(stories[0]?.story)).toContain(story.tells.words);
    });

    test('order, depth and privacy are the same', () => {
      const orders = stories.map((each) => each.story.map(({ place, summary }) => `${place}  ${summary}`));
      for (const order of orders) expect(order).toEqual(orders[0]);
    });

    test('the data is the same, but for ids and times', () => {
      for (const each of stories) {
        expect(
          each.story.map(({ data }) => data),
          each.side.name,
        ).toEqual(stories[0]?.story.map(({ data }) => data));
      }
    });

    test('what is said is the same message, and its buttons have the same labels', () => {
      for (const each of stories) {
        expect(
          each.story.map(({ message }) => message),
          each.side.name,
        ).toEqual(stories[0]?.story.map(({ message }) => message));
        for (const { recorded, labels } of each.story) {
          expect(each.side.buttons(recorded), each.side.name).toEqual(labels);
        }
      }
    });

    test('a person reads the same words everywhere', () => {
      for (const each of stories) {
        for (const { recorded } of each.story) {
          const { name: platform } = each.side;
          const read = each.side.visible(recorded);
          const lost = lostWords(platform, recorded, read);
          expect(lost, `${platform} lost, of:\n${plainOf(recorded)}\n\n${read}`).toEqual([]);
          expect(strangeWords(platform, recorded, read), `${platform} added:\n${read}`).toEqual([]);
        }
      }
    });

    test('no payload broke a rule of its platform', () => {
      for (const side of sides) expect(side.violations(), side.name).toEqual([]);
    });
  });
}
