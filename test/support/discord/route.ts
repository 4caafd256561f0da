/**
 * Route types for the fake Discord server, and Discord's error responses. Codes:
 * …/topics/opcodes-and-status-codes#json.
 */
import type { Json, MultipartPart, Reply } from '../chat/chat-http.ts';
import { buildFormErrors } from './check-message.ts';
import type { DiscordValidationIssue } from './check-message.ts';
import type { World } from './world.ts';

export interface RouteContext {
  readonly world: World;
  /** The method and path pattern, such as `POST /channels/:id/messages`. */
  readonly route: string;
  /** The values of the path parameters, in order. */
  readonly ids: readonly string[];
  readonly query: URLSearchParams;
  /** The JSON body, or the `payload_json` part of a multipart body. */
  readonly body: Json;
  /** The body if it is a JSON array, as in bulk command registration. */
  readonly list: readonly unknown[];
  readonly parts: readonly MultipartPart[];
}

export interface Route {
  readonly method: string;
  /** The path below `/api/v10`, in which `:name` matches one segment. */
  readonly path: string;
  /** The route requires no bot token: it is public, or authorized by the token in its path. */
  readonly open?: true;
  run(context: RouteContext): Reply;
}

export const ok = (body: unknown): Reply => ({ status: 200, body });
export const NO_CONTENT: Reply = { status: 204 };

export function discordErrorReply(status: number, code: number, message: string): Reply {
  return { status, body: { message, code } };
}

export const UNKNOWN_CHANNEL = discordErrorReply(404, 10_003, 'Unknown Channel');
export const UNKNOWN_MESSAGE = discordErrorReply(404, 10_008, 'Unknown Message');
export const UNKNOWN_MEMBER = discordErrorReply(404, 10_007, 'Unknown Member');
export const UNKNOWN_GUILD = discordErrorReply(404, 10_004, 'Unknown Guild');
export const UNKNOWN_INTERACTION = discordErrorReply(404, 10_062, 'Unknown interaction');
export const UNKNOWN_WEBHOOK = discordErrorReply(404, 10_015, 'Unknown Webhook');
export const ALREADY_ANSWERED = discordErrorReply(400, 40_060, 'Interaction has already been acknowledged.');
export const EMPTY_MESSAGE = discordErrorReply(400, 50_006, 'Cannot send an empty message');
export const FOREIGN_MESSAGE = discordErrorReply(403, 50_005, 'Cannot edit a message authored by another user');
export const MISSING_ACCESS = discordErrorReply(403, 50_001, 'Missing Access');
export const MISSING_PERMISSIONS = discordErrorReply(403, 50_013, 'Missing Permissions');
export const ARCHIVED = discordErrorReply(400, 50_083, 'Thread is archived');
export const LOCKED = discordErrorReply(403, 160_005, 'Thread is locked');
export const HAS_THREAD = discordErrorReply(400, 160_004, 'A thread has already been created for this message');
export const BAD_WEBHOOK_TOKEN = discordErrorReply(401, 50_027, 'Invalid Webhook Token');

/** Records every issue as a violation. Returns an error reply if Discord would reject the request. */
export function recordIssues(
  world: World,
  route: string,
  issues: readonly DiscordValidationIssue[],
): Reply | undefined {
  for (const { kind, at, detail } of issues) world.violate(kind, route, `${at}: ${detail}`);
  const fatal = issues.filter((issue) => issue.fatal);
  return fatal.length === 0 ? undefined : { status: 400, body: buildFormErrors(fatal) };
}
