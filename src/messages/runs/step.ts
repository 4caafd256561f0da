/** Formats the result of a step as one line. */
import { groupBy } from '../../domain/common/group-by.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { splitNote } from '../../domain/run/steps.ts';
import { UPDATE_PROGRAM_COMMAND } from '../../text/member-program.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import type { Rejection, StepNote } from '../../domain/timeline/run-details.ts';
import { formatAddReportedGroup, formatSetupCommand } from '../member-access.ts';
import { plural } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { formatUnknownCode } from '../../text/unknown-code.ts';
import { formatComparisonSummary, listLosses } from './comparison.ts';
import { explainStepReason } from './reasons.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

/** Formats a step result in full, including the raw values that the script printed. */
export function formatStepNote(note: StepNote, pkg: Packaging): string {
  const calls = splitNote(note)?.map((call) => ({ member: call.member, text: formatStepNote(call.note, pkg) }));
  if (calls !== undefined) {
    const groups = groupBy(calls, ({ text }) => text);
    return groups.map((same) => `on ${memberNames(same).join(', ')}: ${same[0]?.text}`).join('; ');
  }
  const result = formatResult(note, (one) => formatAnswerInFull(one, pkg));
  const losses = note.code === 'compared' ? listLosses(note.comparison, Infinity) : [];
  return losses.length === 0 ? result : `${result}. ${losses.join(' ').slice(0, -1)}`;
}

/** Formats a step result for a card, without the script's raw output and without advice. */
export function formatStepSummary(note: StepNote, pkg: Packaging): string {
  return formatResult(note, (one) => summarizeAnswer(one, pkg));
}

/** Returns the result that a timeout, an unsent attempt or a later check has wrapped. */
function unwrapNote(note: StepNote): StepNote {
  if (note.code === 'limit') return unwrapNote(note.last);
  if (note.code === 'not-sent' || note.code === 'transfer-failed') return unwrapNote(note.why);
  return note.code === 'looked' || note.code === 'looked-in-vain' ? unwrapNote(note.look) : note;
}

function findValues(note: StepNote | null): ScriptAnswer['values'] {
  const result = note === null ? null : unwrapNote(note);
  return result?.code === 'answer' ? result.values : {};
}

/** Returns the `reason=CODE` that the step's script printed, or an empty string. A failed comparison has one too. */
export function findStepReason(note: StepNote | null): string {
  if (note?.code === 'compared') return note.comparison.fault === null ? '' : 'instances-impaired';
  return findValues(note)['reason'] ?? '';
}

const CONNECTION_PROBLEMS: ReadonlySet<StepNote['code']> = new Set([
  'connection-lost',
  'unreachable',
  'login-refused',
  'sudo-refused',
  'host-key',
]);

export function isConnectionProblem(note: StepNote | null): boolean {
  return note !== null && CONNECTION_PROBLEMS.has(unwrapNote(note).code);
}

/** Returns the cause of a step's result as a clause in Lockstep's own words, or null if it has none. */
export function findStepCause(note: StepNote | null, pkg: Packaging): string | null {
  // A copy can fail on another member than the step's.
  if (note === null || note.code === 'transfer-failed') return null;
  const result = unwrapNote(note);
  const cause =
    isConnectionProblem(result) || result.code === 'cut-off' || result.code === 'compared'
      ? formatStepSummary(result, pkg)
      : explainStepReason(findStepReason(result), pkg);
  if (cause === null || note.code !== 'limit') return cause;
  return `after ${formatDuration(note.seconds * 1000)}, ${cause}`;
}

/** Returns the member's own error and the names that the step listed, as sentences. */
export function listStepEvidence({
  member,
  note,
}: {
  readonly member: string;
  readonly note: StepNote | null;
}): readonly string[] {
  if (note?.code === 'compared') return listLosses(note.comparison);
  const values = findValues(note);
  const error = formatMemberError(values);
  return [...(error === '' ? [] : [`${member} reported${error}.`]), ...formatLists(values).map((list) => `${list}.`)];
}

/** Says why a member refused a request and how to fix that. The text follows the word "because". */
export function formatRejection(rejection: Rejection): string {
  switch (rejection.reason) {
    case 'not-allowed':
      return rejection.group === null
        ? `no step group is allowed there. Allow those that the plan needs with "${formatAddReportedGroup(null)}"`
        : `the step group "${rejection.group}" must first be allowed with "${formatAddReportedGroup(rejection.group)}"`;
    case 'outdated':
      return `lockstep-member is not the version that was approved. ${UPDATE_HINT}`;
    case 'unknown-command':
      return `lockstep-member does not know this command. ${UPDATE_HINT}`;
    case 'bad-argument':
      return `lockstep-member rejected ${rejection.key === null ? 'an argument' : `the argument "${rejection.key}"`}, probably because it is outdated. ${UPDATE_HINT}`;
    case 'program-missing':
      return `lockstep-member is not installed. Install it with "${formatSetupCommand(rejection.cluster)}"`;
    case 'forced-command':
      return `Lockstep's key can only run lockstep-member, but ssh.access is "shell". Set ssh.access to "restricted" in clusters.yaml and reload Lockstep`;
    default:
      return formatUnknownCode(rejection);
  }
}

const UPDATE_HINT = `Update it with "${UPDATE_PROGRAM_COMMAND}"`;

const HOST_KEY_MESSAGES: Readonly<Record<string, string>> = {
  changed: 'the host key has changed',
  unknown: 'the host key is not in known_hosts',
  'known-hosts-unreadable': 'the host key could not be verified because known_hosts is unreadable',
};

