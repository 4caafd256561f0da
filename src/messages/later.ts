/**
 * What a later Lockstep stored and this one has no words for: somebody went back to an earlier version. Its code is shown, so that the
 * rest can be read.
 */
export function laterWords(says: object): string {
  const code: unknown = 'code' in says ? says.code : 'kind' in says ? says.kind : null;
  return typeof code === 'string' ? `(${code})` : '(?)';
}
