/** Tests the notifications sent to systemd, using a fake `systemd-notify` that records its arguments. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { createSystemdNotifier } from '../../../src/adapters/system/systemd-notifier.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

let folder;
let now;
let warnings;

beforeEach(() => {
  folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  now = 0;
  warnings = [];
});

function createNotifierWithScript(program, watchdogMs = 120_000) {
  const path = join(folder.path, 'systemd-notify');
  writeFileSync(path, `#!/bin/sh\n${program}\n`);
  chmodSync(path, 0o755);
  return createSystemdNotifier({
    environment: { NOTIFY_SOCKET: join(folder.path, 'notify'), PATH: `${folder.path}:/usr/bin:/bin` },
    watchdogMs,
    clock: { monotonicMs: () => now },
    log: { warn: (message, fields) => warnings.push({ message, ...fields }) },
  });
}

const RECORD_ARGUMENTS = 'for word; do printf "%s\\n" "$word"; done >> "${0%/*}/said"';
const readNotifications = () => readFileSync(join(folder.path, 'said'), 'utf8').trimEnd().split('\n');

test('delivers notifications complete and in order', async () => {
  const notifier = createNotifierWithScript(`sleep 0.0$(($$ % 5)); ${RECORD_ARGUMENTS}`);
  await Promise.all([
    notifier.send('READY=1', 'STATUS=1 run at work.'),
    notifier.send('A=1'),
    notifier.send('A=2'),
    notifier.send('A=3'),
  ]);
  expect(readNotifications()).toEqual(['READY=1', 'STATUS=1 run at work.', 'A=1', 'A=2', 'A=3']);
});

test('sends a watchdog ping when one is due or the status has changed', async () => {
  const notifier = createNotifierWithScript(RECORD_ARGUMENTS);
  await notifier.heartbeat('idle');
  now = 29_000;
  await notifier.heartbeat('idle');
  await notifier.heartbeat('busy');
  now = 59_000;
  await notifier.heartbeat('busy');
  expect(readNotifications()).toEqual([
    'STATUS=idle',
    'WATCHDOG=1',
    'STATUS=busy',
    'WATCHDOG=1',
    'STATUS=busy',
    'WATCHDOG=1',
  ]);
});

test('sends only status changes when the watchdog is disabled', async () => {
  const notifier = createNotifierWithScript(RECORD_ARGUMENTS, null);
  await notifier.heartbeat('idle');
  now = 1e9;
  await notifier.heartbeat('idle');
  expect(readNotifications()).toEqual(['STATUS=idle']);
});

test('logs a single warning and does not throw when systemd-notify fails', async () => {
  const notifier = createNotifierWithScript('echo "Failed to notify: no such socket" >&2; exit 1');
  await notifier.send('READY=1');
  await notifier.send('STOPPING=1');
  expect(warnings).toEqual([
    { message: expect.stringContaining('failed to notify systemd'), reason: 'Failed to notify: no such socket' },
  ]);
});
