/** Keeps what made each host's reboot due, which the reboot itself erases, for the run's result. */
import * as z from 'zod';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import { findRebootCause, REBOOT_CAUSES } from '../../domain/diagnosis/shared/reboot-need.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import { listHostProgress } from '../../domain/run/host-progress.ts';
import { readHostResult } from '../../domain/run/host-results.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { StrategyInput } from '../../procedures/shared/planner-context.ts';
import type { RunContext } from '../run-context.ts';

const STORED_CAUSE = z.object({ kind: z.enum(REBOOT_CAUSES), names: z.array(z.string()) });

export async function recordRebootCauses(
  { deps, id }: RunContext,
  members: readonly MemberName[],
  { observation, maintenance = [] }: StrategyInput,
): Promise<void> {
  for (const host of observation.members.filter(({ member }) => members.includes(member))) {
    const cause = findRebootCause(host, findMaintenanceFacts(maintenance, host.member)?.outdatedServices ?? []);
    if (cause !== undefined) await deps.store.setMeta(META_KEYS.rebootCause(id, host.member), JSON.stringify(cause));
  }
}

/** Reports why the hosts have rebooted, and why those that stayed up need to. */
export function reportRebootCauses({ deps }: RunContext, run: Run): readonly RunEvent[] {
  const loading = memberNames(listHostProgress(run)).map((member) => {
    const stored = deps.store.getMeta(META_KEYS.rebootCause(run.id, member));
    const cause = STORED_CAUSE.safeParse(parseJson(stored)).data;
    return cause === undefined ? [] : [{ member, ...cause }];
  });
  const causes = loading.flat();
  const rebooted = causes.filter(({ member }) => readHostResult(run.steps, member).reboot === 'done');
  const left = causes.filter(({ member }) => readHostResult(run.steps, member).reboot === 'not-planned');
  return [
    ...(rebooted.length === 0 ? [] : [{ code: 'rebooted-for', hosts: rebooted } as const]),
    ...(left.length === 0 ? [] : [{ code: 'reboot-left', cluster: run.cluster, hosts: left } as const]),
  ];
}
