/** The JSON data on the hosts of a reboot or a host update: what is planned for each, and what has happened. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import { type RebootForecast, toRebootForecast } from '../../domain/plan/planned-instances.ts';
import { listUnusedKernels, readHostResult } from '../../domain/run/host-results.ts';
import type { Run } from '../../domain/run/run.ts';
import type { PlanData, RunData } from '../../json/data.ts';
import { findReversion } from '../../domain/run/reverted-updates.ts';

interface PlannedHost {
  readonly member: MemberName;
  readonly reboot: RebootForecast;
}

function describeHosts({ operation }: Plan): readonly PlannedHost[] | undefined {
  if (operation === undefined || !('hosts' in operation.details)) return undefined;
  return operation.details.hosts.map(({ member, expected }) => ({ member, reboot: toRebootForecast(expected) }));
}

export function plannedHostsData(plan: Plan): Pick<PlanData, 'hosts'> {
  const hosts = describeHosts(plan);
  return hosts === undefined ? {} : { hosts };
}

export function hostResultsData(run: Run): Pick<RunData, 'hosts'> {
  const hosts = describeHosts(run.plan)?.map((host) => {
    const { reboot, restarted, installation, pending: counted, remaining } = readHostResult(run.steps, host.member);
    const securityUpdates = remaining.updates
      .filter(({ isSecurity }) => isSecurity)
      .map(({ name, obstacle }) => ({ name, obstacle }));
    const pending = counted && { ...counted, securityUpdates, failedSources: remaining.failedSources };
    const reversion = findReversion(run, host.member);
    const reverted = reversion === undefined ? null : { kernel: reversion.kernel, packages: reversion.packages };
    const unused = listUnusedKernels(run).find(({ member }) => member === host.member);
    const unusedKernel = unused === undefined ? null : { running: unused.running, installed: unused.installed };
    return { ...host, result: { reboot, restarted, installation, pending, reverted, unusedKernel } };
  });
  return hosts === undefined ? {} : { hosts };
}

export function updatesData({ operation }: Plan): Pick<PlanData, 'updates'> {
  if (operation === undefined || !('updates' in operation.details)) return {};
  const updates = operation.details.updates.map(
    ({ member, packages, leftOut, hasSecuritySource, removals = [], restarts = [], failedSources = [] }) => ({
      member,
      packages: packages.map(({ name, from, version, sha256, isSecurity }) => ({
        name,
        from,
        version,
        sha256,
        security: isSecurity,
      })),
      leftOut: leftOut.map(({ name, isSecurity, reason, obstacle = null }) => ({
        name,
        security: isSecurity,
        reason,
        obstacle,
      })),
      removals,
      restarts,
      failedSources,
      hasSecuritySource,
    }),
  );
  return { updates };
}
