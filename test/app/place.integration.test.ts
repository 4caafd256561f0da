/** A command belongs to the thread or channel in which it was typed. */
import { once } from 'node:events';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { recover } from '../../commands/recover.ts';
import { reject } from '../../commands/reject.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { formatCommandLine, type Command } from '../../src/app/parser/command-definition.ts';
import { isMemberParam } from '../../src/app/parser/member-arguments.ts';
import type { Fields } from '../../src/app/parser/parse-fields.ts';
import { runPreparation } from '../../src/app/run/preparations.ts';
import { requireClusterName, requireRunId } from '../../src/domain/common/ids.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { META_KEYS } from '../../src/ports/meta-keys.ts';
import type { CardSubject } from '../../src/ports/store.ts';
import { closeAll, DISCORD, SLACK, type Cleanup } from '../support/e2e/chat-world.ts';
import { getLatestRevision, type RecordedMessage } from '../support/e2e/recorder.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';
import { NOW } from '../support/observation/observation.ts';
import { CLUSTERS, openPlaceWorld, type PlaceWorld, type SlashCommand } from './place-world.ts';

/** What an action needs in order to take effect. */
const ACTION_FIELDS: Readonly<Record<string, Fields>> = {
  mute: { until: '2h' },
  title: { text: 'packet loss' },
  note: { text: 'power is back' },
  severity: { severity: 'minor' },
};

/** Lists the command with each of its actions, and with its other required values but no cluster or ID. */
function listUnnamedForms(command: Command): readonly SlashCommand[] {
  let forms: readonly Fields[] = [{}];
  for (const [name, param] of Object.entries(command.params)) {
    if (!param.required || param.type.kind === 'cluster') continue;
    const sample = isMemberParam(param) ? 'm2' : '5.21.2';
    const values = param.type.kind === 'enum' ? param.type.values : [sample];
    forms = forms.flatMap((form) => values.map((value) => ({ ...form, [name]: value, ...ACTION_FIELDS[value] })));
  }
  return forms.map((fields) => ({ command, fields }));
}

const UNNAMED = COMMANDS.flatMap(listUnnamedForms);

function readReplies(replies: readonly RecordedMessage[]): string {
  return JSON.stringify(replies.map((reply) => getLatestRevision(reply).message));
}

