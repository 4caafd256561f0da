/** `doctor` and the service's start say whether an alert would reach anyone. */
import { expect, onTestFinished, test } from 'vitest';
import { type AlertOutlets, saveServiceOutlets } from '../../../src/app/watch/alert-outlets.ts';
import { checkAlertReach, listAlertNotices } from '../../../src/app/watch/alert-reach.ts';
import { findWatchSetting, getWatchPeriod } from '../../../src/app/watch/watch-settings.ts';
import { getFingerprint } from '../../../src/cli/shared/reload-status.ts';
import { checkAlertsFromShell } from '../../../src/cli/shared/alert-checks.ts';
import type { Config } from '../../../src/config/load.ts';
import { ALERT_REACH_TEXT } from '../../../src/messages/alert-reach.ts';
import { goodYaml, requireConfig } from '../../config/support.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';

const CHANNEL = 'channels: {slack: C0123456789}';
const NOTIFY = 'notify: [slack:U01ALICE]';
const SLACK: AlertOutlets = { chats: ['slack'], hasWebhook: false, hasMetrics: false };

/** Returns a configuration without `watch`, with these keys and one operator. */
function configure(keys: readonly string[], operator = 'console:alice'): Config {
  const added = keys.map((key) => `    ${key}`).join('\n');
  return requireConfig({ yaml: goodYaml({ 12: `      operators: ["${operator}"]`, 16: added }) });
}

function openService({ clusters }: Config, more: object = {}) {
  const store = createMemoryStore();
  onTestFinished(() => store.close());
  return { store, clusters, chats: new Map([['slack', {}]]), ...more };
}

test.for([
  ['a channel and notify', [CHANNEL, NOTIFY], 'console:alice', {}, 'ok', null],
  ['a channel and an operator in it', [CHANNEL], 'slack:U01ALICE', {}, 'ok', null],
  ['only a webhook', [], 'console:alice', { chats: [], hasWebhook: true }, 'ok', null],
  ['only metrics', [], 'console:alice', { hasMetrics: true }, 'warn', 'onlyMetrics'],
  ['no channel', [NOTIFY], 'slack:U01ALICE', {}, 'fail', 'noChannel'],
  ['no token for the channel', [CHANNEL, NOTIFY], 'slack:U01ALICE', { chats: ['discord'] }, 'fail', 'noToken'],
  ['only a console operator', [CHANNEL], 'console:alice', {}, 'fail', 'noMention'],
  ['everyone as an operator', [CHANNEL], '*', {}, 'fail', 'noMention'],
  ['an operator in another chat', [CHANNEL], 'discord:123456789012345678', {}, 'fail', 'noMention'],
  ['an empty notify', [CHANNEL, 'notify: []'], 'slack:U01ALICE', {}, 'fail', 'noMention'],
] as const)('checks a cluster with %s', async ([, keys, operator, outlets, state, reason]) => {
  const { store, clusters } = openService(configure(keys, operator));
  expect(checkAlertReach(store, clusters, { ...SLACK, ...outlets })).toMatchObject([
    { id: 'alerts', target: 'prod', state, next: reason === null ? null : ALERT_REACH_TEXT[reason]().next },
  ]);
});

test("a shell without the service's credentials judges by what the service had at its start", async () => {
  const check = async (config: Config, service: object | null): Promise<string> => {
    const deps = openService(config, service ?? {});
    if (service !== null) await saveServiceOutlets(deps);
    return checkAlertsFromShell(deps.store, config)[0].state;
  };
  expect(await check(configure([]), null)).toBe('fail');
  expect(await check(configure([]), { webhook: {} })).toBe('ok');
  expect(await check(configure([CHANNEL, NOTIFY]), null)).toBe('ok');
  expect(await check(configure([CHANNEL, NOTIFY]), {})).toBe('ok');
  expect(await check(configure([CHANNEL, NOTIFY]), { chats: new Map() })).toBe('fail');
});

const TOKENS = { SLACK_BOT_TOKEN: 'xoxb-0123456789-abc', SLACK_APP_TOKEN: 'xapp-0123456789-abc' };
const HEARTBEAT = { LOCKSTEP_HEARTBEAT_URL: 'http://127.0.0.1:1/ping' };

test.for([
  ['the same secrets', TOKENS, TOKENS, []],
  ['more secrets than the shell', { ...TOKENS, ...HEARTBEAT }, TOKENS, []],
  ['tokens whose files are gone', TOKENS, {}, ['secrets']],
  ['no token', {}, TOKENS, ['secrets', 'alerts']],
  ['an older token', { ...TOKENS, SLACK_APP_TOKEN: 'xapp-0123456789-old' }, TOKENS, ['secrets']],
  ['no heartbeat URL', TOKENS, { ...TOKENS, ...HEARTBEAT }, ['secrets']],
] as const)('a shell reports on a running service with %s', async ([, serviceEnv, shellEnv, failed]) => {
  const yaml = goodYaml({ 16: `    ${CHANNEL}\n    ${NOTIFY}` });
  const service = requireConfig({ yaml, env: serviceEnv });
  const deps = openService(service, service.slack === null ? { chats: new Map() } : {});
  await saveServiceOutlets(deps);
  const running = { pid: 1, count: 0, ok: true, lines: [], fingerprints: service.secrets.map(getFingerprint) };
  const checks = checkAlertsFromShell(deps.store, requireConfig({ yaml, env: shellEnv }), running);
  const state = 'SLACK_BOT_TOKEN' in shellEnv ? 'fail' : 'warn';
  expect(checks.filter((check) => check.state !== 'ok')).toMatchObject(failed.map((id) => ({ id, state })));
});

test('the start names the defaults that now apply to a file, and what it lacks', async () => {
  const { text, next } = ALERT_REACH_TEXT.noChannel();
  expect(listAlertNotices(openService(configure([], 'slack:U01ALICE')))).toEqual([
    ALERT_REACH_TEXT.defaultMonitoring(['prod'], 60_000),
    ALERT_REACH_TEXT.defaultMentions(['prod']),
    ALERT_REACH_TEXT.warning(['prod'], `${text} ${next}`),
  ]);
  expect(listAlertNotices(openService(configure([CHANNEL, NOTIFY, 'watch: {every: 60s}'])))).toEqual([]);
});

test('the service monitors a cluster without a watch key, and a standalone console does not', async () => {
  const { store, clusters } = openService(configure([]));
  const setting = findWatchSetting(store, clusters[0].name);
  expect(getWatchPeriod(clusters[0], setting, 'configured')).toBe(60_000);
  expect(getWatchPeriod(clusters[0], setting, 'asked')).toBeNull();
});

test.for([
  ['0.1.0', { on: false, mutedUntil: null, by: 'Ada' }],
  ['0.1.0, and then a mute', { on: false, mutedUntil: 1, by: 'Ada' }],
  ['0.7.0', { on: false, onSince: 1, mutedUntil: null, by: 'Ada', offReason: 'being moved' }],
] as const)('a "watch off" of %s stays off, and is a warning', async ([, stored]) => {
  const deps = openService(configure([]));
  const [cluster] = deps.clusters;
  await deps.store.setMeta('watch-setting:prod', JSON.stringify(stored));
  expect(getWatchPeriod(cluster, findWatchSetting(deps.store, cluster.name), 'configured')).toBeNull();
  expect(checkAlertReach(deps.store, deps.clusters, SLACK)).toMatchObject([{ state: 'warn' }]);
  expect(listAlertNotices(deps)).toEqual([expect.stringContaining('watch on prod')]);
});
