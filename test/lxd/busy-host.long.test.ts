/** Tests the probe on a host under heavy CPU load, where commands succeed but are slow. */
import { afterEach, expect, test } from 'vitest';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseMember } from '../../src/lxd/parse/member.ts';
import { compileProbe } from '../../src/lxd/probe/probe-script.ts';
import { createOnlineMember, type FakeMemberRoot } from '../support/member-root.ts';

const roots: FakeMemberRoot[] = [];

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

test('waits for the slow commands that report the installed LXD and the running instances', () => {
  const root = createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
  roots.push(root);
  root.put('answers/snap.list.sh', 'sleep 5\n');
  root.standIn('grep', '#!/bin/sh\ncase $1 in -aosHzE) sleep 4 ;; esac\nPATH=/usr/bin:/bin exec grep "$@"\n');
  const frame = parseFrame(root.run(compileProbe({ nonce: 'nonce' })).stdout, 'nonce');
  if (!frame.ok) throw new Error(frame.error.text);
  const context = { knownBinaries: new Map(), releases: releaseTable, patterns: logPatterns };
  const { facts } = parseMember(frame.value, { sentAt: 0, receivedAt: 1000, ...context });
  expect(facts.snap).toMatchObject({ version: '5.21.2-2f4ba6b', revision: '30131' });
  expect(facts.instances?.running.map(({ name }) => name)).toEqual(['web1', 'vm1']);
});
