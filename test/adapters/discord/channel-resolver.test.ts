import { describe, expect, test } from 'vitest';
import { createChannelResolver, type ChannelResolver } from '../../../src/adapters/discord/channel-resolver.ts';
import { apiError, createFakeApi } from './support/fakes.ts';

type GatewayClient = Parameters<ChannelResolver['attach']>[0];

function createFakeGatewayClient(
  channels: readonly { readonly id: string; readonly guildId: string; readonly parentId?: string }[],
): GatewayClient {
  const entries = channels.map((each) => [each.id, { ...each, isThread: () => each.parentId !== undefined }] as const);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the part of the cache that is used
  return { channels: { cache: new Map(entries) } } as unknown as GatewayClient;
}

const channels = [{ cluster: 'prod', channel: '42' }];

describe('accepted Discord servers', () => {
  test('accepts only the configured server if one is set', () => {
    const { acceptsGuild } = createChannelResolver({ ...createFakeApi(), guildId: '900', channels });
    expect([acceptsGuild('900'), acceptsGuild('901')]).toEqual([true, false]);
  });

  test('otherwise accepts only the servers that contain a configured channel', () => {
    const resolver = createChannelResolver({ ...createFakeApi(), guildId: null, channels });
    expect(resolver.acceptsGuild('900')).toBe(false);
    resolver.attach(
      createFakeGatewayClient([
        { id: '42', guildId: '900' },
        { id: '43', guildId: '901' },
      ]),
    );
    expect([resolver.acceptsGuild('900'), resolver.acceptsGuild('901')]).toEqual([true, false]);
  });

  test('accepts the server of a channel that was added by a configuration reload', () => {
    const configured = [...channels];
    const resolver = createChannelResolver({ ...createFakeApi(), guildId: null, channels: configured });
    resolver.attach(createFakeGatewayClient([{ id: '43', guildId: '901' }]));
    expect(resolver.acceptsGuild('901')).toBe(false);
    configured.push({ cluster: 'stage', channel: '43' });
    expect(resolver.acceptsGuild('901')).toBe(true);
  });

  test('accepts no server if neither a server nor a channel is configured', () => {
    const resolver = createChannelResolver({ ...createFakeApi(), guildId: null, channels: [] });
    expect(resolver.acceptsGuild('900')).toBe(false);
  });
});

describe('resolving the parent channel of a thread', () => {
  test('uses the gateway cache without calling the API', async () => {
    const { api, apiCalls } = createFakeApi();
    const resolver = createChannelResolver({ api, guildId: '900', channels });
    resolver.attach(
      createFakeGatewayClient([
        { id: '42', guildId: '900' },
        { id: '43', guildId: '900', parentId: '42' },
      ]),
    );
    expect(await resolver.resolveChannel('43')).toEqual({ id: '43', parentId: '42' });
    expect(await resolver.resolveChannel('42')).toEqual({ id: '42', parentId: null });
    expect(apiCalls).toEqual([]);
  });

  test('calls the API on a cache miss, and marks the channel as unknown if the call fails', async () => {
    const thread = { id: '43', type: 11, parent_id: '42' };
    const { api } = createFakeApi({ getChannel: [thread, apiError(403, 50_001)] });
    const { resolveChannel } = createChannelResolver({ api, guildId: '900', channels });
    expect(await resolveChannel('43')).toEqual({ id: '43', parentId: '42' });
    expect(await resolveChannel('43')).toEqual({ id: '43', parentId: null, isUnknown: true });
  });

  test('does not mistake a channel in a category for a thread', async () => {
    const { api } = createFakeApi({ getChannel: [{ id: '42', type: 0, parent_id: '7' }] });
    expect(await createChannelResolver({ api, guildId: '900', channels }).resolveChannel('42')).toEqual({
      id: '42',
      parentId: null,
    });
  });
});
