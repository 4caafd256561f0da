/** The timeline events of the fictional sample incident. */
import type { RunId } from '../../../src/domain/common/ids.ts';
import type { NewTimelineEntry } from '../../../src/domain/timeline/timeline.ts';
import type { MemberState } from '../../../src/domain/cluster/member-state.ts';
import { formatMemberStateChange } from '../../../src/messages/probe-changes.ts';
import { ALICE, atMinute, BOB, FIRST_RUN, INCIDENT, MEMBERS, SECOND_RUN, STEPS } from './incident-records.ts';

export interface SampleEvent extends Partial<NewTimelineEntry> {
  /** When the event happened, in minutes after the start of the incident. */
  readonly min: number;
  /** The delay between the event and its recording, in minutes. */
  readonly late?: number;
  readonly text: string;
  readonly kind: NewTimelineEntry['kind'];
}

export function buildIncidentEvents(): readonly SampleEvent[] {
  const run = (id: RunId): Pick<NewTimelineEntry, 'run'> => ({ run: id });
  return [
    ...stateEvents(0.2, 2, ['serving', 'serving', 'serving', 'serving', 'serving']),
    ...stateEvents(4, 1, [null, 'crash-looping', null, null, null]),
    ...downgradeEvents(4, [1]),
    {
      min: 3.6,
      late: 1.2,
      kind: 'finding-appeared',
      finding: 'stale-counter',
      members: MEMBERS.slice(1, 2),
      text: 'Version skew: m2 has 387 API extensions, but the database records 402',
      evidence:
        'level=error msg="Failed to start the daemon" err="Wait for other cluster nodes to upgrade their version"',
    },
    {
      min: 3.6,
      late: 1.41,
      kind: 'watch-said',
      finding: 'stale-counter',
      members: MEMBERS.slice(1, 2),
      text: 'm2 was downgraded to 387 API extensions, but the cluster database still records 402.',
    },
    {
      min: 5,
      kind: 'incident-opened',
      text: `Opened incident ${INCIDENT} (severity major): Version skew on prod after a downgrade`,
    },
    ...stateEvents(11, 1, [null, null, 'crash-looping', 'waiting', null]),
    ...downgradeEvents(11, [2, 3]),
    {
      min: 11,
      since: atMinute(10),
      kind: 'finding-appeared',
      finding: 'stale-counter',
      members: MEMBERS.slice(2, 4),
      text: 'Version skew: m3 and m4 have 387 API extensions, but the database records 402',
    },
    { min: 14, kind: 'incident-acknowledged', actor: ALICE, text: `Acknowledged ${INCIDENT}.` },
    { min: 15, kind: 'incident-lead', actor: ALICE, text: `Alice Example is now the lead of ${INCIDENT}.` },
    {
      min: 21,
      kind: 'note',
      actor: ALICE,
      text: 'Note: the image build rolled back the upgrade automatically at 01:10',
      author: 'Carla Example',
      link: 'https://example.slack.com/archives/C1/p1',
      evidence: 'we rolled the image back at 01:10, sorry',
    },
    ...stateEvents(26, 1, ['waiting', null, null, null, 'unreachable']),
    {
      min: 26,
      since: atMinute(25),
      kind: 'finding-appeared',
      finding: 'member-unreachable',
      members: MEMBERS.slice(4),
      text: 'm5 is unreachable',
    },
    {
      min: 34,
      kind: 'finding-cleared',
      finding: 'member-unreachable',
      members: MEMBERS.slice(4),
      since: atMinute(33),
      text: 'Cleared: m5 is unreachable',
    },
    ...stateEvents(34, 1, [null, null, null, null, 'waiting']),
    ...downgradeEvents(34, [0, 4]),
    {
      min: 36,
      kind: 'plan-refused',
      actor: ALICE,
      text: 'A recovery request was refused: strategy-not-available.',
    },
    { min: 38, kind: 'plan-drafted', ...run(FIRST_RUN), actor: ALICE, text: `Planned ${FIRST_RUN}: stop-patch-start.` },
    { min: 38.1, kind: 'approval-asked', ...run(FIRST_RUN), text: `${FIRST_RUN} is awaiting approval.` },
    {
      min: 40,
      kind: 'approval-refused',
      ...run(FIRST_RUN),
      actor: ALICE,
      text: `Request to approve ${FIRST_RUN} was refused: requesters cannot approve their own runs.`,
    },
    { min: 46, kind: 'approval-given', ...run(FIRST_RUN), actor: BOB, text: `Approved ${FIRST_RUN}.` },
    { min: 47, kind: 'run-started', ...run(FIRST_RUN), text: `${FIRST_RUN} started.` },
    ...stateEvents(50, 0.5, ['stopped', 'stopped', 'stopped', 'stopped', 'stopped']),
    {
      min: 57,
      kind: 'step-failed',
      ...run(FIRST_RUN),
      member: MEMBERS[4] ?? null,
      text: '4-back-up failed on m5: no space left on device',
      evidence: 'tar: /var/snap/lxd/common/lockstep/b.tar: Cannot write: No space left on device',
    },
    { min: 57.2, kind: 'run-paused', ...run(FIRST_RUN), text: `${FIRST_RUN} paused: 4-back-up failed on m5` },
    { min: 60, kind: 'note', actor: BOB, text: 'Note: m5 has an old image cache on /. Deleting it now.' },
    { min: 62, kind: 'abort-asked', ...run(FIRST_RUN), actor: ALICE, text: `Requested an abort of ${FIRST_RUN}.` },
    {
      min: 63,
      kind: 'run-ended',
      ...run(FIRST_RUN),
      text: `${FIRST_RUN} was aborted. No database was changed.`,
    },
    ...stateEvents(66, 1, ['waiting', 'crash-looping', 'crash-looping', 'waiting', 'waiting']),
    { min: 74, kind: 'lockstep-started', text: 'Lockstep restarted.' },
    {
      min: 88,
      kind: 'not-seen',
      since: atMinute(70),
      text: 'prod was not probed for 18 min, so its state during that time is unknown.',
    },
    {
      min: 92,
      kind: 'plan-drafted',
      ...run(SECOND_RUN),
      actor: ALICE,
      text: `Planned ${SECOND_RUN}: stop-patch-start.`,
    },
    { min: 92.1, kind: 'approval-asked', ...run(SECOND_RUN), text: `${SECOND_RUN} is awaiting approval.` },
    { min: 95, kind: 'approval-given', ...run(SECOND_RUN), actor: BOB, text: `Approved ${SECOND_RUN}.` },
    { min: 96, kind: 'run-started', ...run(SECOND_RUN), text: `${SECOND_RUN} started.` },
    ...stateEvents(99, 0.5, ['stopped', 'stopped', 'stopped', 'stopped', 'stopped']),
    ...stateEvents(112, 0.5, ['patched', 'patched', 'patched', 'patched', 'patched']),
    {
      min: 118,
      kind: 'step-unknown',
      ...run(SECOND_RUN),
      member: MEMBERS[2] ?? null,
      text: '7-start on m3: the connection was lost, so the outcome is unknown',
    },
    ...stateEvents(121, 0.5, ['serving', 'serving', null, 'serving', 'serving']),
    ...stateEvents(126, 0.5, [null, null, 'serving', null, null]),
    {
      min: 130,
      kind: 'verified',
      ...run(SECOND_RUN),
      text: 'Verified: all members are online, and their recorded API extension counts match the installed LXD.',
    },
    {
      min: 118.6,
      kind: 'run-resumed',
      ...run(SECOND_RUN),
      text: `${SECOND_RUN} is continuing: a check found m3 online.`,
    },
    { min: 131, kind: 'run-ended', ...run(SECOND_RUN), text: `${SECOND_RUN} succeeded.` },
    {
      min: 131,
      kind: 'incident-mitigated',
      text: `${INCIDENT} was mitigated: run ${SECOND_RUN} succeeded and prod is healthy`,
    },
    {
      min: 132,
      since: atMinute(126),
      kind: 'finding-cleared',
      finding: 'stale-counter',
      members: MEMBERS.slice(1, 4),
      text: 'Cleared: Version skew on m2, m3 and m4',
    },
    { min: 90, late: 55, kind: 'note', actor: BOB, text: 'Note: m5 had 11 GB free again at 02:42' },
    {
      min: 178,
      kind: 'incident-resolved',
      actor: ALICE,
      text: `${INCIDENT} was resolved: pinned the image build and freed disk space on m5`,
    },
  ];
}

