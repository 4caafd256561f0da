/** The last sentence, about what nobody caught. Loads nothing. */
export function formatCrashLines(error: string): readonly string[] {
  return [
    `lockstep: something in Lockstep itself went wrong: ${error}`,
    'Next: run "lockstep doctor"; if it stays, report this text.',
  ];
}
