/**
 * Formats the message for an uncaught error. This module has no imports, so it works even if other modules fail to
 * load.
 */
export function formatCrashLines(error: string): readonly string[] {
  return [
    `lockstep: internal error: ${error}`,
    'Next: run "lockstep doctor". If the error persists, report it with this output.',
  ];
}
