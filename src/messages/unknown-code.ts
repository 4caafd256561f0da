/**
 * What a later Lockstep stored and this one has no words for: somebody went back to an earlier version. Its code is shown, so that the
 * rest can be read.
 */
export function formatUnknownCode(payload: object): string {
  const code: unknown = 'code' in payload ? payload.code : 'kind' in payload ? payload.kind : null;
  return typeof code === 'string' ? `(${code})` : '(?)';
}
