/** Tests which timeline entries from before an incident was opened are attached to it. */
import { describe, expect, test } from 'vitest';
import { requireIncidentId, requireMemberName } from '../../src/domain/common/ids.ts';
import { findLeadUp, MAX_LEAD_UP_MS, type IncidentCause } from '../../src/domain/incident/lead-up.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { anEntry } from '../report/subjects.ts';
import { NOW } from '../support/observation/observation.ts';

const MINUTE = 60_000;
const OWN = requireIncidentId('iaaaaaa');
const OTHER = requireIncidentId('ibbbbbb');
const [M1, M2] = ['m1', 'm2'].map(requireMemberName);

type PartialEntry = Partial<TimelineEntry>;

const appeared = (finding: NonNullable<TimelineEntry['finding']>, members = [M1!]): PartialEntry => ({
  kind: 'finding-appeared',
  finding,
  members,
});
const cleared = (finding: NonNullable<TimelineEntry['finding']>, members = [M1!]): PartialEntry => ({
  ...appeared(finding, members),
  kind: 'finding-cleared',
});
const memberState = (member: typeof M1, state: NonNullable<TimelineEntry['state']>): PartialEntry => ({
  kind: 'member-state',
  member: member!,
  state,
});

/** Builds a timeline. Each argument holds the entries of one probe, and probes are one minute apart. */
function buildTimeline(...probes: readonly (readonly PartialEntry[])[]): readonly TimelineEntry[] {
  return probes
    .flatMap((probe, index) =>
      probe.map((part) => ({ happenedAt: NOW + index * MINUTE, ...part, recordedAt: NOW + index * MINUTE })),
    )
    .map((part, index) => anEntry({ ...part, sequence: index + 1 }));
}

function led(
  entries: readonly TimelineEntry[],
  because: IncidentCause | null = null,
  at = NOW + 10 * MINUTE,
): readonly number[] {
  return findLeadUp(entries, { incident: OWN, at, because });
}

describe('the lead-up to an incident', () => {
  test('includes every entry since the cluster was last healthy', () => {
    const entries = buildTimeline(
      [appeared('in-step'), memberState(M1, 'serving')],
      [appeared('stale-counter'), memberState(M1, 'waiting')],
      [{ kind: 'note' }],
      [memberState(M2, 'waiting')],
    );
    expect(led(entries)).toEqual([3, 4, 5, 6]);
  });

  test('starts again after a healthy period', () => {
    const entries = buildTimeline(
      [appeared('stale-counter')],
      [cleared('stale-counter'), appeared('in-step')],
      [appeared('member-unreachable'), memberState(M1, 'unreachable')],
    );
    expect(led(entries)).toEqual([4, 5]);
  });

  test('continues when one finding replaces another in the same probe', () => {
    const entries = buildTimeline(
      [appeared('stale-counter', [M1!])],
      [cleared('stale-counter', [M1!]), appeared('stale-counter', [M1!, M2!])],
    );
    expect(led(entries)).toEqual([1, 2, 3]);
  });

  test('is empty if nothing is wrong or there is only an advisory', () => {
    expect(led(buildTimeline([appeared('in-step')], [{ kind: 'note' }]))).toEqual([]);
    expect(led(buildTimeline([appeared('auto-refresh-not-held')], [{ kind: 'note' }]))).toEqual([]);
    expect(led([])).toEqual([]);
  });

  test('starts when monitoring first observed the finding that opened the incident', () => {
    const entries = buildTimeline(
      [appeared('unknown-version')],
      [appeared('disk-low')],
      [{ kind: 'note' }],
      [appeared('stale-counter')],
    );
    expect(led(entries, { findings: ['stale-counter'], since: NOW + 2 * MINUTE })).toEqual([3, 4]);
    expect(led(entries, { findings: ['disk-low'], since: null })).toEqual([2, 3, 4]);
  });

  test('excludes entries of another incident, except for findings that are still active', () => {
    const entries = buildTimeline([appeared('stale-counter')], [{ kind: 'note' }]).map((entry) => ({
      ...entry,
      incident: OTHER,
    }));
    expect(led(entries)).toEqual([1]);
    expect(led(entries.map((entry) => ({ ...entry, incident: OWN })))).toEqual([]);
  });

  test.each(['waiting', 'crash-looping', 'stopped', 'patched', 'unreachable'] as const)(
    'includes a member that is %s until it is online again',
    (state) => {
      expect(led(buildTimeline([memberState(M1, state)], [{ kind: 'note' }]))).toEqual([1, 2]);
      expect(led(buildTimeline([memberState(M1, state)], [memberState(M1, 'serving')], [{ kind: 'note' }]))).toEqual(
        [],
      );
    },
  );

  test.each(['serving', 'unknown'] as const)('does not include a member that is %s', (state) => {
    expect(led(buildTimeline([memberState(M1, state)], [{ kind: 'note' }]))).toEqual([]);
  });

  test('continues while another member is down or a finding is still active', () => {
    expect(
      led(buildTimeline([memberState(M1, 'waiting')], [memberState(M2, 'waiting')], [memberState(M1, 'serving')])),
    ).toEqual([1, 2, 3]);
    expect(
      led(
        buildTimeline(
          [appeared('stale-counter', [M1!])],
          [appeared('stale-counter', [M2!])],
          [cleared('stale-counter', [M1!])],
        ),
      ),
    ).toEqual([1, 2, 3]);
    expect(
      led(
        buildTimeline(
          [appeared('stale-counter'), appeared('latent-skew')],
          [cleared('stale-counter')],
          [{ kind: 'note' }],
        ),
      ),
    ).toEqual([1, 2, 3, 4]);
  });

  test('reads states only from member-state entries, and findings only from appeared and cleared entries', () => {
    expect(led(buildTimeline([{ ...memberState(M1, 'waiting'), kind: 'note' }], [{ kind: 'note' }]))).toEqual([]);
    expect(led(buildTimeline([{ kind: 'member-state', member: null, state: 'waiting' }], [{ kind: 'note' }]))).toEqual(
      [],
    );
    expect(led(buildTimeline([{ ...appeared('stale-counter'), kind: 'note' }], [{ kind: 'note' }]))).toEqual([]);
    expect(led(buildTimeline([appeared('stale-counter')], [{ ...cleared('stale-counter'), kind: 'note' }]))).toEqual([
      1, 2,
    ]);
    expect(led(buildTimeline([memberState(M1, 'waiting')], [{ ...memberState(M1, 'serving'), kind: 'note' }]))).toEqual(
      [1, 2],
    );
  });

  test('is limited to the 200 newest entries', () => {
    const probes = Array.from({ length: 205 }, (): readonly PartialEntry[] => [{ kind: 'note' }]);
    const numbers = led(buildTimeline([appeared('stale-counter')], ...probes));
    expect(numbers).toHaveLength(200);
    expect([numbers[0], numbers.at(-1)]).toEqual([7, 206]);
  });

  test('goes back one day, but includes the cause regardless of its age', () => {
    const entries = buildTimeline([appeared('latent-skew')], [{ kind: 'note' }]);
    const late = NOW + MAX_LEAD_UP_MS;
    expect(led(entries, null, late)).toEqual([1, 2]);
    expect(led(entries, null, late + 1)).toEqual([2]);
    expect(led(entries, { findings: ['latent-skew'], since: null }, late + 2 * MINUTE)).toEqual([1]);
    expect(
      led(
        buildTimeline([memberState(M1, 'stopped')], [appeared('latent-skew')]),
        { findings: ['latent-skew'], since: null },
        late + 1,
      ),
    ).toEqual([2]);
  });
});
