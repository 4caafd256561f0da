/** `compile-cache.ts` passes this to the scripts that it loads. It is undeclared everywhere else. */
declare const saveCache: (() => void) | undefined;

/**
 * Keeps the functions that have been compiled so far for the command's later runs. Only the first call counts until
 * Lockstep or Node.js is updated, so call it after the command has done its usual work.
 */
export function keepCompiledCode(): void {
  if (typeof saveCache === 'function') saveCache();
}
