/** Finds the instances that a run may have stopped without starting them again. */
import { isEnded, type Run } from './run.ts';
import { listAffectedMembers } from './steps.ts';
import { toProcessName } from '../cluster/instances.ts';

/** Returns their process names. Empty unless the run is paused or has ended early. */
export function listInterruptedInstances(run: Run): readonly string[] {
  const { operation } = run.plan;
  const isHalted = run.state === 'paused' || (isEnded(run.state) && run.state !== 'succeeded');
  if (operation === undefined || !isHalted) return [];
  const touched = listAffectedMembers(run, 'evacuate', 'restore');
  if (touched.length === 0) return [];
  const { details } = operation;
  const fates = [
    ...('fates' in details ? details.fates : []),
    ...('hosts' in details ? details.hosts.flatMap((host) => (touched.includes(host.member) ? host.fates : [])) : []),
    ...('returning' in details ? (details.evacuatesFirst ?? []) : []),
  ];
  return [
    ...fates.filter(({ fate }) => fate.kind !== 'moved' && fate.kind !== 'unaffected'),
    ...('returning' in details
      ? [...details.returning.filter(({ how }) => how !== 'stopped'), ...details.starting]
      : []),
  ].map(toProcessName);
}
