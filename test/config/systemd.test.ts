import { expect, test } from 'vitest';
import { readSystemdSettings } from '../../src/config/systemd.ts';

const BASE = { PATH: '/bin', NOTIFY_SOCKET: '/run/systemd/notify', DISCORD_BOT_TOKEN: 'secret' };

test('systemd is not detected without NOTIFY_SOCKET', () => {
  expect(readSystemdSettings(7, { PATH: '/bin', WATCHDOG_USEC: '1000000' })).toBeNull();
});

test('the environment passed to the systemd notifier contains no secrets', () => {
  const { environment, watchdogMs } = readSystemdSettings(7, BASE);
  expect(environment).toEqual({ PATH: '/bin', NOTIFY_SOCKET: '/run/systemd/notify' });
  expect(watchdogMs).toBeNull();
});

test('the watchdog is enabled unless WATCHDOG_PID names another process', () => {
  expect(readSystemdSettings(7, { ...BASE, WATCHDOG_USEC: '180000000' })?.watchdogMs).toBe(180_000);
  expect(readSystemdSettings(7, { ...BASE, WATCHDOG_USEC: '180000000', WATCHDOG_PID: '7' })?.watchdogMs).toBe(180_000);
  expect(readSystemdSettings(7, { ...BASE, WATCHDOG_USEC: '180000000', WATCHDOG_PID: '8' })?.watchdogMs).toBeNull();
});
