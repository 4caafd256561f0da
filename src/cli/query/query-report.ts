/**
 * The outcome of a query, and its three forms: text, one JSON document and an exit code. docs/reference/json.md documents the
 * last two, which are a public contract.
 */
import { toTerminalSafeJson } from '../../adapters/console/json-lines.ts';
import { renderMessage, type Layout } from '../../adapters/console/render.ts';
import type { Message } from '../../chat/message.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import { formatConfigProblems, type ConfigProblem } from '../../config/problem.ts';
import type { Problem, ProblemCode } from '../../domain/common/problem.ts';
import { joinRichText, richTextToString, toSegments } from '../../domain/common/rich-text.ts';
import { selectWorstHealth, type Health } from '../../domain/diagnosis/health.ts';
import type { CheckData, JsonOutput } from '../../json/data.ts';
import type { JsonDocument } from '../../json/documents.ts';
import { formatClustersSummary, formatPluginLine } from '../../messages/cli/query.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { Answer, QueryName } from './query.ts';
import { formatShellHint, toShellMessage, toShellNext, type HintPaths } from '../shared/shell-hints.ts';
import { USAGE_EXIT } from '../shared/usage-error.ts';

export interface ReportError {
  readonly code: ProblemCode;
  readonly text: string;
  readonly next: string;
  /** The errors and warnings of an invalid configuration. Empty for any other error. */
  readonly problems: readonly ConfigProblem[];
}

export interface Report {
  readonly command: QueryName;
  /** Null for the commands that probe no cluster. */
  readonly health: Health | null;
  readonly summary: string;
  readonly results: readonly (JsonOutput & { readonly health?: Health })[];
  readonly error: ReportError | null;
  readonly cards: readonly Message[];
  /** A run's packages, or the export that `--format` requested. A long export has already been streamed to standard output. */
  readonly file: Uint8Array | { readonly isWritten: boolean } | null;
}

/** The exit codes of the Monitoring Plugins interface: https://www.monitoring-plugins.org/doc/guidelines.html */
const PLUGIN_EXIT: Readonly<Record<Health, number>> = { ok: 0, warning: 1, critical: 2, unknown: 3 };
const INTERRUPTED_EXIT = 130;

export function isPlugin(command: QueryName): boolean {
  return command === 'status' || command === 'check' || command === 'ok-to-stop';
}

export function getExitCode({ command, health, error }: Report): number {
  if (error?.code === 'ending') return INTERRUPTED_EXIT;
  if (isPlugin(command)) return PLUGIN_EXIT[health ?? 'unknown'];
  if (error === null) return 0;
  return error.code === 'internal' ? 1 : USAGE_EXIT;
}

export function buildErrorReport(command: QueryName, error: ReportError): Report {
  const health = command === 'runs' || command === 'timeline' ? null : 'unknown';
  return { command, health, summary: error.text, results: [], error, cards: [], file: null };
}

const NO_PATHS: HintPaths = { clustersPath: 'clusters.yaml' };

export function toReportError({ code, text, next }: Problem, paths: HintPaths = NO_PATHS): ReportError {
  const parts = toSegments(next).map((part) => (typeof part === 'string' ? part : formatShellHint(part.line, paths)));
  return { code, text, next: richTextToString(joinRichText(parts)), problems: [] };
}

export function buildReport(command: QueryName, answers: readonly Answer[], paths: HintPaths): Report {
  const error = answers.flatMap(({ cards }) => cards.flatMap((card) => findError(card, paths) ?? []))[0];
  if (error !== undefined) return buildErrorReport(command, error);
  const results = answers.map((answer) => toResult(answer, paths));
  const states = results.flatMap(({ health }) => health ?? []);
  return {
    command,
    health: states.length === 0 ? null : selectWorstHealth(states),
    summary: summarize(results),
    results: results.map(({ data, health }) => (health === null ? data : { ...data, health })),
    error: null,
    cards: results.flatMap(({ cards }) => cards),
    file: answers[0]?.cards[0]?.files?.[0]?.bytes ?? null,
  };
}

