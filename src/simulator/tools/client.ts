/**
 * How the fake `lxd` and `lxc` reach the daemon. They use the same API as the fake curl, with their own error messages.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { hasKeys, parseJsonAs } from '../json.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolResult, ToolCall, ToolReply, ToolContext } from './tool.ts';
import { sendApiRequest } from './api.ts';
import type { ApiResult } from './api.ts';

const DIAL_ERRORS = {
  'no-socket': 'no such file or directory',
  refused: 'connection refused',
  permission: 'permission denied',
};

export function formatDialError({ member }: ToolContext, cause: string): string {
  return `dial unix ${getPackaging(member).dataDir}/unix.socket: connect: ${cause}`;
}

/**
 * Calls the API and returns the response body as tool output, or the error message that `lxc` and `lxd` would print.
 */
export function callApi(context: ToolContext, call: ToolCall, method: string, path: string, body = ''): ToolReply {
  const pending = sendApiRequest(context, { method, path, body, root: call.root });
  return () => {
    const result = pending();
    return result === null ? null : toToolResult(context, result, method, path);
  };
}

function toToolResult(context: ToolContext, result: ApiResult, method: string, path: string): ToolResult {
  if (result.kind === 'response') return unwrapResponse(result);
  const cause = result.kind === 'eof' ? 'EOF' : formatDialError(context, DIAL_ERRORS[result.kind]);
  return toolError(`Error: ${method === 'POST' ? 'Post' : 'Get'} "http://unix.socket${path}": ${cause}`);
}

function unwrapResponse({ status, body }: Extract<ApiResult, { kind: 'response' }>): ToolResult {
  const parsed = parseJsonAs(body, isApiResponse);
  return status >= 400 ? toolError(`Error: ${parsed?.error ?? ''}`) : toolOutput(JSON.stringify(parsed?.metadata));
}

function isApiResponse(value: unknown): value is { readonly error: string; readonly metadata: unknown } {
  return hasKeys(value, ['error', 'metadata']) && typeof value['error'] === 'string';
}
