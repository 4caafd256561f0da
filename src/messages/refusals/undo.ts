/** Reasons against undoing a run. */
import type { RollbackRefusals } from '../../domain/message-params/refusals/undo.ts';
import type { RefusalMessages } from './types.ts';

export const ROLLBACK_REFUSALS: RefusalMessages<keyof RollbackRefusals> = {
  'no-run-named': () =>
    `It undoes one run that wrote a patch, named with --of: /lxd runs lists them. A backup is never put back by Lockstep: single ones are undone by LXD itself, and all of them together is an emergency's work by hand.`,
  'given-up': ({ member }) =>
    `LXD has taken the file: writing the old number back would block the cluster again. Bring LXD on ${member} to the version of the others, or remove that member.`,
  'undone-already': () => 'Every member has the LXD of before that run already.',
  'rows-above-undo': () => 'Rows are above the LXD of before that run: refreshing alone would not do.',
};