/** What each status that a script can print means. Used if the script gives no known reason. */
const STATUS_MESSAGES: ReadonlyMap<string, string> = new Map([
  ['done', 'done'],
  ['already', 'already done'],
  ['waiting', 'it did not finish in time'],
  ['refused', 'a precondition of the step was not met'],
  ['foreign', 'it found a file that does not belong to this run'],
  ['failed', 'the script hit an error'],
]);

type ScriptAnswer = Extract<StepNote, { readonly code: 'answer' }>;

function formatResult(note: StepNote, formatAnswer: (answer: ScriptAnswer) => string): string {
  switch (note.code) {
    case 'answer':
      return formatAnswer(note);
    case 'exit':
      return `exit code ${note.exit}`;
    case 'cut-off':
      return 'the command timed out';
    case 'signal':
      return `the command was killed by ${note.signal}`;
    case 'no-answer':
      return 'no response before the timeout';
    case 'connection-lost':
      return 'the connection was lost';
    case 'unreachable':
      return 'the SSH connection failed';
    case 'login-refused':
      return 'the SSH login was refused';
    case 'sudo-refused':
      return 'sudo was denied for the SSH user';
    case 'host-key':
      return HOST_KEY_MESSAGES[note.reason] ?? `the host key is ${note.reason}`;
    case 'not-sent':
      return `${formatResult(note.why, formatAnswer)}; the step was not sent${note.wasSentEarlier === true ? ' again' : ''}`;
    case 'transfer-failed':
      return `copying failed on ${note.member}: ${formatResult(note.why, formatAnswer)}`;
    case 'rejected':
      return `the step did not run, because ${formatRejection(note.rejection)}`;
    case 'look-rejected':
      return `the check did not run, because ${formatRejection(note.rejection)}`;
    case 'look':
      return note.found === 'done' ? 'the step took effect' : 'the step did not complete';
    case 'look-exit':
      return `the check exited with code ${note.exit}`;
    case 'unseen':
      return 'the result was not checked';
    case 'looked':
      return `a later check found that ${formatResult(note.look, formatAnswer)}`;
    case 'looked-in-vain':
      return `it could not be verified afterward (${formatResult(note.look, formatAnswer)})`;
    case 'limit':
      return `after ${formatDuration(note.seconds * 1000)}, ${formatResult(note.last, formatAnswer)}`;
    case 'attempts':
      return `not done after ${note.attempts} attempts`;
    case 'compared':
      return formatComparisonSummary(note.comparison);
    case 'not-compared':
      return 'not compared, because the earlier state was not recorded';
    case 'counted':
      return `${plural(note.updates.length, 'update')} still pending`;
    case 'skipped':
      if (note.why === 'window-closed') return 'skipped, because the maintenance window had closed';
      if (note.why === 'not-planned') return 'skipped, because the plan announced no reboot';
      return note.why === 'not-due'
        ? 'skipped, because no reboot was due'
        : 'skipped, because no reboot was known to be due';
    case 'word':
      return `marked as done by ${toDisplayName(note.by)}`;
    case 'text':
      return note.text;
    default:
      return formatUnknownCode(note);
  }
}

/** Explains a script's result and appends its raw values for debugging. */
function formatAnswerInFull({ status, values }: ScriptAnswer, pkg: Packaging): string {
  const details = Object.entries(values).map(([name, value]) => `${name}=${value.replaceAll('~', ' ')}`);
  const explanation = explainStepReason(values['reason'] ?? '', pkg) ?? STATUS_MESSAGES.get(status);
  if (explanation === undefined || explanation === status) return [status, ...details].join(' ');
  return details.length === 0 ? explanation : `${explanation} (script output: ${details.join(' ')})`;
}

function summarizeAnswer({ status, values }: ScriptAnswer, pkg: Packaging): string {
  const meaning = STATUS_MESSAGES.get(status) ?? `the script ended with status "${status}"`;
  const explanation = explainStepReason(values['reason'] ?? '', pkg) ?? `${meaning} (see Details for the output)`;
  return [`${explanation}${formatMemberError(values)}`, ...formatLists(values)].join('. ');
}

function formatLists(values: ScriptAnswer['values']): readonly string[] {
  return [...LIST_LABELS].flatMap(([key, label]) =>
    values[key] === undefined ? [] : `${label}: ${values[key].replaceAll(',', ', ')}`,
  );
}

/** The result values that list instances, resources or packages. `stopped` is left to the engine, which sees all members. */
const LIST_LABELS: ReadonlyMap<string, string> = new Map([
  ['running', 'Running'],
  ['away', 'Not moved back'],
  ['frozen', 'Frozen'],
  ['leftover', 'Old volume on this member'],
  ['unmoved', 'Not moved'],
  ['unchanged', 'Not changed'],
  ['resources', 'Unavailable'],
  ['packages', 'Packages'],
  ['service', 'Service'],
]);

/** Whether the result names instances or resources that the step has left in a wrong state. */
export function listsLeftovers(note: StepNote | null): boolean {
  return note?.code === 'answer' && [...LIST_LABELS.keys()].some((key) => key in note.values);
}

/** A result value has no spaces and a limited length, so a step splits an error in two and writes `~` for a space. */
export function formatMemberError({ error, 'error-2': rest = '' }: ScriptAnswer['values']): string {
  return error === undefined || error === '' ? '' : `: “${`${error}${rest}`.replaceAll('~', ' ').trim()}”`;
}
