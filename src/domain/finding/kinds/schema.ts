/** The kinds of findings about database schemas that do not fit the installed version. */
import type { KindTable } from '../kind-definition.ts';
import { FAULT, VERSION_FAULT } from '../problem-traits.ts';
import type { NoParams } from '../shared-params.ts';

export interface SchemaParams {
  /** `schema` is the database's schema version. Null unless all affected members are known to have an older one. */
  'schema-newer': { readonly schema: number | null };
  /** `schema` is the local database's schema version, if the daemon's error has it. */
  'local-schema-newer': { readonly schema?: number };
  'schema-inconsistent': NoParams;
  /**
   * `names` are those of the rows, and untrusted member output. `databaseSchema` is null unless it was read live, so
   * that a migration can be neither shown nor ruled out.
   */
  'row-ahead': { readonly names: readonly string[]; readonly schema: number; readonly databaseSchema: number | null };
}

export const SCHEMA_KINDS: KindTable<SchemaParams> = {
  'schema-newer': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'schema-newer' },
    refusal: 'schema-newer',
    unhealthy: true,
    problem: VERSION_FAULT,
  },
  'local-schema-newer': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'local-schema-newer' },
    refusal: 'local-schema-newer',
    unhealthy: true,
    problem: VERSION_FAULT,
  },
  'schema-inconsistent': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'schema-inconsistent' },
    refusal: 'schema-inconsistent',
    blocksVersionChange: true,
    unhealthy: true,
    problem: FAULT,
  },
  'row-ahead': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'others', refusal: 'schema-newer' },
    refusal: 'schema-newer',
    rolling: true,
    problem: VERSION_FAULT,
  },
};
