/** Text of the timeline card and of the message that accompanies a timeline export. */

/** Names the subject of a timeline, such as `run r4k2x9a`. A cluster is known by its name alone. */
export function formatTimelineSubject(kind: 'run' | 'incident' | 'cluster', name: string): string {
  return kind === 'cluster' ? name : `${kind} ${name}`;
}

function formatTimelineName(subject: string | null): string {
  return subject === null ? 'Full timeline' : `Timeline of ${subject}`;
}

/** A null subject stands for the full timeline. */
export const TIMELINE_CARD = {
  title: (subject: string | null, entries: string) => `${formatTimelineName(subject)}: ${entries}`,
  empty: (subject: string | null) => `Nothing has been recorded${subject === null ? '' : ` for ${subject}`} yet.`,
  columns: () => ['#', 'time', 'since previous', 'actor', 'event'],
  omitted: (entries: number) => `${entries} earlier ${entries === 1 ? 'entry' : 'entries'} not shown.`,
  endsAt: (sequence: number, hash: string) =>
    `Entries are numbered and hash-chained across all clusters to detect tampering. This list ends at entry ${sequence}, hash ${hash}.`,
  chart: (subject: string | null) => `Chart of the member states${subject === null ? '' : ` of ${subject}`} over time`,
  exported: (subject: string | null, format: string, entries: string) =>
    `${formatTimelineName(subject)} as ${format}: ${entries}`,
  from: () => 'From ',
  to: () => ' to ',
  head: (sequence: number, hash: string) =>
    `Lockstep's audit log, which covers all clusters, ends at entry ${sequence}. Save that entry's hash elsewhere to detect tampering later: ${hash}`,
  newest: (entries: number, all: number) =>
    `The file has the newest ${entries} of ${all} entries. To export all of them, use the console on the Lockstep host.`,
  happenedWithin: (duration: string) => `happened up to ${duration} earlier`,
  ledTo: (entries: string) => `${entries} led to this`,
  recordedLater: (duration: string) => `recorded ${duration} later`,
  corrects: (sequence: number) => `corrects entry ${sequence}`,
  correctedBy: (entries: string) => `corrected by ${entries}`,
  runTook: (run: string, duration: string) => `Run ${run} took ${duration}.`,
  mitigated: (incident: string, duration: string) => `Incident ${incident} was mitigated after ${duration}.`,
  stepsHidden: (entries: string) =>
    `${entries} for steps on individual members not shown. To include them, add --format md.`,
} as const;
