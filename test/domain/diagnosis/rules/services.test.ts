/** Which members are named for a lost server of OVN's databases. */
import { expect, test } from 'vitest';
import { requireSingleFinding } from '../../../support/decisions/diagnosis.ts';
import { UNREACHABLE } from '../../../support/observation/observation.ts';

function answering(view = {}) {
  const ovn = [{ name: 'northbound', hasLeader: true, servers: 3, silent: 1, ...view }];
  return { facts: { ovn, ovnServers: { northbound: 'answered', southbound: 'not-installed' } } };
}

function inState(northbound: string) {
  return { facts: { ovnServers: { northbound, southbound: 'not-installed' } } };
}

test.for<readonly [string, object, object, readonly string[] | undefined]>([
  ['the only other member that has the database', inState('stopped'), inState('not-installed'), ['m3']],
  ['a server that refuses connections', inState('refused'), inState('stopped'), ['m3']],
  ['a server that knows no leader', answering({ hasLeader: false }), inState('stopped'), ['m3']],
  ['neither of two members that only have its files', inState('stopped'), inState('stopped'), undefined],
  ['no such member while another is unreachable', inState('stopped'), { reach: UNREACHABLE }, undefined],
])('a lost OVN server is placed on %s', ([, m3, m4, lostOn]) => {
  const members = [answering(), answering(), m3, m4].map((member, index) => ({ name: `m${index + 1}`, ...member }));
  expect(requireSingleFinding({ members }, 'ovn-degraded').says.lostOn).toEqual(lostOn);
});
