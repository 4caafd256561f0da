/** Members, users, timestamps, runs and the incident record of the fictional sample incident. */
import { createHash } from 'node:crypto';
import {
  requireClusterName,
  requireIncidentId,
  requireMemberName,
  requireRunId,
  type MemberName,
  type RunId,
} from '../../../src/domain/common/ids.ts';
import { createIncident, type Incident } from '../../../src/domain/incident/incident.ts';
import type { Run, RunState, StepRecord } from '../../../src/domain/run/run.ts';
import { aRun } from '../contract/store-fixtures.ts';
import { textExplanation } from '../engine/explanation.ts';

const MINUTE = 60_000;
const START_MS = Date.UTC(2026, 10, 23, 1, 12, 30);
export const CLUSTER = requireClusterName('prod');
export const INCIDENT = requireIncidentId('i7k2x9a');
export const FIRST_RUN = requireRunId('r4k2x9a');
export const SECOND_RUN = requireRunId('r9m3p1q');
export const MEMBERS = ['m1', 'm2', 'm3', 'm4', 'm5'].map(requireMemberName);

export const ALICE = 'Alice Example';
export const BOB = 'Bob Example';

export const STEPS = [
  'hold-refreshes',
  'stop-serving',
  'back-up',
  'write-patch',
  'start',
  'await-patch-consumed',
  'await-ready',
];

/** Returns the timestamp, in epoch milliseconds, that is `min` minutes after the start of the incident. */
export function atMinute(min: number): number {
  return START_MS + Math.round(min * MINUTE);
}

export function buildSampleRun(id: RunId, state: RunState, from: number, to: number, done: number): Run {
  const stages = STEPS.map((kind, index) => `${index + 1}-${kind}`);
  const pairs = stages.flatMap((step) => MEMBERS.map((member) => ({ step, member })));
  return aRun({
    id,
    state,
    reason: 'downgraded after the upgrade',
    incident: INCIDENT,
    requesterDescribedAs: ALICE,
    createdAt: atMinute(from - 8),
    startedAt: atMinute(from),
    endedAt: atMinute(to),
    approvals: [{ by: 'slack:U02BOB', describedAs: BOB, at: atMinute(from - 1), decision: 'approve', reason: null }],
    explanation:
      state === 'aborted' ? textExplanation('Aborted after the backup failed on m5. No database was changed.') : null,
    compiled: pairs.map(({ step, member }) => ({ id: step, member, text: buildSampleScript(step, member) })),
    steps: pairs.map(({ step, member }, index) =>
      buildStepRecord(step, member, atMinute(from + 0.3 + index * 0.5), index / 5 < done),
    ),
  });
}

function buildSampleScript(step: string, member: MemberName): string {
  const file = createHash('sha256').update(step).digest('hex').slice(0, 8);
  return `set -eu\nPATH=/snap/bin:$PATH\n# ${step}\ntest -d /var/snap/lxd/common/lxd\n${step.includes('write') ? `mv .${file}.tmp patch.global.sql # ${member}` : `systemctl is-active snap.lxd.daemon || true`}`;
}

function buildStepRecord(id: string, member: MemberName, startedAt: number, isDone: boolean): StepRecord {
  const facts = isDone
    ? {
        state: 'done' as const,
        attempts: 1,
        startedAt,
        endedAt: startedAt + 9_000,
        exitCode: 0,
        note: { code: 'answer', status: 'done', values: {} },
      }
    : { state: 'pending' as const, attempts: 0, startedAt: null, endedAt: null, exitCode: null, note: null };
  return { id, member, output: null, ...facts };
}

export function buildSampleIncident(): Incident {
  const opened = { at: atMinute(5), by: 'lockstep' };
  return {
    ...createIncident({
      id: INCIDENT,
      cluster: CLUSTER,
      title: 'Version skew on prod after a downgrade',
      severity: 'major',
      origin: 'watch',
      place: { platform: 'slack', channel: 'C1', thread: null },
      opened,
    }),
    state: 'resolved',
    lead: ALICE,
    acknowledged: { at: atMinute(14), by: ALICE },
    mitigated: { at: atMinute(131), by: 'lockstep' },
    resolved: { at: atMinute(178), by: ALICE },
    summary:
      'An image build downgraded LXD on every member. The recorded API extension counts were corrected, and the build is now pinned.',
    runs: [FIRST_RUN, SECOND_RUN],
  };
}
