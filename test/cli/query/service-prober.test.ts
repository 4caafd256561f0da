/** A probe that `status` starts early answers one call, and is never repeated to a retry. */
import { expect, test } from 'vitest';
import { createServiceProber } from '../../../src/cli/query/service-prober.ts';
import { PROBE_TIMEOUT_MS } from '../../../src/probe/prober.ts';

const PROD = { name: 'prod' };
const LAB = { name: 'lab' };

/** m1 answers at once. A result is the number of its request. */
function createService() {
  const requests = [];
  const prober = createServiceProber(
    {
      async probe({ name }, { timeoutMs, onMember }) {
        requests.push({ name, timeoutMs, onMember });
        onMember({ member: 'm1' });
        return requests.length;
      },
      disconnect: () => undefined,
    },
    [PROD],
  );
  return { prober, requests };
}

test('an expected cluster is probed before the first call, and again for the second', async () => {
  const { prober, requests } = createService();
  expect(requests).toMatchObject([{ name: 'prod', timeoutMs: PROBE_TIMEOUT_MS }]);
  expect([await prober.probe(PROD), await prober.probe(PROD)]).toEqual([1, 2]);
});

test('the caller hears of the members that answer before and after its call', () => {
  const { prober, requests } = createService();
  const members = [];
  void prober.probe(PROD, { onMember: ({ member }) => members.push(member) });
  requests[0].onMember({ member: 'm2' });
  expect(members).toEqual(['m1', 'm2']);
});

test('another cluster or timeout gets a probe of its own', async () => {
  const { prober } = createService();
  expect(await prober.probe(LAB)).toBe(2);
  expect(await prober.probe(PROD, { timeoutMs: 2 * PROBE_TIMEOUT_MS })).toBe(3);
  expect(await prober.probe(PROD)).toBe(4);
});
