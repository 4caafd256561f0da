/**
 * The stop gate: decides whether a member may stop now. `ok-to-stop` shows its answer, and operations ask it before
 * each member. A check that lacks a fact blocks.
 */
import type { DiagnosisContext } from '../diagnosis/diagnosis-context.ts';
import { checkCeph } from './stop-checks/ceph.ts';
import { checkFrozen } from './stop-checks/frozen.ts';
import type { CheckResult, StopGateInput } from './stop-checks/gate-input.ts';
import { checkBoot, checkHost } from './stop-checks/host.ts';
import { checkHalfUpgraded, checkInstances, checkMisplaced } from './stop-checks/instances.ts';
import { checkOperations } from './stop-checks/operations.ts';
import { checkOvn } from './stop-checks/ovn.ts';
import { checkQuorum } from './stop-checks/quorum.ts';
import type { StopAssessment, StopBlocker, StopCheck } from './stop-results.ts';
import { checkZfsAtBoot } from './stop-checks/storage.ts';

export function assessStop(context: DiagnosisContext, input: StopGateInput): StopAssessment {
  const hostChecks: readonly CheckResult[] =
    input.scope === 'host'
      ? [
          checkInstances(context, input),
          checkMisplaced(input),
          checkFrozen(input),
          checkCeph(input),
          checkOvn(input),
          checkHost(context, input),
          checkBoot(context, input.member),
          checkZfsAtBoot(context, input.member),
        ]
      : [];
  const results = [
    checkQuorum(context, input.member),
    checkOperations(context, input),
    { blockers: checkHalfUpgraded(context) },
    ...hostChecks,
  ];
  return {
    member: input.member,
    blockers: results.flatMap(({ blockers }) => blockers ?? []),
    notes: results.flatMap(({ notes }) => notes ?? []),
    quorum: results.find(({ quorum }) => quorum !== undefined)?.quorum ?? null,
    fates: results.find(({ fates }) => fates !== undefined)?.fates ?? null,
  };
}

const BLOCKER_CHECKS: Record<Exclude<StopBlocker, { instances: unknown } | { kind: 'unknown' }>['kind'], StopCheck> = {
  quorum: 'quorum',
  links: 'quorum',
  'only-voter': 'quorum',
  operations: 'operations',
  'disabled-at-boot': 'host',
  'packages-unfinished': 'host',
  'initrd-missing': 'host',
  'kernel-failed': 'host',
  'packages-failed': 'host',
  'zfs-module-missing': 'host',
  'zfs-tools-missing': 'host',
  'pool-failed': 'instances',
  'no-space': 'instances',
  'target-unavailable': 'instances',
  'resources-unavailable': 'instances',
  'half-upgraded': 'instances',
  ceph: 'ceph',
  'ceph-flags': 'ceph',
  'ceph-unclean': 'ceph',
  ovn: 'ovn',
  inhibitor: 'host',
};

export function getBlockerCheck(blocker: StopBlocker): StopCheck {
  if ('instances' in blocker) return 'instances';
  return blocker.kind === 'unknown' ? blocker.check : BLOCKER_CHECKS[blocker.kind];
}
