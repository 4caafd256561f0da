/** Checks that no instance is frozen. The daemon would start it again, although its owner may have frozen it to contain it. */
import { toInstanceLabel, toProcessName } from '../../cluster/instances.ts';
import { type CheckResult, findMaintenanceFacts, type StopGateInput } from './gate-input.ts';

/** A frozen instance has a process, so an evacuation in any mode would stop or move it. */
export function checkFrozen({ maintenance, member }: StopGateInput): CheckResult {
  const facts = findMaintenanceFacts(maintenance, member);
  // The check of the instances reports a list that could not be read.
  if (facts === null || !facts.workload.ok) return {};
  const running = new Set(facts.workload.value.instances.filter(({ isRunning }) => isRunning).map(toProcessName));
  if (running.size === 0) return {};
  if (!facts.frozen.ok) return { blockers: [{ kind: 'unknown', check: 'instances', text: facts.frozen.error }] };
  // A snapshot or a move freezes an instance until it ends. The gate waits for that, and then asks again.
  const tasks = facts.operations.ok ? facts.operations.value.filter((operation) => operation.class === 'task') : [];
  const instances = facts.frozen.value.filter((frozen) => {
    const name = toProcessName(frozen);
    return running.has(name) && !tasks.some(({ instance }) => instance === toInstanceLabel(name));
  });
  return instances.length === 0 ? {} : { blockers: [{ kind: 'frozen', instances }] };
}
