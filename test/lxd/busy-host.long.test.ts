/**
 * Tests the probe on a host under heavy CPU load, where commands succeed but are slow.
 *
 * @covers src/lxd/member/probe
 */
import { afterEach, expect, test } from 'vitest';
import { createOnlineMember, type FakeMemberRoot } from '../support/member/member-root.ts';
import { probe } from '../support/member/probe.ts';

const roots: FakeMemberRoot[] = [];

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

test('waits for the slow commands that report the installed LXD and the running instances', () => {
  const root = createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
  roots.push(root);
  root.put('answers/snap.list.sh', 'sleep 5\n');
  root.standIn('grep', '#!/bin/sh\ncase $1 in -aosHzE) sleep 4 ;; esac\nPATH=/usr/bin:/bin exec grep "$@"\n');
  const facts = probe(root);
  expect(facts.snap).toMatchObject({ version: '5.21.2-2f4ba6b', revision: '30131' });
  expect(facts.instances?.running.map(({ name }) => name)).toEqual(['web1', 'vm1']);
});
