/**
 * The form behind the Edit report button. Nothing is stored while it is open, so it outlasts a restart: its state has
 * the incident, the last timeline entry and a digest of each field as it was shown, which tells what the user changed.
 * The state grants nothing, because the user's role is checked again at the save.
 */
import { sha256 } from '../../domain/common/canonical-json.ts';
import type { Person } from '../../domain/common/person.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { normalizeField, toWriteUpText, type WriteUpText } from '../../domain/incident/write-up-text.ts';
import { WRITE_UP_FIELDS, type WriteUpField } from '../../domain/incident/write-up.ts';
import { FIELD_LABELS, REPORT_FORM } from '../../messages/answers/report-form.ts';
import { loadTokenCommand } from '../button-tokens/command-button.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { replyWithProblem } from '../context/error-replies.ts';
import { findRoleRefusal } from '../context/role-checks.ts';
import { findVisibleIncident, listVisibleIncidentIds } from '../incident/choose-incident.ts';
import { listLengthErrors, loadWriteUp, refuseReportEdit, saveReport } from '../incident/edit-report.ts';
import { formatEditReportLine } from '../incident/incident-actions.ts';
import type { ExportDeps } from '../incident/timeline-export.ts';
import { stripBidiOverrides } from '../parser/free-text.ts';
import { prepareText } from './typed-text.ts';

/** A prefilled form of text inputs. */
export interface TextForm {
  readonly title: string;
  /** The adapter returns it with the submission. It has at most 80 characters. */
  readonly state: string;
  readonly inputs: readonly TextFormInput[];
}

interface TextFormInput {
  readonly name: string;
  readonly label: string;
  readonly hint: string;
  readonly value: string;
  readonly isMultiline: boolean;
  readonly isRequired: boolean;
}

export interface TextFormSubmission {
  readonly state: string;
  /** By the name of the input. */
  readonly values: Readonly<Record<string, string>>;
}

/** The most that an input holds in Slack. Discord's hold more. */
const MAX_SHOWN_LENGTH = 3_000;
const DIGEST_LENGTH = 12;
/** The incident, the sequence number and the digests, in the order of `WRITE_UP_FIELDS`. */
const STATE = /^(\w+):(\d+):([\da-f]{12}(?::[\da-f]{12}){3})$/;

/** Returns null unless the token is that of an Edit report button, and the user may edit that report. */
export function loadReportForm(
  deps: ExportDeps & Pick<AppDeps, 'tokenKey'>,
  person: Person,
  token: string,
): TextForm | null {
  // An edit that comes after this is one that the form may not show.
  const head = deps.store.timelineHead();
  const line = loadTokenCommand(deps, token);
  const ids = listVisibleIncidentIds({ deps, person });
  const incident = findVisibleIncident({ deps, person }, ids.find((id) => formatEditReportLine(id) === line) ?? null);
  const cluster = findCluster(deps, incident?.cluster ?? '');
  if (incident === null || cluster === undefined) return null;
  if (findRoleRefusal(person, 'operate', cluster) !== null) return null;
  const texts = toWriteUpText(loadWriteUp(deps, incident));
  const inputs = WRITE_UP_FIELDS.map((field) => buildInput(field, normalizeField(field, texts[field])));
  const state = [incident.id, head?.sequence ?? 0, ...inputs.map(({ value }) => computeDigest(value))].join(':');
  return { title: REPORT_FORM.title(incident.id), state, inputs };
}

function buildInput(field: WriteUpField, text: string): TextFormInput {
  return {
    name: field,
    label: FIELD_LABELS[field],
    hint: text.length > MAX_SHOWN_LENGTH ? REPORT_FORM.shortenedHint() : REPORT_FORM.hint(field),
    value: truncate(text, MAX_SHOWN_LENGTH),
    isMultiline: field !== 'title',
    isRequired: field === 'title',
  };
}

function computeDigest(text: string): string {
  return sha256(text).slice(0, DIGEST_LENGTH);
}

interface ParsedSubmission {
  readonly incident: string;
  readonly openedAfter: number;
  readonly changed: Partial<WriteUpText>;
}

function parseSubmission({ state, values }: TextFormSubmission): ParsedSubmission | null {
  const [, incident, sequence, shown] = STATE.exec(state) ?? [];
  if (incident === undefined || shown === undefined) return null;
  const digests = shown.split(':');
  const changed = WRITE_UP_FIELDS.flatMap((field, index) => {
    const text = normalizeField(field, values[field] ?? '');
    return computeDigest(text) === digests[index] ? [] : [[field, text] as const];
  });
  return { incident, openedAfter: Number(sequence), changed: Object.fromEntries(changed) };
}

/** Returns the errors by the name of the input. It reads nothing, so that they can be in a platform's acknowledgment. */
export function checkReportForm(submission: TextFormSubmission): Readonly<Record<string, string>> {
  return listLengthErrors(parseSubmission(submission)?.changed ?? {});
}

export async function submitReportForm(ctx: CommandContext, submission: TextFormSubmission): Promise<void> {
  const parsed = parseSubmission(submission);
  // Names are looked up first, so that the incident is current when it is saved.
  const texts = await prepareTexts(ctx, parsed?.changed ?? {});
  const incident = findVisibleIncident(ctx, parsed?.incident ?? null);
  if (parsed === null || incident === null) {
    const next = unprefixedCommand('incident list');
    return replyWithProblem(ctx, { code: 'unknown-incident', text: REPORT_FORM.expired(), next });
  }
  if (await refuseReportEdit(ctx, incident, parsed.changed)) return;
  await saveReport(ctx, incident, { texts, openedAfter: parsed.openedAfter });
}

async function prepareTexts(ctx: CommandContext, texts: Partial<WriteUpText>): Promise<Partial<WriteUpText>> {
  const prepared = Object.entries(texts).map(
    async ([field, text]) => [field, await prepareText(ctx, stripBidiOverrides(text))] as const,
  );
  return Object.fromEntries(await Promise.all(prepared));
}
