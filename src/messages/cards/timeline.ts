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
  title: formatTimelineName,
  empty: (subject: string | null) => `Nothing has been recorded${subject === null ? '' : ` for ${subject}`} yet.`,
  day: (date: string) => `${date}, times in UTC`,
  more: (isCut: boolean) => `For ${isCut ? 'earlier events and ' : ''}every step, add --format html.`,
  chart: (subject: string | null) => `Chart of the member states${subject === null ? '' : ` of ${subject}`} over time`,
  exported: (subject: string | null, format: string, entries: string) =>
    `${formatTimelineName(subject)} as ${format}: ${entries}`,
  report: (subject: string | null) => `Report for ${subject ?? 'all clusters'}`,
  from: () => 'From ',
  to: () => ' to ',
  head: (sequence: number, hash: string) =>
    `Lockstep's audit log, which covers all clusters, ends at entry ${sequence}. Save that entry's hash elsewhere to detect tampering later: ${hash}`,
  newest: (entries: number, all: number) =>
    `The file has the newest ${entries} of ${all} entries. To export all of them, run "lockstep timeline" with the same options in a shell on Lockstep's host.`,
  recordedLater: (duration: string) => `recorded ${duration} later`,
  reading: (read: number, all: number) => `Reading the timeline: ${read} of ${all} entries`,
  corrects: (sequence: number) => `corrects entry ${sequence}`,
  correctedBy: (entries: string) => `corrected by ${entries}`,
} as const;
