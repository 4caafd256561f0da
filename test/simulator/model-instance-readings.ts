/** The stand-in for the steps `record-instances` and `compare-instances`. It prints the records that Lockstep then judges. */
import { describeInterface, lacks } from '../../src/simulator/model/instance-network.ts';
import { connect } from '../../src/simulator/model/network.ts';
import { listRecordedInstances } from '../../src/simulator/model/world.ts';
import type { Answer, Call } from './model-call.ts';
import { servesDatabase } from './model-readers.ts';

const toHex = (text: string): string => Buffer.from(text).toString('hex').toUpperCase();

export function printInstanceReadings({ world, member, args }: Call): Answer {
  if (args.mode === 'check') return 'not-done';
  if (!servesDatabase(world, member)) return 'refused reason=not-serving';
  const hasPeer = world.state.members.some((other) => other !== member && connect(member, other) === 'connected');
  const running = listRecordedInstances(member).filter(({ pid }) => pid !== null);
  const records = running.flatMap((instance) => {
    const key = `${toHex('default')}:${toHex(instance.name)}`;
    const common = [
      `instance ${key} ${instance.name}`,
      `config ${key} 1 ${JSON.stringify({ status_code: 103, type: instance.kind })}`,
      `interface ${key} ${JSON.stringify(describeInterface(member, instance))}`,
      `state ${key} ${JSON.stringify({ pid: instance.pid, processes: 9 })}`,
    ];
    if (instance.kind !== 'container') return common;
    return [
      ...common,
      `sockets ${key}${lacks(member, instance, 'ports') ? '' : ' tcp/00000000:0016'}`,
      ...(hasPeer ? [`peer ${key} ${lacks(member, instance, 'connectivity') ? 'no' : 'yes'}`] : []),
    ];
  });
  return { outcome: 'done', output: records.join('\n') };
}
