/** Reasons for which a strategy is no choice now. */
import type { StrategyRefusals } from '../../domain/message-params/refusals/strategies.ts';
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
