/** Splits the command line of a fake tool. */

export interface ToolArgs {
  readonly positional: readonly string[];
  /** Every other option as it was written, so `-sS` is one flag. */
  readonly flags: ReadonlySet<string>;
  readonly values: ReadonlyMap<string, string>;
}

/** Each of the `valueOptions` takes its value after `=` or from the next argument. */
export function parseToolArgs(argv: readonly string[], valueOptions: readonly string[] = []): ToolArgs {
  const positional: string[] = [];
  const flags = new Set<string>();
  const values = new Map<string, string>();
  const rest = [...argv];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [name = '', value] = arg.split(/=(.*)/s);
    if (valueOptions.includes(name)) values.set(name, value ?? rest.shift() ?? '');
    else if (arg.startsWith('-')) flags.add(arg);
    else positional.push(arg);
  }
  return { positional, flags, values };
}

/** Returns whether a one-letter flag is given, alone or in a group such as `-sS`. */
export function hasShortFlag({ flags }: ToolArgs, letter: string): boolean {
  return [...flags].some((flag) => !flag.startsWith('--') && flag.includes(letter));
}
