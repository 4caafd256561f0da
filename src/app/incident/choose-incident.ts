/**
 * Resolves which incident a command refers to: by ID prefix, or by a cluster or run at the start of the text. Otherwise
 * it is the incident of the current thread, that of the channel's cluster, or the only one of the command's place
 * in a matching state. Incidents of clusters that the user may not view are treated as nonexistent.
 */
import { type ClusterName, INCIDENT_ID_PATTERN, type IncidentId, requireIncidentId } from '../../domain/common/ids.ts';
import {
  type Incident,
  type IncidentState,
  isResolvedAutomatically,
  UNRESOLVED_STATES,
} from '../../domain/incident/incident.ts';
import type { Person } from '../../domain/common/person.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { didYouMean } from '../../messages/answers/parse-errors.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { IncidentQuery } from '../../ports/store.ts';
import {
  formatAmbiguousIncident,
  formatAmbiguousIncidentPrefix,
  formatIncidentMentionedInText,
  formatNoMatchingIncident,
  formatPlaceName,
  formatWhichIncidentTitle,
} from '../../messages/answers/incidents.ts';
import { renderProblem, renderRefusal } from '../context/error-replies.ts';
import { visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import {
  stripFillerWords,
  findIdsInText,
  isCompleteId,
  parseLeadingId,
  matchId,
  matchName,
  getTextAfterName,
} from '../parser/match-name.ts';
import { isLoneDash } from '../parser/option-token.ts';
import { suggest } from '../parser/suggest.ts';
import { lxdCommand, unprefixedCommand } from '../../domain/common/rich-text.ts';
import { includesCluster } from '../context/place.ts';
import { findImpliedCluster, listLocalClusters } from '../context/cluster-lookup.ts';
import { appendFreeText } from '../parser/free-text.ts';
import { findMistypedCluster } from '../parser/mistyped-cluster.ts';
import { loadSharedOutages } from '../problems/stored-outages.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { groupBy } from '../../domain/common/group-by.ts';

export interface IncidentSelector {
  /** The incident ID or ID prefix, as typed. */
  readonly id: string | null;
  readonly cluster: string | null;
  /** The incident states that the command accepts when no incident ID is given. */
  readonly acceptedStates: readonly IncidentState[];
  /** If no incident is in one of these states, one that monitoring has resolved within the last day matches. */
  readonly orJustResolved?: boolean;
  /** The command to name in error replies, such as `incident ack`. */
  readonly command: string;
  /** What must follow the ID in a suggested command, such as the new severity. */
  readonly rest?: string;
  /** The user's text, which a suggested command keeps. */
  readonly freeText?: string | null;
}

interface Viewer {
  readonly deps: Pick<AppDeps, 'store' | 'clusters'>;
  readonly person: Person;
}

function listClusterNames({ deps, person }: Viewer): readonly ClusterName[] {
  return visibleClusters(person, deps.clusters).map(({ name }) => name);
}

/** Newest first. */
export function listVisibleIncidents(viewer: Viewer, query: IncidentQuery = {}): readonly Incident[] {
  return viewer.deps.store.listIncidents({ ...query, clusters: listClusterNames(viewer) });
}

export function listVisibleIncidentIds(viewer: Viewer): readonly IncidentId[] {
  return viewer.deps.store.listIncidentIds(listClusterNames(viewer));
}

export function findVisibleIncident(viewer: Viewer, id: string | null): Incident | null {
  const isId = id !== null && INCIDENT_ID_PATTERN.test(id);
  const incident = isId ? viewer.deps.store.findIncident(requireIncidentId(id)) : null;
  return incident !== null && listClusterNames(viewer).includes(incident.cluster) ? incident : null;
}

/**
 * Lists the incidents that a command without an ID can mean, newest first: the unresolved ones, each cluster's newest
 * resolved one, and that of the command's place.
 */
export function listCurrentIncidents(ctx: CommandContext): readonly Incident[] {
  const resolved = listClusterNames(ctx).map((cluster) =>
    ctx.deps.store.listIncidents({ cluster, states: ['resolved'], limit: 1 }),
  );
  const current = [...listVisibleIncidents(ctx, { states: UNRESOLVED_STATES }), ...resolved.flat()];
  const own = findVisibleIncident(ctx, ctx.place.incident);
  const isListed = own === null || current.some(({ id }) => id === own.id);
  return (isListed ? current : [...current, own]).toSorted((a, b) => b.opened.at - a.opened.at);
}

export function chooseIncident(ctx: CommandContext, selector: IncidentSelector): Result<Incident, RenderedMessage> {
  if (selector.id !== null) {
    const exact = findVisibleIncident(ctx, selector.id);
    return exact === null ? findByPrefix(ctx, selector.id, selector.command) : ok(exact);
  }
  const all = listCurrentIncidents(ctx);
  return chooseAmong(ctx, selector.cluster === null ? withoutFollowers(ctx, all) : all, selector);
}

/** Where the card of a shared outage is, it stands for the incidents of its other clusters. */
function withoutFollowers({ deps, place }: CommandContext, all: readonly Incident[]): readonly Incident[] {
  const open = new Set<string>(all.filter(({ state }) => state !== 'resolved').map(({ cluster }) => cluster));
  const shown = loadSharedOutages(deps.store).filter(
    ({ lead, returnedAt }) => returnedAt === null && open.has(lead) && includesCluster(place, lead),
  );
  const followers = new Set(shown.flatMap(({ lead, clusters }) => clusters.filter((name) => name !== lead)));
  return all.filter(({ cluster }) => !followers.has(cluster));
}

/** The selected incident, and the command's free text with any leading ID removed. */
export interface IncidentAndText {
  readonly incident: Incident;
  readonly freeText: string | null;
  /** Set if the user has named neither the incident nor its cluster. */
  readonly isImplied?: boolean;
}

/**
 * Like `chooseIncident`, for commands that take free text. If the first word is a letters-only ID, a mistyped ID, a
 * cluster or a run, no unrelated incident is selected. A note may still start with another cluster's name, as in
 * `incident note lab is slow, too`.
 */
export function chooseIncidentWithText(
  ctx: CommandContext,
  selector: IncidentSelector,
): Result<IncidentAndText, RenderedMessage> {
  const { freeText = null } = selector;
  if (selector.id !== null || selector.cluster !== null || freeText === null) {
    const chosen = chooseIncident(ctx, selector);
    const isImplied = selector.id === null && selector.cluster === null;
    return chosen.ok ? ok({ incident: chosen.value, freeText, isImplied }) : chosen;
  }
  const ids = listVisibleIncidentIds(ctx);
  const first = parseLeadingId('incident', freeText, ids);
  const named = first?.kind === 'id' ? findVisibleIncident(ctx, first.id) : null;
  if (first?.kind === 'id' && named !== null) return ok({ incident: named, freeText: first.rest });
  if (first?.kind === 'unknown') return err(unknownIncidentError(first.typed, first.near, selector.command));
  const current = listCurrentIncidents(ctx);
  const implied = chooseAmong(ctx, withoutFollowers(ctx, current), selector);
  const isNote = selector.command === 'incident note';
  const other = isNote
    ? undefined
    : findIdsInText('incident', freeText, ids).find((id) => !implied.ok || id !== implied.value.id);
  if (other !== undefined) return err(mentionedIncidentError(ids, other, selector));
  const scope = parseScope(ctx, freeText, isNote);
  if (scope === null) return implied.ok ? acceptUnlessMistyped(ctx, selector, implied.value, freeText) : implied;
  const candidates = scope.isRun ? listVisibleIncidents(ctx) : current;
  const scoped = chooseAmong(ctx, candidates.filter(scope.includes), { ...selector, of: scope.name });
  if (selector.command === 'incident lead' || scope.rest === null) return withText(scoped, scope.rest);
  const quoted = /^["“](.+)["”]$/s.exec(scope.rest)?.[1];
  if (quoted !== undefined || (selector.command === 'incident title' && scope.isLabel))
    return withText(scoped, quoted ?? scope.rest);
  // In the thread of another cluster, `incident resolve lab was the cause` does not select the incident of lab.
  const leavesThread = scoped.ok && ctx.place.kind === 'thread' && !includesCluster(ctx.place, scoped.value.cluster);
  if (leavesThread && !scope.isLabel) {
    return implied.ok
      ? err(ambiguousIncidentError([implied.value, scoped.value], selector, implied.value.id))
      : implied;
  }
  if (!isNote) return withText(scoped, freeText);
  if (!scoped.ok) return withText(scope.isLabel ? scoped : implied, freeText);
  const isClear = scope.isLabel || !implied.ok || implied.value.id === scoped.value.id;
  return isClear
    ? withText(scoped, freeText)
    : err(ambiguousIncidentError([implied.value, scoped.value], selector, implied.value.id));
}

function acceptUnlessMistyped(
  ctx: CommandContext,
  selector: IncidentSelector,
  incident: Incident,
  freeText: string,
): Result<IncidentAndText, RenderedMessage> {
  const typo = findMistypedCluster(visibleClusters(ctx.person, ctx.deps.clusters), freeText, {
    cluster: incident.cluster,
    line: buildLine(selector, ''),
    explicitLine: buildLine(selector, incident.id),
  });
  return typo === null ? ok({ incident, freeText, isImplied: true }) : err(renderProblem(typo));
}

function buildLine({ command, rest = '' }: Pick<IncidentSelector, 'command' | 'rest'>, id: string): string {
  return [command, id, rest].filter((part) => part !== '').join(' ');
}

function withText(
  chosen: Result<Incident, RenderedMessage>,
  freeText: string | null,
): Result<IncidentAndText, RenderedMessage> {
  return chosen.ok ? ok({ incident: chosen.value, freeText }) : chosen;
}

/** The cluster or run named by the first word of a command's free text, as a filter on incidents. */
interface IncidentScope {
  readonly name: string;
  /**
   * True if the cluster or run name is used as a label (`lab: …`), false if it may only start a sentence (`lab is
   * slow`).
   */
  readonly isLabel: boolean;
  readonly isRun: boolean;
  readonly includes: (incident: Incident) => boolean;
  /** The free text after the leading cluster or run name, or null if there is none. */
  readonly rest: string | null;
}

/**
 * Reads a leading cluster name or run ID. In a note, `in lab the lights went out` is ordinary text, and only a form
 * such as `on lab: …` selects the cluster.
 */
function parseScope(ctx: CommandContext, text: string, isNote: boolean): IncidentScope | null {
  const { text: freeText, hadFiller } = stripFillerWords(text);
  const [first = '', second = ''] = freeText.split(/\s+/, 2);
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters).map(({ name }) => name);
  const cluster = matchName(clusters, first);
  const run = cluster === null ? matchId('run', first) : null;
  const read = cluster ?? run;
  if (read === null || (run !== null && !isCompleteId('run', run.name))) return null;
  const { name, consumed } = read;
  if (isNote && hadFiller && !/[:,\uff1a]/.test(first) && !isLoneDash(second)) return null;
  return {
    name,
    isLabel: run !== null || /[:,\uff1a]/.test(first) || isLoneDash(second),
    isRun: run !== null,
    includes: (incident) => (run === null ? incident.cluster === name : incident.runs.some((id) => id === name)),
    rest: getTextAfterName(freeText, consumed),
  };
}

