/** The options that select a part of a benchmark. */
export type Selection = Partial<Record<'only' | 'via', string>>;

/** Parses a comma-separated list. Without one, all names are selected. */
export function selectNames(list: string | undefined, all: readonly string[]): readonly string[] {
  const names = list?.split(',') ?? all;
  if (names.some((name) => !all.includes(name))) throw new Error(`${list}: choose from ${all.join(', ')}`);
  return names;
}
