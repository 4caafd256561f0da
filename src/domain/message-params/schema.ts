import type { NoParams } from './nothing.ts';

export interface SchemaFindingParams {
  /** `schema` is the database's schema version. Null unless all affected members are known to have an older one. */
  'schema-newer': { readonly schema: number | null };
  'schema-inconsistent': NoParams;
  'local-schema-newer': NoParams;
}
