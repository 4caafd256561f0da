/** Timeline entries for what changed between one probe and the next. */
import type { InstanceImpact } from '../domain/cluster/impact.ts';
import { formatImpact } from './impact.ts';
import { formatDuration } from '../text/time.ts';
import type { MemberState } from '../domain/cluster/member-state.ts';
import { listTruncated, formatReported } from '../text/grammar.ts';
import { getProblemTraits } from '../domain/finding/finding-kinds.ts';
import type { ProblemId } from '../domain/observation/known-problems.ts';
import { compareVersions, parseReleaseVersion } from '../domain/observation/release.ts';
import type { EndedProblem } from '../domain/problems/advance.ts';
import type { TimelineEntry } from '../domain/timeline/timeline.ts';

const MEMBER_STATE_MESSAGES: Readonly<Record<MemberState, string>> = {
  serving: 'is online',
  waiting: 'is running, but does not serve requests',
  'crash-looping': 'is crash-looping',
  stopped: 'is stopped',
  patched: 'has a database patch pending for its next start',
  unreachable: 'is unreachable',
  unknown: 'is in an unknown state',
};

export function formatMemberStateChange(
  member: string,
  { state, finding }: { readonly state: MemberState; readonly finding?: 'quorum-lost' },
): string {
  return `${member} ${finding === undefined ? MEMBER_STATE_MESSAGES[state] : 'has no quorum'}.`;
}

interface InstalledRevision {
  readonly revision: string;
  readonly version: string | null;
}

export function formatRevisionChange(member: string, from: InstalledRevision, to: InstalledRevision): string {
  const [before, after] = [parseReleaseVersion(from.version ?? ''), parseReleaseVersion(to.version ?? '')];
  if (before === null || after === null || before === after)
    return `${member} changed from ${formatInstalledRevision(from)} to ${formatInstalledRevision(to)}.`;
  const verb = compareVersions(after, before) > 0 ? 'upgraded' : 'downgraded';
  return `${member} was ${verb} from ${before} (revision ${from.revision}) to ${after} (revision ${to.revision}).`;
}

/** Words an entry of `formatRevisionChange` for all the members that have had the same change, without its period. */
export function formatSharedRevisionChange(members: readonly string[], { member, text }: TimelineEntry): string {
  const change = text.slice(member?.length).replace(/\.$/, '');
  return listTruncated(members) + (members.length > 1 ? change.replace(/^ was /, ' were ') : change);
}

function formatInstalledRevision({ revision, version }: InstalledRevision): string {
  return version === null ? `revision ${revision}` : `${version} (revision ${revision})`;
}

export function formatCutOff(member: string): string {
  return `${member} is cut off from the cluster`;
}

export function formatProbeGap(cluster: string, forMs: number): string {
  return `${cluster} was not probed for ${formatDuration(forMs)}, so its state during that time is unknown.`;
}

export const END_REASONS: Readonly<Record<Exclude<EndedProblem['end'], 'cleared'>, string>> = {
  'member-removed': 'member removed',
  deleted: 'deleted',
  stopped: 'stopped on purpose',
  obsolete: 'no longer applies',
  unconfigured: 'cluster no longer configured',
};

/** `part` has the problems that have ended, unless they are all that the title is about. */
export function formatProblemEnd({ end, title }: EndedProblem, part: readonly ProblemId[]): string {
  const scope = part.length === 0 ? '' : ` for ${listTruncated([...new Set(part.map(formatSubject))])}`;
  return end === 'cleared' ? `Cleared${scope}: ${title}` : `Closed${scope} (${END_REASONS[end]}): ${title}`;
}

function formatSubject({ kind, member, subject }: ProblemId): string {
  if (subject === null || !getProblemTraits(kind).hasNamedSubjects) return member ?? 'the cluster';
  return `${formatReported(subject)}${member === null ? '' : ` on ${member}`}`;
}

export function formatImpactChange(impact: InstanceImpact): string {
  return formatImpact(impact) ?? 'No instance is known to be affected.';
}
