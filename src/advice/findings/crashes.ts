/** What Lockstep says and advises about crashes and recurring errors of a daemon that is running. */
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { CrashesParams } from '../../domain/finding/kinds/crashes.ts';
import { draftManual } from '../shared/step-drafts.ts';
import { inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatProcessName } from '../../text/stop-gate.ts';
import { formatDuration } from '../../text/time.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { draftBugReport, draftInstanceLog, draftLogReading } from '../shared/bug-reports.ts';
import { explainCrash, getStartupErrors } from '../shared/startup-errors.ts';

const SUPPORT = {
  peer: 'It concerns the connection to another member.',
  starts: 'Several instances fail to start with it.',
  none: "Nothing else points to a fault, so it does not count for the cluster's health.",
} as const;

export const CRASHES_ADVICE: AdviceTable<keyof CrashesParams> = {
  'daemon-crashed': {
    describe: ({ members, says: { count, withinMs, agoMs, said, frame, pattern } }, pkg) => {
      const names = listTruncated(members);
      const reason = pattern === 'aborted' ? explainCrash(frame, members.length) : getStartupErrors(pkg)[pattern];
      return {
        name: `${pkg.product} on ${names} has crashed`,
        details: `${count === 1 ? '' : `${count} times in ${formatMinutes(withinMs)}, with `}${quoteOutput(said)}`,
        cause: joinSentences(
          `systemd has restarted ${pkg.product} on ${names}, most recently ${formatMinutes(agoMs)} ago, and it is online now.`,
          reason === undefined ? 'The journal does not show what ended it.' : `Cause: ${reason}.`,
          'Each crash ends the operations and sessions there, but instances keep running. Another restart repairs nothing.',
        ),
      };
    },
    steps: ({ members, names, says: { pattern } }, context) => {
      if (pattern === 'aborted') return draftBugReport(context, members);
      if (pattern === 'out_of_memory')
        return draftManual('investigate', members, `Find out what is using the memory on ${names}`, 'memory');
      return draftLogReading(context, members, 'investigate');
    },
  },
  'error-recurring': {
    describe: ({ members, says: { said, count, forMs, others, support, ...about } }, pkg) => ({
      name: `${pkg.product} on ${listTruncated(members)} keeps logging an error${formatSubjects(about)}`,
      details: quoteOutput(said),
      cause: joinSentences(
        `The error has appeared at least ${count} times in ${formatMinutes(forMs)}, and Lockstep does not know its cause.`,
        SUPPORT[support ?? 'none'],
        about.instances.length + about.images.length > 0 ? null : formatSpread(members, others),
      ),
    }),
    steps: (
      {
        members,
        says: {
          instances: [instance],
          support,
        },
      },
      context,
    ) => {
      if (instance !== undefined)
        return draftInstanceLog(members, `See the state and the log of ${formatProcessName(instance.name)}`, instance);
      const draft = draftLogReading(context, members, 'investigate');
      return support === null ? { ...draft, choices: [] } : draft;
    },
  },
};

function formatMinutes(ms: number): string {
  return formatDuration(Math.max(1, Math.round(ms / 60_000)) * 60_000);
}

function formatSubjects({
  instances,
  images,
}: Pick<FindingData<'error-recurring'>['says'], 'instances' | 'images'>): string {
  if (instances.length > 0)
    return ` about ${listTruncated([...new Set(instances.map(({ name }) => formatProcessName(name)))])}`;
  return images.length === 0 ? '' : ` about ${inflect(images.length, 'image', 'images')} ${listTruncated(images)}`;
}

function formatSpread(members: readonly string[], others: readonly string[]): string | null {
  if (others.length > 0) return `${listTruncated(others)} ${inflect(others.length, 'does', 'do')} not log it.`;
  return members.length > 1
    ? 'Every online member logs it, which points to the release, or to a setting or service that they share.'
    : null;
}
