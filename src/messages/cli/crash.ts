/** The last sentence, about what nobody caught. Loads nothing. */
export function crashLines(what: string): readonly string[] {
  return [
    `lockstep: something in Lockstep itself went wrong: ${what}`,
    'Next: run "lockstep doctor"; if it stays, report this text.',
  ];
}
