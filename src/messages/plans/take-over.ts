/** Whom a plan takes the cluster over from. */
import type { PreemptedRun, ArtifactCode } from '../../domain/plan/take-over.ts';
import { shortTime } from '../cards/values.ts';

const LEFTOVER_LABELS: Readonly<Record<ArtifactCode, string>> = {
  backup: 'a backup',
  'patch-unread': 'an unread patch file',
  'patch-taken': 'a patch that LXD has taken',
  hold: 'a hold on refreshes',
};

/** Who, since and until when; what it had planned; what is found of it; what becomes of it. */
export function formatTakeover(holder: PreemptedRun): string {
  const { installation, run, by, since, until, members, planned, healingS, traces } = holder;
  const from = since === null ? '' : ` since ${shortTime(since)}`;
  // A plan from before has them in words.
  const leftovers = traces.map((one) =>
    typeof one === 'string' ? one : `${LEFTOVER_LABELS[one.what]} on ${one.members.join(', ')}`,
  );
  return [
    `${installation} holds ${members.join(', ')}${from} until ${shortTime(until)}, for its run ${run} (asked for by ${by}).`,
    planned === null ? 'What that run had planned is not known.' : `That run had planned ${planned}.`,
    `Found of it: ${leftovers.length === 0 ? 'nothing' : leftovers.join('; ')}.`,
    ...(healingS === null
      ? []
      : [`It was to put cluster.healing_threshold back to ${healingS} s; check that once every member serves.`]),
    `An unread patch file of it is removed. Should ${installation} come back, it stops before its next step.`,
  ].join(' ');
}
