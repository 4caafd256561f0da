/**
 * Converts card actions to Slack buttons and parses button clicks. `action_id` holds an opaque token that identifies
 * the action. `value` holds the prompt to show if the button asks for text. Confirmations use Slack's built-in dialog.
 */
import * as z from 'zod';
import type { Action, InputPrompt } from '../../chat/message.ts';
import { toPlainText } from './escape.ts';
import { BUTTON_LIMITS } from './limits.ts';
import type { Json } from './json.ts';
import { parseJson } from '../../domain/common/json.ts';

const ACTION_ID = /^(press|ask|form):\d{1,3}:(.+)$/s;

export interface RenderedButtons {
  readonly blocks: readonly Json[];
  readonly omitted: readonly string[];
}

/** Renders at most one block of buttons, and reports how many buttons were omitted. */
export function renderButtons(actions: readonly Action[]): RenderedButtons {
  const usable = actions.filter(
    (action) => action.token !== '' && toActionId(action, 0).length <= BUTTON_LIMITS.actionId - 2,
  );
  const kept = usable.slice(0, BUTTON_LIMITS.perBlock);
  const omittedCount = actions.length - kept.length;
  const omitted = omittedCount > 0 ? [`${omittedCount} ${omittedCount === 1 ? 'button' : 'buttons'}`] : [];
  if (kept.length === 0) return { blocks: [], omitted };
  return { blocks: [{ type: 'actions', elements: kept.map(buildButton) }], omitted };
}

function toActionId(action: Action, index: number): string {
  if (action.opensForm === true) return `form:${index}:${action.token}`;
  return `${action.ask === undefined ? 'press' : 'ask'}:${index}:${action.token}`;
}

function buildButton(action: Action, index: number): Json {
  return {
    type: 'button',
    text: buildLabel(action.label, BUTTON_LIMITS.text, 'Continue'),
    action_id: toActionId(action, index),
    ...(action.style === 'plain' ? {} : { style: action.style }),
    ...(action.ask === undefined ? {} : { value: JSON.stringify(truncatePrompt(action.ask)) }),
    ...(action.confirm === null ? {} : { confirm: buildConfirmDialog(action, action.confirm) }),
  };
}

/** https://docs.slack.dev/reference/block-kit/composition-objects/confirmation-dialog-object */
function buildConfirmDialog(action: Action, confirm: NonNullable<Action['confirm']>): Json {
  return {
    title: buildLabel(confirm.title, BUTTON_LIMITS.confirmTitle, 'Please confirm'),
    text: buildLabel(confirm.text, BUTTON_LIMITS.confirmText, 'Please confirm'),
    confirm: buildLabel(action.label, BUTTON_LIMITS.confirmButton, 'Continue'),
    deny: plainTextObject('Not now'),
    style: action.style === 'danger' ? 'danger' : 'primary',
  };
}

function truncatePrompt(ask: InputPrompt): InputPrompt {
  return { title: toPlainText(ask.title, 200), label: toPlainText(ask.label, 200), required: ask.required };
}

export type ClickedButton =
  | { readonly kind: 'press' | 'form'; readonly token: string }
  | { readonly kind: 'ask'; readonly token: string; readonly ask: InputPrompt };

export function parseButton(actionId: string, value: string | undefined): ClickedButton | null {
  const match = ACTION_ID.exec(actionId);
  const token = match?.[2];
  if (token === undefined) return null;
  if (match?.[1] === 'form') return { kind: 'form', token };
  return match?.[1] === 'ask' ? { kind: 'ask', token, ask: parsePrompt(value) } : { kind: 'press', token };
}

const PROMPT_SCHEMA = z.object({
  title: z.string().min(1).catch('Lockstep'),
  label: z.string().min(1).catch('Comment'),
  required: z.boolean().catch(false),
});

function parsePrompt(value = ''): InputPrompt {
  return PROMPT_SCHEMA.safeParse(parseJson(value)).data ?? PROMPT_SCHEMA.parse({});
}

export function plainTextObject(text: string): Json {
  return { type: 'plain_text', text, emoji: false };
}

/** Builds a `plain_text` object within `maxLength`. Blank text, which Slack rejects, becomes `fallback`. */
export function buildLabel(text: string, maxLength: number, fallback: string): Json {
  const label = toPlainText(text, maxLength);
  return plainTextObject(label.trim() === '' ? fallback : label);
}
