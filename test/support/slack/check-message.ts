/**
 * Validates a complete outgoing message or view, and returns each issue with the error that Slack would respond with.
 * Some issues, such as missing `text` or markup that looks injected, break only our own rules and have no error.
 */
import { asJson, asList, isJson } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { findBlockProblems } from './check-blocks.ts';
import { LIMITS } from './limits.ts';
import { findMrkdwnProblems } from './mrkdwn.ts';
import type { MrkdwnPolicy } from './mrkdwn.ts';

export interface SlackValidationIssue {
  readonly kind: 'text' | 'blocks' | 'mrkdwn' | 'view';
  readonly detail: string;
  /** Slack's error code, or null if Slack would accept the payload. */
  readonly error: string | null;
}

/** Collects every mrkdwn string in a structure, at any depth. */
function listMrkdwn(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listMrkdwn);
  if (!isJson(value)) return [];
  if (value['type'] === 'mrkdwn' && typeof value['text'] === 'string') return [value['text']];
  return Object.values(value).flatMap(listMrkdwn);
}

/** Collects the mentions in rich text, where they are elements instead of markup. */
function listRichMentions(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listRichMentions);
  if (!isJson(value)) return [];
  const inner = Object.values(value).flatMap(listRichMentions);
  if (value['type'] === 'broadcast') return [`<!${String(value['range'])}>`, ...inner];
  if (value['type'] === 'usergroup') return [`<!subteam^${String(value['usergroup_id'])}>`, ...inner];
  if (value['type'] === 'user') return [`<@${String(value['user_id'])}>`, ...inner];
  return inner;
}

function checkMarkup(
  texts: readonly string[],
  structure: unknown,
  policy: MrkdwnPolicy,
): readonly SlackValidationIssue[] {
  const details = [
    ...texts.flatMap((text) => findMrkdwnProblems(text, policy)),
    ...listRichMentions(structure).filter((mention) => !policy.allowsMention(mention)),
  ];
  return details.map((detail) => ({ kind: 'mrkdwn', detail, error: null }));
}

function checkBlocks(blocks: unknown): readonly SlackValidationIssue[] {
  const issues: SlackValidationIssue[] = findBlockProblems(blocks, 'message').map((detail) => ({
    kind: 'blocks',
    detail,
    error: 'invalid_blocks',
  }));
  const size = JSON.stringify(blocks).length;
  if (size > LIMITS.blocksTotal) {
    issues.push({ kind: 'blocks', detail: `${size} characters in all`, error: 'msg_blocks_too_long' });
  }
  return issues;
}

/** `args` are the parsed arguments: `blocks` is an array, or still a string if it was not valid JSON. */
export function checkMessage(args: Json, policy: MrkdwnPolicy): readonly SlackValidationIssue[] {
  const issues: SlackValidationIssue[] = [];
  const { text, blocks } = args as { readonly text?: unknown; readonly blocks?: unknown };
  const empty = typeof text !== 'string' || text === '';
  if (empty && asList(blocks).length === 0) issues.push({ kind: 'text', detail: 'no text', error: 'no_text' });
  else if (empty) issues.push({ kind: 'text', detail: 'blocks without text: nothing to notify with', error: null });
  if (typeof text === 'string' && text.length > LIMITS.text) {
    issues.push({ kind: 'text', detail: `${text.length} characters, at most ${LIMITS.text}`, error: 'msg_too_long' });
  }
  if (args['link_names'] !== undefined || args['parse'] === 'full') {
    issues.push({
      kind: 'mrkdwn',
      detail: 'link_names or parse: full would make mentions of plain words',
      error: null,
    });
  }
  if (blocks !== undefined) issues.push(...checkBlocks(blocks));
  const texts = [...(typeof text === 'string' ? [text] : []), ...listMrkdwn(blocks)];
  return [...issues, ...checkMarkup(texts, blocks, policy)];
}

function listViewProblems(view: Json): readonly string[] {
  const problems: string[] = [];
  const checkPlain = (key: string, max: number, required: boolean): void => {
    const value = view[key];
    if (value === undefined && !required) return;
    const { type, text } = asJson(value);
    if (type !== 'plain_text' || typeof text !== 'string' || text === '') problems.push(`${key}: no plain text`);
    else if (text.length > max) problems.push(`${key}: ${text.length} characters, at most ${max}`);
  };
  const checkString = (key: string, max: number): void => {
    const value = view[key];
    if (value !== undefined && (typeof value !== 'string' || value.length > max)) problems.push(`${key}: over ${max}`);
  };
  if (view['type'] === 'modal') {
    checkPlain('title', LIMITS.viewTitle, true);
    const hasInput = asList(view['blocks']).some((block) => asJson(block)['type'] === 'input');
    checkPlain('submit', LIMITS.viewButton, hasInput);
    checkPlain('close', LIMITS.viewButton, false);
  } else if (view['type'] !== 'home') problems.push(`type: ${String(view['type'])}`);
  checkString('private_metadata', LIMITS.privateMetadata);
  checkString('callback_id', LIMITS.callbackId);
  checkString('external_id', LIMITS.externalId);
  return problems;
}

/**
 * Validates a view (docs.slack.dev/reference/views). Slack reports every problem with a view as `invalid_arguments`.
 */
export function checkView(view: Json, policy: MrkdwnPolicy): readonly SlackValidationIssue[] {
  const surface = view['type'] === 'home' ? 'home' : 'modal';
  const problems = [...listViewProblems(view), ...findBlockProblems(view['blocks'], surface)];
  return [
    ...problems.map((detail): SlackValidationIssue => ({ kind: 'view', detail, error: 'invalid_arguments' })),
    ...checkMarkup(listMrkdwn(view['blocks']), view['blocks'], policy),
  ];
}
