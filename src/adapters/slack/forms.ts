/**
 * Builds Slack modals and parses their submissions. There are three kinds: the form for a command that was entered
 * without arguments, and the text prompt or the prefilled form that a button opens.
 */
import * as z from 'zod';
import type { Fields as Given } from '../../app/parser/parse-fields.ts';
import type { Param } from '../../app/parser/command-definition.ts';
import type { Choice, CommandShape } from '../../app/inbound/chat-api.ts';
import type { InputPrompt } from '../../chat/message.ts';
import { toCommandArgs, hasForm, MAX_TEXT_INPUT_LENGTH, listSelectOptions } from '../chat-common/forms.ts';
import { buildLabel, plainTextObject } from './buttons.ts';
import { toPlainText } from './escape.ts';
import { getRecord, getString, type Json } from './json.ts';
import { MODAL_LIMITS } from './limits.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { TextForm, TextFormSubmission } from '../../app/inbound/report-form.ts';

export const FORM_CALLBACK_ID = 'lockstep-form';
export const PROMPT_CALLBACK_ID = 'lockstep-ask';
export const TEXT_FORM_CALLBACK_ID = 'lockstep-edit';
const TEXT_FIELD_ID = 'words';

/** Where to reply when a modal is submitted. Stored in the modal's private metadata. */
export interface FormOrigin {
  readonly channel: string;
  readonly thread: string | null;
}

/**
 * Returns the command whose form should open, which happens when the user typed only the name of a command that has a
 * form.
 */
export function findFormCommand(commands: readonly CommandShape[], line: string): CommandShape | undefined {
  return commands.find((command) => command.name === line.trim().toLowerCase() && hasForm(command));
}

/**
 * Builds the modal for a command. `choices` holds the select menu options by parameter name; a parameter without
 * options gets a text input.
 */
export function buildCommandForm(
  command: CommandShape,
  choices: Readonly<Record<string, readonly Choice[]>>,
  { channel, thread }: FormOrigin,
): Json {
  const blocks = (command.form ?? []).flatMap((name) => {
    const param = command.params[name];
    return param === undefined ? [] : [buildInputBlock(name, param, choices[name] ?? [])];
  });
  return buildModal(FORM_CALLBACK_ID, { channel, thread, command: command.name }, `/lxd ${command.name}`, blocks);
}

export function buildPromptForm(token: string, ask: InputPrompt, { channel, thread }: FormOrigin): Json {
  const element = {
    type: 'plain_text_input',
    action_id: TEXT_FIELD_ID,
    multiline: true,
    max_length: MAX_TEXT_INPUT_LENGTH,
  };
  const label = buildLabel(ask.label, MODAL_LIMITS.label, 'Comment');
  const block = { type: 'input', block_id: TEXT_FIELD_ID, optional: !ask.required, label, element };
  return buildModal(PROMPT_CALLBACK_ID, { channel, thread, token }, ask.title, [block]);
}

/** The inputs have no `max_length`, with which a client may cut off pasted text. */
export function buildTextForm({ title, state, inputs }: TextForm, { channel, thread }: FormOrigin): Json {
  const blocks = inputs.map(({ name, label, hint, value, isMultiline, isRequired }) => ({
    type: 'input',
    block_id: name,
    optional: !isRequired,
    label: buildLabel(label, MODAL_LIMITS.label, name),
    hint: buildLabel(hint, MODAL_LIMITS.hint, name),
    element: {
      type: 'plain_text_input',
      action_id: name,
      multiline: isMultiline,
      ...(value !== '' && { initial_value: value }),
    },
  }));
  const modal = buildModal(TEXT_FORM_CALLBACK_ID, { channel, thread, state }, title, blocks);
  return { ...modal, submit: plainTextObject('Save') };
}

