/** The replies to `incident report`: the report's current text, the result of a save, and text that was not saved. */
import type { Incident } from '../../domain/incident/incident.ts';
import type { WriteUpText } from '../../domain/incident/write-up-text.ts';
import { WRITE_UP_FIELDS } from '../../domain/incident/write-up.ts';
import { FIELD_LABELS, REPORT_FORM } from '../../messages/answers/report-form.ts';
import { code, heading, message, nextCommand, text } from '../build.ts';
import type { Action, Block, Message } from '../message.ts';

/** `edit` is null if the user may not edit the report. */
export function reportTextMessage(incident: Incident, texts: WriteUpText, edit: readonly Action[] | null): Message {
  const title = REPORT_FORM.heading(incident);
  const fields = WRITE_UP_FIELDS.map((field) =>
    texts[field] === ''
      ? text(`${FIELD_LABELS[field]}: ${REPORT_FORM.empty()}`)
      : code(texts[field], FIELD_LABELS[field]),
  );
  const next = edit === null ? text(REPORT_FORM.needsOperator()) : nextEditBlock(incident);
  return message(title, 'neutral', [heading(title), ...fields, next], edit ?? []);
}

function nextEditBlock({ id, writeUp }: Incident): Block {
  const edit = `incident report ${id} --cause <text>`;
  return writeUp?.saved ? nextCommand(edit) : nextCommand(edit, `incident report ${id} --save`);
}

/** Each of `replaced` is a sentence about another text that the save has replaced. */
export function reportSavedMessage(reply: string, { id }: Incident, replaced: readonly string[]): Message {
  const blocks = [reply, ...replaced].map((line) => text(line));
  return message(reply, replaced.length === 0 ? 'good' : 'warning', [
    ...blocks,
    nextCommand(`timeline ${id} --format html`),
  ]);
}

/** `content` is null if the text is attached as a file. */
export function unsavedTextMessage(content: string | null): Message {
  const reply = REPORT_FORM.returned();
  return message(reply, 'neutral', [text(reply), ...(content === null ? [] : [code(content)])]);
}
