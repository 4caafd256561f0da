/** What is wrong, and what to do: a sentence each. */
export interface Hint {
  readonly text: string;
  readonly next: string;
}
