/** Dispatches the parsed arguments of the `incident` command to its use cases. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import { INCIDENT_TRANSITIONS, type IncidentChange } from '../../domain/incident/incident-machine.ts';
import type { IncidentSeverity, IncidentState } from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatPerson } from '../../domain/common/person.ts';
import {
  formatNoteExample,
  formatNoteRequiresText,
  formatOpenRequiresCluster,
  formatIncidentExpectsCluster,
} from '../../messages/answers/incidents.ts';
import { formatDefaultIncidentTitle } from '../../messages/incidents/lifecycle.ts';
import { replyWithProblem } from '../context/error-replies.ts';
import { visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import { stripFillerWords, isIdPrefix, matchName, trimPunctuation, getTextAfterName } from '../parser/match-name.ts';
import { isLoneDash } from '../parser/option-token.ts';
import { chooseIncidentWithText, findChannelCluster, type IncidentAndText } from './choose-incident.ts';
import { changeIncident, listIncidents, addIncidentNote, openIncident } from './incidents.ts';

export interface IncidentArgs {
  readonly act: 'open' | 'ack' | 'mitigate' | 'resolve' | 'reopen' | 'lead' | 'note' | 'list';
  readonly incident: string | null;
  readonly cluster: ClusterConfig | null;
  readonly text: string | null;
  readonly severity: IncidentSeverity | null;
  readonly ago: number | null;
  readonly corrects: number | null;
}

export async function handleIncident(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const unused = args.act === 'open' || args.act === 'list' ? args.incident : null;
  if (unused !== null || (args.act === 'list' && args.text !== null)) {
    return replyWithProblem(ctx, {
      code: 'bad-argument',
      text: formatIncidentExpectsCluster(args.act, unused ?? args.text ?? ''),
      next: unprefixedCommand(unused === null ? 'incident list' : `timeline ${unused}`),
    });
  }
  switch (args.act) {
    case 'open':
      return handleOpen(ctx, args);
    case 'list':
      return listIncidents(ctx, args.cluster?.name ?? null);
    case 'note':
      return handleNote(ctx, args);
    case 'ack':
      return handleChange(ctx, args, (why) => ({ kind: 'acknowledge', why }));
    case 'mitigate':
      return handleChange(ctx, args, (why) => ({ kind: 'mitigate', why }));
    case 'resolve':
      return handleChange(ctx, args, (summary) => ({ kind: 'resolve', summary }));
    case 'reopen':
      return handleChange(ctx, args, (why) => ({ kind: 'reopen', why }));
    case 'lead':
      return handleChange(ctx, args, (who) => ({ kind: 'lead', who: who ?? formatPerson(ctx.person) }));
    default:
      return assertNever(args.act);
  }
}

async function handleOpen(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const visible = visibleClusters(ctx.person, ctx.deps.clusters);
  const named = args.cluster === null ? findClusterInTitle(visible, args.text ?? '') : null;
  const cluster =
    args.cluster ??
    named?.cluster ??
    findChannelCluster(ctx, visible) ??
    (visible.length === 1 ? visible[0] : undefined);
  if (cluster === undefined) {
    return replyWithProblem(ctx, {
      code: 'missing-argument',
      text: formatOpenRequiresCluster(),
      next: unprefixedCommand(`incident open ${visible[0]?.name ?? '<cluster>'} ${args.text ?? '<title>'}`),
    });
  }
  const title = (named === null ? args.text : named.title) ?? formatDefaultIncidentTitle(cluster.name);
  await openIncident(ctx, cluster, { title, severity: args.severity ?? 'major', origin: 'person' });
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
  if (found !== null) await changeIncident(ctx, found.incident, buildChange(found.freeText));
}

async function handleNote(ctx: CommandContext, args: IncidentArgs): Promise<void> {
  const found = await resolveIncident(ctx, args, ['open', 'acknowledged', 'mitigated']);
  if (found === null) return;
  if (found.freeText === null) {
    return replyWithProblem(ctx, {
      code: 'missing-argument',
      text: formatNoteRequiresText(),
      next: unprefixedCommand(formatNoteExample(found.incident.id)),
    });
  }
  await addIncidentNote(ctx, found.incident, { text: found.freeText, agoMs: args.ago, corrects: args.corrects });
}

/** Returns null after replying with the reason why no incident could be selected. */
async function resolveIncident(
  ctx: CommandContext,
  args: IncidentArgs,
  acceptedStates: readonly IncidentState[],
): Promise<IncidentAndText | null> {
  const { id, text } = args.act === 'ack' ? parseLoneId(args) : { id: args.incident, text: args.text };
  const selector = { id, cluster: args.cluster?.name ?? null, acceptedStates, command: `incident ${args.act}` };
  const chosen = await chooseIncidentWithText(ctx, selector, text);
  if (chosen.ok) return chosen.value;
  await ctx.replyPrivately(chosen.error);
  return null;
}

/** For actions that need no text, treats a single word as an ID prefix even if it has no digit. */
function parseLoneId({ incident, text }: IncidentArgs): { readonly id: string | null; readonly text: string | null } {
  const word = trimPunctuation(text ?? '').toLowerCase();
  return incident === null && isIdPrefix('incident', word) ? { id: word, text: null } : { id: incident, text };
}
