/**
 * Shows and saves the part of an incident's report that a person writes, for `incident report` and for the form.
 *
 * Invariant: a save replaces only the fields that its author has changed.
 */
import { incidentData } from '../../chat/views/incident.ts';
import { reportSavedMessage, reportTextMessage } from '../../chat/views/report.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import { toSingleLine } from '../../domain/common/truncate.ts';
import type { IncidentChange } from '../../domain/incident/incident-machine.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import {
  listTooLongFields,
  parseFollowUps,
  toWriteUpText,
  type WriteUpText,
} from '../../domain/incident/write-up-text.ts';
import {
  findLastEdit,
  type FollowUp,
  joinFollowUps,
  listAddedFollowUps,
  WRITE_UP_FIELDS,
  type WriteUp,
  type WriteUpField,
} from '../../domain/incident/write-up.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { REPORT_FORM } from '../../messages/answers/report-form.ts';
import { buildWriteUp } from '../../messages/report/write-up.ts';
import { joinSentences } from '../../text/grammar.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { refuse, replyWithProblem } from '../context/error-replies.ts';
import { findRoleRefusal } from '../context/role-checks.ts';
import { buildEditReportActions } from './incident-actions.ts';
import { loadIncidentSubject, type ExportDeps } from './timeline-export.ts';

export function loadWriteUp(deps: ExportDeps, incident: Incident): WriteUp {
  return buildWriteUp(loadIncidentSubject(deps, incident), incident);
}

export async function showReport(ctx: CommandContext, incident: Incident): Promise<void> {
  const { deps, person } = ctx;
  const mayEdit = findRoleRefusal(person, 'operate', requireCluster(deps, incident.cluster)) === null;
  const texts = toWriteUpText(loadWriteUp(deps, incident));
  const message = reportTextMessage(
    incident,
    texts,
    mayEdit ? buildEditReportActions(deps.tokenKey, incident.id) : null,
  );
  await ctx.replyPrivately({ message, data: incidentData(incident) });
}

export interface ReportEdit {
  /** The fields that the user has changed. */
  readonly texts: Partial<WriteUpText>;
  /** The last timeline entry when the form was opened. Null for a typed command, whose author may have seen no text. */
  readonly openedAfter: number | null;
  /** The follow-ups in `texts` join those of the report. */
  readonly addsFollowUps?: boolean;
}

/** Replies with the reason, and returns true, if the user may not save these texts. */
export async function refuseReportEdit(
  ctx: CommandContext,
  { id, cluster }: Incident,
  texts: Partial<WriteUpText>,
): Promise<boolean> {
  const refusal = findRoleRefusal(ctx.person, 'operate', requireCluster(ctx.deps, cluster));
  if (refusal !== null) {
    await refuse(ctx, formatRefusedActionTitle('change', id), refusal);
    return true;
  }
  const errors = Object.values(listLengthErrors(texts));
  if (errors.length === 0) return false;
  const text = joinSentences(REPORT_FORM.notSaved(), ...errors);
  await replyWithProblem(ctx, { code: 'bad-argument', text, next: unprefixedCommand(`incident report ${id}`) });
  return true;
}

/** Returns a sentence for each field that is too long, by the field's name. */
export function listLengthErrors(texts: Partial<WriteUpText>): Readonly<Record<string, string>> {
  return Object.fromEntries(
    listTooLongFields(texts).map((field) => [field, REPORT_FORM.tooLong(field, texts[field]?.length ?? 0)]),
  );
}

/** The caller has asked `refuseReportEdit`. */
export async function saveReport(ctx: CommandContext, before: Incident, edit: ReportEdit): Promise<void> {
  const { deps } = ctx;
  const current = loadWriteUp(deps, before);
  const { addsFollowUps = false } = edit;
  const since = { incident: before.id, after: edit.openedAfter ?? 0 };
  // The author of a form has not seen the follow-ups that were added meanwhile.
  const unseen = edit.openedAfter === null ? [] : listAddedFollowUps(deps.store.listTimeline(since));
  const edits = parseEdits(edit.texts, current, unseen);
  if (before.writeUp?.saved && Object.keys(edits).length === 0) {
    ctx.confirmSaved?.();
    return replyWithResult(ctx, REPORT_FORM.unchanged(before), before, []);
  }
  const { incident, sequence } = await storeReport(ctx, before, { kind: 'report', edits, addsFollowUps });
  ctx.confirmSaved?.();
  deps.outbox.kick();
  const earlier = deps.store.listTimeline({ ...since, until: sequence - 1 });
  const describeReplaced = (field: WriteUpField): readonly string[] => {
    const entry = field in edits ? findLastEdit(earlier, field) : undefined;
    const isKept =
      addsFollowUps || (entry !== undefined && unseen.length > 0 && listAddedFollowUps([entry]).length > 0);
    if (field === 'followUps' && isKept) return [];
    const isKnown = edit.openedAfter === null && entry?.actor === formatPerson(ctx.person);
    return entry === undefined || isKnown ? [] : [REPORT_FORM.replaced(field, entry)];
  };
  await replyWithResult(ctx, REPORT_FORM.saved(incident), incident, WRITE_UP_FIELDS.flatMap(describeReplaced));
}

/** Leaves out what the report says already. A report always has a title. */
function parseEdits(
  { title, summary, cause, followUps }: Partial<WriteUpText>,
  current: WriteUp,
  unseen: readonly FollowUp[],
): Partial<WriteUp> {
  const newTitle = toSingleLine(title ?? '');
  const newFollowUps = followUps === undefined ? current.followUps : joinFollowUps(parseFollowUps(followUps), unseen);
  return {
    ...(newTitle !== '' && newTitle !== current.title && { title: newTitle }),
    ...(summary !== undefined && summary !== current.summary && { summary }),
    ...(cause !== undefined && cause !== current.cause && { cause }),
    ...(JSON.stringify(newFollowUps) !== JSON.stringify(current.followUps) && { followUps: newFollowUps }),
  };
}

async function storeReport(
  { deps, person }: CommandContext,
  { id }: Incident,
  change: IncidentChange,
): Promise<{ readonly incident: Incident; readonly sequence: number }> {
  const changed = await deps.store.changeIncident({
    incident: id,
    change,
    attribution: { at: deps.clock.nowMs(), by: formatPerson(person) },
  });
  if (changed.kind !== 'changed') throw new Error(`the store refused the report of incident ${id}`);
  return changed;
}

function replyWithResult(
  ctx: CommandContext,
  reply: string,
  incident: Incident,
  replaced: readonly string[],
): Promise<void> {
  return ctx.replyPrivately({ message: reportSavedMessage(reply, incident, replaced), data: incidentData(incident) });
}
