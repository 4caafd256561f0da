/** What a plan does to instances: who runs how many, and which are shut down. */
import type { InstancesSays } from '../../domain/message-params/plan.ts';
import { listAll, verb } from '../grammar.ts';
import { laterWords } from '../later.ts';

export function instancesWords(instances: InstancesSays): string {
  switch (instances.code) {
    case 'none':
      return 'No instance is touched.';
    case 'untouched': {
      const words = `No instance is touched: ${runningWords(instances.running)}`;
      if (instances.dead === null) return words;
      return `${words} What runs on ${instances.dead} is not known, and nothing is done about it.`;
    }
    case 'kept':
      return `Instances keep running while LXD is down: ${runningWords(instances.running)}`;
    case 'shut-down': {
      const { stopped, on } = instances;
      return `${stopped} ${verb(stopped, 'instance', 'instances')} on ${listAll(on)} ${verb(stopped, 'is', 'are')} shut down. Before that: ${runningWords(instances.running)}`;
    }
    default:
      return laterWords(instances);
  }
}

/** `3 running instances on m1 (2), m2 (1).` */
function runningWords(running: Extract<InstancesSays, { readonly code: 'kept' }>['running']): string {
  const total = running.reduce((sum, { count }) => sum + (count ?? 0), 0);
  const unread = running.filter(({ count }) => count === null).map(({ member }) => member);
  const each = running.map(({ member, count }) => `${member} (${count ?? '?'})`).join(', ');
  const gap = unread.length === 0 ? '' : ` On ${listAll(unread)} they could not be counted.`;
  return `${total}${unread.length === 0 ? '' : ' known'} running ${verb(total, 'instance', 'instances')} on ${each}.${gap}`;
}
