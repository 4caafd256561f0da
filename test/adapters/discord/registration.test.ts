import { SlashCommandBuilder } from 'discord.js';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../../commands/index.ts';
import { NOTE_COMMAND_NAME, buildRegistrationJson } from '../../../src/adapters/discord/registration.ts';
import { renderPayload } from '../../../src/adapters/discord/render.ts';
import {
  OPS_COMMAND_NAME,
  SLASH_COMMAND_NAME,
  withRegisteredCommands,
} from '../../../src/adapters/discord/slash-commands.ts';
import { message, nextCommand } from '../../../src/chat/build.ts';
import { listOutdatedCommands, syncCommands } from '../../../src/adapters/discord/command-sync.ts';
import {
  argument,
  defineCommand,
  option,
  requiredArgument,
  type Command,
} from '../../../src/app/parser/command-definition.ts';
import { helpData, helpMessage } from '../../../src/chat/views/help.ts';

interface Option {
  readonly type: number;
  readonly name: string;
  readonly description: string;
  readonly required?: boolean;
  readonly autocomplete?: boolean;
  readonly choices?: readonly { readonly name: string; readonly value: string }[];
  readonly options?: readonly Option[];
  readonly min_value?: number;
  readonly max_value?: number;
}

const listSubcommands = (commands: readonly Command[]): readonly Option[] => {
  const all = buildRegistrationJson(commands) as readonly { readonly options?: readonly Option[] }[];
  return all.flatMap(({ options }) => options ?? []);
};

const buildCommand = (params: Command['params'], overrides: Partial<Command> = {}): Command => ({
  ...defineCommand({
    name: 'sample',
    summary: 'A sample.',
    params,
    discordCommand: 'lxd',
    role: 'view',
    examples: [],
    handle: () => Promise.resolve(),
  }),
  ...overrides,
});

describe('command registration', () => {
  test('defines a subcommand per Lockstep command, plus ask and the message command', () => {
    const [slash, note] = buildRegistrationJson(COMMANDS);
    expect(slash).toMatchObject({ name: SLASH_COMMAND_NAME, type: 1, contexts: [0], integration_types: [0] });
    expect(
      listSubcommands(COMMANDS)
        .map(({ name }) => name)
        .toSorted(),
    ).toEqual([...COMMANDS.map(({ name }) => name), 'ask'].toSorted());
    expect(note).toMatchObject({ name: NOTE_COMMAND_NAME, type: 3 });
  });

  test("stays within Discord's limits for names, descriptions, options and choices", () => {
    const subs = listSubcommands(COMMANDS);
    for (const each of subs.flatMap((sub) => [sub, ...(sub.options ?? [])])) {
      expect(each.name).toMatch(/^[-_a-z0-9]{1,32}$/);
      expect(each.description.length).toBeGreaterThan(0);
      expect(each.description.length).toBeLessThanOrEqual(100);
      expect((each.options ?? []).length).toBeLessThanOrEqual(25);
      expect((each.choices ?? []).length).toBeLessThanOrEqual(25);
      expect(each.autocomplete === true && each.choices !== undefined && each.choices.length > 0).toBe(false);
    }
  });

  test('registers maintenance commands under a second slash command, which hints then name', () => {
    const [, , ops] = buildRegistrationJson([
      buildCommand({}),
      buildCommand({}, { name: 'reboot', discordCommand: 'lxd-ops' }),
    ]);
    expect(ops).toMatchObject({ name: OPS_COMMAND_NAME, options: [{ name: 'reboot' }] });
    const card = message('', 'info', [nextCommand('reboot prod m2', 'status prod')]);
    const text = JSON.stringify(renderPayload(withRegisteredCommands({ message: card, data: null }, COMMANDS)).content);
    expect(text).toMatch(/\/lxd-ops reboot prod m2.*\/lxd status prod/);
  });

  test('derives each option type from its parameter and lists required options first', () => {
    const [sub] = listSubcommands([
      buildCommand({
        run: argument({ kind: 'run' }, 'Which run.'),
        cluster: requiredArgument({ kind: 'cluster' }, 'Which cluster.'),
        member: requiredArgument({ kind: 'member' }, 'Which member.'),
        count: option({ kind: 'int', min: 1, max: 9 }, 'How many.'),
        how: option({ kind: 'enum', values: ['keep', 'stop'] }, 'How.'),
        dry: option({ kind: 'flag' }, 'Show alone.'),
        since: option({ kind: 'duration' }, 'Since when.'),
        why: option({ kind: 'text', placeholder: 'why' }, 'Why.'),
      }),
    ]);
    expect(sub?.options).toMatchObject([
      { name: 'member', type: 3, required: true, autocomplete: true },
      { name: 'run', type: 3, required: false, autocomplete: true },
      { name: 'cluster', type: 3, required: false, autocomplete: true },
      { name: 'count', type: 4, min_value: 1, max_value: 9 },
      {
        name: 'how',
        type: 3,
        choices: [
          { name: 'keep', value: 'keep' },
          { name: 'stop', value: 'stop' },
        ],
      },
      { name: 'dry', type: 5 },
      { name: 'since', type: 3 },
      { name: 'why', type: 3, autocomplete: false },
    ]);
  });

  test('makes required options optional if the command has a form that asks for them', () => {
    const command = buildCommand({ cluster: requiredArgument({ kind: 'cluster' }, 'Which.') }, { form: ['cluster'] });
    expect(listSubcommands([command])[0]?.options?.[0]?.required).toBe(false);
  });

  test('uses autocomplete for an enum with more values than Discord allows as choices', () => {
    const values = Array.from({ length: 26 }, (_, at) => `v${at}`);
    const [sub] = listSubcommands([buildCommand({ which: option({ kind: 'enum', values }, 'Which.') })]);
    expect(sub?.options?.[0]).toMatchObject({ autocomplete: true });
  });

  test('throws locally for a definition that Discord would reject', () => {
    expect(() => buildRegistrationJson([buildCommand({}, { name: 'Not Lower' })])).toThrow();
    expect(() =>
      buildRegistrationJson(Array.from({ length: 26 }, (_, at) => buildCommand({}, { name: `c${at}` }))),
    ).toThrow();
  });
});

