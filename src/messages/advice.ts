/** What is wrong, and what to do: a sentence each. */
export interface Advice {
  readonly text: string;
  readonly next: string;
}
