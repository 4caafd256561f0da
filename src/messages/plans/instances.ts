/** What a plan does to instances: who runs how many, and which are shut down. */
import type { InstanceImpactParams } from '../../domain/message-params/plan.ts';
import { listAll, inflect } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';

export function formatPlanInstances(instances: InstanceImpactParams): string {
  switch (instances.code) {
    case 'none':
      return 'No instance is touched.';
    case 'untouched': {
      const text = `No instance is touched: ${formatRunningInstances(instances.running)}`;
      if (instances.dead === null) return text;
      return `${text} What runs on ${instances.dead} is not known, and nothing is done about it.`;
    }
    case 'kept':
      return `Instances keep running while LXD is down: ${formatRunningInstances(instances.running)}`;
    case 'shut-down': {
      const { stopped, on } = instances;
      return `${stopped} ${inflect(stopped, 'instance', 'instances')} on ${listAll(on)} ${inflect(stopped, 'is', 'are')} shut down. Before that: ${formatRunningInstances(instances.running)}`;
    }
    default:
      return formatUnknownCode(instances);
  }
}

/** `3 running instances on m1 (2), m2 (1).` */
function formatRunningInstances(running: Extract<InstanceImpactParams, { readonly code: 'kept' }>['running']): string {
  const total = running.reduce((sum, { count }) => sum + (count ?? 0), 0);
  const uncounted = running.filter(({ count }) => count === null).map(({ member }) => member);
  const perMember = running.map(({ member, count }) => `${member} (${count ?? '?'})`).join(', ');
  const uncountedNote = uncounted.length === 0 ? '' : ` On ${listAll(uncounted)} they could not be counted.`;
  return `${total}${uncounted.length === 0 ? '' : ' known'} running ${inflect(total, 'instance', 'instances')} on ${perMember}.${uncountedNote}`;
}
