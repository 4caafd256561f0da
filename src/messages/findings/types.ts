/** What the words of a finding are made of, and what they are. */
import type { FindingData } from '../../domain/message-params/finding-params.ts';

export interface FindingText {
  /** One line, no remote text except names that were checked. */
  readonly title: string;
  /** What happened and what each member does on its next restart. Two to six sentences, for a tired reader. */
  readonly cause: string;
  /** What a person does next, without the command that follows and without a full stop. */
  readonly act: string;
}

/** One function for each kind. */
export type FindingMessages<K extends FindingData['kind']> = {
  readonly [P in K]: (finding: FindingData<P>) => FindingText;
};
