/**
 * Sends the payload. If it is rejected, retries with the smaller payload that `reduce` returns. Rejects with the last
 * error once `reduce` returns null.
 */
export async function sendWithFallback<TPayload, TResult>(
  payload: TPayload,
  send: (payload: TPayload) => Promise<TResult>,
  reduce: (payload: TPayload, error: unknown) => TPayload | null,
): Promise<TResult> {
  try {
    return await send(payload);
  } catch (error) {
    const reduced = reduce(payload, error);
    if (reduced === null) throw error;
    return sendWithFallback(reduced, send, reduce);
  }
}
