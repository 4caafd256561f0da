/** What the sentence of a reason is made of. */
import type { RefusalParams } from '../../domain/message-params/refusal-params.ts';

/** One function for each. */
export type RefusalMessages<K extends RefusalParams['of']> = {
  readonly [P in K]: (params: RefusalParams<P>) => string;
};
