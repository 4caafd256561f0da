/**
 * From the store to what an export is about, and from that to a file for a chat. Owns what belongs to a subject: the runs that its
 * entries name, and what members did, which is on record of the cluster alone. The formats are `report`'s.
 */
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { Run } from '../../domain/run/run.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { FilePart } from '../../ports/chat.ts';
import { fileNameOf, FORMAT_WORDS, renderReport, type ReportFormat } from '../../report/formats.ts';
import { createSubject, type ReportSubject, type SubjectKind } from '../../domain/timeline/subject.ts';
import { reportSvg } from '../../report/svg/picture.ts';
import type { AppDeps } from '../context/deps.ts';

export interface Reported {
  readonly kind: SubjectKind;
  /** `i4k2x9a`, `r4k2x9a`, `prod`, `everything`. */
  readonly name: string;
  /** Null when it is about several. */
  readonly cluster: ClusterName | null;
  readonly incident: Incident | null;
  readonly entries: readonly TimelineEntry[];
}

type Needed = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'codeVersion'>;

/** What members did lies in the cluster's record, beside what the subject has itself; older states colour nothing that is shown. */
const MOST_STATES = 2_000;
/** Entries that were recorded a little after the subject's last one may tell of a moment before it. */
const LATE_ENTRIES = 100;

export async function subjectOf(deps: Needed, reported: Reported): Promise<ReportSubject> {
  const { kind, name, cluster, incident, entries } = reported;
  const ids = new Set<RunId>([...(incident?.runs ?? []), ...entries.flatMap(({ run }) => (run === null ? [] : [run]))]);
  const runs = await Promise.all([...ids].map((id) => deps.store.findRun(id)));
  const found = runs.filter((run) => run !== null);
  return createSubject({
    kind,
    name,
    cluster,
    incident,
    entries,
    states: cluster === null ? [] : await statesOf(deps, reported, found),
    members: deps.clusters.find((each) => each.name === cluster)?.members.map((member) => member.name) ?? [],
    runs: found,
    head: await deps.store.timelineHead(),
    madeAt: deps.clock.nowMs(),
    generator: `Lockstep ${deps.codeVersion}`,
  });
}

async function statesOf(
  { store }: Needed,
  { cluster, incident, entries }: Reported,
  runs: readonly Run[],
): Promise<readonly TimelineEntry[]> {
  const goesOn = incident?.state !== 'resolved' || runs.some(({ endedAt }) => endedAt === null);
  const last = entries.at(-1);
  const until = goesOn || last === undefined ? {} : { until: last.sequence + LATE_ENTRIES };
  const kinds = ['member-state', 'step-done'] as const;
  const told = await Promise.all(
    kinds.map((kind) => store.listTimeline({ cluster, kind, limit: MOST_STATES, ...until })),
  );
  return told.flat();
}

/** The error says why there is no file; null where nothing draws pictures here. */
export async function fileOf(
  { picture }: Pick<AppDeps, 'picture'>,
  subject: ReportSubject,
  format: ReportFormat,
): Promise<Result<FilePart, string | null>> {
  const name = fileNameOf(subject, format);
  const { mime } = FORMAT_WORDS[format];
  if (format !== 'png') {
    return ok({ name, mime, bytes: new TextEncoder().encode(renderReport(subject, format)) });
  }
  if (picture === undefined) return err(null);
  const drawn = await picture.png(reportSvg(subject, 'light', 'bare'));
  return drawn.ok ? ok({ name, mime, bytes: drawn.value }) : drawn;
}
