/** The lines below a headline that say what is wrong. The status card and the incident card share them. */
import { type InstanceGroup, type InstanceImpact, NO_IMPACT } from '../../domain/cluster/impact.ts';
import { toInstanceLabel } from '../../domain/cluster/instances.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { ProblemId } from '../../domain/observation/known-problems.ts';
import type { Headline } from './headline.ts';
import { toSentence, truncateTitle } from '../../text/grammar.ts';

export interface ProblemText {
  readonly title: string;
  readonly details?: string | undefined;
}

/** The other problems are counted. */
const MAX_PROBLEMS = 4;
/** About four lines on a phone for a single problem, and two for each of several. */
const MAX_DETAILED_LENGTH = 170;
const MAX_LISTED_LENGTH = 90;

/** `problems` have the worst first. A single problem has all its details. */
export function listProblemLines(
  headline: Omit<Headline, 'isApiDown'>,
  problems: readonly ProblemText[],
): readonly string[] {
  const distinct = problems.filter(({ title }, index) => problems.findIndex((one) => one.title === title) === index);
  const named = distinct.find(({ title }) => title === headline.text);
  const others = distinct.filter((problem) => problem !== named && headline.covers?.includes(problem.title) !== true);
  const [only] = others;
  const lead = headline.reason ?? named?.details;
  const lines = lead === undefined ? [] : [toSentence(truncateTitle(lead, MAX_DETAILED_LENGTH))];
  if (only !== undefined && others.length === 1 && named === undefined)
    return [
      ...lines,
      toSentence(truncateTitle([only.title, only.details].filter(Boolean).join(': '), MAX_DETAILED_LENGTH)),
    ];
  const shown = others.length > MAX_PROBLEMS ? others.slice(0, MAX_PROBLEMS - 1) : others;
  const more = shown.length < others.length ? [`${others.length - shown.length} more problems`] : [];
  return [...lines, ...[...shown.map(formatListed), ...more].map((line) => `• ${line}`)];
}

/** In a list, the details are left to `explain` if they are long. */
function formatListed({ title, details }: ProblemText): string {
  const line = `${title}: ${details ?? ''}`;
  const isShort = details !== undefined && line.length <= MAX_LISTED_LENGTH;
  return isShort ? line : truncateTitle(title, MAX_LISTED_LENGTH);
}

const KINDS_BY_GROUP = {
  down: ['instance-down', 'instance-left-stopped'],
  duplicated: ['instance-duplicated'],
} as const satisfies Readonly<Record<string, readonly FindingKind[]>>;

/** Leaves out the instances that the lines of these problems name already. Too many problems are only counted. */
export function omitNamedInstances(impact: InstanceImpact, problems: readonly ProblemId[]): InstanceImpact {
  const isCut = new Set(problems.map(({ kind }) => kind)).size > MAX_PROBLEMS;
  const select = (group: keyof typeof KINDS_BY_GROUP): InstanceGroup => {
    const named = problems.filter(({ kind }) => KINDS_BY_GROUP[group].some((one) => one === kind));
    // A problem that could not be checked again may name more instances than the last probe.
    const labels = new Set(named.map(({ subject }) => toInstanceLabel(subject ?? '')));
    const isNamed = labels.size >= impact[group].count && impact[group].names.every((name) => labels.has(name));
    // A second copy is listed first, so it is never cut.
    return isNamed && (!isCut || group === 'duplicated') ? NO_IMPACT[group] : impact[group];
  };
  return { ...impact, down: select('down'), duplicated: select('duplicated') };
}
