/** The warnings that an approver should read before approving a plan. */
import { formatUntestedLinks } from '../../text/stop-gate.ts';
import type { MemberAutostart } from '../../domain/plan/effects.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanWarningParams } from '../../domain/plan/plan-params.ts';
import { listAll } from '../../text/grammar.ts';
import { clockTime } from '../../text/time.ts';
import { formatHoldAdvice } from '../../procedures/shared/effect-messages.ts';
import { formatUnknownCode } from '../../text/unknown-code.ts';
import { formatShellCommand, formatSnapCommand } from '../../text/shell-commands.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

export function formatPlanWarning(plan: Plan, warning: PlanWarningParams): string {
  const pkg = getPackaging(plan);
  const { cluster, starts } = plan;
  switch (warning.code) {
    case 'starts':
      return formatAutoStarts(starts, pkg);
    case 'links-untested':
      return formatUntestedLinks(warning.members);
    case 'unheld':
      return `Snap refreshes are not held on ${listAll(warning.members)}, so snapd may refresh LXD to the latest revision in its channel again.`;
    case 'downgrade-unheld':
      return formatHoldAdvice(cluster, warning);
    case 'lower-refreshes':
      return 'A member with an older LXD than its peers refreshes itself to the latest revision in its channel, even if refreshes are held. Keep all members on the same revision.';
    case 'evidence-only':
      return `The backups are taken while ${pkg.product} may be writing. They are for diagnosis only and cannot be restored.`;
    case 'healing-unread':
      return 'cluster.healing_threshold could not be read because no member is online.';
    case 'healing':
      return (
        `cluster.healing_threshold is ${warning.thresholdS} s. It is set to 0 ${warning.isFirst ? 'first' : 'by the patch'}, so that no instance is started twice, and restored after verification. ` +
        `If the run stops earlier, it stays 0. To restore it: ${formatShellCommand({ of: 'set-healing', thresholdS: warning.thresholdS }, pkg)}`
      );

    case 'fix-unverified':
      return `The installed ${pkg.product} fails to start, and Lockstep cannot tell whether the target fixes that. Check its release notes.`;
    case 'as-before':
      return 'The problem that the earlier run was meant to fix remains.';
    case 'still-mixed':
      return `The members will still run different LXD versions, and a member whose recorded API extension count is lower refreshes itself within a minute. Align them immediately: /lxd recover ${cluster} --strategy align-revision`;
    case 'store-closed':
      if (!pkg.hasSnapd)
        return 'If Lockstep is gone for 30 min while a member waits for the others, they install the packages by themselves. They do not after a pause or an abort. Changed configuration files are kept, and no other service is restarted.';
      return 'Snap store access is blocked for all snaps on these hosts during the run, so that LXD does not refresh itself. If Lockstep is gone for 30 min during the run, a timer on each host unblocks it. After a pause, or an abort with different versions, it stays blocked.';
    case 'stay-stopped':
      return `${pkg.product} on ${listAll(warning.members)} is stopped and will stay stopped.`;
    case 'maybe-alive':
      return `BREAK-GLASS: ${formatDoubt(warning)} Confirm that it is down before you approve: a member that is still running will overwrite its row in the cluster database.`;
    case 'healed-elsewhere':
      return `Automatic healing is enabled on this cluster. Once it is restored, ${pkg.product} may start the instances of ${warning.dead} on other members. Make sure that they are no longer running on ${warning.dead}.`;
    case 'refresh-failed':
      return `The last snap refresh on ${warning.member} failed, and this one may fail too. To see why, first run on ${warning.member}: ${formatSnapCommand({ of: 'show-change', change: warning.change })}`;
    case 'change-hangs':
      return `A snap change is stuck on ${listAll(warning.members)} because LXD does not become ready. Lockstep aborts that change first, and snapd restores the previous LXD revision.`;
    case 'other-channel':
      return `${warning.member} tracks ${warning.channel ?? 'another channel'}, and its next refresh would install LXD from there again. Run on ${warning.member}: ${formatSnapCommand({ of: 'switch-channel', channel: warning.wanted })}`;
    case 'may-refresh':
      return `During the run, a member with an older LXD may refresh itself to the latest revision in ${warning.channel ?? 'its channel'}. Make sure that this revision is ${warning.version ?? 'the target build'}, or the run will pause.`;
    case 'hold-stays':
      return `The snap refresh hold on ${listAll(warning.members)} stays in place, because the next refresh would replace this LXD with the latest revision in the channel. To release it: ${formatSnapCommand({ of: 'release-hold' })}`;
    case 'hold-ends':
      return `The snap refresh hold on ${listAll(warning.members)} expires at ${clockTime(warning.until)}. snapd then replaces this LXD with the latest revision in the channel, unless you run: ${formatSnapCommand({ of: 'hold-refreshes' })}`;
    case 'kernel-old':
      return `The new LXD supports kernel ${warning.wanted} and later. The kernel on ${listAll(warning.members)} is older.`;
    case 'microcloud':
      return `Also installed: ${listAll(warning.snaps)}. MicroCloud's recommended upgrade order is MicroCeph, MicroOVN, LXD, MicroCloud. None of them can be refreshed while snap store access is blocked.`;
    default:
      return formatUnknownCode(warning);
  }
}

function formatAutoStarts(starts: readonly MemberAutostart[] | null, pkg: Packaging): string {
  if (starts === null) {
    return `Lockstep could not read which instances ${pkg.product} will auto-start. When it becomes ready, ${pkg.product} starts instances that have boot.autostart set or whose last recorded state is running.`;
  }
  if (starts.length === 0) return `${pkg.product} will not auto-start any stopped instances when it becomes ready.`;
  const lists = starts.map(({ member, instances, more, cut }) => {
    const names = [...instances, ...(more > 0 ? [`${more} more`] : []), ...(cut ? ['possibly others'] : [])];
    return `${member}: ${names.join(', ')}`;
  });
  if (starts.some(({ isFromDump }) => isFromDump))
    return `When ${pkg.product} becomes ready, it may auto-start these stopped instances, going by its last database dump: ${lists.join('; ')}.`;
  return `When ${pkg.product} becomes ready, it will auto-start these stopped instances: ${lists.join('; ')}.`;
}

function formatDoubt({ dead, sign }: Extract<PlanWarningParams, { code: 'maybe-alive' }>): string {
  if (sign === undefined)
    return `${dead} did not respond, and Lockstep cannot tell a dead member from a network partition.`;
  return `An SSH connection to ${dead} was ${sign === 'refused' ? 'refused' : 'accepted'}, so its host may be on.`;
}
