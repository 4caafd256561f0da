/** Reasons against giving a member up. */
import type { DeadRowRefusals } from '../../domain/message-params/refusals/dead-row.ts';
import { listAll, inflect } from '../grammar.ts';
import type { RefusalMessages } from './types.ts';

export const DEAD_ROW_REFUSALS: RefusalMessages<keyof DeadRowRefusals> = {
  'all-answer': () => 'Every configured member answers: no row of a dead member can be in the way.',
  'several-silent': ({ members }) =>
    `${listAll(members)} did not answer. Only one member can be given up, and which one must be beyond doubt.`,
  'host-answers': ({ members }) =>
    `The host of ${listAll(members)} answers, only not with what is needed: it is not dead, and its LXD may run.`,
  'heard-of': ({ members }) =>
    `LXD has heard of ${listAll(members)} within the last minute: it is not dead, only not reached from here.`,
  'remove-instead': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'serves', 'serve')}: a dead member is removed there by LXD itself, and rows are corrected with sql-live.`,
  'stopped-beside': ({ members }) =>
    `LXD on ${listAll(members)} is stopped. Whether the dead member's row is in the way shows only once it runs.`,
  'anything-newer': ({ schema, known }) =>
    `The database or a row has schema ${schema}, and this LXD knows ${known}: only forward.`,
  'schemas-differ': ({ schema }) =>
    `A row or the database has another schema than ${schema}, which all living members have: only counts may be corrected.`,
  'other-rows-odd': ({ members }) =>
    `The row of ${listAll(members)} does not hold what LXD there has either: it is not the dead member's row alone that is in the way.`,
  'not-held-back': ({ members }) =>
    `It is not proven that ${listAll(members)} ${inflect(members.length, 'is', 'are')} held back by the row of the member that is gone.`,
  'row-fits': ({ member }) => `The row of ${member} holds what all others have: it is in nobody's way.`,
  'row-not-compared': ({ member, state }) => `${member} is ${state}: LXD does not compare itself with its row.`,
};