/** Builds `revision-changed` events for the members at the given indexes. */
function downgradeEvents(min: number, rows: readonly number[]): readonly SampleEvent[] {
  return rows.flatMap((row): SampleEvent[] => {
    const member = MEMBERS[row];
    if (member === undefined) return [];
    const text = `${member} changed from 5.21.3 (revision 503) to 5.21.2 (revision 502).`;
    return [{ min, since: atMinute(min - 1), kind: 'revision-changed', member, text }];
  });
}

/** Builds the `member-state` events of one probe. Null means that the member's state did not change. */
function stateEvents(
  min: number,
  intervalMin: number,
  memberStates: readonly (MemberState | null)[],
): readonly SampleEvent[] {
  return memberStates.flatMap((state, index): SampleEvent[] => {
    const member = MEMBERS[index];
    if (state === null || member === undefined) return [];
    const since = min < 1 ? {} : { since: atMinute(min - intervalMin) };
    return [{ min, kind: 'member-state', member, state, text: formatMemberStateChange(member, state), ...since }];
  });
}

export function buildStepEvents(run: RunId, from: number, minutes: number, count: number): readonly SampleEvent[] {
  return MEMBERS.flatMap((member, row) =>
    Array.from({ length: count }, (_, index): readonly SampleEvent[] => {
      const min = from + 0.3 + ((minutes - 1) * (index + row / 10)) / count;
      const name = `${index + 1}-${STEPS[index % STEPS.length] ?? ''}`;
      const common = { run, member };
      return [
        { ...common, min, kind: 'step-started', text: `Started ${name} on ${member}.` },
        { ...common, min: min + 0.2, kind: 'step-done', text: `${name} on ${member}: done` },
      ];
    }).flat(),
  );
}

export function buildStatusEvents(): readonly SampleEvent[] {
  return [9, 30, 70, 88, 140, 160].map((min) => ({
    min,
    kind: 'status-read',
    actor: ALICE,
    text: 'Checked the status of prod.',
  }));
}
