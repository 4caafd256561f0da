/**
 * The report's form through the real adapters and the strict Slack and Discord test servers. Every event gets a new
 * inbound handler, so only the database carries over, as after a restart.
 */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { ASK } from '../../src/adapters/discord/slash-commands.ts';
import type { AppDeps } from '../../src/app/context/deps.ts';
import { createChatApi } from '../../src/app/inbound/create-chat-api.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { loadChats } from '../../src/cli/service/chats.ts';
import type { Incident } from '../../src/domain/incident/incident.ts';
import { MAX_FIELD_LENGTHS } from '../../src/domain/incident/write-up-text.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { deliverCards } from '../support/chat/deliver-cards.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import {
  closeAll,
  DISCORD,
  openDiscord,
  openSlack,
  SLACK,
  type Cleanup,
  type Person,
} from '../support/e2e/chat-world.ts';
import { createRecorder, getLatestRevision, type RecordedMessage } from '../support/e2e/recorder.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { realClock, realTimers } from '../support/ssh/system.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import { createWorld } from './world.ts';

type Values = Readonly<Record<string, string>>;

interface Client {
  readonly connection: Pick<Parameters<typeof loadChats>[0], 'access' | 'endpoints'>;
  type(line: string): void;
  click(person: Person, message: RecordedMessage): void;
  /** Resolves once this many forms have been opened. */
  untilForms(count: number): Promise<unknown>;
  /** Returns the errors with which the form stays open. */
  submit(person: Person, values: Values): Promise<unknown>;
  listFiles(): readonly { readonly name: string; readonly bytes: Uint8Array | null }[];
  readonly violations: readonly unknown[];
}

async function connectSlack(cleanup: Cleanup): Promise<Client> {
  const slack = await openSlack(cleanup, 'record');
  const receive = { kind: 'socket', appToken: slack.appToken } as const;
  return {
    connection: {
      access: { slack: { botToken: slack.botToken, receive }, discord: null },
      endpoints: { slackApiUrl: slack.apiUrl },
    },
    type: (line) => void slack.command(SLACK.ada, SLACK.channel, line),
    click: (person, { id }) => void slack.click(SLACK[person], { channel: SLACK.channel, ts: id }, 'Edit report'),
    untilForms: (count) => slack.until(() => slack.world.views.length >= count),
    async submit(person, values) {
      const ack = await slack.submitView(SLACK[person], values).ack;
      return ack.kind === 'acked' ? ack.body['errors'] : ack;
    },
    listFiles: () => slack.world.messages.flatMap(({ files }) => files),
    get violations() {
      return slack.world.violations.filter(({ kind }) => kind !== 'rate');
    },
  };
}

async function connectDiscord(cleanup: Cleanup): Promise<Client> {
  const discord = await openDiscord(cleanup);
  const responses: Promise<unknown>[] = [];
  return {
    connection: {
      access: { slack: null, discord: { token: discord.token, guildId: discord.guildId } },
      endpoints: { discordRest: { api: discord.apiUrl, version: '10' } },
    },
    type: (line) => void discord.slash(DISCORD.ada, DISCORD.channel, ASK.subcommand, { [ASK.option]: line }),
    click(person, { id }) {
      const message = discord.world.messages.find((each) => id.endsWith(each.id));
      responses.push(discord.click(DISCORD[person], message!, 'Edit report').response);
    },
    untilForms: () => Promise.all(responses),
    async submit(person, values) {
      await discord.submitModal(DISCORD[person], values).response;
    },
    listFiles: () => discord.world.messages.flatMap(({ files }) => files),
    violations: discord.world.violations,
  };
}

