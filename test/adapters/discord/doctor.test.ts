import { PermissionFlagsBits } from 'discord.js';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../../commands/index.ts';
import { checkDiscord } from '../../../src/adapters/discord/doctor.ts';
import {
  buildInviteUrl,
  listMissingPermissions,
  REQUIRED_PERMISSIONS,
  type PermissionContext,
} from '../../../src/adapters/discord/permissions.ts';
import { buildRegistrationJson } from '../../../src/adapters/discord/registration.ts';
import { apiError, createFakeApi } from './support/fakes.ts';

const ALL_PERMISSIONS = REQUIRED_PERMISSIONS.reduce((sum, { flag }) => sum | flag, 0n);
const PERMISSION_CONTEXT: PermissionContext = {
  guildId: '900',
  userId: '1',
  isOwner: false,
  roleIds: ['77'],
  roles: [
    { id: '900', permissions: '0' },
    { id: '77', permissions: ALL_PERMISSIONS.toString() },
  ],
  overwrites: [],
};
const deny = (id: string, flag: bigint) => ({ id, allow: '0', deny: flag.toString() });
const allow = (id: string, flag: bigint) => ({ id, allow: flag.toString(), deny: '0' });

describe('channel permissions', () => {
  test.each([
    ['the role of the bot has all permissions', PERMISSION_CONTEXT, []],
    ['no role grants anything', { ...PERMISSION_CONTEXT, roles: [] }, REQUIRED_PERMISSIONS.map(({ name }) => name)],
    ['the bot is an administrator', { ...PERMISSION_CONTEXT, roles: [{ id: '77', permissions: '8' }] }, []],
    ['the bot owns the server', { ...PERMISSION_CONTEXT, roles: [], isOwner: true }, []],
    [
      'only a role that the bot lacks has them',
      { ...PERMISSION_CONTEXT, roleIds: [] },
      REQUIRED_PERMISSIONS.map(({ name }) => name),
    ],
    [
      'the channel denies one to everyone',
      { ...PERMISSION_CONTEXT, overwrites: [deny('900', PermissionFlagsBits.AttachFiles)] },
      ['Attach Files'],
    ],
    [
      'a role overwrite allows what the channel denies to everyone',
      {
        ...PERMISSION_CONTEXT,
        overwrites: [deny('900', PermissionFlagsBits.AttachFiles), allow('77', PermissionFlagsBits.AttachFiles)],
      },
      [],
    ],
    [
      'the channel denies one to the bot user',
      {
        ...PERMISSION_CONTEXT,
        overwrites: [allow('77', ALL_PERMISSIONS), deny('1', PermissionFlagsBits.SendMessages)],
      },
      ['Send Messages'],
    ],
    [
      'the bot cannot view the channel',
      { ...PERMISSION_CONTEXT, overwrites: [deny('900', PermissionFlagsBits.ViewChannel)] },
      REQUIRED_PERMISSIONS.map(({ name }) => name),
    ],
  ])('lists the missing permissions when %s', (_, context, missing) => {
    expect(listMissingPermissions(context)).toEqual(missing);
  });

  test('requests exactly the required permissions in the invite link', () => {
    const url = new URL(buildInviteUrl('123'));
    expect(BigInt(url.searchParams.get('permissions') ?? '0')).toBe(ALL_PERMISSIONS);
    expect(url.searchParams.get('scope')).toBe('bot applications.commands');
    expect(url.searchParams.get('client_id')).toBe('123');
  });
});