function chooseAmong(
  ctx: CommandContext,
  all: readonly Incident[],
  selector: IncidentSelector & { readonly of?: string },
): Result<Incident, RenderedMessage> {
  const isNamed = selector.cluster !== null || selector.of !== undefined;
  const ofCluster = isNamed
    ? all.filter(({ cluster }) => selector.cluster === null || cluster === selector.cluster)
    : all.filter(({ cluster }) => includesCluster(ctx.place, cluster));
  const implied = selector.cluster === null ? findImpliedIncident(ctx, ofCluster) : undefined;
  const candidates = ofCluster.filter(({ state }) => selector.acceptedStates.includes(state));
  const [first] = candidates;
  if (implied !== undefined) return ok(implied);
  // If all matching incidents are resolved, pick the newest.
  if (first !== undefined && (candidates.length === 1 || candidates.every(({ state }) => state === 'resolved')))
    return ok(first);
  if (first !== undefined) return err(ambiguousIncidentError(candidates, selector));
  const recent = selector.orJustResolved === true ? listJustResolved(ofCluster, ctx.deps.clock.nowMs()) : [];
  if (recent[0] !== undefined)
    return recent.length === 1 ? ok(recent[0]) : err(ambiguousIncidentError(recent, selector));
  if (isNamed || ctx.place.kind === 'unbound') return err(noMatchingIncidentError(ofCluster, selector));
  const of = formatPlaceName(
    ctx.place.kind,
    listLocalClusters(ctx).map(({ name }) => name),
  );
  return err(noMatchingIncidentError(ofCluster, { ...selector, of }, findImpliedCluster(ctx)?.name));
}

