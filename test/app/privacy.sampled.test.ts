/**
 * A user without a role learns nothing about a cluster outside its channel, neither by asking nor by watching a user who
 * has a role. The commands come from the registry, and the buttons from the cards, so that new ones are covered.
 */
import { describe, expect, onTestFinished, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { deriveIncidentToken, INCIDENT_BUTTONS } from '../../src/app/incident/incident-actions.ts';
import type { Inbound } from '../../src/app/inbound/inbound.ts';
import type { Command } from '../../src/app/parser/command-definition.ts';
import { buildRunActions, findButtonAction } from '../../src/app/run/run-actions.ts';
import { CHATS } from '../../src/domain/common/person.ts';
import { IS_LONG_SUITE } from '../support/runner/sampling.ts';
import { BUTTONS } from './authorization-table.ts';
import {
  DESCRIPTION,
  LAB_CHANNEL,
  NOTE,
  openPrivacyWorld,
  OTHER_CHANNEL,
  THREADS,
  VAULT_CHANNEL,
  type Chat,
  type PrivacyWorld,
  type RunStage,
  type SentMessage,
} from './privacy-world.ts';

type Body = Inbound['body'];

const STAGES: readonly RunStage[] = ['pending', 'paused', 'expired'];

async function open(platform: Chat, stage?: RunStage): Promise<PrivacyWorld> {
  const world = await openPrivacyWorld(platform, stage);
  onTestFinished(() => world.close());
  return world;
}

/** The short suite takes the examples. The long suite adds every action with every way to name a cluster. */
function listLines({ run, incident }: PrivacyWorld, { name, examples, params }: Command): readonly string[] {
  const adapted = examples.map((example) =>
    example
      .replace(/\bprod\b/g, 'vault')
      .replace(/\br4k2x9a\b/g, run.id)
      .replace(/\bi4k2x9a\b/g, incident.id),
  );
  if (!IS_LONG_SUITE) return [...new Set([name, `${name} vault`, ...adapted])];
  const actions = Object.values(params).flatMap(({ place, type }) =>
    place === 'argument' && type.kind === 'enum' ? type.values : [],
  );
  const targets = ['', 'vault', 'vaul', 'lab', 'm2', 'last', run.id, run.id.slice(0, -1), incident.id];
  return ['', ...actions].flatMap((action) => targets.map((target) => `${name} ${action} ${target}`));
}

/** A slash command or a form, with the cluster in each of its fields in turn. */
function listForms({ name, params }: Command): readonly Body[] {
  return Object.entries(params)
    .filter(([, { type }]) => type.kind === 'cluster' || type.kind === 'run')
    .map(([key]) => ({ kind: 'fields', command: name, fields: { [key]: 'vault' } }));
}

function listClicks({ deps, run, incident }: PrivacyWorld): readonly Body[] {
  const tokens = [
    ...buildRunActions(deps.tokenKey, run).map(({ token }) => token),
    ...INCIDENT_BUTTONS.map((button) => deriveIncidentToken(deps.tokenKey, incident, button)),
  ];
  return tokens.map((token) => ({ kind: 'press', token }));
}

/** Returns the facts about `vault` that the text contains, except those in `known`. */
function listLeaks({ run, incident }: PrivacyWorld, text: string, known = ''): readonly string[] {
  return ['vault', DESCRIPTION, NOTE, run.id, incident.id].filter((one) => text.includes(one) && !known.includes(one));
}

function toText(messages: readonly SentMessage[]): string {
  return messages.map(({ content }) => content).join('\n');
}

async function expectNoLeak(world: PrivacyWorld, body: Body): Promise<void> {
  const input = JSON.stringify(body);
  for (const origin of [OTHER_CHANNEL, LAB_CHANNEL, ...THREADS]) {
    const label = `${input} in ${JSON.stringify(origin)}`;
    const toEve = toText(await world.send(world.eve, origin, body));
    expect(listLeaks(world, toEve, input), `Eve sends ${label}`).toEqual([]);
    // A reply that repeats the input must not show that the cluster exists.
    if (origin.thread === null)
      expect(toEve, `Eve sends ${label}`).toBe(toText(await world.send(world.eve, origin, body, [world.lab])));

    const visible = (await world.send(world.ada, origin, body)).filter(({ address }) => address.user === null);
    const inChannel = ({ channel }: typeof origin): string =>
      toText(visible.filter(({ address }) => address.channel === channel));
    expect(inChannel(OTHER_CHANNEL), `Ada sends ${label}`).toBe('');
    // An ID that Ada has typed can be the title of an incident on `lab`.
    const typed = input.replaceAll('vault', '');
    expect(listLeaks(world, inChannel(LAB_CHANNEL), typed), `Ada sends ${label}`).toEqual([]);
  }
  expect(world.errors).toEqual([]);
}

describe.each(CHATS)('in %s, nothing about a cluster leaves its channel', (platform) => {
  test.for(COMMANDS)('by the command $name', { timeout: 120_000 }, async (command) => {
    // An open run makes Lockstep refuse other requests before it probes.
    const world = await open(platform, command.role === 'operate' && command.name !== 'resume' ? 'expired' : 'pending');
    const lines = listLines(world, command).map((text): Body => ({ kind: 'line', text }));
    for (const body of [...lines, ...listForms(command)]) await expectNoLeak(world, body);
  });

  test.each(STAGES)('by a button while its run is %s', async (stage) => {
    const world = await open(platform, stage);
    for (const body of listClicks(world)) await expectNoLeak(world, body);
  });

  test('by adding a message to the timeline', async () => {
    const note = { text: 'hello', author: 'eve', permalink: null, writtenAt: 0 };
    await expectNoLeak(await open(platform), { kind: 'note', note });
  });

  test('by the progress of a probe for a summary that starts with its name', async () => {
    await expectNoLeak(await open(platform), { kind: 'line', text: 'incident resolve vault is dry again' });
  });

  test('by the choices of a form or of autocompletion', async () => {
    const world = await open(platform);
    const fields = COMMANDS.flatMap(({ name, params }) =>
      Object.keys(params).map((param) => ({ command: name, param })),
    );
    async function suggestAll(origin?: typeof LAB_CHANNEL): Promise<string> {
      const request = { person: world.eve, typed: '', ...(origin && { address: { platform, user: null, ...origin } }) };
      return JSON.stringify(await Promise.all(fields.map((field) => world.api.suggest({ ...request, ...field }))));
    }
    for (const origin of [undefined, OTHER_CHANNEL, LAB_CHANNEL, ...THREADS])
      expect(listLeaks(world, await suggestAll(origin))).toEqual([]);
    expect(listLeaks(world, await suggestAll(VAULT_CHANNEL))).toContain(world.run.id);
  });

  test('by the home page', async () => {
    const world = await open(platform);
    expect(listLeaks(world, JSON.stringify(await world.api.home(world.eve)))).toEqual([]);
    expect(listLeaks(world, JSON.stringify(await world.api.home(world.ada)))).toContain(world.run.id);
  });
});

test('the stages show every kind of button that a run has', async () => {
  const kinds = new Set<string | undefined>();
  for (const stage of STAGES) {
    const { deps, run } = await open('slack', stage);
    for (const { token } of buildRunActions(deps.tokenKey, run))
      kinds.add(findButtonAction(deps.tokenKey, run, token)?.kind ?? 'command');
  }
  expect(kinds).toEqual(new Set([...Object.keys(BUTTONS), 'recover', 'command']));
});
