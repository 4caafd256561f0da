/** What reaches systemd, with a program in the place of `systemd-notify` that writes down what it was given. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { createSystemdNotifier } from '../../../src/adapters/system/supervisor.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

let home;
let now;
let warnings;

beforeEach(() => {
  home = makeTemporaryDirectory();
  onTestFinished(() => home.remove());
  now = 0;
  warnings = [];
});

function lineWith(program, watchdogMs = 120_000) {
  const path = join(home.path, 'systemd-notify');
  writeFileSync(path, `#!/bin/sh\n${program}\n`);
  chmodSync(path, 0o755);
  return createSystemdNotifier({
    environment: { NOTIFY_SOCKET: join(home.path, 'notify'), PATH: `${home.path}:/usr/bin:/bin` },
    watchdogMs,
    clock: { monotonicMs: () => now },
    log: { warn: (message, fields) => warnings.push({ message, ...fields }) },
  });
}

const WRITES = 'for word; do printf "%s\\n" "$word"; done >> "${0%/*}/said"';
const said = () => readFileSync(join(home.path, 'said'), 'utf8').trimEnd().split('\n');

test('what is told arrives whole and in order', async () => {
  const line = lineWith(`sleep 0.0$(($$ % 5)); ${WRITES}`);
  await Promise.all([
    line.send('READY=1', 'STATUS=1 run at work.'),
    line.send('A=1'),
    line.send('A=2'),
    line.send('A=3'),
  ]);
  expect(said()).toEqual(['READY=1', 'STATUS=1 run at work.', 'A=1', 'A=2', 'A=3']);
});

test('a sign of life goes out when it is due or says something new', async () => {
  const line = lineWith(WRITES);
  await line.heartbeat('idle');
  now = 29_000;
  await line.heartbeat('idle');
  await line.heartbeat('busy');
  now = 59_000;
  await line.heartbeat('busy');
  expect(said()).toEqual(['STATUS=idle', 'WATCHDOG=1', 'STATUS=busy', 'WATCHDOG=1', 'STATUS=busy', 'WATCHDOG=1']);
});

test('without a watchdog only news is told', async () => {
  const line = lineWith(WRITES, null);
  await line.heartbeat('idle');
  now = 1e9;
  await line.heartbeat('idle');
  expect(said()).toEqual(['STATUS=idle']);
});

test('a systemd that can not be told is a warning, once, and no error', async () => {
  const line = lineWith('echo "Failed to notify: no such socket" >&2; exit 1');
  await line.send('READY=1');
  await line.send('STOPPING=1');
  expect(warnings).toEqual([
    { message: 'systemd could not be told how this service is', reason: 'Failed to notify: no such socket' },
  ]);
});
