import { afterEach, describe, expect, test, vi } from 'vitest';
import { COMMANDS } from '../../../commands/index.ts';
import { buildRegistrationJson } from '../../../src/adapters/discord/registration.ts';
import { clearDiscordScope, registerCommand, registerWithDiscord } from '../../../src/cli/admin/register-command.ts';
import { startDiscordServer, type DiscordServer } from '../../support/discord/server.ts';

const NAMES = buildRegistrationJson(COMMANDS).map(({ name }) => name);
const servers: DiscordServer[] = [];

afterEach(async () => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  for (const server of servers.splice(0)) await server.close();
});

function captureOutput(): { readonly out: string[]; readonly err: string[] } {
  const [out, err]: [string[], string[]] = [[], []];
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => out.push(String(text)) > 0);
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => err.push(String(text)) > 0);
  return { out, err };
}

async function startServer(): Promise<DiscordServer> {
  const server = await startDiscordServer();
  servers.push(server);
  return server;
}

describe('lockstep register', () => {
  test('reports the registered commands, and reports no change on the second run', async () => {
    const server = await startServer();
    const { out } = captureOutput();
    const discord = { token: server.token, guildId: server.guildId };
    expect(await registerWithDiscord(discord, { api: server.apiUrl })).toBe(0);
    expect(await registerWithDiscord(discord, { api: server.apiUrl })).toBe(0);
    expect(out).toEqual([
      `Registered in server ${server.guildId}: ${NAMES.join(', ')}.\n`,
      `No changes: the ${NAMES.length} commands in server ${server.guildId} are up to date.\n`,
    ]);
    expect(server.violations).toEqual([]);
  });

  test('registers globally if no server is configured, and points to DISCORD_GUILD_ID', async () => {
    const server = await startServer();
    const { out } = captureOutput();
    expect(await registerWithDiscord({ token: server.token, guildId: null }, { api: server.apiUrl })).toBe(0);
    expect(out[0]).toContain('for all servers');
    expect(out[0]).toContain('DISCORD_GUILD_ID');
  });

  test('reports duplicate registrations and removes them with --clear', async () => {
    const server = await startServer();
    const { out } = captureOutput();
    const [api, { token, guildId }] = [{ api: server.apiUrl }, server];
    await registerWithDiscord({ token, guildId: null }, api);
    expect(await registerWithDiscord({ token, guildId }, api)).toBe(0);
    expect(out.at(-1)).toContain('Run "lockstep register --clear global".');
    expect(await clearDiscordScope({ token, guildId }, 'global', api)).toBe(0);
    expect(out.at(-1)).toMatch(/^Removed .*all servers: lxd, Add to LXD timeline(, lxd-ops)?\.\n$/);
    expect(server.world.commands.get('global')).toEqual([]);
    expect(server.world.commands.get(guildId)).toHaveLength(NAMES.length);
    expect(await clearDiscordScope({ token, guildId }, 'global', api)).toBe(0);
    expect(out.at(-1)).toContain('Nothing to remove');
    out.length = 0;
    await registerWithDiscord({ token, guildId }, api);
    expect(out).toEqual([`No changes: the ${NAMES.length} commands in server ${guildId} are up to date.\n`]);
    expect(server.violations).toEqual([]);
  });

  test.each([
    ['the configured server', (guildId: string) => guildId, 'DISCORD_GUILD_ID is set to that server'],
    ['a value that is not a server id', () => 'prod', '--clear expects "global" or a server ID'],
  ])('refuses to clear %s', async (_, scope, expectedError) => {
    const server = await startServer();
    const { err } = captureOutput();
    const { token, guildId } = server;
    expect(await clearDiscordScope({ token, guildId }, scope(guildId), { api: server.apiUrl })).toBe(2);
    expect(err.join('')).toContain(expectedError);
  });

  test('exits with 1 and explains the fix if Discord rejects the token', async () => {
    const server = await startServer();
    const { out, err } = captureOutput();
    expect(await registerWithDiscord({ token: 'no.such.token', guildId: null }, { api: server.apiUrl })).toBe(1);
    expect(out).toEqual([]);
    expect(err.join('')).toMatch(/Reset it under "Bot"[\s\S]*Next: /);
  });

  test('exits with 2 if no token is configured', async () => {
    vi.stubEnv('DISCORD_BOT_TOKEN', '');
    vi.stubEnv('DISCORD_GUILD_ID', '');
    const { err } = captureOutput();
    expect(await registerCommand([])).toBe(2);
    expect(err.join('')).toContain('DISCORD_BOT_TOKEN');
  });

  test('accepts no positional arguments', async () => {
    const { err } = captureOutput();
    expect(await registerCommand(['now'])).toBe(2);
    expect(err.join('')).toContain('Unexpected argument "now"');
  });
});
