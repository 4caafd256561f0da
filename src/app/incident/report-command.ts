/** Implements `incident report`, which has the fields of the report's form as options. */
import { type Incident, INCIDENT_STATES, UNRESOLVED_STATES } from '../../domain/incident/incident.ts';
import {
  formatFollowUps,
  normalizeField,
  parseFollowUps,
  type WriteUpText,
} from '../../domain/incident/write-up-text.ts';
import { joinFollowUps, WRITE_UP_FIELDS } from '../../domain/incident/write-up.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import type { CommandContext } from '../context/command-context.ts';
import { includesCluster } from '../context/place.ts';
import type { Value } from '../parser/command-definition.ts';
import {
  ambiguousIncidentError,
  chooseIncident,
  type IncidentSelector,
  listVisibleIncidents,
} from './choose-incident.ts';
import { refuseReportEdit, saveReport, showReport } from './edit-report.ts';

const OPTION_BY_FIELD = { title: 'title', summary: 'summary', cause: 'cause', followUps: 'follow-up' } as const;

export type ReportOptions = Readonly<Record<'title' | 'summary' | 'cause' | 'follow-up', string | null>> & {
  readonly save: boolean;
};

type OptionValues = Readonly<Record<string, Value>>;

/** An option cannot be empty, so this word empties its field. */
const EMPTY_WORD = /^none$/i;
/** As the first follow-up, the word removes the earlier ones. */
const REPLACES_FOLLOW_UPS = /^\s*none\s*(?:\n|$)/i;
/** An edit without an ID can mean any incident that was resolved this recently. */
const RECENT_MS = 7 * DAY_MS;

export function editsReport(options: OptionValues): boolean {
  return options['save'] === true || Object.keys(readReportOptions(options)).length > 0;
}

/** Returns the texts of the options that are given. */
export function readReportOptions(options: OptionValues): Partial<WriteUpText> {
  const given = WRITE_UP_FIELDS.flatMap((field) => {
    const value = options[OPTION_BY_FIELD[field]];
    if (typeof value !== 'string') return [];
    const text = normalizeField(field, field === 'followUps' ? value.replace(REPLACES_FOLLOW_UPS, '') : value);
    return [[field, field !== 'title' && EMPTY_WORD.test(text) ? '' : text] as const];
  });
  return Object.fromEntries(given);
}

/** Without an ID, the report is that of the unresolved incident, or else of the newest one. An edit must be unambiguous. */
export async function handleReport(
  ctx: CommandContext,
  named: Pick<IncidentSelector, 'id' | 'cluster'>,
  options: ReportOptions,
): Promise<void> {
  const selector = { ...named, command: 'incident report' };
  const unresolved = chooseIncident(ctx, { ...selector, acceptedStates: UNRESOLVED_STATES });
  const chosen = unresolved.ok ? unresolved : chooseIncident(ctx, { ...selector, acceptedStates: INCIDENT_STATES });
  if (!chosen.ok) return ctx.replyPrivately(chosen.error);
  if (!editsReport(options)) return showReport(ctx, chosen.value);
  const incident = chosen.value;
  const recent = named.id === null && ctx.place.incident === null ? listRecentIncidents(ctx, named.cluster) : [];
  if (recent.length > 1) return ctx.replyPrivately(ambiguousIncidentError(recent, { ...selector, rest: '<options>' }));
  const texts = readReportOptions(options);
  const addsFollowUps = options['follow-up'] !== null && !REPLACES_FOLLOW_UPS.test(options['follow-up']);
  const earlier = addsFollowUps ? (incident.writeUp?.followUps ?? []) : [];
  const followUps = formatFollowUps(joinFollowUps(earlier, parseFollowUps(texts.followUps ?? '')));
  if (await refuseReportEdit(ctx, incident, { ...texts, followUps })) return;
  await saveReport(ctx, incident, { texts, openedAfter: null, addsFollowUps });
}

function listRecentIncidents(ctx: CommandContext, named: string | null): readonly Incident[] {
  const unresolved = listVisibleIncidents(ctx, { states: UNRESOLVED_STATES });
  const resolved = listVisibleIncidents(ctx, { resolvedFrom: ctx.deps.clock.nowMs() - RECENT_MS });
  return [...unresolved, ...resolved].filter(({ cluster }) =>
    named === null ? includesCluster(ctx.place, cluster) : cluster === named,
  );
}
