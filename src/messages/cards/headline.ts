/** The one headline of a cluster with a problem, for `status`, the overview, alerts and the webhook. */
import { formatFindingName, formatFindingText } from '../../advice/finding-advice.ts';
import { listStaleEntries } from '../../domain/diagnosis/health.ts';
import {
  isApiDown,
  isKnownToBeOut,
  isServing,
  listMemberStates,
  type MemberCondition,
  type MemberStateEntry,
} from '../../domain/diagnosis/member-states.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { getUrgency } from '../../domain/finding/checks.ts';
import { getFindingTraits, isAdvisory } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { listCauseFindings } from '../../domain/problems/symptoms.ts';
import { inflect, listAll } from '../../text/grammar.ts';

export interface Headline {
  /** Short enough for a push notification, such as `LXD is down on all 3 members`. */
  readonly text: string;
  readonly isApiDown: boolean;
  /** How many voters are left, if their loss keeps the API down. */
  readonly reason?: string | undefined;
  /** The names of the problems that say no more than the headline does. */
  readonly covers?: readonly string[] | undefined;
}

/** Maximum number of members named in the headline. Longer lists are shown as a count. */
const MAX_NAMES = 3;

/** Returns undefined if the cluster has no problem, or only accepted ones. */
export function findHeadline(diagnosis: Diagnosis): Headline | undefined {
  const pkg = getPackaging(diagnosis);
  const causes = listCauseFindings(diagnosis).filter((finding) => getUrgency(finding) !== 'info');
  const [worst] = causes;
  if (worst === undefined) return undefined;
  const removed = listStaleEntries(diagnosis);
  const states = listMemberStates(diagnosis).filter(({ member }) => !removed.includes(member));
  const excused = diagnosis.findings.flatMap(({ isAccepted, members }) => (isAccepted === true ? members : []));
  const named = causes.flatMap(listExplainedMembers);
  const out = states.filter((one) => !isServing(one) && (named.includes(one.member) || !excused.includes(one.member)));
  // A second cluster comes before any outage.
  if (worst.kind === 'dead-member-running' || worst.kind === 'recovery-unfinished' || out.length === 0)
    return { text: formatFindingName(worst, pkg), isApiDown: false };
  const covers = causes
    .filter(repeatsMemberState)
    .map((finding) => formatFindingText(finding, pkg))
    .flatMap(({ name, details }) => (details === undefined ? name : []));
  if (states.every(isStopped)) return { text: formatStates(states, states, pkg), isApiDown: true, covers };
  if (isApiDown(diagnosis, states))
    return { text: 'the API is down', isApiDown: true, reason: findVoterCount(diagnosis, causes) };
  // The first step is about the worst finding, so a critical one leads even while another member is out.
  const isElsewhere =
    worst.members.length > 0 && out.every(({ member }) => !listExplainedMembers(worst).includes(member));
  const cause =
    worst.severity === 'critical' && isElsewhere && states.some(isServing)
      ? worst
      : causes.find((finding) => (finding === worst || !isAdvisory(finding.kind)) && accountsFor(finding, out));
  if (cause !== undefined) return { text: formatFindingName(cause, pkg), isApiDown: false };
  return { text: formatStates(out, states, pkg), isApiDown: false, covers };
}

/** Whether the finding's name says as much as the states of these members. What Lockstep could not read does not. */
function accountsFor({ kind, members }: Finding, out: readonly MemberStateEntry[]): boolean {
  const isVague = getFindingTraits(kind).inconclusive === true;
  return out.every(
    (one) => members.includes(one.member) && !(isVague && (isKnownToBeOut(one) || one.condition === 'slow')),
  );
}

function listExplainedMembers({ members, covers = [] }: Finding): readonly string[] {
  return [...members, ...covers];
}

function isStopped({ condition }: MemberStateEntry): boolean {
  return condition === 'stopped' || condition === 'crash-looping';
}

function repeatsMemberState({ kind, says }: Finding): boolean {
  if (kind === 'probe-incomplete') return says.of === 'slow';
  return kind === 'member-unreachable' || (kind === 'daemon-down' && says.of === 'stopped');
}

/** A lost quorum that nothing explains has a line of its own, which says this. */
function findVoterCount({ findings }: Diagnosis, causes: readonly Finding[]): string | undefined {
  const lost = findings.find((finding) => finding.kind === 'quorum-lost');
  if (lost?.says.of !== 'missing' || causes.includes(lost)) return undefined;
  const { running, voters, unseen } = lost.says;
  if (voters === 1) return 'the only database voter is missing';
  const verb = `${inflect(Math.max(1, running), 'is', 'are')} ${unseen.length > 0 ? 'known to be ' : ''}running`;
  return `${running === 0 ? 'none' : `only ${running}`} of ${voters} database voters ${verb}`;
}

interface Subject {
  /** Such as `m1 and m2` or `all 3 members`. */
  readonly who: string;
  readonly count: number;
  readonly product: string;
}

/** The worst comes first. */
const CLAUSES: readonly (readonly [readonly MemberCondition[], (subject: Subject) => string])[] = [
  [['down'], ({ who, count }) => `${who} ${inflect(count, 'is', 'are')} down`],
  [['crash-looping', 'stopped'], ({ who, product }) => `${product} is down on ${who}`],
  [['frozen'], ({ who, product }) => `${product} is hung on ${who}`],
  [['unreachable'], ({ who, count }) => `${who} ${inflect(count, 'is', 'are')} not responding`],
  [['no-quorum'], ({ who, count }) => `${who} ${inflect(count, 'has', 'have')} no quorum`],
  [['no-database'], ({ who }) => `${who} cannot reach the database`],
  [['waiting'], ({ who, product }) => `${product} is not ready on ${who}`],
  [['slow'], ({ who, count }) => `${who} ${inflect(count, 'is', 'are')} overloaded`],
  [['not-probed', 'unknown'], ({ who, product }) => `${product}'s state is unknown on ${who}`],
];

/** With more different states, the headline only counts the members. */
const MAX_CLAUSES = 2;

function formatStates(out: readonly MemberStateEntry[], all: readonly MemberStateEntry[], pkg: Packaging): string {
  const clauses = CLAUSES.flatMap(([conditions, format]) => {
    const members = out.filter(({ condition }) => conditions.includes(condition));
    if (members.length === 0) return [];
    return format({ who: formatMembers(members, all), count: members.length, product: pkg.product });
  });
  if (clauses.length > MAX_CLAUSES) return `${formatMembers(out, all)} have problems`;
  return clauses.join(', and ');
}

function formatMembers(selected: readonly MemberStateEntry[], all: readonly MemberStateEntry[]): string {
  if (selected.length === all.length) return all.length === 1 ? 'its only member' : `all ${all.length} members`;
  return selected.length <= MAX_NAMES
    ? listAll(selected.map(({ member }) => member))
    : `${selected.length} of ${all.length} members`;
}
