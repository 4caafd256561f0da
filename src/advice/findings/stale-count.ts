/** What Lockstep says and advises about recorded API extension counts that keep a daemon from starting. */
import type { StaleCountParams } from '../../domain/finding/kinds/stale-count.ts';
import { draftRecovery } from '../shared/recovery-steps.ts';
import {
  draftManual,
  draftStart,
  draftSymptom,
  draftWait,
  type StepDraft,
  type Subject,
} from '../shared/step-drafts.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatBuild, formatCounts, inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { buildRemoval, draftRemoval } from '../shared/membership-steps.ts';
import { SAME_VERSION } from '../shared/phrases.ts';

export const STALE_COUNT_ADVICE: AdviceTable<keyof StaleCountParams> = {
  'stale-counter': {
    describe: ({ says: { runs, extensions, recorded, rows, isBesides } }) => {
      const recordedCounts = formatCounts(recorded);
      if (isBesides) {
        return {
          name: 'Version skew behind another startup failure',
          details: `the members have ${extensions} API extensions, but the database records ${recordedCounts}`,
          cause:
            `All members were downgraded to an LXD with fewer API extensions, but the cluster database still records the higher count. ` +
            `This is not why LXD is failing now: its log shows a different cause. ` +
            `Once that cause is fixed, the stale count will block startup and can then be corrected.`,
        };
      }
      return {
        name: 'Version skew after a downgrade',
        details: `all members run ${formatBuild(runs)}, but the database expects ${recordedCounts}`,
        cause:
          `LXD exits at every start, so restarting it does not help. ` +
          `At startup, each member finds ${inflect(rows, 'a row', 'rows')} with ${recordedCounts} API extensions in the nodes table, considers itself outdated, rolls back the update of its own row and exits. ` +
          `No member can therefore correct the table for the others. ` +
          `No data is lost and running instances are not affected, but the LXD API is down until the recorded count is lowered to ${extensions}. ` +
          'LXD corrects the count by itself from 5.21.4 and 6.4 on.',
      };
    },
    steps: (finding, context) => {
      if (finding.says.isBesides) return draftSymptom(finding.members, 'Fix the current startup failure first');
      return draftRecovery(context, finding, 'Lower the recorded API extension count');
    },
  },
  'stale-counter-while-serving': {
    describe: ({ members, says: { serving, extensions, recorded, rows } }) => ({
      name: `Version skew keeps ${listTruncated(members)} from starting`,
      details: `${listTruncated(serving)} ${inflect(serving.length, 'is', 'are')} online with ${extensions} API extensions, but the database records ${formatCounts(recorded)} for other members`,
      cause:
        `All members have the same LXD version, but ${inflect(rows, 'one row in the nodes table records', `${rows} rows in the nodes table record`)} a higher API extension count. ` +
        `${listTruncated(members)} cannot start: ${inflect(members.length, 'it', 'each')} finds the higher count, considers itself outdated and exits. ` +
        `Do not restart anything now, because ${listTruncated(serving)} would fail the same way. ` +
        `As long as a member is online, the rows can be corrected in the live database.`,
    }),
    steps: (finding, context) =>
      draftRecovery(context, finding, 'Correct the recorded API extension counts through an online member'),
  },
  'self-healing-version': {
    describe: ({ members, says }) => {
      if (says.of === 'some') {
        return {
          name: `Version skew keeps ${listTruncated(members)} waiting`,
          details: 'the members do not all have the same LXD version',
          cause:
            `Since LXD 5.21.4 and 6.4, a member whose version differs from the others waits and rechecks every minute instead of failing. ` +
            `It comes online automatically once all members have the same version. Changing the database is not needed and would not help.`,
        };
      }
      const { runs, recorded } = says;
      return {
        name: 'Temporary version skew',
        details: `all members run ${formatBuild(runs)}, which corrects the recorded count of ${formatCounts(recorded)} itself`,
        cause:
          `The cluster database records more API extensions than the installed LXD has, but this version tolerates that: each member updates its own row at startup and waits for the others. ` +
          `All members come online within a minute after the last one has started. ` +
          `The database does not need to be changed, but a member that stays down keeps the others waiting.`,
      };
    },
    steps: (finding, context) => {
      if (finding.says.of === 'some') return draftRecovery(context, finding, SAME_VERSION);
      return finding.says.stopped.length > 0 ? draftStart(context, finding.says.stopped) : draftWait(finding.members);
    },
  },
  'dead-row-blocks': {
    describe: ({ members, says: { recorded, extensions, held, isFatal, isDeclaredDead } }, pkg) => {
      const names = listTruncated(members);
      const outcome = isFatal ? 'considers itself outdated and exits' : 'waits for the unreachable member';
      return {
        name: `Version skew with unreachable ${inflect(members.length, 'member', 'members')} ${names}`,
        details: `${inflect(members.length, 'it is', 'they are')} recorded with ${formatCounts(recorded)} API extensions, but all reachable members have ${extensions}`,
        cause: joinSentences(
          `At startup, ${pkg.product} compares its version with every row in the nodes table, including the row of a dead member.`,
          held.length > 0
            ? `That row keeps ${listTruncated(held)} from coming online: ${inflect(held.length, 'it', 'each')} ${outcome}.`
            : `Any member that restarts now finds that row and ${outcome}.`,
          isDeclaredDead === true
            ? `${names} ${inflect(members.length, 'was', 'were')} declared dead, so the row will never be updated.`
            : `The proper fix is to bring ${names} back, or to put all members on the same version. An operator should decide to change that row only if ${names} will never return.`,
        ),
      };
    },
    steps: draftDeadRow,
  },
};

/** The step is to bring the member back, unless it was declared dead. It names a last resort that is available now. */
function draftDeadRow(finding: Subject<'dead-row-blocks'>, context: PlannerContext): StepDraft | readonly StepDraft[] {
  const { members, names, says } = finding;
  const drafts = says.mayBeGivenUp
    ? draftRecovery(context, finding, `Correct the row of ${names} with break-glass`, 'unblock-dead-row')
    : [];
  if (says.isDeclaredDead === true) return says.mayBeGivenUp ? drafts : draftRemoval(members);
  const bringBack = draftManual('reach-host', members, `Bring ${names} back`);
  const [recovery] = drafts;
  if (recovery === undefined) return { ...bringBack, operations: [buildRemoval(members)], isPreferred: true };
  const { lockstep, blockedBy } = recovery;
  if (lockstep?.role !== 'performs' || lockstep.request?.name !== 'unblock-dead-row' || blockedBy !== undefined) {
    return { ...bringBack, isSymptom: true };
  }
  const request = { ...lockstep.request, members };
  return { ...bringBack, lockstep: { role: 'last-resort', command: lockstep.command, request }, isPreferred: true };
}
