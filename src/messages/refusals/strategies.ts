/** Reasons for which a strategy is no choice now. */
import type {
  StrategyRefusals,
  DeadRowRefusals,
  RollbackRefusals,
} from '../../domain/message-params/refusal-params.ts';
import { listAll, inflect } from '../grammar.ts';
import type { RefusalMessages } from './types.ts';

export const STRATEGY_REFUSALS: RefusalMessages<keyof StrategyRefusals> = {
  'target-not-taken': () => '--to goes with --strategy planned-downgrade, or with align-revision.',
  'nobody-serves': () => 'Nobody serves, so there is no live database to write to.',
  'live-unread': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'serves', 'serve')}, but the live database could not be read through it.`,
  'no-row-wrong': () => 'No row of the nodes table is wrong.',
  'row-schemas-differ': ({ members }) =>
    `The schema of the row of ${listAll(members)}, of its LXD and of the database are not one and the same.`,
  'nothing-to-patch': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'waits', 'wait')}, but no row is above the binaries: there is nothing to patch.`,
  'nothing-to-repair': ({ stopped }) =>
    stopped.length === 0
      ? 'No row of the nodes table is above the binaries: there is nothing to repair.'
      : `No row of the nodes table is above the binaries: LXD on ${listAll(stopped)} is only stopped.`,
  'live-instead': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'serves', 'serve')}: the rows can be set through its live database, without a patch file.`,
  'has-fix': () =>
    'This LXD has the upstream fix: each member writes its own row and waits for the others, so no patch is needed.',
  'nobody-loops': ({ waiting }) =>
    waiting.length === 0
      ? 'No member crash-loops, so nobody would read a patch file by itself.'
      : `No member crash-loops. Waiting: ${listAll(waiting)}. Before 5.21.4 a patch file there does nothing: a waiting daemon rewrites its row.`,
  'one-file-not-enough': ({ members }) =>
    `LXD on ${listAll(members)} is stopped. One patch file is enough only while every member keeps retrying.`,
  'stop-ends-lxcfs': ({ members }) =>
    `The snap on ${listAll(members)} has no way to stop a daemon that is not ready without ending LXCFS under its containers.`,
  'instances-uncounted': () => 'The running instances of a serving member could not be counted.',
  'confirm-stop': ({ members, instances }) =>
    `This would stop ${instances} ${inflect(instances, 'instance', 'instances')} on ${listAll(members)}. Say so with --confirm-stop ${instances}.`,
};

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

export const ROLLBACK_REFUSALS: RefusalMessages<keyof RollbackRefusals> = {
  'no-run-named': () =>
    `It undoes one run that wrote a patch, named with --of: /lxd runs lists them. A backup is never put back by Lockstep: single ones are undone by LXD itself, and all of them together is an emergency's work by hand.`,
  'given-up': ({ member }) =>
    `LXD has taken the file: writing the old number back would block the cluster again. Bring LXD on ${member} to the version of the others, or remove that member.`,
  'undone-already': () => 'Every member has the LXD of before that run already.',
  'rows-above-undo': () => 'Rows are above the LXD of before that run: refreshing alone would not do.',
};
