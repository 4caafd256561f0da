/**
 * Modals ⇄ commands: the form of a command typed with nothing behind it, and the words that a button asks for. Owns the ids of
 * forms and what they carry along. Pure; the choices of a list come in as values.
 */
import { z } from 'zod';
import type { Fields as Given } from '../../app/parser/parse-fields.ts';
import type { Param } from '../../app/parser/command-definition.ts';
import type { Choice, CommandShape } from '../../app/inbound/chat-api.ts';
import type { Ask } from '../../chat/message.ts';
import { givenIn, hasForm, LONGEST_TEXT, offered } from '../chat-common/forms.ts';
import { plain, wordsOr } from './buttons.ts';
import { plainText } from './escape.ts';
import { recordOf, stringOf, type Json } from './json.ts';
import { MODAL } from './limits.ts';
import { parseJson } from '../../domain/common/json.ts';

export const FORM = 'lockstep-form';
export const ASK = 'lockstep-ask';
const WORDS = 'words';

/** Where the answer goes; travels in the modal. */
export interface Origin {
  readonly channel: string;
  readonly thread: string | null;
}

/** A command asks by its form when nothing at all was typed behind it. */
export function findForm(commands: readonly CommandShape[], line: string): CommandShape | undefined {
  return commands.find((command) => command.name === line.trim().toLowerCase() && hasForm(command));
}

/** `choices` by the parameter's name; a parameter without any is typed. */
export function commandForm(
  command: CommandShape,
  choices: Readonly<Record<string, readonly Choice[]>>,
  origin: Origin,
): Json {
  const blocks = (command.form ?? []).flatMap((name) => {
    const param = command.params[name];
    return param === undefined ? [] : [inputOf(name, param, choices[name] ?? [])];
  });
  return modalOf(FORM, { ...origin, command: command.name }, `/lxd ${command.name}`, blocks);
}

export function askForm(token: string, ask: Ask, origin: Origin): Json {
  const element = { type: 'plain_text_input', action_id: WORDS, multiline: true, max_length: LONGEST_TEXT };
  const label = plain(wordsOr(plainText(ask.label, MODAL.label), 'Words'));
  const block = { type: 'input', block_id: WORDS, optional: !ask.required, label, element };
  return modalOf(ASK, { ...origin, token }, ask.title, [block]);
}

function modalOf(callback: string, carried: Json, title: string, blocks: readonly Json[]): Json {
  return {
    type: 'modal',
    callback_id: callback,
    private_metadata: JSON.stringify(carried),
    title: plain(wordsOr(plainText(title, MODAL.title), 'Lockstep')),
    submit: plain('Send'),
    close: plain('Not now'),
    blocks: blocks.slice(0, MODAL.blocks),
  };
}

function inputOf(name: string, param: Param, choices: readonly Choice[]): Json {
  return {
    type: 'input',
    block_id: name,
    optional: !param.required,
    label: plain(plainText(`${name.slice(0, 1).toUpperCase()}${name.slice(1)}`, MODAL.label)),
    hint: plain(wordsOr(plainText(param.help, MODAL.hint), name)),
    element: elementOf(name, param, choices),
  };
}

function elementOf(name: string, param: Param, choices: readonly Choice[]): Json {
  const options = offered(param, choices, MODAL.optionValue).slice(0, MODAL.options).map(optionOf);
  if (options.length > 0) {
    return { type: 'static_select', action_id: name, placeholder: plain('Choose…'), options };
  }
  return {
    type: 'plain_text_input',
    action_id: name,
    multiline: param.type.kind === 'text',
    max_length: LONGEST_TEXT,
  };
}

function optionOf({ label, value }: Choice): Json {
  return { text: plain(wordsOr(plainText(label, MODAL.optionText), value.slice(0, MODAL.optionText))), value };
}

export type Submitted =
  | { readonly kind: 'fields'; readonly origin: Origin; readonly command: string; readonly fields: Given }
  | { readonly kind: 'press'; readonly origin: Origin; readonly token: string; readonly words: string | null };

const TEXT = z.string().min(1).nullable().catch(null);
/** What a form was opened with, and brings back. */
const CARRIED = z.object({ channel: z.string().min(1), thread: TEXT, token: TEXT, command: TEXT });

/** Null for a form that is none of ours, or of a command that is no more. */
export function readSubmitted(view: Json, commands: readonly CommandShape[]): Submitted | null {
  const carried = CARRIED.safeParse(parseJson(stringOf(view, 'private_metadata'))).data;
  if (carried === undefined) return null;
  const { channel, thread, token } = carried;
  const origin = { channel, thread };
  const values = recordOf(recordOf(view, 'state'), 'values');
  if (view['callback_id'] === ASK) {
    return token === null ? null : { kind: 'press', origin, token, words: valueOf(values, WORDS)?.trim() ?? null };
  }
  const command = commands.find(({ name }) => name === carried.command);
  if (view['callback_id'] !== FORM || command === undefined) return null;
  const fields = (command.form ?? []).map((name) => [name, valueOf(values, name) ?? ''] as const);
  return { kind: 'fields', origin, command: command.name, fields: givenIn(command, fields) };
}

function valueOf(values: Json, name: string): string | null {
  const state = recordOf(recordOf(values, name), name);
  return stringOf(state, 'value') ?? stringOf(recordOf(state, 'selected_option'), 'value');
}
