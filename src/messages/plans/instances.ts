/** Describes how a plan affects instances: how many run on each member, and how many are shut down. */
import type { InstanceImpactParams } from '../../domain/message-params/plan.ts';
import { listAll, inflect } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';

export function formatPlanInstances(instances: InstanceImpactParams): string {
  switch (instances.code) {
    case 'none':
      return 'No instances are affected.';
    case 'untouched': {
      const text = `No instances are affected: ${formatRunningInstances(instances.running)}`;
      if (instances.dead === null) return text;
      return `${text} The state of the instances on ${instances.dead} is unknown, and this plan does not handle them.`;
    }
    case 'kept':
      return `Instances keep running while LXD is down: ${formatRunningInstances(instances.running)}`;
    case 'shut-down': {
      const { stopped, on } = instances;
      return `${stopped} ${inflect(stopped, 'instance', 'instances')} on ${listAll(on)} will be shut down. Currently: ${formatRunningInstances(instances.running)}`;
    }
    default:
      return formatUnknownCode(instances);
  }
}

/** Formats instance counts, such as `3 running instances on m1 (2), m2 (1).` */
function formatRunningInstances(running: Extract<InstanceImpactParams, { readonly code: 'kept' }>['running']): string {
  const total = running.reduce((sum, { count }) => sum + (count ?? 0), 0);
  const uncounted = running.filter(({ count }) => count === null).map(({ member }) => member);
  if (total === 0 && uncounted.length === 0) return 'none are running.';
  const perMember = running.map(({ member, count }) => `${member} (${count ?? '?'})`).join(', ');
  const uncountedNote = uncounted.length === 0 ? '' : ` The instances on ${listAll(uncounted)} could not be counted.`;
  return `${total}${uncounted.length === 0 ? '' : ' known'} running ${inflect(total, 'instance', 'instances')} on ${perMember}.${uncountedNote}`;
}
