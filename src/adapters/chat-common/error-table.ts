/**
 * Types and helpers for the tables that map a chat platform's error codes to a delivery outcome, an explanation and an
 * optional fallback. Each platform defines its own rows from its vendor's documentation. An unlisted code is treated as
 * transient and retried.
 */
import type { DeliveryResult } from '../../ports/chat.ts';

export type DeliveryFailure = Exclude<DeliveryResult, { readonly kind: 'delivered' }>;

export interface ErrorRule<TFallback extends string, TContext> {
  /**
   * `retry`: the error is transient. `blocked`: an administrator can fix the error, and the reason text explains how.
   * `gone`: the target no longer exists.
   */
  readonly kind: DeliveryFailure['kind'];
  readonly formatReason: (context: TContext) => string;
  /** Alternative way to deliver a rejected message to the same recipients. */
  readonly fallback?: TFallback;
}

export type ErrorRow<Code extends string | number, TFallback extends string, TContext> = ErrorRule<
  TFallback,
  TContext
> & {
  readonly codes: readonly Code[];
};

export function buildErrorTable<Code extends string | number, TFallback extends string, TContext>(
  rows: readonly ErrorRow<Code, TFallback, TContext>[],
): ReadonlyMap<Code, ErrorRule<TFallback, TContext>> {
  return new Map(rows.flatMap(({ codes, ...rule }) => codes.map((code) => [code, rule] as const)));
}

const DEFAULT_RETRY_DELAY_MS = 2_000;

export function transientFailure(reason: string, afterMs: number = DEFAULT_RETRY_DELAY_MS): DeliveryFailure {
  return { kind: 'retry', afterMs, reason };
}

export function rateLimitFailure(reason: string, afterMs: number): DeliveryFailure {
  return { kind: 'retry', afterMs, reason, isRateLimit: true };
}
