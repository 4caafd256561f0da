/** Checks that the host may reboot, and that its daemon would start again afterward. */
import { isDisabledAtBoot } from '../../cluster/host-state.ts';
import type { MemberName } from '../../common/ids.ts';
import type { DiagnosisContext } from '../../diagnosis/diagnosis-context.ts';
import { assessNextBoot } from '../../diagnosis/shared/next-boot.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import { type CheckResult, findMaintenanceFacts, type StopGateInput } from './gate-input.ts';

/** systemd lets root reboot despite an inhibitor lock, so the gate has to respect the lock itself. */
export function checkHost({ reached }: DiagnosisContext, { maintenance, member }: StopGateInput): CheckResult {
  const { inhibitors: holders = [], inhibitorsError: text } = findMaintenanceFacts(maintenance, member) ?? {};
  const snaps = listUnheldCompanions(reached);
  const isDisabled = reached.some((one) => one.member === member && one.phase === 'serving' && isDisabledAtBoot(one));
  return {
    blockers: [
      ...(holders.length === 0 ? [] : [{ kind: 'inhibitor', holders } as const]),
      ...(text === undefined ? [] : [{ kind: 'unknown', check: 'host', text } as const]),
      ...(isDisabled ? [{ kind: 'disabled-at-boot' } as const] : []),
    ],
    notes: snaps.length === 0 ? [] : [{ kind: 'companions-not-held', snaps }],
  };
}

export function checkBoot({ reached, observation }: DiagnosisContext, member: MemberName): CheckResult {
  const own = reached.find((node) => node.member === member);
  // Other checks report a member that does not answer.
  if (own === undefined) return {};
  const outlook = assessNextBoot(observation, own.observation);
  if (outlook.kind === 'safe') return {};
  if (outlook.kind !== 'unknown') return { blockers: [outlook] };
  return { blockers: [{ kind: 'unknown', check: 'host', text: null, bootDoubt: outlook.doubt }] };
}

function listUnheldCompanions(members: readonly { readonly facts: MemberFacts }[]): readonly string[] {
  const snaps = members.flatMap(({ facts }) => facts.companions ?? []);
  return [...new Set(snaps.filter(({ isHeld }) => !isHeld).map(({ name }) => name))];
}
