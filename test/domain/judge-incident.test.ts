/** The one decision whether an incident is over. */
import { expect, test } from 'vitest';
import { EMPTY_INCIDENT_RECORD, judgeIncident } from '../../src/domain/incident/incident-record.ts';
import { EMPTY_RECORD } from '../../src/domain/problems/record.ts';

const OWNED = { name: 'web1', current: { member: 'm2', condition: 'down', after: null, from: 0 }, totals: [] };
const PROBLEM = { kind: 'daemon-down', member: 'm2', subject: null };
const ENDED = { at: 2, lastSeenAt: 1, reason: 'cleared' };

test.for([
  { name: 'nothing is left', state: 'resolved', down: [] },
  { name: 'its problem is open', end: null, state: 'open', down: [] },
  { name: 'its problem is open and its instance is down', end: null, condition: 'down', state: 'open', down: ['web1'] },
  { name: 'its instance is down', condition: 'down', state: 'mitigated', down: ['web1'] },
  {
    name: 'its instance is unknown on a lost host',
    condition: 'unknown',
    lost: 'm2',
    state: 'mitigated',
    down: ['web1'],
  },
  { name: 'its instance is unknown on a host that is not lost', condition: 'unknown', state: 'resolved', down: [] },
  {
    name: 'its instance is unknown and another host is lost',
    condition: 'unknown',
    lost: 'm3',
    state: 'resolved',
    down: [],
  },
  { name: 'its instance is changing', condition: 'changing', state: 'open', down: [] },
  { name: 'its instance runs but cannot be managed', condition: 'unmanaged', lost: 'm2', state: 'resolved', down: [] },
  { name: 'an instance that it does not own is down', condition: 'down', instances: [], state: 'resolved', down: [] },
  {
    name: 'an instance that it does not own is changing',
    condition: 'changing',
    instances: [],
    state: 'resolved',
    down: [],
  },
  {
    name: 'its instance has recovered and is down for another reason',
    condition: 'down',
    instances: [{ ...OWNED, current: null }],
    state: 'resolved',
    down: [],
  },
])('an incident is $state if $name', ({ end = ENDED, instances = [OWNED], condition, lost, state, down }) => {
  const verdict = judgeIncident(
    { ...EMPTY_INCIDENT_RECORD, problems: [{ ...PROBLEM, end }], instances },
    {
      ...EMPTY_RECORD,
      problems: lost === undefined ? [] : [{ kind: 'outage', member: lost, subject: null }],
      instances: condition === undefined ? [] : [{ name: 'web1', member: 'm2', condition, since: 0 }],
    },
  );
  expect([verdict.state, verdict.down.map(({ name }) => name)]).toEqual([state, down]);
});
