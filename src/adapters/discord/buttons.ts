/**
 * Converts card actions to Discord buttons and parses button clicks. A button's `custom_id` is an opaque token that
 * identifies its action, with a prefix if a confirmation or text input is required first. Buttons therefore keep
 * working after Lockstep restarts.
 */
import { ButtonStyle, ComponentType, type APIActionRowComponent, type APIButtonComponent } from 'discord.js';
import type { Action } from '../../chat/message.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { COMPONENT_LIMITS } from './limits.ts';

/**
 * What a button click triggers: the action itself (`press`), a confirmation prompt (`confirm`), a text input form
 * (`ask`) or a prefilled form (`form`).
 */
export type ButtonStep =
  | { readonly kind: 'press'; readonly token: string }
  | { readonly kind: 'form'; readonly token: string }
  | { readonly kind: 'confirm'; readonly asks: InputMode; readonly token: string }
  | { readonly kind: 'ask'; readonly required: boolean; readonly token: string };

/** Whether a button asks for text input after the user confirms the click, and whether that text is mandatory. */
type InputMode = 'nothing' | 'optional' | 'required';

/** A click on a confirmation button. `user` is the only user who may confirm. */
export interface Confirmation {
  readonly user: string;
  readonly next: ButtonStep;
}

type ButtonRow = APIActionRowComponent<APIButtonComponent>;

const CONFIRMATION_ID = /^yes:(\d{1,20}):([\s\S]+)$/;
const PREFIXED_ID = /^(sure|sure\?|sure!|ask\?|ask!|open):([\s\S]+)$/;
type Style = ButtonStyle.Primary | ButtonStyle.Secondary | ButtonStyle.Danger;

const BUTTON_STYLES: Readonly<Record<Action['style'], Style>> = {
  primary: ButtonStyle.Primary,
  danger: ButtonStyle.Danger,
  plain: ButtonStyle.Secondary,
};
/** Leaves room in the `custom_id` for the confirmation prefix, which is `yes:` and a user ID. */
const MAX_ID_LENGTH = COMPONENT_LIMITS.customId - 'yes:12345678901234567890:'.length;
const MAX_BUTTONS = COMPONENT_LIMITS.rows * COMPONENT_LIMITS.buttonsPerRow;

export function renderButtons(actions: readonly Action[]): {
  readonly rows: readonly ButtonRow[];
  readonly omitted: readonly string[];
} {
  const usedIds = new Set<string>();
  const buttons: APIButtonComponent[] = [];
  const omitted: string[] = [];
  for (const action of actions) {
    const id = toCustomId(getFirstStep(action));
    if (action.token === '' || id.length > MAX_ID_LENGTH || usedIds.has(id) || buttons.length >= MAX_BUTTONS) {
      omitted.push(`the button “${truncate(toVisibleLine(action.label), 40)}”`);
      continue;
    }
    usedIds.add(id);
    buttons.push(buildButton(id, action.label, BUTTON_STYLES[action.style]));
  }
  const rows: ButtonRow[] = [];
  for (let at = 0; at < buttons.length; at += COMPONENT_LIMITS.buttonsPerRow) {
    rows.push({ type: ComponentType.ActionRow, components: buttons.slice(at, at + COMPONENT_LIMITS.buttonsPerRow) });
  }
  return { rows, omitted };
}

/** Builds the row with the single button of a confirmation prompt. */
export function buildConfirmRow(
  user: string,
  step: Extract<ButtonStep, { kind: 'confirm' }>,
  label: string,
): ButtonRow {
  const id = `yes:${user}:${toCustomId(getStepAfterConfirm(step))}`;
  return { type: ComponentType.ActionRow, components: [buildButton(id, label, ButtonStyle.Danger)] };
}

export function getFirstStep(action: Action): ButtonStep {
  if (action.opensForm === true) return { kind: 'form', token: action.token };
  const asks: InputMode = action.ask === undefined ? 'nothing' : action.ask.required ? 'required' : 'optional';
  if (action.confirm !== null) return { kind: 'confirm', asks, token: action.token };
  return getStepAfterConfirm({ kind: 'confirm', asks, token: action.token });
}

function getStepAfterConfirm({ asks, token }: Extract<ButtonStep, { kind: 'confirm' }>): ButtonStep {
  return asks === 'nothing' ? { kind: 'press', token } : { kind: 'ask', required: asks === 'required', token };
}

export function toCustomId(step: ButtonStep): string {
  switch (step.kind) {
    case 'press':
      return step.token;
    case 'form':
      return `open:${step.token}`;
    case 'confirm':
      return `${{ nothing: 'sure', optional: 'sure?', required: 'sure!' }[step.asks]}:${step.token}`;
    case 'ask':
      return `${step.required ? 'ask!' : 'ask?'}:${step.token}`;
    default:
      return assertNever(step);
  }
}

export function parseCustomId(id: string): ButtonStep {
  const [, prefix, token = ''] = PREFIXED_ID.exec(id) ?? [];
  if (prefix === 'open') return { kind: 'form', token };
  if (prefix === 'sure') return { kind: 'confirm', asks: 'nothing', token };
  if (prefix === 'sure?') return { kind: 'confirm', asks: 'optional', token };
  if (prefix === 'sure!') return { kind: 'confirm', asks: 'required', token };
  if (prefix === 'ask?' || prefix === 'ask!') return { kind: 'ask', required: prefix === 'ask!', token };
  return { kind: 'press', token: id };
}

/** Parses the `custom_id` of a confirmation button. Returns null for any other button. */
export function parseConfirmation(id: string): Confirmation | null {
  const [, user, rest] = CONFIRMATION_ID.exec(id) ?? [];
  return user === undefined || rest === undefined ? null : { user, next: parseCustomId(rest) };
}

function buildButton(customId: string, label: string, style: Style): APIButtonComponent {
  const text = truncate(toVisibleLine(label).trim(), COMPONENT_LIMITS.buttonLabel);
  return { type: ComponentType.Button, custom_id: customId, style, label: text === '' ? '…' : text };
}