function listJustResolved(incidents: readonly Incident[], now: number): readonly Incident[] {
  const newest = groupBy(incidents, ({ cluster }) => cluster).flatMap((group) => group.slice(0, 1));
  return newest.filter((one) => isResolvedAutomatically(one) && now - (one.resolved?.at ?? 0) < DAY_MS);
}

/** Builds the error for text that mentions an incident ID somewhere other than at its start. */
function mentionedIncidentError(ids: readonly string[], other: string, { command }: IncidentSelector): RenderedMessage {
  if (!ids.includes(other)) return unknownIncidentError(other, suggest(other, ids), command);
  return renderRefusal(formatWhichIncidentTitle(), {
    cluster: null,
    reasons: [{ code: 'ambiguous-incident', text: formatIncidentMentionedInText(other) }],
    next: unprefixedCommand(`${command} ${other}`),
  });
}

export function ambiguousIncidentError(
  candidates: readonly Incident[],
  selector: Omit<IncidentSelector, 'acceptedStates'>,
  suggestedId = '<incident>',
): RenderedMessage {
  return renderRefusal(formatWhichIncidentTitle(), {
    cluster: null,
    reasons: [{ code: 'ambiguous-incident', text: formatAmbiguousIncident(candidates) }],
    next: unprefixedCommand(appendFreeText(buildLine(selector, suggestedId), selector.freeText ?? null)),
  });
}

