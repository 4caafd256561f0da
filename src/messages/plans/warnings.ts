/** What else a person should know of a plan before approving it. */
import type { MemberAutostart } from '../../domain/plan/effects.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanWarningParams } from '../../domain/message-params/plan.ts';
import { buildHealingCommand } from '../manual-fixes.ts';
import { listAll } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';

export function formatPlanWarning({ cluster, starts }: Plan, warning: PlanWarningParams): string {
  switch (warning.code) {
    case 'starts':
      return formatAutoStarts(starts);
    case 'unheld':
      return `Refreshes are not held on ${listAll(warning.members)}: snapd may refresh LXD to the head of its channel again.`;
    case 'lower-refreshes':
      return 'A member with a lower LXD than another refreshes itself to the head of its channel, whatever is held: keep all members on one revision.';
    case 'evidence-only':
      return 'The backups are taken while LXD may write: evidence, not restorable.';
    case 'healing-unread':
      return 'cluster.healing_threshold could not be read while nobody serves.';
    case 'healing':
      return (
        `cluster.healing_threshold is ${warning.thresholdS} s: it is set to 0 ${warning.isFirst ? 'first' : 'by the patch'}, so that no instance is started twice, and put back after the verification. ` +
        `If the run stops before that it stays 0: ${buildHealingCommand(warning.thresholdS)}`
      );
    case 'as-before':
      return 'Whatever that run was to mend is as it was before it.';
    case 'still-mixed':
      return `The members still run different LXD afterwards, and one that is lower by its row refreshes itself within a minute. Align them at once: /lxd recover ${cluster} --strategy align-revision`;
    case 'store-closed':
      return 'The snap store is closed to all snaps of these hosts while it runs, so that LXD does not refresh itself; a timer on each opens it again after 30 min at the latest, also after a reboot.';
    case 'stay-stopped':
      return `LXD on ${listAll(warning.members)} is stopped and stays so.`;
    case 'maybe-alive':
      return `BREAK-GLASS: ${warning.dead} did not answer, and Lockstep can't tell a dead member from one that is only cut off. Make sure that it is down before you approve: a member that lives on elsewhere writes its row again.`;
    case 'healed-elsewhere':
      return `Automatic healing is on for this cluster: once it is put back, LXD may start the instances of ${warning.dead} on other members. They must not run there any more.`;
    case 'refresh-failed':
      return `snapd's last refresh of ${warning.member} failed, and this one may end in the same way. See why first, on ${warning.member}: snap change ${warning.change}`;
    case 'change-hangs':
      return `A change of the snap hangs on ${listAll(warning.members)}, since LXD does not become ready there. It is ended first, and snapd puts back the LXD of before that change.`;
    case 'other-channel':
      return `${warning.member} follows ${warning.channel ?? 'another channel'}, and its next refresh would lead there again: sudo snap switch lxd --channel=${warning.wanted} on it.`;
    case 'may-refresh':
      return `LXD may refresh a lower member by itself meanwhile, to the head of ${warning.channel ?? 'its channel'}: make sure that this is ${warning.version ?? 'the wanted build'}, else the run pauses and says so.`;
    case 'hold-stays':
      return `The hold on refreshes that is set on ${listAll(warning.members)} stays, or snapd's next refresh would replace this LXD with the head of the channel: sudo snap refresh --unhold lxd ends it.`;
    case 'hold-ends':
      return `The hold on ${listAll(warning.members)} ends at ${new Date(warning.until).toISOString().slice(0, 16).replace('T', ' ')} UTC. snapd then replaces this LXD with the head of the channel, unless you run: sudo snap refresh --hold lxd`;
    case 'kernel-old':
      return `The new LXD supports kernel ${warning.wanted} and later. The kernel on ${listAll(warning.members)} is older.`;
    case 'microcloud':
      return `Installed beside LXD: ${listAll(warning.snaps)}. MicroCloud's recommended order is MicroCeph, MicroOVN, LXD, MicroCloud. None of them can be refreshed while the store is closed.`;
    default:
      return formatUnknownCode(warning);
  }
}

function formatAutoStarts(starts: readonly MemberAutostart[] | null): string {
  if (starts === null) {
    return 'Which instances LXD will start when it becomes ready could not be read: those with boot.autostart, and those that ran when it last wrote their state.';
  }
  if (starts.length === 0) return 'When LXD becomes ready it starts no instance that does not run now.';
  const lists = starts.map(({ member, instances, more, cut }) => {
    const names = [...instances, ...(more > 0 ? [`${more} more`] : []), ...(cut ? ['perhaps others'] : [])];
    return `${member}: ${names.join(', ')}`;
  });
  return `When LXD becomes ready it starts instances by itself that don't run now. ${lists.join('; ')}.`;
}
