/**
 * Helpers that diagnose an observation and plan its recovery in one call, and the cluster scenarios that several suites
 * share.
 */
import type { RefusalCode } from '../../../src/domain/finding/refusal-codes.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import { richTextToString } from '../../../src/domain/common/rich-text.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import type { Plan } from '../../../src/domain/plan/plan.ts';
import type { PlanResult } from '../../../src/domain/remediation/plan-result.ts';
import { planRecovery, type PlanInput } from '../../../src/planner/index.ts';
import type { PlannerResult } from '../../../src/planner/planner-result.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { formatPlannerResult } from '../../../src/messages/planner-result.ts';
import { formatPlan, type PlanText } from '../../../src/messages/plans/index.ts';
import { formatStageTitle } from '../../../src/messages/plans/stages.ts';
import { aCluster } from '../observation/cluster.ts';
import type { MemberSpec, ObservationSpec } from '../observation/observation-spec.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../observation/observation.ts';
import { RELEASES } from '../observation/releases.ts';
import { formatExcludedFollowUp } from '../../../src/procedures/shared/effect-messages.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

export const RUN = requireRunId('rtest01');

export function aPlanInput(observation: ClusterObservation, options: Partial<PlanInput> = {}): PlanInput {
  return {
    observation,
    diagnosis: diagnose(observation, RELEASES),
    cluster: aCluster({ members: observation.configured.map(({ name }) => name) }),
    releases: RELEASES,
    strategy: null,
    instances: 'keep',
    confirmStop: null,
    run: RUN,
    ...options,
  };
}

/** A plan together with all of its user-facing text. */
export type FormattedPlan = Omit<Plan, keyof PlanText> & PlanText;
export type FormattedAnswer = { readonly raw: PlannerResult } & (
  | Extract<PlanResult, { kind: 'refusal' }>
  | (Omit<Extract<PlanResult, { kind: 'plan' }>, 'plan'> & { plan: FormattedPlan })
);

export function planAndFormat(observation: ClusterObservation, options: Partial<PlanInput> = {}): FormattedAnswer {
  const raw = planRecovery(aPlanInput(observation, options));
  const planned = { ...formatPlannerResult(raw), raw };
  return planned.kind === 'plan'
    ? { ...planned, plan: withPlanText(planned.plan) }
    : { ...planned, refusal: { ...planned.refusal, next: richTextToString(planned.refusal.next) } };
}

function withPlanText(rawPlan: Plan): FormattedPlan {
  const { givenUp } = rawPlan;
  return {
    ...rawPlan,
    ...formatPlan(rawPlan),
    ...(givenUp === undefined ? {} : { givenUp: { ...givenUp, followUp: formatExcludedFollowUp(givenUp) } }),
    stages: rawPlan.stages.map((stage) => ({ ...stage, title: formatStageTitle(rawPlan, stage, SNAP_LXD) })),
  };
}

export function requirePlan<PlanType>(planned: { kind: 'plan'; plan: PlanType } | { kind: 'refusal' }): PlanType {
  if (planned.kind !== 'plan') throw new Error(`refused: ${JSON.stringify(planned)}`);
  return planned.plan;
}

export function getPlannedRefusalCodes(planned: PlanResult): readonly RefusalCode[] {
  return planned.kind === 'refusal' ? planned.refusal.reasons.map(({ code }) => code) : [];
}

type MemberOverrides = Readonly<Record<string, Omit<MemberSpec, 'name'>>>;

/**
 * All members were downgraded from 5.21.3 to 5.21.2 and are crash-looping. The database still records 402 API
 * extensions.
 */
export function downgradedAll(
  perMember: MemberOverrides = {},
  spec: Partial<ObservationSpec> = {},
): ClusterObservation {
  const members = threeMemberSpecs({ build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' }, perMember);
  return buildObservation({ members, rows: 402, ...spec });
}

/** All members were stopped and then downgraded from 5.21.3 to 5.21.2. No daemon is running. */
export function stoppedAll(perMember: MemberOverrides = {}, spec: Partial<ObservationSpec> = {}): ClusterObservation {
  const members = threeMemberSpecs({ build: '5.21.2', kept: ['5.21.3'], daemon: 'stopped' }, perMember);
  return buildObservation({ members, rows: 402, ...spec });
}

/** Only m3 was downgraded. m1 and m2 are online with the newer version. */
export function downgradedOne(perMember: MemberOverrides = {}): ClusterObservation {
  const members = threeMemberSpecs(
    { build: '5.21.3' },
    { ...perMember, m3: { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping', ...perMember['m3'] } },
  );
  return buildObservation({ members, rows: 402 });
}

/**
 * m1 is online with the older version. m2 and m3 were upgraded and then reverted, but their rows still record the newer
 * API extension count.
 */
export function revertedWhileOnline(perMember: MemberOverrides = {}): ClusterObservation {
  const looping: Omit<MemberSpec, 'name'> = { build: '5.21.2', daemon: 'crash-looping' };
  const members = threeMemberSpecs(
    { build: '5.21.2' },
    { ...perMember, m2: { ...looping, ...perMember['m2'] }, m3: { ...looping, ...perMember['m3'] } },
  );
  return buildObservation({ members, rows: { m2: 402, m3: 402 } });
}

/**
 * m3 was upgraded to 402 API extensions and died an hour ago. m1 and m2 were restarted with 387, which their own rows
 * record.
 */
export function deadMemberAhead(
  perMember: MemberOverrides = {},
  spec: Partial<ObservationSpec> = {},
): ClusterObservation {
  const members = threeMemberSpecs(
    { build: '5.21.2', daemon: 'crash-looping' },
    { ...perMember, m3: { build: '5.21.3', reach: UNREACHABLE, ...perMember['m3'] } },
  );
  const staleHeartbeat = { heartbeatMs: NOW - 3_600_000 };
  return buildObservation({ members, ...spec, row: { ...spec.row, m3: { ...staleHeartbeat, ...spec.row?.['m3'] } } });
}
