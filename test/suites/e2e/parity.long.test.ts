/**
 * Parity tests: play the same scenario through Slack (Socket Mode and HTTP), Discord and the console, over real SSH to
 * simulated clusters. Message order, threading, data, buttons and visible text must match, except for the differences
 * listed in parity.ts.
 *
 * @covers src/adapters/chat-common src/adapters/console src/adapters/discord src/adapters/slack src/chat
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runSimulator } from '../../../src/simulator/run.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { closeAll, type Cleanup } from '../../support/e2e/chat-world.ts';
import {
  findMissingWords,
  toPlainText,
  findExtraWords,
  normalizeMessages,
  type NormalizedMessage,
} from '../../support/e2e/parity.ts';
import {
  startConsoleDriver,
  startDiscordDriver,
  startSlackDriver,
  type PlatformDriver,
} from '../../support/e2e/platform-drivers.ts';

const DRIVERS: readonly ((cleanup: Cleanup, config: string) => Promise<PlatformDriver>)[] = [
  startConsoleDriver,
  (cleanup, config) => startSlackDriver(cleanup, config, 'socket'),
  (cleanup, config) => startSlackDriver(cleanup, config, 'http'),
  startDiscordDriver,
];

async function startCluster(scenario: string, cleanup: Cleanup): Promise<string> {
  const folder = makeTemporaryDirectory();
  const simulator = await runSimulator({ scenario, dir: folder.path, idleMs: 0 });
  cleanup.push(async () => {
    await simulator.close();
    folder.remove();
  });
  return simulator.config;
}

/** Stops before the approval, so the front ends can share one cluster. The journeys cover whole runs. */
async function playAll(cleanup: Cleanup): Promise<readonly PlatformDriver[]> {
  const config = await startCluster('stopped-all', cleanup);
  const drivers: PlatformDriver[] = [];
  for (const open of DRIVERS) {
    const driver = await open(cleanup, config);
    await driver.type('ada', { command: 'recover', options: { cluster: 'rehearsal' } });
    await driver.click('ada', 'Approve');
    await driver.type('ada', { command: 'timeline', options: {} });
    drivers.push(driver);
  }
  return drivers;
}

/** The events in a thread, and the incident's card, which a console does not edit, are compared only between the chats. */
function differsInConsole({ location, data, summary }: NormalizedMessage): boolean {
  return data.length === 0 && (location === 'thread' || summary.startsWith('rehearsal: '));
}

const cleanup: Cleanup = [];
let drivers: readonly PlatformDriver[];
let transcripts: readonly { readonly side: PlatformDriver; readonly story: readonly NormalizedMessage[] }[];

describe.skipIf(process.platform !== 'linux')('a recovery request on all four front ends', () => {
  beforeAll(async () => {
    drivers = await playAll(cleanup);
    transcripts = drivers.map((driver) => ({
      side: driver,
      story: normalizeMessages(driver).filter((one) => !differsInConsole(one)),
    }));
  }, 1_200_000);

  afterAll(() => closeAll(cleanup), 60_000);

  test('the console shows a plan, a refusal and a timeline', () => {
    const kinds = transcripts[0]?.story.flatMap(({ data }) => data.map(({ kind }) => kind));
    expect(kinds).toEqual(expect.arrayContaining(['plan', 'refusal', 'timeline']));
    expect(JSON.stringify(transcripts[0]?.story)).toContain('own-approval');
  });

  test('message order, threading and visibility match', () => {
    const orders = transcripts.map((transcript) =>
      transcript.story.map(({ location, summary }) => `${location}  ${summary}`),
    );
    for (const order of orders) expect(order).toEqual(orders[0]);
  });

  test('every chat has the same events, in the same places', () => {
    // A private reply is sent directly and an event through the outbox, so the two have no fixed order.
    const [first, ...others] = drivers.slice(1).map((driver) =>
      normalizeMessages(driver)
        .filter(({ location }) => location !== 'private')
        .map(({ location, message }) => [location, message]),
    );
    for (const other of others) expect(other).toEqual(first);
  });

  test('the data matches, except for IDs and timestamps', () => {
    for (const transcript of transcripts) {
      expect(
        transcript.story.map(({ data }) => data),
        transcript.side.name,
      ).toEqual(transcripts[0]?.story.map(({ data }) => data));
    }
  });

  test('the messages and their button labels match', () => {
    for (const transcript of transcripts) {
      expect(
        transcript.story.map(({ message }) => message),
        transcript.side.name,
      ).toEqual(transcripts[0]?.story.map(({ message }) => message));
      for (const { recorded, labels } of transcript.story) {
        expect(transcript.side.buttons(recorded), transcript.side.name).toEqual(labels);
      }
    }
  });

  test('the visible text matches', () => {
    for (const transcript of transcripts) {
      for (const { recorded } of normalizeMessages(transcript.side)) {
        const { name: platform } = transcript.side;
        const visibleText = transcript.side.visible(recorded);
        const missing = findMissingWords(platform, recorded, visibleText);
        expect(missing, `${platform} omitted words from:\n${toPlainText(recorded)}\n\n${visibleText}`).toEqual([]);
        expect(findExtraWords(platform, recorded, visibleText), `${platform} added:\n${visibleText}`).toEqual([]);
      }
    }
  });

  test('no payload violates a rule of its platform', () => {
    for (const driver of drivers) expect(driver.violations(), driver.name).toEqual([]);
  });
});
