/** Builds the WHERE clause of a query whose conditions are optional. */

type FilterValue = string | number | null | readonly (string | number | null)[];

export interface Filter {
  readonly where: string;
  readonly values: readonly (string | number | null)[];
}

/** The items of a list that is bound as one value, so that the statement does not depend on their number. */
export const LIST = '(SELECT value FROM json_each(?))';

/** Each condition is static SQL with the value of its placeholders. It is left out if that value is undefined. */
export function buildFilter(conditions: readonly (readonly [sql: string, value: FilterValue | undefined])[]): Filter {
  const used = conditions.flatMap(([sql, value]) => {
    if (value === undefined) return [];
    return { sql, value: typeof value === 'object' && value !== null ? JSON.stringify(value) : value };
  });
  return {
    where: used.length === 0 ? '' : `WHERE ${used.map(({ sql }) => sql).join(' AND ')}`,
    values: used.flatMap(({ sql, value }) => Array.from(sql.matchAll(/\?/g), () => value)),
  };
}
