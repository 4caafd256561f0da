/**
 * Formats a stored code that this version does not know, which can happen after Lockstep is downgraded. Showing the raw
 * code keeps the rest of the message readable.
 */
export function formatUnknownCode(payload: object): string {
  const code: unknown = 'code' in payload ? payload.code : 'kind' in payload ? payload.kind : null;
  return typeof code === 'string' ? `(${code})` : '(?)';
}
