/** What Lockstep says and advises about a daemon that fails at every start for another reason than version skew. */
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { StartFailuresParams } from '../../domain/finding/kinds/start-failures.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import {
  buildPart,
  draftManual,
  inspectOn,
  type StepDraft,
  type Subject,
  withTypedCommand,
} from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import { inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';
import { explainStartupError, formatCircumstances } from '../shared/startup-errors.ts';
import { draftStartupRepair } from '../shared/startup-repairs.ts';

export const START_FAILURES_ADVICE: AdviceTable<keyof StartFailuresParams> = {
  'crash-loop-other-cause': {
    describe: ({ members, says: { line } }, pkg) => {
      const names = listTruncated(members);
      const name = `${pkg.product} is crash-looping on ${names}`;
      if (line === null) {
        return {
          name,
          details: 'cause unknown',
          cause:
            `${pkg.product} keeps restarting on ${names}, and Lockstep found no log line that explains why. ` +
            `Lockstep does not offer a recovery without a confirmed cause.`,
        };
      }
      return {
        name,
        details: quoteOutput(line.said),
        cause: joinSentences(
          `${pkg.product} fails to start on ${names}: ${explainStartupError(line, pkg, members.length)}.`,
          formatCircumstances(members[0] ?? '', line),
          pkg.comparesExtensionCount
            ? 'This is not version skew, so changing the recorded API extension counts would not help and Lockstep does not offer it.'
            : null,
        ),
      };
    },
    steps: ({ members, says }, context) => ({
      ...draftStartupRepair(context, members, says.line),
      ...(says.isLeaderless && { isSymptom: true }),
    }),
  },
  'raft-damaged': {
    describe: formatDamagedDatabase,
    steps: draftDatabaseRepair,
  },
  'release-fails': {
    describe: formatFailingRelease,
    steps: draftReleaseChange,
  },
};

function formatDamagedDatabase(
  { members, says: { said, majority, isFirstNode } }: FindingData<'raft-damaged'>,
  pkg: Packaging,
): FindingText {
  const names = listTruncated(members);
  const name = `${pkg.product} cannot open its database files on ${names}`;
  const details = said === null ? undefined : quoteOutput(said);
  if (majority.length === 0) {
    return {
      name,
      details,
      cause:
        `The database engine on ${names} cannot start from the files on disk, so ${pkg.product} fails before it compares versions. ` +
        `Possible causes are corrupt files, a failing disk or a port that is already in use. ` +
        `Every restart will fail the same way, and editing the nodes table cannot help. Do not modify the files, and back them up before you do anything else. ` +
        `Unless a majority of the other members is online, they may hold the only current copy.`,
    };
  }
  return {
    name,
    details,
    cause:
      `The database files on ${names} are damaged, but ${listTruncated(majority)} ${inflect(majority.length, 'is', 'are')} online with a quorum and a complete copy, so nothing is lost. ` +
      (isFirstNode
        ? `The member that founded the cluster (raft ID 1) must not start without a database, because it would create a new, empty one.`
        : `A member that starts without its copy gets a new one from the leader. This is safe only while the others keep their quorum.`),
  };
}

function draftDatabaseRepair({ members, names, says }: Subject<'raft-damaged'>, context: PlannerContext): StepDraft {
  if (says.majority.length > 0) {
    const text = `Set the damaged files on ${names} aside and copy the database from the leader${members.length > 1 ? ', one member at a time' : ''}`;
    return {
      ...draftManual('reset-database-copy', members, text),
      operations: [buildRequest('resync', members.slice(0, 1))],
    };
  }
  const lastResort =
    'If no other member can supply the database, remove the named segment and all later ones from database/global, which loses the most recent changes';
  return {
    ...draftManual('fix-startup-failure', members, `Back up the database on ${names}, and check the disk there`),
    commands: [...runOn(members, { of: 'back-up-database' }), ...inspectOn(members, 'disk', 'log')],
    choices: says.isIntact !== true && /segment \d+-\d+/.test(says.said ?? '') ? [buildPart(lastResort, [])] : [],
    // While a member is still up, repairing the others first may bring back the majority that a resync needs.
    ...(inPhase(context, 'serving').length > 0 && { isSymptom: true }),
  };
}

function formatFailingRelease({
  members,
  says: { release, said, previous },
}: FindingData<'release-fails'>): FindingText {
  const everywhere = members.length === 1 ? listTruncated(members) : `all ${members.length} reachable members`;
  const target = previous?.release ?? 'the previous release';
  const isMigrated = previous?.canOpenDatabase === false;
  return {
    name: `LXD ${release === null ? '' : `${release} `}fails to start on ${listTruncated(members)} since the refresh`,
    details: quoteOutput(said),
    cause: joinSentences(
      `The same error appeared on ${everywhere} after a refresh, so the cause is the new release rather than one host.`,
      isMigrated
        ? `It has already migrated the database, so ${target} can no longer open it.`
        : previous?.isBehind === true
          ? `It has already recorded more API extensions than ${target} has, so going back would leave all members crash-looping.`
          : previous?.canOpenDatabase === true
            ? `The database schema is unchanged, so ${target} can still open it.`
            : `Going back works only if the new release has not migrated the database schema.`,
      ...(previous === null ? ['The members do not all keep the same previous revision.'] : []),
      `Instances keep running. Do not use "snap revert", which shuts them down.`,
    ),
  };
}

function draftReleaseChange(
  { members, says: { previous } }: Subject<'release-fails'>,
  context: PlannerContext,
): StepDraft {
  if (previous === null || previous.canOpenDatabase === false || previous.isBehind === true) {
    const text = "Search LXD's issue tracker for the error, and upgrade if the channel has a release with the fix";
    return withTypedCommand(context, draftManual('change-version', members, text), 'upgrade');
  }
  const isDevmode = context.reached.some(({ facts }) => facts.snap?.devmode === true);
  const text = `Back up the database and go back to ${previous.release ?? 'the previous release'}, on all members at the same time`;
  return {
    ...draftManual('change-version', members, text),
    commands: runOn(
      members,
      { of: 'back-up-database' },
      { of: 'hold-refreshes' },
      { of: 'refresh', revision: previous.revision, isDevmode },
    ),
  };
}
