/** Which plans `changeWindow.exemptRepairs` lets start outside the window. */
import { expect, test } from 'vitest';
import { findRequest } from '../../src/domain/remediation/remediation-step.ts';
import { buildNextCommand } from '../../src/domain/remediation/next-command.ts';
import { markRepair } from '../../src/planner/repair.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { LONG_SILENT, SILENT } from '../support/observation/dead-members.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { RELEASES } from '../support/observation/releases.ts';

const NO_LEADER = { part: 'global', reason: 'failed', text: 'no available dqlite leader server found' } as const;
const LEADERLESS = {
  reach: undefined,
  daemon: 'waiting',
  facts: { failedParts: [NO_LEADER], connectivity: { ownAddress: 'present', peers: [] } },
} as const;
const ONE_DEAD = buildObservation({ members: threeMemberSpecs({}, { m3: SILENT }), row: { m3: LONG_SILENT } });
const TWO_DEAD = buildObservation({ members: threeMemberSpecs(SILENT, { m1: LEADERLESS }) });

test.for([
  ['remove', 'waits for the window, because the quorum holds', ONE_DEAD, undefined],
  ['recover-quorum', 'is a repair, because the quorum is lost', TWO_DEAD, true],
] as const)('the last resort %s %s', ([name, , observation, isRepair]) => {
  const triage = diagnose(observation, RELEASES);
  const [step] = triage.remediation;
  expect(step.lockstep).toMatchObject({ role: 'last-resort', request: { name } });
  expect(markRepair({ strategy: name, operation: findRequest(step) }, triage).isRepair).toBe(isRepair);
});

test.for([
  { advised: '5.21.3', requested: '5.21.3', version: '5.21.3', isRepair: true },
  { advised: '5.21.3', requested: null, version: '5.21.3', isRepair: true },
  { advised: '5.21.3', requested: null, version: '5.21.4', isRepair: false },
  { advised: '5.21.3', requested: '6.5', version: '6.5', isRepair: false },
  { advised: null, requested: null, version: '5.21.4', isRepair: true },
  { advised: null, requested: '6.5', version: '6.5', isRepair: false },
])(
  'with the advised target $advised, an upgrade to $version that was requested as $requested is a repair: $isRepair',
  ({ advised, requested, version, isRepair }) => {
    const triage = diagnose(ONE_DEAD, RELEASES);
    const command = buildNextCommand('upgrade', 'prod', advised === null ? {} : { to: advised });
    const remediation = [{ ...triage.remediation[0], lockstep: { role: 'typed', command } }];
    const plan = { strategy: 'upgrade', to: version, upgrade: { version } };
    expect(markRepair(plan, { ...triage, remediation }, requested).isRepair ?? false).toBe(isRepair);
  },
);
