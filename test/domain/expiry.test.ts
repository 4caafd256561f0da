import { expect, test } from 'vitest';
import { buildExpiryEntry } from '../../src/domain/run/expiry.ts';
import { requireClusterName, requireIncidentId, requireRunId } from '../../src/domain/common/ids.ts';
import { addEntryText } from '../../src/messages/entries.ts';

test('records an expired approval request at its expiry time, with its run and incident', () => {
  const [cluster, run, incident] = [requireClusterName('prod'), requireRunId('r000001'), requireIncidentId('i000001')];
  expect(addEntryText(buildExpiryEntry({ id: run, cluster, incident, expiresAt: 77 }))).toEqual({
    happenedAt: 77,
    kind: 'expired',
    cluster,
    run,
    incident,
    member: null,
    actor: 'lockstep',
    text: expect.stringContaining('r000001 expired') as string,
    evidence: null,
    says: [{ code: 'expired', run }],
  });
});
