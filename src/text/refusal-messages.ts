/** The type shared by the refusal message catalogs. */
import type { RefusalParams } from '../domain/plan/refusal-params.ts';
import type { Packaging } from '../domain/observation/packaging.ts';

/** A message catalog with one formatter per refusal reason. */
export type RefusalMessages<K extends RefusalParams['of']> = {
  readonly [P in K]: (params: RefusalParams<P>, pkg: Packaging) => string;
};