/** Returns the incident of the current thread or its run, or else the open incident of the place's only cluster. */
function findImpliedIncident(ctx: CommandContext, all: readonly Incident[]): Incident | undefined {
  const { kind, incident } = ctx.place;
  if (kind === 'unbound') return undefined;
  if (incident !== null) return all.find(({ id }) => id === incident);
  const cluster = findImpliedCluster(ctx);
  return all.find((each) => each.state !== 'resolved' && each.cluster === cluster?.name);
}

function findByPrefix(viewer: Viewer, id: string, command: string): Result<Incident, RenderedMessage> {
  const ids = listVisibleIncidentIds(viewer);
  const found = ids.filter((each) => each.startsWith(id)).map((each) => viewer.deps.store.findIncident(each));
  const matching = found.filter((incident) => incident !== null);
  const [first] = matching;
  if (first !== undefined && matching.length === 1) return ok(first);
  if (first !== undefined) {
    const text = formatAmbiguousIncidentPrefix(id, matching);
    return err(renderProblem({ code: 'ambiguous-incident', text, next: unprefixedCommand(`${command} <incident>`) }));
  }
  return err(unknownIncidentError(id, suggest(id, ids), command));
}

function unknownIncidentError(id: string, suggestion: string | null, command: string): RenderedMessage {
  return renderProblem({
    code: 'unknown-incident',
    text: `Incident ${id} was not found.${didYouMean(suggestion)}`,
    next: unprefixedCommand(suggestion === null ? 'incident list' : `${command} ${suggestion}`),
  });
}

function noMatchingIncidentError(
  all: readonly Incident[],
  { acceptedStates, of }: IncidentSelector & { readonly of?: string },
  cluster = '<cluster>',
): RenderedMessage {
  const [newest] = all;
  return renderRefusal('No incident', {
    cluster: null,
    reasons: [{ code: 'no-pending-run', text: formatNoMatchingIncident(acceptedStates, newest, of) }],
    next: newest === undefined ? lxdCommand(`incident open ${cluster} <title>`) : lxdCommand('incident list'),
  });
}
