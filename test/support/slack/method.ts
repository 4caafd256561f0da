/** Types for the Web API methods of the fake Slack server. A method consists of its required scopes and a handler. */
import type { Json } from '../chat/chat-http.ts';
import type { World } from './world.ts';

export interface MethodContext {
  readonly world: World;
  readonly method: string;
  readonly args: Json;
  /** The server's origin, `http://127.0.0.1:port`, for building URLs in responses. */
  readonly origin: string;
  /** Counts the call against the rate limit. Returns an error response if the limit is enforced and exceeded. */
  rate(kind: 'post' | 'update', channel: string): Json | undefined;
  /** Creates a new Socket Mode URL for apps.connections.open. */
  newSocketUrl(): string;
}

export interface Method {
  /** The token needs any one of these scopes. An empty list means that no scope is required. */
  readonly scopes: readonly string[];
  /** The method requires the app-level token instead of the bot token. */
  readonly appToken?: true;
  run(context: MethodContext): Json;
}

/**
 * Builds `{ok: false, error}`, with any details in `response_metadata.messages`
 * (docs.slack.dev/apis/web-api/#responses).
 */
export function errorResponse(error: string, details: readonly string[] = []): Json {
  if (details.length === 0) return { ok: false, error };
  return {
    ok: false,
    error,
    errors: details,
    response_metadata: { messages: details.map((detail) => `[ERROR] ${detail}`) },
  };
}
