/** What the sentence of a reason is made of. */
import type { RefusalSays } from '../../domain/message-params/refusals/index.ts';

/** One function for each. */
export type RefusalWords<K extends RefusalSays['of']> = { readonly [P in K]: (says: RefusalSays<P>) => string };
