/** Dispatches the parsed arguments of the `incident` command to its use cases. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { unprefixedCommand, type RichText } from '../../domain/common/rich-text.ts';
import { INCIDENT_TRANSITIONS, type IncidentChange } from '../../domain/incident/incident-machine.ts';
import {
  INCIDENT_SEVERITIES,
  UNRESOLVED_STATES,
  type IncidentSeverity,
  type IncidentState,
} from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { formatClusterChoice, formatMissingArgument, quoteInput } from '../../messages/answers/parse-errors.ts';
import { SELF_WORDS } from '../../messages/input-words.ts';
import { toSingleLine } from '../../domain/common/truncate.ts';
import { truncateTitle } from '../../text/grammar.ts';
import { replyWithProblem } from '../context/error-replies.ts';
import { visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import { stripFillerWords, isIdPrefix, matchName, trimPunctuation, getTextAfterName } from '../parser/match-name.ts';
import { formatValue, type ConfiguredNames } from '../parser/command-definition.ts';
import { findClustersOf } from '../parser/member-arguments.ts';
import { isLoneDash } from '../parser/option-token.ts';
import { chooseIncident, chooseIncidentWithText, type IncidentAndText } from './choose-incident.ts';
import {
  changeIncident,
  changeSeverity,
  showIncident,
  MAX_TITLE_LENGTH,
  addIncidentNote,
  openIncident,
} from './incidents.ts';
import { correctClusterNote, findVisibleEntry } from './notes.ts';
import { hasUserText } from '../../domain/timeline/timeline.ts';
import { findFieldInUse } from '../../domain/incident/write-up.ts';
import { TAKEN_BACK } from '../../messages/answers/incidents.ts';
import { loadWriteUp } from './edit-report.ts';
import { listIncidents } from './list-incidents.ts';
import { findImpliedCluster, listLocalClusters } from '../context/cluster-lookup.ts';
import { findMistypedCluster } from '../parser/mistyped-cluster.ts';
import { appendFreeText } from '../parser/free-text.ts';
import { handleReport, type ReportOptions } from './report-command.ts';

export const INCIDENT_ACTIONS = [
  'open',
  'ack',
  'mitigate',
  'resolve',
  'reopen',
  'lead',
  'title',
  'severity',
  'note',
  'report',
  'show',
  'list',
] as const;

export interface IncidentArgs extends ReportOptions {
  readonly act: (typeof INCIDENT_ACTIONS)[number];
  readonly incident: string | null;
  readonly cluster: ClusterConfig | null;
  readonly text: string | null;
  readonly severity: IncidentSeverity | null;
  readonly ago: number | null;
  readonly corrects: number | null;
}

/** Refuses a missing severity, and a title without `open`, as in `incident prod is down`. */
export function validateIncident(
  args: Omit<IncidentArgs, 'cluster'> & { readonly cluster: string | null },
  names: ConfiguredNames,
): Problem | null {
  const { act, incident, cluster, severity, text } = args;
  const buildLine = (...words: readonly (string | null)[]): RichText =>
    unprefixedCommand(['incident', ...words.filter((word) => word !== null)].join(' '));
  if (act === 'severity' && severity === null) {
    const next = buildLine('severity', incident ?? cluster, `<${INCIDENT_SEVERITIES.join('|')}>`);
    return {
      code: 'missing-argument',
      text: formatMissingArgument('incident severity', { values: INCIDENT_SEVERITIES }),
      next,
    };
  }
  if (act === 'report' && parseLoneId(args).text !== null) {
    return {
      code: 'bad-argument',
      text: 'Nothing was run. "incident report" takes each text in quotes, after --title, --summary, --cause or --follow-up.',
      next: buildLine('report', incident ?? cluster, '--summary <text>'),
    };
  }
  if (act === 'show' && text !== null && parseLoneId(args).text !== null) {
    const [owner = null] = findClustersOf(text.split(/\s/, 1)[0] ?? '', names);
    const isSentence = cluster !== null && /^(?:is|was|has|does|keeps)/i.test(text);
    const open = buildLine(
      'open',
      cluster ?? owner,
      isSentence ? cluster : null,
      text,
      severity && `--severity ${severity}`,
    );
    const next = incident === null ? open : buildLine('note', incident, text);
    return {
      code: 'bad-argument',
      text: 'Nothing was run. "incident" takes an action, such as open or note, before the text.',
      next,
    };
  }
  return null;
}

