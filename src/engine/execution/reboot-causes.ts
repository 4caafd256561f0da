/** Keeps what made each host's reboot due, which the reboot itself erases, for the run's result. */
import * as z from 'zod';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import { findRebootCause, REBOOT_CAUSES } from '../../domain/diagnosis/shared/reboot-need.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import { findNextOpening } from '../../domain/policy/change-window.ts';
import { listHostProgress } from '../../domain/run/host-progress.ts';
import { type HostResult, readHostResult } from '../../domain/run/host-results.ts';
import {
  findBlockingRun,
  findPrecedingUpgrade,
  isDeferred,
  isScheduled,
  OPEN_STATES,
  type Run,
} from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { StrategyInput } from '../../procedures/shared/planner-context.ts';
import { reprobeForPlan } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';

const STORED_CAUSE = z.object({
  kind: z.enum(REBOOT_CAUSES),
  names: z.array(z.string()),
  services: z.array(z.string()).exactOptional(),
});

export async function recordRebootCauses(
  { deps, id }: RunContext,
  members: readonly MemberName[],
  { observation, maintenance = [] }: Pick<StrategyInput, 'observation' | 'maintenance'>,
): Promise<void> {
  for (const host of observation.members.filter(({ member }) => members.includes(member))) {
    const cause = findRebootCause(host, findMaintenanceFacts(maintenance, host.member)?.outdatedServices ?? []);
    if (cause !== undefined) await deps.store.setMeta(META_KEYS.rebootCause(id, host.member), JSON.stringify(cause));
  }
}

/** Reports why the hosts have rebooted, and why those that stayed up need to. */
export async function reportRebootCauses(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  const { deps } = context;
  const hosts = memberNames(listHostProgress(run));
  const getOutcome = (member: MemberName): HostResult['reboot'] => readHostResult(run.steps, member).reboot;
  // No gate has looked at these.
  const excluded = hosts.filter((member) => getOutcome(member) === 'excluded');
  if (excluded.length > 0) await recordRebootCauses(context, excluded, await reprobeForPlan(context, run));
  const loading = hosts.map((member) => {
    const stored = deps.store.getMeta(META_KEYS.rebootCause(run.id, member));
    const cause = STORED_CAUSE.safeParse(parseJson(stored)).data;
    return cause === undefined ? [] : [{ member, ...cause }];
  });
  const causes = loading.flat();
  const rebooted = causes.filter(({ member }) => getOutcome(member) === 'done');
  const left = causes.filter(({ member }) => getOutcome(member) === 'not-planned' || excluded.includes(member));
  return [
    ...(rebooted.length === 0 ? [] : [{ code: 'rebooted-for', hosts: rebooted } as const]),
    ...(left.length === 0 ? [] : [reportRebootLeft(context, left)]),
  ];
}

function reportRebootLeft({ deps, cluster }: RunContext, hosts: RunEvent<'reboot-left'>['hosts']): RunEvent {
  const event = { code: 'reboot-left', cluster: cluster.name, hosts } as const;
  const deferred = deps.store.listRuns({ cluster: cluster.name, states: OPEN_STATES }).filter(isDeferred);
  const later = deferred.find((run) => hosts.every(({ member }) => rebootsIfDue(run, member)));
  if (later?.plan.startsAt !== undefined)
    return { ...event, scheduled: { run: later.id, startsAt: later.plan.startsAt, isApproved: isScheduled(later) } };
  if (cluster.changeWindow === null) return event;
  const at = deps.clock.nowMs();
  const startsAt = findNextOpening(cluster.changeWindow, at);
  const follows = findPrecedingUpgrade(deferred, 'reboot', startsAt ?? at)?.id;
  const blocking = findBlockingRun(deferred, { type: 'reboot', isScheduled: true, follows, at });
  return blocking === null ? { ...event, hasWindow: true } : event;
}

function rebootsIfDue({ plan: { operation } }: Run, member: MemberName): boolean {
  const hosts = operation !== undefined && 'hosts' in operation.details ? operation.details.hosts : [];
  return hosts.some((host) => host.member === member && !host.staysUp);
}
