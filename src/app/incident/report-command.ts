/** Implements `incident report`, which has the fields of the report's form as options. */
import { INCIDENT_STATES, UNRESOLVED_STATES } from '../../domain/incident/incident.ts';
import { normalizeField, type WriteUpText } from '../../domain/incident/write-up-text.ts';
import { WRITE_UP_FIELDS } from '../../domain/incident/write-up.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { Value } from '../parser/command-definition.ts';
import { chooseIncident, type IncidentSelector } from './choose-incident.ts';
import { refuseReportEdit, saveReport, showReport } from './edit-report.ts';

const OPTION_BY_FIELD = { title: 'title', summary: 'summary', cause: 'cause', followUps: 'follow-up' } as const;

export type ReportOptions = Readonly<Record<'title' | 'summary' | 'cause' | 'follow-up', string | null>> & {
  readonly save: boolean;
};

type OptionValues = Readonly<Record<string, Value>>;

/** An option cannot be empty, so this word empties its field. */
const EMPTY_WORD = /^none$/i;

export function editsReport(options: OptionValues): boolean {
  return options['save'] === true || Object.keys(readReportOptions(options)).length > 0;
}

/** Returns the texts of the options that are given. */
export function readReportOptions(options: OptionValues): Partial<WriteUpText> {
  const given = WRITE_UP_FIELDS.flatMap((field) => {
    const value = options[OPTION_BY_FIELD[field]];
    if (typeof value !== 'string') return [];
    const text = normalizeField(field, value);
    return [[field, field !== 'title' && EMPTY_WORD.test(text) ? '' : text] as const];
  });
  return Object.fromEntries(given);
}

/** Without an ID, the report is that of the unresolved incident, or else of the newest one. */
export async function handleReport(
  ctx: CommandContext,
  named: Pick<IncidentSelector, 'id' | 'cluster'>,
  options: ReportOptions,
): Promise<void> {
  const selector = { ...named, command: 'incident report' };
  const unresolved = await chooseIncident(ctx, { ...selector, acceptedStates: UNRESOLVED_STATES });
  const chosen = unresolved.ok
    ? unresolved
    : await chooseIncident(ctx, { ...selector, acceptedStates: INCIDENT_STATES });
  if (!chosen.ok) return ctx.replyPrivately(chosen.error);
  if (!editsReport(options)) return showReport(ctx, chosen.value);
  const texts = readReportOptions(options);
  if (await refuseReportEdit(ctx, chosen.value, texts)) return;
  await saveReport(ctx, chosen.value, { texts, openedAfter: null });
}
