/** What each sample must show to deserve its name. */
import type { Tone } from '../../../src/chat/message.ts';

/** The first pattern that matches a sample's ID gives its tone. */
const TONES: readonly (readonly [RegExp, Tone])[] = [
  [/^(?:status-in-step|check-safe|doctor-well|ok-to-stop-safe|home-calm|run-detail|run-line)$/, 'good'],
  [/^(?:incident-resolved|report-saved)$/, 'good'],
  [/^procedure-unblock-dead-row-succeeded$/, 'warning'],
  [/-succeeded$/, 'good'],
  [/-(?:paused|paused-detail|failed|unsafe)$/, 'danger'],
  [/^(?:plan-break-glass|procedure-(?:unblock-dead-row|remove|recover-quorum)-(?:plan|incident))$/, 'danger'],
  [/^(?:plan-dry|evacuate-plan|upgrade-approved|incident-recovering)$|-(?:running|staging)$/, 'info'],
  [/^(?:plan|plan-two|incidents)$|-(?:plan|incident)$/, 'warning'],
  [/^status-(?:unreachable|partial|not-root|outdated|unconfigured)$/, 'warning'],
  [/^(?:status-|doctor)|^(?:explanation|cut|hostile|hostile-title|home|members-down|event|alert)$/, 'danger'],
  // The cluster is down in all of these.
  [/^incident-(?:open|acked|answer|asked|mitigated)$/, 'danger'],
  [
    /^(?:refusal|instances|operations)|^(?:problem|warning|absent|redacted|members|warnings|logs-outdated|ok-to-stop-unknown)$/,
    'warning',
  ],
  [/-(?:accepted|stale|rejected|aborted|broken-off)$/, 'warning'],
];

/** A sample that no pattern matches only informs, and must not look like a success or a problem. */
export function getExpectedTone(id: string): Tone {
  return TONES.find(([pattern]) => pattern.test(id))?.[1] ?? 'neutral';
}

/** The kinds of all findings on each status card. */
export const EXPECTED_FINDINGS: Readonly<Record<string, readonly string[]>> = {
  'status-in-step': ['in-step'],
  'status-skewed-3': ['stale-counter'],
  'status-skewed-16': ['member-unreachable', 'mixed-binaries', 'upgrade-waiting', 'schema-inconsistent'],
  'status-one-lower': ['mixed-binaries'],
  'status-unreachable': ['member-unreachable'],
  'status-partial': ['check-incomplete'],
  'status-since': ['stale-counter'],
  'status-not-root': ['not-root'],
  'status-no-program': ['program-missing'],
  'status-outdated': ['program-outdated'],
  'status-unconfigured': ['inventory-mismatch'],
};
