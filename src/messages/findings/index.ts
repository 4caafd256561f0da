/** What is said of a finding. Whoever shows one asks here, so that a sentence is made where somebody reads it. */
import type { Finding } from '../../domain/finding/finding.ts';
import type { Told } from '../../domain/message-params/index.ts';
import { actWords } from '../acts.ts';
import { DAEMON_WORDS } from './daemon.ts';
import { HOST_WORDS } from './host.ts';
import { INCOMPLETE_WORDS } from './incomplete.ts';
import { LEFTOVER_WORDS } from './leftovers.ts';
import { MEMBERSHIP_WORDS } from './membership.ts';
import { OFFER_WORDS } from './offer.ts';
import { QUORUM_WORDS } from './quorum.ts';
import { REACH_WORDS } from './reach.ts';
import { SCHEMA_WORDS } from './schema.ts';
import { SNAP_WORDS } from './snap.ts';
import { STALE_WORDS } from './stale.ts';
import { VERSION_WORDS } from './versions.ts';
import type { FindingWords, WordsOf } from './types.ts';
import { bare, type Phrase, phraseText, phrase } from '../../domain/common/rich-text.ts';
import { commandWords } from '../../domain/finding/remediation.ts';

const WORDS: WordsOf<Told['kind']> = {
  ...VERSION_WORDS,
  ...STALE_WORDS,
  ...SCHEMA_WORDS,
  ...QUORUM_WORDS,
  ...DAEMON_WORDS,
  ...REACH_WORDS,
  ...MEMBERSHIP_WORDS,
  ...LEFTOVER_WORDS,
  ...SNAP_WORDS,
  ...HOST_WORDS,
  ...INCOMPLETE_WORDS,
  ...OFFER_WORDS,
};

function wordsOf<K extends Told['kind']>(told: Told<K>): FindingWords {
  return WORDS[told.kind](told);
}

/** One line, no remote text except names that were checked. */
export function plainTitleOf(finding: Finding): string {
  return wordsOf(finding).title;
}

/** The same where nothing else says that the cluster is in step. */
export function titleOf(finding: Finding): string {
  const title = plainTitleOf(finding);
  return finding.besides === 'in-step' ? `In step. ${title}` : title;
}

/** What happened and what each member does on its next restart. Two to six sentences, for a tired reader. */
export function causeOf(finding: Finding): string {
  return wordsOf(finding).cause;
}

/** What a person does next, without the command that follows and without a full stop. */
export function actOf({ way }: Pick<Finding, 'way'>): Phrase {
  return 'kind' in way.act ? wordsOf(way.act).act : actWords(way.act);
}

/** `Wait for its end, then: status prod`; `typed` says how the command stands in plain text. */
export function wayOf({ way }: Pick<Finding, 'way'>, typed: (line: string) => Phrase = bare): Phrase {
  const act = actOf({ way });
  return way.command === null ? act : phrase`${act}: ${typed(commandWords(way.command))}`;
}

export function nextOf(finding: Pick<Finding, 'way'>): string {
  return phraseText(wayOf(finding));
}
