/** The `doctor` card, which shows failed checks and their fixes, the full check list, and its JSON data. */
import type { DoctorData } from '../../json/data.ts';
import { takeFitting, MAX_CARD_LINES, PHONE_WIDTH } from '../budget.ts';
import { verbatim, heading, message, nextCommand, note, table, text } from '../build.ts';
import type { Block, Message, Tone } from '../message.ts';
import { DOCTOR_CARD } from '../../messages/cards/answers.ts';
import { truncateSentences } from '../../text/grammar.ts';
import { groupBy } from '../../domain/common/group-by.ts';

export interface DoctorCheck {
  readonly id: string;
  readonly target: string;
  readonly state: 'ok' | 'warn' | 'fail';
  /** What the check found, such as the SSH error. It may contain untrusted member output. */
  readonly detail?: string;
  /** What to do. If there is a `command` or `yaml`, this text introduces it. */
  readonly next: string | null;
  readonly command?: string;
  /** Lines to paste into clusters.yaml. */
  readonly yaml?: string;
  /** The clusters that a check of the installation names. It is left out of a reply about other clusters. */
  readonly clusters?: readonly string[];
}

type Checks = readonly DoctorCheck[];

const CHECK_SYMBOLS = { ok: '✓', warn: '!', fail: '✗' } as const;

/** Maximum length of one problem on the summary card, in characters: about six lines on a phone. */
const MAX_SUMMARY_LENGTH = 6 * (PHONE_WIDTH - 4);

export function doctorData(checks: Checks): DoctorData {
  return {
    kind: 'doctor',
    checks: checks.map((check) => {
      const { id, target, state, detail = null, command = null } = check;
      return { id, target, state, detail, next: formatNextStep(check), command };
    }),
  };
}

function formatNextStep({ next, command, yaml }: DoctorCheck): string | null {
  if (next === null) return null;
  if (command !== undefined) return `${next} ${command}`;
  return yaml === undefined ? next : `${next}\n${yaml}`;
}

/** Builds the summary card. It lists failures and warnings, and only counts the checks that passed. */
export function doctorMessage(checks: Checks): Message {
  const problems = listProblems(checks);
  const title = formatTitle(checks);
  const texts = problems.map((check) =>
    formatCheck(check, truncateSentences(check.detail ?? formatNextStep(check) ?? '', MAX_SUMMARY_LENGTH)),
  );
  const shown = takeFitting(texts, MAX_CARD_LINES.doctor - 3);
  const more = problems.length - shown.length;
  const passed = checks.length - problems.length;
  return message(
    title,
    getTone(checks),
    [
      heading(title),
      ...shown.map((each) => text(each)),
      ...(more === 0 ? [] : [text(DOCTOR_CARD.more(more))]),
      problems.length === 0 ? accessNotes(checks) : [note(DOCTOR_CARD.passed(passed))],
    ].flat(),
  );
}

/** Maximum number of different access policies on the summary card. */
const MAX_ACCESS_NOTES = 3;

/** Says what the members allow. A card without problems has no thread in which to list that. */
function accessNotes(checks: Checks): readonly Block[] {
  const groups = groupBy(
    checks.filter(({ id }) => id === 'access'),
    ({ detail = '' }) => detail,
  );
  const notes = groups.map((group) =>
    DOCTOR_CARD.access(
      group.map(({ target }) => target),
      group[0]?.detail ?? '',
    ),
  );
  const more = notes.length - MAX_ACCESS_NOTES;
  return [...notes.slice(0, MAX_ACCESS_NOTES), ...(more > 0 ? [DOCTOR_CARD.moreAccess(more)] : [])].map((each) =>
    note(each),
  );
}

/** Lists each problem with its fix, and then counts the checks that passed. `next` replaces the last line. */
export function doctorDetailMessage(
  checks: Checks,
  next: Block = nextCommand(hasFailure(checks) ? 'doctor' : 'status'),
): Message {
  const title = formatTitle(checks);
  return message(title, getTone(checks), [
    heading(title),
    ...listProblems(checks).flatMap(problemBlocks),
    ...passedBlocks(checks.filter(({ state }) => state === 'ok')),
    next,
  ]);
}

const MAX_NAMED_TARGETS = 3;

/** Builds one row for each kind of check. */
function passedBlocks(passed: Checks): readonly Block[] {
  const rows = groupBy(passed, ({ id }) => id).flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const targets =
      group.length > MAX_NAMED_TARGETS
        ? DOCTOR_CARD.passedCount(group.length)
        : group.map(({ target }) => target).join(', ');
    const isUniform = first.detail !== undefined && group.every(({ detail }) => detail === first.detail);
    return [[CHECK_SYMBOLS.ok, DOCTOR_CARD.name(first.id), isUniform ? `${targets}: ${first.detail}` : targets]];
  });
  const policies = accessNotes(passed);
  return rows.length === 0 ? [] : [table(DOCTOR_CARD.columns(), rows), ...(policies.length > 1 ? policies : [])];
}

function problemBlocks(check: DoctorCheck): readonly Block[] {
  const { detail, next } = check;
  const snippet = check.command ?? check.yaml;
  return [
    text(formatCheck(check, detail ?? next)),
    ...(detail === undefined || next === null ? [] : [text(next)]),
    ...(snippet === undefined ? [] : [verbatim(snippet)]),
  ];
}

function formatCheck({ state, id, target }: DoctorCheck, description: string | null): string {
  return DOCTOR_CARD.check(CHECK_SYMBOLS[state], DOCTOR_CARD.name(id), target, description);
}

/** Returns the failures, followed by the warnings. */
function listProblems(checks: Checks): Checks {
  return (['fail', 'warn'] as const).flatMap((wanted) => checks.filter(({ state }) => state === wanted));
}

export function hasFailure(checks: Checks): boolean {
  return checks.some(({ state }) => state === 'fail');
}

function getTone(checks: Checks): Tone {
  if (hasFailure(checks)) return 'danger';
  return checks.some(({ state }) => state === 'warn') ? 'warning' : 'good';
}

function formatTitle(checks: Checks): string {
  const failed = checks.filter(({ state }) => state === 'fail').length;
  const warned = checks.filter(({ state }) => state === 'warn').length;
  return DOCTOR_CARD.title(checks.length, failed, warned);
}