export async function handleIncident(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const unused = args.act === 'open' || args.act === 'list' ? args.incident : null;
  if (unused !== null || (args.act === 'list' && args.text !== null)) {
    return replyWithProblem(ctx, {
      code: 'bad-argument',
      text: `"incident ${args.act}" expects a cluster name, but got ${quoteInput(unused ?? args.text ?? '')}.`,
      next: unprefixedCommand(unused === null ? 'incident list' : `timeline ${unused}`),
    });
  }
  switch (args.act) {
    case 'open':
      return handleOpen(ctx, args);
    case 'list':
      return listIncidents(ctx, args.cluster?.name ?? null, args.severity);
    case 'show':
      return handleShow(ctx, args);
    case 'severity':
      return handleSeverity(ctx, args);
    case 'note':
      return handleNote(ctx, args);
    case 'report':
      return handleReport(ctx, { id: parseLoneId(args).id, cluster: args.cluster?.name ?? null }, args);
    case 'ack':
      return handleChange(ctx, args, (why) => ({ kind: 'acknowledge', why }));
    case 'mitigate':
      return handleChange(ctx, args, (why) => ({ kind: 'mitigate', why }));
    case 'resolve':
      return handleChange(ctx, args, (summary) => ({ kind: 'resolve', summary }));
    case 'reopen':
      return handleChange(ctx, args, (why) => ({ kind: 'reopen', why }));
    case 'title':
      return handleTitle(ctx, args);
    case 'lead':
      return handleChange(ctx, args, (who) => ({ kind: 'lead', who: parseLead(ctx, who) }));
    default:
      return assertNever(args.act);
  }
}

/** `me`, or no name, is the user who typed the command. */
function parseLead({ person }: CommandContext, text: string | null): string {
  const name = text?.replace(/^(?:to\s+)?@?/i, '') ?? null;
  return name === null || SELF_WORDS.has(trimPunctuation(name).toLowerCase()) ? formatPerson(person) : name;
}

/** Shows the incident that is named or implied. If there is no such incident, or several, lists them. */
async function handleShow(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const { id } = parseLoneId(args);
  const cluster = args.cluster?.name ?? null;
  const chosen = chooseIncident(ctx, {
    id,
    cluster,
    acceptedStates: UNRESOLVED_STATES,
    command: 'incident show',
  });
  if (chosen.ok) await showIncident(ctx, chosen.value);
  else await (id === null ? listIncidents(ctx, cluster) : ctx.replyPrivately(chosen.error));
}

async function handleSeverity(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const found = await resolveIncident(ctx, args, UNRESOLVED_STATES);
  if (found !== null && args.severity !== null)
    await changeSeverity(ctx, found.incident, args.severity, found.freeText);
}

async function handleOpen(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const visible = visibleClusters(ctx.person, ctx.deps.clusters);
  const named = args.cluster === null ? findClusterInTitle(visible, args.text ?? '') : null;
  const local = listLocalClusters(ctx);
  const owner = findClusterOfMember(local, args.text ?? '') ?? findClusterOfMember(visible, args.text ?? '');
  // A member of a cluster outside the place selects neither that cluster nor the place's own.
  const implied = owner === undefined ? findImpliedCluster(ctx) : local.find((each) => each === owner);
  const cluster = args.cluster ?? named?.cluster ?? implied;
  const line = `incident open ${formatOptions(args)}`.trim();
  if (cluster === undefined) {
    const candidates = owner === undefined ? local.map(({ name }) => name) : [];
    return replyWithProblem(ctx, {
      code: 'missing-argument',
      text: '"incident open" requires a cluster name.' + formatClusterChoice(candidates),
      next: unprefixedCommand(appendFreeText(`${line} ${owner?.name ?? '<cluster>'}`, args.text ?? '<title>')),
    });
  }
  const target = { cluster: cluster.name, line, explicitLine: `${line} ${cluster.name}` };
  const typo = args.cluster === null ? findMistypedCluster(visible, args.text ?? '', target) : null;
  if (typo !== null) return replyWithProblem(ctx, typo);
  await openIncident(ctx, cluster, { title: named === null ? args.text : named.title, severity: args.severity });
}

/** Finds the cluster of a member whose name starts the title, as in `m2 is down`, if only one cluster has it. */
function findClusterOfMember(clusters: readonly ClusterConfig[], text: string): ClusterConfig | undefined {
  const [first = ''] = text.split(/\s/, 1);
  const owners = clusters.filter(
    ({ members }) =>
      matchName(
        members.map(({ name }) => name),
        first,
      ) !== null,
  );
  return owners.length === 1 ? owners[0] : undefined;
}

/**
 * Finds a cluster name at the start of a title, as in `prod: no answer`, `prod is slow` or `on prod: no answer`. That
 * cluster takes precedence over the chat channel's cluster. A label prefix is removed from the title, while a sentence
 * is kept intact.
 */
function findClusterInTitle(
  clusters: readonly ClusterConfig[],
  text: string,
): { readonly cluster: ClusterConfig; readonly title: string | null } | null {
  const { text: words } = stripFillerWords(text);
  const [first = '', second = ''] = words.split(/\s+/, 2);
  const read = matchName(
    clusters.map(({ name }) => name),
    first,
  );
  const cluster = clusters.find(({ name }) => name === read?.name);
  if (read === null || cluster === undefined) return null;
  const isLabel = /[:,\uff1a]/.test(first) || isLoneDash(second) || words === first;
  return { cluster, title: isLabel ? getTextAfterName(words, read.consumed) : text };
}

async function handleChange(
  ctx: CommandContext,
  args: IncidentArgs,
  buildChange: (text: string | null) => IncidentChange,
): Promise<void> {
  const { kind } = buildChange(null);
  const found = await resolveIncident(ctx, args, kind === 'reopen' ? ['resolved'] : INCIDENT_TRANSITIONS[kind]);
  if (found === null) return;
  const options = { severity: args.severity, meansCard: found.isImplied === true };
  await changeIncident(ctx, found.incident, buildChange(found.freeText), options);
}

