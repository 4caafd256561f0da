/** Describes the run of another Lockstep installation whose locks a plan takes over. */
import type { PreemptedRun, ArtifactCode } from '../../domain/plan/take-over.ts';
import { clockTime } from '../../text/time.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

function getLeftoverLabels(pkg: Packaging): Readonly<Record<ArtifactCode, string>> {
  return {
    backup: 'a backup',
    'patch-unread': 'an unapplied patch file',
    'patch-taken': `a patch that ${pkg.product} has applied`,
    hold: 'a snap refresh hold',
  };
}

/**
 * Describes who holds the locks and for how long, what that run planned and left behind, and the effect of the
 * takeover.
 */
export function formatTakeover(holder: PreemptedRun, pkg: Packaging): string {
  const { installation, run, by, since, until, members, planned, healingS, traces } = holder;
  const from = since === null ? '' : ` since ${clockTime(since)}`;
  // Plans from older Lockstep versions store `traces` as finished text.
  const leftovers = traces.map((one) =>
    typeof one === 'string' ? one : `${getLeftoverLabels(pkg)[one.what]} on ${one.members.join(', ')}`,
  );
  return [
    `${installation} has locked ${members.join(', ')}${from} for its run ${run} (requested by ${by}). The lock expires at ${clockTime(until)}.`,
    planned === null ? 'The strategy of that run is unknown.' : `The strategy of that run is ${planned}.`,
    `It left behind: ${leftovers.length === 0 ? 'nothing' : leftovers.join('; ')}.`,
    ...(healingS === null
      ? []
      : [
          `It was due to restore cluster.healing_threshold to ${healingS} s. Check that setting once all members are online.`,
        ]),
    `Any unapplied patch file from that run will be removed. If ${installation} comes back, it stops before its next step.`,
  ].join(' ');
}