describe('comparison with the registered commands', () => {
  /**
   * Converts command definitions to what the Discord API returns: IDs, versions and defaults are added, and false flags
   * are omitted.
   */
  const toApiResponse = (json: readonly object[]): readonly object[] =>
    (JSON.parse(JSON.stringify(json), (key, value: unknown) => (value === false ? undefined : value)) as object[]).map(
      (each, at) => ({
        ...each,
        id: `${at}`,
        version: '7',
        application_id: '1',
        guild_id: '2',
        nsfw: false,
        default_member_permissions: null,
        name_localizations: null,
        contexts: null,
      }),
    );

  test('ignores fields that the API adds or omits', () => {
    const definitions = buildRegistrationJson(COMMANDS);
    expect(listOutdatedCommands(toApiResponse(definitions), definitions)).toEqual([]);
  });

  const names = (differing: readonly { readonly name: string }[]): readonly string[] =>
    differing.map(({ name }) => name);

  test('detects a changed description and a missing command, but ignores commands of other programs', () => {
    const definitions = buildRegistrationJson(COMMANDS);
    const other = new SlashCommandBuilder().setName('old').setDescription('Old').toJSON();
    const changed = buildRegistrationJson(
      COMMANDS.map((each, at) => (at === 0 ? { ...each, summary: 'Other words' } : each)),
    );
    expect(names(listOutdatedCommands(toApiResponse(changed), definitions))).toEqual([SLASH_COMMAND_NAME]);
    expect(listOutdatedCommands([...toApiResponse(definitions), other], definitions)).toEqual([]);
    expect(names(listOutdatedCommands([], definitions))).toEqual(names(definitions));
  });

  test('registers commands only when they differ', async () => {
    const definitions = buildRegistrationJson(COMMANDS);
    const puts: unknown[] = [];
    let registered: readonly object[] = [];
    const api = {
      commands: () => Promise.resolve(registered as never),
      putCommand: (...args: unknown[]) => {
        puts.push(args);
        registered = toApiResponse(definitions);
        return Promise.resolve();
      },
    };
    expect(await syncCommands(api, '1', '2', definitions)).toEqual({
      kind: 'changed',
      names: names(definitions),
      commands: definitions.length,
    });
    expect(await syncCommands(api, '1', '2', definitions)).toEqual({ kind: 'unchanged', commands: definitions.length });
    expect(puts).toEqual(definitions.map((command) => ['1', '2', command]));
  });
});

test('a list of members has room for 16 full host names', () => {
  const ops = buildRegistrationJson(COMMANDS).find(({ name }) => name === OPS_COMMAND_NAME);
  const lists = ops.options.flatMap(({ options }) => options.filter(({ name }) => name === 'members'));
  expect(lists.map((list) => list.max_length >= 16 * 64)).toEqual([true, true, true, true]);
});

test('the list of commands says which are under /lxd-ops', () => {
  const docs = COMMANDS.map(({ name, summary }) => ({ name, summary, usage: name, who: 'viewer' }));
  const { embeds } = renderPayload(
    withRegisteredCommands({ message: helpMessage(docs, []), data: helpData(docs) }, COMMANDS),
  );
  expect(embeds[0].description).toMatch(/\/lxd-ops: ok-to-stop, restart, (?:[a-z-]+, )+recover-quorum\./);
});