function buildModal(callback: string, metadata: Json, title: string, blocks: readonly Json[]): Json {
  return {
    type: 'modal',
    callback_id: callback,
    private_metadata: JSON.stringify(metadata),
    title: buildLabel(title, MODAL_LIMITS.title, 'Lockstep'),
    submit: plainTextObject('Send'),
    close: plainTextObject('Not now'),
    blocks: blocks.slice(0, MODAL_LIMITS.blocks),
  };
}

function buildInputBlock(name: string, param: Param, choices: readonly Choice[]): Json {
  return {
    type: 'input',
    block_id: name,
    optional: !param.required,
    label: plainTextObject(toPlainText(`${name.slice(0, 1).toUpperCase()}${name.slice(1)}`, MODAL_LIMITS.label)),
    hint: buildLabel(param.help, MODAL_LIMITS.hint, name),
    element: buildInputElement(name, param, choices),
  };
}

function buildInputElement(name: string, param: Param, choices: readonly Choice[]): Json {
  const options = listSelectOptions(param, choices, MODAL_LIMITS.optionValue).slice(0, MODAL_LIMITS.options);
  if (options.length > 0) {
    const initial = options.find(({ isDefault }) => isDefault === true);
    return {
      type: 'static_select',
      action_id: name,
      placeholder: plainTextObject('Choose…'),
      options: options.map(buildOption),
      ...(initial !== undefined && { initial_option: buildOption(initial) }),
    };
  }
  return {
    type: 'plain_text_input',
    action_id: name,
    multiline: param.type.kind === 'text',
    max_length: MAX_TEXT_INPUT_LENGTH,
  };
}

function buildOption({ label, value }: Choice): Json {
  return { text: buildLabel(label, MODAL_LIMITS.optionText, value.slice(0, MODAL_LIMITS.optionText)), value };
}

export type FormSubmission =
  | ({ readonly kind: 'form'; readonly origin: FormOrigin } & TextFormSubmission)
  | { readonly kind: 'fields'; readonly origin: FormOrigin; readonly command: string; readonly fields: Given }
  | { readonly kind: 'press'; readonly origin: FormOrigin; readonly token: string; readonly text: string | null };

const OPTIONAL_TEXT = z.string().min(1).nullable().catch(null);
/** Schema of the private metadata that is set when a modal opens and returned on submission. */
const METADATA_SCHEMA = z.object({
  channel: z.string().min(1),
  thread: OPTIONAL_TEXT,
  token: OPTIONAL_TEXT,
  command: OPTIONAL_TEXT,
  state: OPTIONAL_TEXT,
});

/** Parses a submitted modal. Returns null if it is not a Lockstep modal or its command no longer exists. */
export function parseFormSubmission(view: Json, commands: readonly CommandShape[]): FormSubmission | null {
  const metadata = METADATA_SCHEMA.safeParse(parseJson(getString(view, 'private_metadata'))).data;
  if (metadata === undefined) return null;
  const { channel, thread, token } = metadata;
  const origin = { channel, thread };
  const values = getRecord(getRecord(view, 'state'), 'values');
  if (view['callback_id'] === TEXT_FORM_CALLBACK_ID) {
    const texts = Object.keys(values).map((name) => [name, readFieldValue(values, name) ?? ''] as const);
    return { kind: 'form', origin, state: metadata.state ?? '', values: Object.fromEntries(texts) };
  }
  if (view['callback_id'] === PROMPT_CALLBACK_ID) {
    return token === null
      ? null
      : { kind: 'press', origin, token, text: readFieldValue(values, TEXT_FIELD_ID)?.trim() ?? null };
  }
  const command = commands.find(({ name }) => name === metadata.command);
  if (view['callback_id'] !== FORM_CALLBACK_ID || command === undefined) return null;
  const fields = (command.form ?? []).map((name) => [name, readFieldValue(values, name) ?? ''] as const);
  return { kind: 'fields', origin, command: command.name, fields: toCommandArgs(command, fields) };
}

function readFieldValue(values: Json, name: string): string | null {
  const state = getRecord(getRecord(values, name), name);
  return getString(state, 'value') ?? getString(getRecord(state, 'selected_option'), 'value');
}
