/**
 * Buttons that run a command, with the permissions of the user who clicks. The token contains the command text and this
 * installation's signature, so old cards keep working. Only a command that is too long for a token is stored.
 */
import type { Action, InputPrompt } from '../../chat/message.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import { deriveToken } from './action-token.ts';
import { ACCEPTANCE_TEXT } from '../../messages/acceptance.ts';

/**
 * Maximum length of a button token. Discord allows 100 characters in a button ID, and the Discord adapter uses the
 * other 26.
 */
const MAX_TOKEN_LENGTH = 74;
const SIGNATURE_LENGTH = 12;
const STORED_PREFIX = 'stored:';

interface TokenDeps {
  readonly store: Store;
  readonly tokenKey: string;
}

export interface CommandButton {
  readonly label: string;
  readonly line: string;
  readonly style?: Action['style'];
  /** Asks for the value of `--reason`. */
  readonly ask?: InputPrompt;
}

const BUTTON_LABELS: Readonly<Record<string, string>> = {
  recover: 'Plan recovery',
  explain: 'Explain',
  doctor: 'Run doctor',
  status: 'Refresh',
  members: 'Members',
  timeline: 'Timeline',
  logs: 'Show log',
  runs: 'Show run',
};

export function getCommandLabel(line: string): string {
  return BUTTON_LABELS[line.split(' ')[0] ?? ''] ?? line;
}

/** Builds the actions for the buttons, omitting any whose command does not fit in a token. */
export function buildCommandActions(key: string, buttons: readonly CommandButton[]): readonly Action[] {
  return buttons.map((button) => buildAction(key, button)).filter(({ token }) => token.length <= MAX_TOKEN_LENGTH);
}

/** Builds an action for every button, also if its command repeats a user's text and is too long for a token. */
export async function storeCommandActions(
  { store, tokenKey }: TokenDeps,
  buttons: readonly CommandButton[],
): Promise<readonly Action[]> {
  const actions = buttons.map(async (button) => {
    const action = buildAction(tokenKey, button);
    if (action.token.length <= MAX_TOKEN_LENGTH) return action;
    const signature = signCommand(tokenKey, button.line);
    await store.setMeta(META_KEYS.buttonCommand(signature), button.line);
    return { ...action, token: `${STORED_PREFIX}${signature}` };
  });
  return Promise.all(actions);
}

function buildAction(key: string, { label, line, style = 'plain', ask }: CommandButton): Action {
  const token = `do:${signCommand(key, line)}:${line}`;
  return { label, style, token, confirm: null, command: line, ...(ask && { ask }) };
}

/** With several warnings, the button lists them. */
export function buildAcceptActions(
  key: string,
  cluster: string,
  [id, ...others]: readonly string[],
): readonly Action[] {
  if (id === undefined) return [];
  const button = others.length === 0 ? toAcceptButton(cluster, id) : { line: `watch accept ${cluster}` };
  return buildCommandActions(key, [{ ...button, label: 'Accept warning' }]);
}

export function toAcceptButton(cluster: string, id: string): Omit<CommandButton, 'label'> {
  return { line: `watch accept ${cluster} ${id}`, ask: { ...ACCEPTANCE_TEXT.prompt(), required: true } };
}

/** Returns the command of a token, or null if the token is of another type or its signature is invalid. */
export function loadTokenCommand({ store, tokenKey }: TokenDeps, token: string): string | null {
  if (token.startsWith(STORED_PREFIX)) return store.getMeta(META_KEYS.buttonCommand(token.slice(STORED_PREFIX.length)));
  const [, signature, line] = /^do:([\w-]+):(.+)$/s.exec(token) ?? [];
  return line !== undefined && signature === signCommand(tokenKey, line) ? line : null;
}

function signCommand(key: string, line: string): string {
  return deriveToken(key, ['line', line]).slice(0, SIGNATURE_LENGTH);
}
