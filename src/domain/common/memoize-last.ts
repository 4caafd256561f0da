/** Wraps a pure function, so that a call with the same arguments as the previous one returns the same result. */
export function memoizeLast<Args extends readonly unknown[], Result>(
  compute: (...args: Args) => Result,
): (...args: Args) => Result {
  let last: { readonly args: Args; readonly result: Result } | undefined;
  return (...args) => {
    if (last?.args.length !== args.length || last.args.some((arg, index) => arg !== args[index]))
      last = { args, result: compute(...args) };
    return last.result;
  };
}
