/** What findings about database schemas say. */
import type { Nothing } from './nothing.ts';

export interface SchemaSays {
  /** What the database has; null when that is not known for all of them. */
  'schema-newer': { readonly schema: number | null };
  'schema-inconsistent': Nothing;
  'local-schema-newer': Nothing;
}
