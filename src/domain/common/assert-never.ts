/** Exhaustiveness check for a switch over a union: an unhandled variant becomes a type error at the call site. */
export function assertNever(value: never): never {
  throw new Error(`unhandled variant: ${JSON.stringify(value)}`);
}