describe('the Discord doctor checks', () => {
  const commands = buildRegistrationJson(COMMANDS);
  const channels = [{ cluster: 'prod', channel: '42' }];
  const run = (answers: Parameters<typeof createFakeApi>[0], guildId: string | null = '900') =>
    checkDiscord({ api: createFakeApi(answers).api, guildId, channels, commands });
  const healthy = () => ({ roles: [PERMISSION_CONTEXT.roles], commands: [commands] });
  const find = async (checks: ReturnType<typeof run>, id: string) => (await checks).find((check) => check.id === id);

  test('passes every check when the setup is complete', async () => {
    const checks = await run(healthy());
    expect(checks.map(({ id, state }) => `${id} ${state}`)).toEqual([
      'discord-token ok',
      'discord-intents ok',
      'discord-server ok',
      'discord-channel ok',
      'discord-commands ok',
    ]);
    expect(checks.every(({ next }) => next === null)).toBe(true);
  });

  test('explains how to reset a rejected token', async () => {
    expect(await run({ me: [apiError(401, 0)] })).toMatchObject([
      { id: 'discord-token', state: 'fail', next: expect.stringContaining('Reset it') as string },
    ]);
  });

  test('skips the remaining checks when Discord is unreachable', async () => {
    expect(await run({ me: [new TypeError('fetch failed')] })).toMatchObject([
      { id: 'discord-reachable', state: 'fail' },
    ]);
  });

  test('shows the invite link when the bot is not in the server', async () => {
    const check = await find(
      run({ ...healthy(), guild: [apiError(404, 10_004)], getChannel: [apiError(403, 50_001)] }),
      'discord-server',
    );
    expect(check).toMatchObject({
      state: 'fail',
      next: expect.stringContaining('oauth2/authorize?client_id=1') as string,
    });
  });

  test('names a missing permission and where to grant it', async () => {
    const channel = {
      id: '42',
      type: 0,
      name: 'ops',
      guild_id: '900',
      permission_overwrites: [deny('900', PermissionFlagsBits.CreatePublicThreads)],
    };
    const check = await find(run({ ...healthy(), getChannel: [channel] }), 'discord-channel');
    expect(check).toMatchObject({
      state: 'fail',
      next: expect.stringMatching(/#ops.* allow Create Public Threads\.$/) as string,
    });
  });

  test.each([
    ['unknown', apiError(404, 10_003), /Copy Channel ID/],
    ['not visible to the bot', apiError(403, 50_001), /allow View Channel/],
    ['in another server', { id: '42', type: 0, guild_id: '901' }, /not in the server set in DISCORD_GUILD_ID/],
    ['a direct message channel', { id: '42', type: 1 }, /not a server channel/],
    ...[2, 4, 11, 13, 15, 16].map(
      (type) => [`of type ${type}`, { id: '42', type, guild_id: '900' }, /not a text channel/] as const,
    ),
  ])('fails with a next step when the channel is %s', async (_, response, next) => {
    const check = await find(run({ ...healthy(), getChannel: [response] }), 'discord-channel');
    expect(check).toMatchObject({ state: 'fail', next: expect.stringMatching(next) as string });
  });

  test.each([
    ['is mentionable', true, ALL_PERMISSIONS, 'ok'],
    ['is not mentionable', false, ALL_PERMISSIONS, 'warn'],
    [
      'is not mentionable, but the bot may mention every role',
      false,
      ALL_PERMISSIONS | PermissionFlagsBits.MentionEveryone,
      'ok',
    ],
  ])('checks whether mentions will notify a role that %s', async (_, mentionable, permissions, state) => {
    const roles = [
      { id: '77', name: 'bot', mentionable: false, permissions: permissions.toString() },
      { id: '55', name: 'on-call', mentionable, permissions: '0' },
    ];
    const checks = checkDiscord({
      api: createFakeApi({ ...healthy(), roles: [roles] }).api,
      guildId: '900',
      channels: [{ cluster: 'prod', channel: '42', mentioned: ['discord:role:55'] }],
      commands,
    });
    const next = state === 'ok' ? null : expect.stringContaining('Mentions of on-call do not notify');
    expect(await find(checks, 'discord-channel')).toMatchObject({ state, next });
  });

  const stored = () => commands.map((command, at) => ({ ...command, id: String(at) }));

  test('warns about commands that are registered both globally and for the server, and shows how to remove the duplicates', async () => {
    const answers = { ...healthy(), commands: [stored(), stored(), stored()] };
    expect(await find(run(answers), 'discord-commands-twice')).toEqual({
      id: 'discord-commands-twice',
      target: 'server 900',
      state: 'warn',
      next: expect.stringMatching(
        /^lxd, Add to LXD timeline, lxd-ops: .*globally.*server 900.*register --clear global/,
      ) as string,
    });
  });

  test('checks the servers of the configured channels for duplicates when the commands are registered globally', async () => {
    const answers = { ...healthy(), commands: [stored(), stored(), stored()] };
    const check = await find(run(answers, null), 'discord-commands-twice');
    expect(check?.next).toContain('Run "lockstep register --clear 900".');
  });

  test.each([
    ['another program’s', [{ name: 'other', id: '9' }]],
    ['no', []],
  ])('does not warn when the global scope contains %s commands', async (_, globalCommands) => {
    const checks = await run({ ...healthy(), commands: [stored(), globalCommands, stored()] });
    expect(checks.filter(({ state }) => state !== 'ok')).toEqual([]);
  });

  test('warns about outdated commands and shows the command that registers them', async () => {
    const check = await find(run({ ...healthy(), commands: [[]] }), 'discord-commands');
    expect(check).toMatchObject({ state: 'warn', next: expect.stringContaining('lockstep register') as string });
  });
});
