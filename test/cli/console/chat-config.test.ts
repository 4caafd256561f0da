/** chat.yaml belongs to the user once it exists, so a restart of the simulator must keep what they wrote. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { writeChatConfig } from '../../../src/cli/console/chat-config.ts';
import { writeClustersConfig } from '../../../src/simulator/host/config-files.ts';
import { buildLayout, type SimulatorLayout } from '../../../src/simulator/host/layout.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

function createLayout(): SimulatorLayout {
  const folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  return buildLayout(folder.path);
}

/** Writes the files as a start of the simulator does, and returns chat.yaml. */
function start(layout: SimulatorLayout, port: number, description: string): string {
  writeClustersConfig(layout, 'rehearsal', [{ name: 'm1', host: '127.0.7.1', port }], { description, access: 'shell' });
  writeChatConfig(layout, 'rehearsal');
  return readFileSync(layout.chatConfig, 'utf8');
}

test("a restart updates the members and the description, and keeps the user's channel and comments", () => {
  const layout = createLayout();
  const channels = 'channels: {discord: "112233445566778899"} # ops';
  writeFileSync(layout.chatConfig, start(layout, 2001, 'first').replace(/channels:$/m, channels));
  const text = start(layout, 2002, 'second');
  expect(text).toContain(channels);
  expect(parse(text).clusters.rehearsal).toMatchObject({
    description: 'second',
    members: [{ name: 'm1', port: 2002 }],
    ssh: { key: layout.clientKey },
    watch: { every: '10s' },
  });
});

test('a restart before the channel is set changes nothing', () => {
  const layout = createLayout();
  const first = start(layout, 2001, 'first');
  expect(start(layout, 2001, 'first')).toBe(first);
});

test.each(['clusters: {rehearsal: [', 'clusters: {renamed: {}}\n', 'clusters: none\n', ''])(
  'a file that reads %j is left as it is',
  (text) => {
    const layout = createLayout();
    writeFileSync(layout.chatConfig, text);
    expect(start(layout, 2001, 'first')).toBe(text);
  },
);
