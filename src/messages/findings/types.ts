/** Types shared by the finding message catalogs. */
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export interface FindingText {
  /** One short line, used as a card's first line and as the notification text. */
  readonly title: string;
  /**
   * What happened and what each member will do on its next restart, in a few sentences. Cards show the first sentence
   * on its own.
   */
  readonly cause: string;
}

/** A message catalog with one formatter per finding kind. */
export type FindingMessages<K extends FindingData['kind']> = {
  readonly [P in K]: (finding: FindingData<P>, pkg: Packaging) => FindingText;
};