/** A handler answers an unknown or ambiguous run or incident with a card, which is an error at the command line. */
function findError({ message, data }: RenderedMessage, paths: HintPaths): ReportError | null {
  if (data?.kind !== 'problem' && data?.kind !== 'refusal') return null;
  const { code, text } =
    data.kind === 'problem'
      ? data
      : { code: 'bad-argument' as const, text: data.reasons.map((reason) => reason.text).join(' ') };
  return { code, text, next: toShellNext(data.next, message, paths), problems: [] };
}

interface AnswerResult {
  readonly health: Health | null;
  readonly summary: string;
  readonly data: JsonOutput;
  readonly cards: readonly Message[];
}

function toResult({ cards, health: clusterHealth }: Answer, paths: HintPaths): AnswerResult {
  const [reply, ...thread] = cards;
  if (reply === undefined || reply.data === null) throw new Error('the command returned no result');
  const { message, data } = reply;
  const health = getResultHealth(data, clusterHealth);
  // `explain` has the explanation. `status` includes it only if it could not probe the cluster, to show the error.
  const shown = thread.filter((card) => card.data?.kind !== 'explanation' || health === 'unknown');
  // The first button of a status card is its next step. More would compete with it.
  const main =
    data.kind === 'status' && health !== 'ok' ? { ...message, actions: message.actions.slice(0, 1) } : message;
  const messages = [main, ...shown.map((card) => card.message)];
  return {
    health,
    summary: message.summary,
    data: withShellNext(data, message, paths),
    cards: messages.map((each) => toShellMessage(each, paths)),
  };
}

const STOP_VERDICT_HEALTH = { yes: 'ok', no: 'critical', unknown: 'unknown' } as const;

function getResultHealth(data: JsonOutput, clusterHealth: Health | null): Health | null {
  if (data.kind === 'ok-to-stop') return STOP_VERDICT_HEALTH[data.verdict];
  return data.kind === 'check' ? getCheckHealth(data, clusterHealth) : clusterHealth;
}

function getCheckHealth({ verdict }: CheckData, clusterHealth: Health | null): Health {
  if (verdict === 'safe') return clusterHealth === 'ok' ? 'ok' : 'warning';
  return verdict === 'unsafe' ? 'critical' : 'unknown';
}

function withShellNext(data: JsonOutput, message: Message, paths: HintPaths): JsonOutput {
  if (data.kind !== 'explanation' && data.kind !== 'status') return data;
  const rewrite = (text: string): string => toShellNext(text, message, paths);
  const remediation = data.remediation.map((step) => ({ ...step, instructions: rewrite(step.instructions) }));
  if (data.kind === 'status') return { ...data, remediation };
  const findings = data.findings.map((finding) => ({ ...finding, next: rewrite(finding.next) }));
  return { ...data, findings, remediation };
}

function summarize(results: readonly AnswerResult[]): string {
  if (results.length === 1) return results[0]?.summary ?? '';
  const notOk = (['critical', 'unknown', 'warning'] as const).flatMap((state) =>
    results.filter(({ health }) => health === state).map(({ summary }) => summary),
  );
  return formatClustersSummary(results.length, notOk);
}

export function formatJsonReport({ command, health, summary, results, error }: JsonDocument): string {
  return `${toTerminalSafeJson({ command, health, summary, results, error })}\n`;
}

/** A monitoring plugin's output starts with a summary line, which is never wrapped. */
export function formatTextReport(report: Report, layout: Layout): string {
  const { command, health, summary, results, error, cards } = report;
  const firstLine = isPlugin(command) ? formatPluginLine(health ?? 'unknown', toVisibleLine(summary)) : null;
  if (error !== null) {
    const heading = firstLine ?? `lockstep: ${toVisibleLine(error.text)}`;
    return `${heading}\n${formatConfigProblems(error.problems)}Next: ${toVisibleLine(error.next)}\n`;
  }
  const rendered = cards.map((card) => `${renderMessage(card, layout).join('\n')}\n`);
  if (firstLine === null) return rendered.join('\n');
  const [first] = cards;
  if (results.length > 1 || first === undefined) return [`${firstLine}\n`, ...rendered].join('\n');
  // For a single cluster, the summary line takes the place of the card's heading.
  const body = renderMessage({ ...first, blocks: first.blocks.slice(1) }, layout);
  const lines = [layout.style.toned(first.tone, firstLine), ...body];
  return [`${lines.join('\n')}\n`, ...rendered.slice(1)].join('\n');
}