describe.each(['slack', 'discord'] as const)('three clusters with open runs in one %s channel', (platform) => {
  const cleanup: Cleanup = [];
  const address = { platform, channel: (platform === 'slack' ? SLACK : DISCORD).channel, user: null, thread: null };
  let world: PlaceWorld;
  let restore: () => Promise<void>;
  let cards = 0;

  async function loadRun(cluster: string): Promise<Run> {
    return world.deps.store.listRuns({ cluster: requireClusterName(cluster) })[0]!;
  }

  /** Posts a top-level card, and returns its thread. */
  async function postCard(subject: CardSubject): Promise<string> {
    const id = `card${(cards += 1)}`;
    await world.deps.store.addCard({ id, subject, address, parent: null });
    await world.deliver();
    return world.deps.store.findCard(id)!.externalId!;
  }

  const THREADS = {
    run: async (cluster: string) => postCard({ kind: 'run', run: (await loadRun(cluster)).id }),
    status: async (cluster: string) => (await world.type(`status ${cluster}`))[0]!.id,
    async incident(cluster: string) {
      const [card] = world.deps.store.listCards({
        kind: 'incident',
        incident: (await loadRun(cluster)).incident!,
      });
      return card!.externalId!;
    },
  };

  function snapshot(...names: readonly string[]): Promise<unknown> {
    const { store } = world.deps;
    return Promise.all(
      names.map(requireClusterName).map(async (cluster) => ({
        runs: store.listRuns({ cluster }).map(({ id, state }) => ({ id, state })),
        incidents: store.listIncidents({ cluster }),
        entries: store.countTimeline({ cluster }),
        watch: store.getMeta(META_KEYS.watchSetting(cluster)),
        isContacted: world.contacted.has(cluster),
      })),
    );
  }

  function configure(name: string, change: Partial<ClusterConfig>): void {
    const at = world.clusters.findIndex((cluster) => cluster.name === name);
    world.clusters[at] = { ...world.clusters[at]!, ...change };
  }

  async function ask(line: string, thread?: string): Promise<string> {
    return readReplies(await world.type(line, thread));
  }

  async function askForNext(input: string | SlashCommand, thread?: string): Promise<string> {
    const [reply] = await world.type(input, thread);
    return (getLatestRevision(reply!).data as { next: string }).next;
  }

  // Each run is the only one in its state: prod's is running, staging's is paused, and ci's awaits approval.
  beforeAll(async () => {
    world = await openPlaceWorld(cleanup, platform);
    for (const cluster of CLUSTERS) await world.type(`recover ${cluster}`);
    for (const cluster of ['prod', 'staging']) {
      await world.type(`approve ${cluster}`);
      const change = { run: (await loadRun(cluster)).id, at: NOW, explanation: null, entries: [] };
      await world.deps.store.changeState({ ...change, from: ['approved'], to: 'running' });
      if (cluster === 'staging') await world.deps.store.changeState({ ...change, from: ['running'], to: 'paused' });
    }
    await world.deliver();
    restore = world.checkpoint();
  });
  beforeEach(() => restore());
  afterAll(() => closeAll(cleanup));

  test.each([
    ['prod', 'incident'],
    ['staging', 'status'],
    ['ci', 'run'],
  ] as const)("no command without a name reaches another cluster from %s's %s thread", async (cluster, kind) => {
    const thread = await THREADS[kind](cluster);
    const others = CLUSTERS.filter((name) => name !== cluster);
    const reset = world.checkpoint();
    const before = await snapshot(...others);
    for (const input of UNNAMED) {
      const line = formatCommandLine(input.command, input.fields);
      const replies = await world.type(input, thread);
      const data = JSON.stringify(replies.map((reply) => getLatestRevision(reply).data));
      expect(await snapshot(...others), line).toEqual(before);
      expect(new Set(replies.map((reply) => reply.address.thread)), line).toEqual(new Set([thread]));
      if (/^watch (?:un)?accept/.test(line)) expect(data).toContain(`${cluster} has no warning`);
      else expect(data, line).not.toMatch(/"kind":"problem"|ambiguous-/);
      if (input.command.role !== null) expect(data, line).not.toMatch(new RegExp(`"(?:${others.join('|')})"`));
      await reset();
    }
    expect(world.errors).toEqual([]);
  });

  test.each([
    ['approve', 'ci', 'Approved'],
    ['reject', 'ci', 'Rejected'],
    ['abort', 'staging', 'Aborted'],
    ['abort', 'prod', 'Requested an abort of'],
    ['resume retry', 'staging', 'Requested a retry of'],
  ])('confirms %s in the thread of %s, with the cluster and the action', async (line, cluster, verb) => {
    const { id } = await loadRun(cluster);
    expect(await ask(line, await THREADS.incident(cluster))).toContain(`${verb} run ${id} on ${cluster} (recovery).`);
  });

  test("gives the command for another cluster's run, and accepts an ID or a name", async () => {
    const thread = await THREADS.incident('prod');
    const { id } = await loadRun('staging');
    expect(await ask('resume retry', thread)).toContain(`resume ${id} retry`);
    expect(await ask(`resume ${id} retry`, thread)).toContain('Requested a retry');
    expect(await ask('runs staging', thread)).toContain(id);
    await world.type('approve ci', thread);
    expect((await loadRun('ci')).state).toBe('approved');
  });

  test.each(['run', 'incident'] as const)('keeps the thread of an ended %s from deciding a newer run', async (kind) => {
    const thread = await THREADS[kind]('ci');
    await world.type('reject', thread);
    expect(await ask('incident resolve', thread)).toContain('on ci is resolved');
    const ended = await loadRun('ci');
    const run = {
      ...ended,
      id: requireRunId('r9newer'),
      state: 'awaiting-approval',
      approvals: [],
      incident: null,
      endedAt: null,
    } as const;
    await world.deps.store.draftRun({ run, actions: [], cards: [], entries: [] });
    for (const line of ['approve', 'reject']) expect(await ask(line, thread)).toContain(`${line} ${run.id}`);
    const refusal = await ask('abort', thread);
    expect(refusal).toContain(run.id);
    expect(refusal).toContain(kind === 'run' ? `belongs to run ${ended.id}` : `resolved incident ${ended.incident}`);
    expect(await ask('wait', thread)).toContain(ended.id);
    expect(world.deps.store.findRun(run.id)?.state).toBe('awaiting-approval');
  });

  test('does not select another cluster by its member or by the first word of a reason', async () => {
    configure('ci', { members: aCluster({ members: ['c1'] }).members });
    const thread = await THREADS.incident('prod');
    const before = await snapshot(...CLUSTERS);
    expect(await ask('restart c1', thread)).toContain('restart ci c1');
    expect(await ask('remove c1', thread)).toContain('remove ci c1');
    expect(await ask('incident open c1 is down', thread)).toContain('incident open ci c1 is down');
    expect(await ask('reject ci is busy', thread)).toContain('Nothing to reject');
    expect(await ask('incident resolve ci was the cause', thread)).toContain('Which incident');
    expect(await snapshot(...CLUSTERS)).toEqual(before);
  });

  test.each([
    ['reject prdo', 'prod', 'reject prod'],
    ['reject prof', 'prod', 'reject prod'],
    ['reject stagin too late', 'staging', 'reject staging: too late'],
    ['incident resolve prdo', 'prod', 'incident resolve prod'],
    ['incident note on Prd: slow', 'prod', 'incident note prod: slow'],
    ['incident severity minor prdo', 'prod', 'incident severity minor prod'],
    ['incident open prd "slow"', 'prod', 'incident open prod: "slow"'],
  ])('corrects the cluster in %s and changes nothing', async (line, meant, corrected) => {
    const thread = await THREADS.run('ci');
    const before = await snapshot(...CLUSTERS);
    const own = await snapshot('ci');
    expect(await ask(line, thread)).toContain(`Did you mean ${meant}?`);
    expect(await askForNext(line, thread)).toContain(`${corrected} or, if you mean ci,`);
    expect(await snapshot(...CLUSTERS)).toEqual(before);
    expect(await ask(corrected, thread)).toContain(meant);
    expect(await snapshot('ci')).toEqual(own);
  });

  test.each([
    ['prod', 'no'],
    ['prod', 'it'],
    ['prod', 'cli'],
    ['prod', 'staying on 5.21'],
    ['prod', 'prdo'],
    ['staging', 'pod restarted'],
  ])('accepts a summary in the thread of %s: %s', async (cluster, text) => {
    expect(await ask(`incident resolve ${text}`, await THREADS.incident(cluster))).toContain(
      `on ${cluster} is resolved`,
    );
  });

  test.each(['prod goes first', 'prod needs --help first'])(
    "offers the thread's run for the reason: %s",
    async (why) => {
      const thread = await THREADS.run('ci');
      const next = await askForNext({ command: reject, fields: { why } }, thread);
      expect(await ask(next, thread)).toContain('Rejected run');
      expect((await loadRun('ci')).approvals).toMatchObject([{ decision: 'reject', reason: why }]);
    },
  );

  test.each([
    ['note', 'ci is also affected', 'ci is also affected'],
    ['note', 'ci failed --ago 20m', '--ago=20m ci failed'],
    ['note', '"ci has --severity minor"', '-- ci has --severity minor'],
    ['resolve', 'ci jobs caused the load', 'ci jobs caused the load'],
  ])('keeps the text of incident %s %s', async (action, text, kept) => {
    const thread = await THREADS.incident('staging');
    const next = await askForNext(`incident ${action} ${text}`, thread);
    expect(next).toBe(`incident ${action} ${(await loadRun('staging')).incident} ${kept}`);
    expect(await ask(next, thread)).toMatch(/Added the note|on staging is resolved/);
  });

  test.each([
    ['abort', 'abort <run>'],
    ['watch mute 1h', 'watch mute <cluster> 1h'],
    ['hold', 'hold <cluster>'],
    ['incident open slow', 'incident open <cluster> slow'],
    ['incident resolve fixed', 'incident resolve <incident> fixed'],
  ])('lists the candidates for %s and picks none', async (line, next) => {
    const reply = await ask(line);
    for (const cluster of CLUSTERS) expect(reply).toMatch(new RegExp(`\\b${cluster}\\b`));
    expect(await askForNext(line)).toBe(next);
  });

  test('lists every run elsewhere with its cluster and action', async () => {
    await world.type('reject ci');
    const next = await askForNext('abort', await THREADS.run('ci'));
    expect(next).toContain('on prod (recovery, running)');
    expect(next).toContain('on staging (recovery, paused)');
    expect(next).toContain('abort <run>');
  });

  test("preselects the channel's only cluster in a form", async () => {
    for (const name of ['prod', 'staging']) configure(name, { channels: { slack: null, discord: null } });
    await world.type('reject');
    await world.type({ command: recover, fields: {} });
    expect([...world.contacted]).toEqual(['ci']);
  });

  test("applies a rollback to the thread's run", async () => {
    await world.type('reject ci');
    const reply = await ask('recover --strategy rollback', await THREADS.run('ci'));
    expect(reply).toContain(`Cannot roll back run ${(await loadRun('ci')).id}`);
  });

  test.each([
    ['succeeded', 73, '30131', '/lxd upgrade ci --to 30131'],
    ['aborted', 74, '30131', '/lxd upgrade ci --to 30131'],
    ['succeeded', 74, '30131', '/lxd runs r9upgra'],
    ['succeeded', 73, null, '/lxd runs r9upgra'],
  ] as const)(
    'answers the rollback of an upgrade (%s, schema 73 to %i, previous revision %s)',
    async (state, after, revision, next) => {
      await world.type('reject ci');
      const ended = await loadRun('ci');
      const plan = {
        ...ended.plan,
        stages: [],
        upgrade: { schema: { before: 73, after } },
        rollback: { code: 'old-file', isSchemaRaised: after > 73, before: [{ member: 'm1', revision }] },
      };
      const run = { ...ended, id: requireRunId('r9upgra'), strategy: 'upgrade', state, plan };
      await world.deps.store.draftRun({ run, actions: [], cards: [], entries: [] });
      expect(await askForNext(`recover ci --strategy rollback --of ${run.id}`)).toBe(next);
    },
  );

  test("cancels only the staging of the thread's cluster", async () => {
    await world.type('reject ci');
    const ci = world.deps.clusters.find(({ name }) => name === 'ci');
    let signal!: AbortSignal;
    const staging = runPreparation({ deps: world.deps, address: { platform } }, ci, 'Not staged', async (aborted) => {
      signal = aborted;
      await once(aborted, 'abort');
    });
    expect(await ask('abort', await THREADS.incident('staging'))).toContain('Aborted run');
    await world.type('abort', await THREADS.run('ci'));
    expect(signal.aborted).toBe(false);
    await world.type('abort', await THREADS.status('ci'));
    expect(signal.aborted).toBe(true);
    await staging;
  });

  test('binds the thread of a notification, and of a status card', async () => {
    const [entry] = world.deps.store.listTimeline({ cluster: requireClusterName('prod') });
    const notification = await postCard({ kind: 'timeline-entry', sequence: entry!.sequence });
    const [status] = await world.type('status prod');
    for (const thread of [notification, status!.id]) {
      await world.type('status ci', thread);
      expect(await ask('approve', thread)).toContain('This thread belongs to prod');
    }
  });

  test("the overview's thread belongs to no cluster, whichever was shown in it", async () => {
    const [overview] = await world.type('status');
    await world.type('status ci', overview!.id);
    const before = await snapshot(...CLUSTERS);
    expect(await ask('abort', overview!.id)).toMatch(/(?=.*prod)(?=.*staging)/);
    expect(await snapshot(...CLUSTERS)).toEqual(before);
  });

  test('refuses in the thread of a cluster that has left the configuration', async () => {
    const thread = await THREADS.incident('prod');
    world.clusters.splice(0, 2);
    const before = await snapshot('ci');
    for (const line of ['approve', 'hold', 'watch off', 'status'])
      expect(await ask(line, thread)).toContain('prod is no longer configured');
    expect(await ask('restart m2', thread)).toContain('restart ci m2');
    expect(await snapshot('ci')).toEqual(before);
  });

  test("limits changes in a channel to the channel's clusters, while status shows all", async () => {
    for (const name of ['staging', 'ci']) configure(name, { channels: { slack: null, discord: null } });
    await world.type('incident resolve ci');
    const before = await snapshot('staging', 'ci');
    for (const line of ['approve', 'reject', 'resume retry', 'incident reopen', 'abort', 'restart m2', 'watch off'])
      expect(await ask(line), line).toContain('prod');
    expect(await snapshot('staging', 'ci')).toEqual(before);
    world.contacted.clear();
    await world.type('status');
    expect([...world.contacted]).toEqual(CLUSTERS);
  });

  if (platform === 'slack') {
    test('binds the thread of a mention that names a cluster', async () => {
      const [reply] = await world.type('@status prod');
      expect(await ask('approve', reply!.address.thread!)).toContain('This thread belongs to prod');
    });
  } else {
    test('needs a name if the channel could not be looked up', async () => {
      const outcome = await createInbound(
        world.deps,
        COMMANDS,
      )({
        deliveryId: 'unknown-channel',
        person: aPerson(`discord:${DISCORD.ada}`),
        address,
        isChannelUnknown: true,
        body: { kind: 'line', text: 'approve' },
        detached: new AbortController().signal,
      });
      expect(outcome.kind).toBe('handled');
      expect((await loadRun('ci')).state).toBe('awaiting-approval');
    });
  }
});