describe.each(['slack', 'discord'] as const)('the form in %s', (platform) => {
  const cleanup: Cleanup = [];
  const ids = platform === 'slack' ? SLACK : DISCORD;
  let client: Client;
  let deps: AppDeps;
  let clusters: ClusterConfig[];
  let recorder: ReturnType<typeof createRecorder>;
  let deliver: () => Promise<void>;
  let forms: number;

  function buildCluster(...operators: readonly Person[]): ClusterConfig {
    const roles = { viewers: ['*'], operators: operators.map((one) => `${platform}:${ids[one]}`), approvers: [] };
    return { ...aCluster({ roles }), channels: { slack: SLACK.channel, discord: DISCORD.channel } };
  }

  /** Returns the messages that follow the action, as JSON. */
  async function act(action: () => unknown): Promise<string> {
    const from = recorder.messages.length;
    const handled = recorder.untilHandled(recorder.handled() + 1);
    await action();
    await handled;
    await deliver();
    return JSON.stringify(recorder.messages.slice(from).map((each) => getLatestRevision(each).message));
  }

  function listEditable(): readonly RecordedMessage[] {
    return recorder.messages.filter((each) =>
      getLatestRevision(each).message.actions.some(({ opensForm }) => opensForm),
    );
  }

  async function openForm(person: Person, message: RecordedMessage = listEditable()[0]!): Promise<void> {
    client.click(person, message);
    await client.untilForms((forms += 1));
  }

  function save(person: Person, values: Values): Promise<string> {
    return act(() => client.submit(person, values));
  }

  async function load(): Promise<Incident> {
    return deps.store.listIncidents({})[0]!;
  }

  function readFiles(name: RegExp): readonly string[] {
    return client.listFiles().flatMap((file) => (name.test(file.name) ? new TextDecoder().decode(file.bytes) : []));
  }

  beforeEach(async () => {
    client = await (platform === 'slack' ? connectSlack(cleanup) : connectDiscord(cleanup));
    clusters = [buildCluster('ada', 'ben')];
    recorder = createRecorder();
    forms = 0;
    const [adapter] = await loadChats({
      ...client.connection,
      clusters,
      clock: realClock,
      timers: realTimers,
      log: SILENT_LOG,
    });
    const chat = recorder.adapter(adapter!);
    const base = createWorld({ clusters, observation: downgradedAll() });
    const store = createMemoryStore();
    deps = { ...base.deps, store, chats: new Map([[platform, chat]]), timers: { sleep: async () => 'aborted' } };
    deliver = () => deliverCards(store, createCardRenderer(deps), chat, base.clock.now);
    cleanup.push(
      () => base.close(),
      () => store.close(),
      () => chat.stop(),
    );
    await chat.start(createChatApi(deps, COMMANDS, (inbound) => createInbound(deps, COMMANDS)(inbound)));
    await act(() => client.type('incident open prod "no member answers"'));
    await act(() => client.type('incident resolve "cable replaced"'));
  });

  afterEach(async () => {
    const { violations } = client;
    await closeAll(cleanup);
    expect(violations).toEqual([]);
  });

  test('saves, posts the report again, and changes nothing when it is saved unchanged', async () => {
    await openForm('ada');
    await save('ada', {
      Cause: 'A strip\r\ntripped. password=hunter22',
      'Follow-ups': '- @Ben: label it\r\n* test the UPS',
    });
    const saved = await load();
    expect(saved).toMatchObject({ title: 'no member answers', summary: 'cable replaced' });
    expect(saved.writeUp).toMatchObject({
      cause: 'A strip\ntripped. password=[redacted]',
      followUps: [
        { text: 'label it', owner: 'Ben' },
        { text: 'test the UPS', owner: null },
      ],
      saved: { by: 'ada' },
    });
    expect(readFiles(/\.html$/)).toHaveLength(2);
    const posted = listEditable().at(-1)!;
    expect(posted.address.thread).not.toBeNull();
    await openForm('ben', posted);
    expect(await save('ben', {})).toContain('already saved');
    expect(await load()).toEqual(saved);
  });

  test('keeps the changes of two editors, and tells the later one whose text it replaced', async () => {
    await openForm('ada');
    await openForm('ben');
    expect(await save('ada', { Summary: 'by Ada', Cause: 'a strip' })).not.toContain('Your text replaced');
    const { sequence } = deps.store.timelineHead()!;
    const reply = await save('ben', { Summary: 'by Ben', 'Follow-ups': 'test it' });
    expect(reply.match(/Your text replaced[^"]*/g)).toEqual([
      `Your text replaced the summary that ada wrote, which is kept in entry ${sequence} of the timeline.`,
    ]);
    expect(deps.store.findTimelineEntry(sequence)?.text).toContain('by Ada');
    expect(await load()).toMatchObject({
      summary: 'by Ben',
      writeUp: { cause: 'a strip', followUps: [{ text: 'test it' }] },
    });
  });

  test('keeps a follow-up that was added while the form was open', async () => {
    await openForm('ben');
    await act(() => client.type('incident report --follow-up "by command"'));
    expect(await save('ben', { 'Follow-ups': 'by form' })).not.toContain('Your text replaced');
    expect((await load()).writeUp?.followUps.map(({ text }) => text)).toEqual(['by form', 'by command']);
  });

  test('takes the longest texts, in which no mention comes alive', async () => {
    const hostile = '<!channel> @everyone <@&1> *a* [b](https://example.com) ``` <&> ';
    const fill = (length: number): string => `${hostile.repeat(50).slice(0, length - 1)}.`;
    const values = Object.fromEntries(Object.entries(MAX_FIELD_LENGTHS).map(([name, length]) => [name, fill(length)]));
    await openForm('ada');
    await save('ada', values);
    expect(await load()).toMatchObject({ title: values['title'], summary: values['summary'] });
    await openForm('ada');
    expect(await save('ada', {})).toContain('already saved');
    await act(() => client.type('incident report'));
    await act(() => client.type('incident list'));
  });

  test('opens with stored texts that exceed its limits, and keeps them whole', async () => {
    const [title, summary] = ['t'.repeat(4_500), `${'😀'.repeat(3_000)}\r\nend`];
    const { id } = await load();
    for (const change of [{ kind: 'title', title } as const, { kind: 'summarize', summary } as const])
      await deps.store.changeIncident({ incident: id, change, attribution: { at: deps.clock.nowMs(), by: 'ben' } });
    await openForm('ada');
    await save('ada', { Cause: 'a strip' });
    expect(await load()).toMatchObject({ title, summary, writeUp: { cause: 'a strip' } });
  });

  test('refuses a text that is too long without losing it', async () => {
    const Cause = `${'x'.repeat(MAX_FIELD_LENGTHS.cause)} end`;
    await openForm('ada');
    if (platform === 'slack') {
      expect(await client.submit('ada', { Cause })).toEqual({
        cause: 'Cause: 2504 characters, and the limit is 2500.',
      });
      await save('ada', { Cause: 'shorter' });
    } else {
      expect(await save('ada', { Cause })).toContain('2504 characters');
    }
    expect(readFiles(/\.txt$/)).toEqual(platform === 'slack' ? [] : [expect.stringContaining(Cause)]);
    expect((await load()).writeUp?.cause).toBe(platform === 'slack' ? 'shorter' : undefined);
  });

  test('returns the text of a user who has lost the role, and does not open for them again', async () => {
    const Cause = 'x'.repeat(2_000);
    await openForm('ben');
    clusters[0] = buildCluster('ada');
    await save('ben', { Cause });
    expect(readFiles(/\.txt$/)).toEqual([expect.stringContaining(Cause)]);
    expect(await act(() => client.click('ben', listEditable()[0]!))).toContain('Only an operator');
    expect((await load()).writeUp).toBeUndefined();
  });

  test('returns the text if the incident is no longer available', async () => {
    await openForm('ada');
    clusters.length = 0;
    expect(await save('ada', { Cause: 'a strip' })).toMatch(/has expired.*Cause: a strip/);
  });
});
