import { expect, test } from 'vitest';
import { logPatterns } from '../../../src/lxd/data/index.ts';
import { CONSTANT_PARTS, DAEMON_MESSAGES, listMissingMessages, parseEvacuationModes } from './assumptions.ts';

test("looks only for words of Lockstep's own patterns", () => {
  const sources = new Map(logPatterns.map(({ id, pattern }) => [id, pattern.source]));
  expect(DAEMON_MESSAGES.flat().filter((id) => !sources.has(id))).toEqual([]);
  for (const [id, part] of Object.entries(CONSTANT_PARTS)) expect(sources.get(id)).toContain(part.source);
});

test('misses a message only if the product should have it, and has it in no known wording', () => {
  const text = 'Wait for other cluster members to align their versions, cluster not started yet';
  expect(listMissingMessages('', 'LXD')).toContain('behind_fatal');
  expect(listMissingMessages(text, 'LXD')).not.toContain('behind_fatal');
  expect(listMissingMessages(text, 'LXD')).toContain('heartbeat_failed');
  expect(listMissingMessages(text, 'Incus')).not.toContain('heartbeat_failed');
});

test('reads the listed evacuation modes, and no other quoted word', () => {
  const longdesc = 'About `other`.\n  - `auto` (default): uses `key`.\n  -  `new-mode`: text';
  const keys = [{ first: {} }, { 'cluster.evacuate': { longdesc } }];
  expect(parseEvacuationModes({ configs: { instance: { group: { keys } } } })).toEqual(['auto', 'new-mode']);
});
