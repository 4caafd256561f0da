/** Who gets an answer about a cluster, who sees it, and what is stored of a user's text. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { deriveIncidentToken } from '../../src/app/incident/incident-actions.ts';
import type { Inbound } from '../../src/app/inbound/inbound.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { mayView } from '../../src/domain/policy/policy.ts';
import { aPerson } from '../support/observation/cluster.ts';
import {
  LAB_CHANNEL,
  NOTE,
  openPrivacyWorld,
  OTHER_CHANNEL,
  VAULT_CHANNEL,
  type PrivacyWorld,
  type SentMessage,
} from './privacy-world.ts';

const EXPORT = line('timeline vault --format md');
const NO_CHANNELS = { slack: null, discord: null };

let world: PrivacyWorld;

beforeEach(async () => {
  world = await openPrivacyWorld('slack', 'expired');
});
afterEach(() => world.close());

function line(text: string): Inbound['body'] {
  return { kind: 'line', text };
}

/** Lists the user or else the channel that got each message with this text. */
function listReaders(messages: readonly SentMessage[], text: string): readonly string[] {
  const matching = messages.filter(({ content }) => content.includes(text));
  return [...new Set(matching.map(({ address }) => address.user ?? address.channel))];
}

function withViewers(viewers: readonly string[]): ClusterConfig {
  return { ...world.vault, roles: { ...world.vault.roles, viewers } };
}

describe('without viewers', () => {
  test("a user without a role reads in the cluster's channel and its threads", async () => {
    for (const thread of [null, 'T2'])
      expect(listReaders(await world.send(world.eve, { ...VAULT_CHANNEL, thread }, EXPORT), NOTE)).toEqual(['C-vault']);
  });

  test('a guest reads there only if the cluster allows guests', async () => {
    const guest = { ...world.eve, isGuest: true } as const;
    expect(listReaders(await world.send(guest, VAULT_CHANNEL, EXPORT), NOTE)).toEqual([]);
    const allowing = [{ ...world.vault, guests: true }];
    expect(listReaders(await world.send(guest, VAULT_CHANNEL, EXPORT, allowing), NOTE)).toEqual(['C-vault']);
  });

  test('a user of the console reads under any name', () => {
    expect(mayView(aPerson('console:eve'), world.vault)).toBe(true);
  });

  test('a user with a role gets the reply privately in any other channel', async () => {
    for (const origin of [OTHER_CHANNEL, LAB_CHANNEL])
      expect(listReaders(await world.send(world.ada, origin, EXPORT), NOTE)).toEqual(['ADA']);
  });

  test('a private reply shows progress once, and then the result', async () => {
    const replies = await world.send(world.ada, OTHER_CHANNEL, line('members vault'));
    expect(
      replies
        .filter(({ address }) => address.user !== null)
        .map(({ rendered }) => rendered.interim ?? rendered.data?.kind),
    ).toEqual([true, 'members']);
  });

  test('an overview is public only if all its clusters have that channel', async () => {
    expect(listReaders(await world.send(world.ada, VAULT_CHANNEL, line('status')), 'status lab')).toEqual(['ADA']);
    const sharing = [world.vault, { ...world.lab, channels: world.vault.channels }];
    expect(listReaders(await world.send(world.ada, VAULT_CHANNEL, line('status'), sharing), 'status lab')).toEqual([
      'C-vault',
    ]);
  });

  test("a mute is announced in the cluster's channel, wherever it was entered", async () => {
    expect(listReaders(await world.send(world.ada, VAULT_CHANNEL, line('watch mute 2h')), 'muted')).toEqual([
      'C-vault',
    ]);
    const elsewhere = await world.send(world.ada, LAB_CHANNEL, line('watch mute vault 2h'));
    expect(listReaders(elsewhere, 'muted')).toEqual(['ADA', 'C-vault']);
  });

  test('the plan for a cluster without a channel goes to the console, and the requester learns how it is approved', async () => {
    const clusters = [{ ...world.lab, channels: NO_CHANNELS }];
    const messages = await world.send(world.ada, OTHER_CHANNEL, line('recover lab'), clusters);
    const [run] = world.deps.store.listRuns({ cluster: world.lab.name });
    expect(listReaders(messages, `approve ${run?.id}`)).toEqual(['ADA', 'console']);
    expect(listReaders(messages, 'lab')).not.toContain(OTHER_CHANNEL.channel);
  });
});

describe('with viewers', () => {
  test('"*" lets everyone read in the channel, and nobody outside it', async () => {
    const clusters = [withViewers(['*'])];
    expect(listReaders(await world.send(world.eve, VAULT_CHANNEL, EXPORT, clusters), NOTE)).toEqual(['C-vault']);
    expect(listReaders(await world.send(world.eve, OTHER_CHANNEL, EXPORT, clusters), NOTE)).toEqual([]);
  });

  test('"*" makes no channel the own one of a cluster that has none', async () => {
    const clusters = [{ ...withViewers(['*']), channels: NO_CHANNELS }];
    expect(listReaders(await world.send(world.eve, OTHER_CHANNEL, EXPORT, clusters), NOTE)).toEqual([]);
    expect(listReaders(await world.send(world.ada, OTHER_CHANNEL, EXPORT, clusters), NOTE)).toEqual(['ADA']);
  });

  test('a user who is listed beside "*" reads anywhere, but privately outside the channel', async () => {
    const clusters = [withViewers(['*', 'slack:EVE'])];
    expect(listReaders(await world.send(world.eve, OTHER_CHANNEL, EXPORT, clusters), NOTE)).toEqual(['EVE']);
  });

  test("a list also applies in the cluster's channel", async () => {
    expect(listReaders(await world.send(world.eve, VAULT_CHANNEL, EXPORT, [withViewers([])]), NOTE)).toEqual([]);
  });
});

describe('a credential is redacted before it is stored', () => {
  const TEXT = 'use password: hunter2secret there';

  async function expectRedacted(body: Inbound['body']): Promise<void> {
    const messages = await world.send(world.ada, VAULT_CHANNEL, body);
    const { store } = world.deps;
    const stored = JSON.stringify([store.listTimeline({}), store.listRuns({}), store.listIncidents({})]);
    expect(stored).toContain('use password: [redacted] there');
    expect(stored + JSON.stringify(messages)).not.toContain('hunter2');
    expect(JSON.stringify(messages)).toContain('Lockstep removed what looks like a secret');
  }

  test.each([
    `incident note ${TEXT}`,
    `incident title ${TEXT}`,
    `incident resolve ${TEXT}`,
    `recover vault --reason "${TEXT}"`,
    `watch mute vault 2h --reason "${TEXT}"`,
  ])('in %s', (text) => expectRedacted(line(text)));

  test('and a sentence that only names one is kept', async () => {
    const sentence = 'We found oidc.client.secret not rotated.';
    const messages = await world.send(world.ada, VAULT_CHANNEL, line(`incident note ${sentence}`));
    expect(world.deps.store.listTimeline({ limit: 1 })[0]?.text).toBe(sentence);
    expect(JSON.stringify(messages)).not.toContain('Lockstep removed');
  });

  test('in a message that is added to the timeline', () =>
    expectRedacted({ kind: 'note', note: { text: TEXT, author: 'ben', permalink: null, writtenAt: 0 } }));

  test("in a button's form", () => {
    const token = deriveIncidentToken(world.deps.tokenKey, world.incident, 'resolve');
    return expectRedacted({ kind: 'press', token, text: TEXT });
  });
});