async function handleTitle(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const found = await resolveIncident(ctx, args, UNRESOLVED_STATES);
  if (found === null) return;
  if (found.freeText === null) return askForText(ctx, 'title', found);
  const title = truncateTitle(toSingleLine(found.freeText), MAX_TITLE_LENGTH);
  await changeIncident(ctx, found.incident, { kind: 'title', title }, { severity: args.severity, meansCard: false });
}

function askForText(ctx: CommandContext, action: 'note' | 'title', { incident }: IncidentAndText): Promise<void> {
  return replyWithProblem(ctx, {
    code: 'missing-argument',
    text: `"incident ${action}" requires the text of the ${action}.`,
    next: unprefixedCommand(`incident ${action} ${incident.id} "what happened"`),
  });
}

async function handleNote(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  if (args.corrects !== null) return handleCorrection(ctx, args, args.corrects);
  const found = await resolveIncident(ctx, args, UNRESOLVED_STATES);
  if (found === null) return;
  if (found.freeText === null) return askForText(ctx, 'note', found);
  await addIncidentNote(ctx, found.incident, { text: found.freeText, agoMs: args.ago, corrected: null }, args.severity);
}

/** The entry selects its incident, however long ago that was resolved. */
async function handleCorrection(ctx: CommandContext, args: IncidentArgs, sequence: number): Promise<void> {
  const corrected = findVisibleEntry(ctx, sequence);
  const note = { text: args.text, agoMs: args.ago, corrected };
  if (corrected?.incident === null && args.incident === null && hasUserText(corrected))
    return correctClusterNote(ctx, corrected, note);
  const own = corrected?.incident ?? null;
  const isNamedInText = own !== null && args.text?.startsWith(own) === true;
  const incident = args.incident ?? (isNamedInText ? null : own);
  const found = await resolveIncident(ctx, { ...args, incident }, UNRESOLVED_STATES);
  if (found === null) return;
  const { id } = found.incident;
  // An incident's timeline includes the entries that led up to it.
  if (corrected === null || ctx.deps.store.countTimeline({ incident: id, sequences: [sequence] }) === 0) {
    const text = `The timeline of incident ${id} has no entry ${sequence}.`;
    return replyWithProblem(ctx, { code: 'bad-argument', text, next: unprefixedCommand(`timeline ${id}`) });
  }
  if (found.freeText === null && !hasUserText(corrected)) {
    const text = corrected.isWithheld === true ? TAKEN_BACK.already(sequence) : TAKEN_BACK.impossible(sequence);
    const next = unprefixedCommand(`incident note ${id} --corrects ${sequence} <text>`);
    return replyWithProblem(ctx, { code: 'missing-argument', text, next });
  }
  const field = hasUserText(corrected) ? findFieldInUse(corrected, loadWriteUp(ctx.deps, found.incident)) : undefined;
  if (field !== undefined) {
    const next = unprefixedCommand(`incident report ${id}`);
    return replyWithProblem(ctx, { code: 'bad-argument', text: TAKEN_BACK.inUse(sequence, field), next });
  }
  await addIncidentNote(ctx, found.incident, { ...note, text: found.freeText }, args.severity);
}

/** Returns null after replying with the reason why no incident could be selected. */
async function resolveIncident(
  ctx: CommandContext,
  args: IncidentArgs,
  acceptedStates: readonly IncidentState[],
): Promise<IncidentAndText | null> {
  const { id, text } = args.act === 'ack' ? parseLoneId(args) : { id: args.incident, text: args.text };
  const selector = {
    id,
    cluster: args.cluster?.name ?? null,
    acceptedStates,
    orJustResolved: text !== null && ['resolve', 'note', 'title'].includes(args.act),
    command: `incident ${args.act}`,
    rest: formatOptions(args),
    freeText: text,
  };
  const chosen = chooseIncidentWithText(ctx, selector);
  if (chosen.ok) return chosen.value;
  await ctx.replyPrivately(chosen.error);
  return null;
}

/** Repeats the options for a suggested command. The `=` keeps the duration from extending into the text after it. */
function formatOptions({ act, severity, ago, corrects }: IncidentArgs): string {
  const options: string[] = [];
  if (severity !== null) options.push(act === 'severity' ? severity : `--severity ${severity}`);
  if (ago !== null) options.push(`--ago=${formatValue({ kind: 'duration' }, ago)}`);
  if (corrects !== null) options.push(`--corrects ${corrects}`);
  return options.join(' ');
}

/** For actions that need no text, treats a single word as an ID prefix even if it has no digit. */
function parseLoneId({ incident, text }: Pick<IncidentArgs, 'incident' | 'text'>): {
  readonly id: string | null;
  readonly text: string | null;
} {
  const word = trimPunctuation(text ?? '').toLowerCase();
  return incident === null && isIdPrefix('incident', word) ? { id: word, text: null } : { id: incident, text };
}
