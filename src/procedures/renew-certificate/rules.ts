/**
 * The operation `renew-certificate` replaces the certificate that all members share. If the members disagree about it,
 * the operation repairs that instead, so requesting it again also resolves a run that was aborted halfway.
 */
import { findAcmeDomain } from '../../domain/cluster/certificate.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { causesOutage, isAnyOutage } from '../shared/plan-stops.ts';
import type { Suggestion, ProcedureRules } from '../procedure.ts';
import { hasDatabase } from '../../domain/cluster/liveness.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { CertificateDetails } from '../../domain/plan/operations/certificate.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import { findHealingThreshold } from '../shared/healing.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import type { Reason } from '../shared/reasons.ts';
import type { UnmetCondition, VerificationInput } from '../../domain/verification/index.ts';
import { checkCertificateGate, findCertificateBlockers } from './guards.ts';
import { findNewCertificate, type Renewal, selectRenewal } from './selection.ts';
import { buildCertificateStages } from './stages.ts';
import { buildStartTargets, verifyDaemons } from '../shared/start.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import { getDaemonRules } from '../../domain/observation/daemon-rules.ts';
import { renewByHand } from './by-hand.ts';

export const renewCertificate: ProcedureRules<'renew-certificate'> = {
  needsMaintenanceFacts: () => true,
  findBlockers: findCertificateBlockers,
  suggest,
  stages: (context, request) => buildCertificateStages(context, selectRenewal(context, request)),
  declaresOutage: isAnyOutage,
  details: buildDetails,
  targets: (context, request) => buildStartTargets(context, selectRenewal(context, request).members),
  startedMembers: (context, request) => listRestarted(selectRenewal(context, request)),
  effects: (context, request) =>
    selectRenewal(context, request).method === 'api' ? {} : { warnings: [{ code: 'starts' }] },
  checkGate: checkCertificateGate,
  byHand: (context, request) => renewByHand(context, selectRenewal(context, request)),
  verify: (input, operation) => [...verifyDaemons(input), ...verifyCertificate(input, operation)],
};

/** Refusals that name their own fix, after which the request is repeated without a member. */
const FIXED_BY_REQUESTER: ReadonlySet<Reason['says']['of']> = new Set([
  'certificate-no-openssl',
  'certificate-not-only',
  'certificate-supplied',
  'certificate-supplied-differ',
]);

/** Refusals for which the remediation list would only suggest this operation again, or nothing. */
const FIXED_ELSEWHERE: ReadonlySet<Reason['says']['of']> = new Set([
  'certificate-acme',
  'certificate-authority',
  'certificate-stranger',
]);

function suggest({ input }: PlannerContext, _request: unknown, reasons: readonly Reason[]): Suggestion | null {
  const cluster = input.cluster.name;
  if (reasons.every(({ says }) => FIXED_BY_REQUESTER.has(says.of)))
    return { hint: 'none', command: buildNextCommand('renew-certificate', cluster) };
  return reasons.some(({ says }) => FIXED_ELSEWHERE.has(says.of))
    ? { hint: 'none', command: buildNextCommand('status', cluster) }
    : null;
}

function listRestarted({ method, members }: Renewal): readonly ReachedMember[] {
  return method === 'api' ? [] : members;
}

function buildDetails(context: PlannerContext, request: OperationRequest): CertificateDetails {
  const renewal = selectRenewal(context, request);
  const { method, origin, source, members } = renewal;
  return {
    method,
    origin,
    source: source.member,
    members: memberNames(members),
    certificate: findNewCertificate(renewal),
    interrupted: memberNames(listRestarted(renewal).filter(({ phase }) => phase === 'serving')),
    outage: method === 'api' ? 'none' : describeOutage(context, renewal),
    healingS: method === 'api' ? null : findHealingThreshold(context),
    ...(method !== 'repair' && findLinks(context, source)),
    ...(method === 'files' && findAcme(context)),
  };
}

function findAcme({ reached }: PlannerContext): Pick<CertificateDetails, 'acmeDomain'> {
  const acmeDomain = findAcmeDomain(reached);
  const isUnset = acmeDomain === null && reached.some(({ facts }) => facts.api !== null);
  return isUnset ? {} : { acmeDomain };
}

function findLinks(
  { input, pkg }: PlannerContext,
  { member, version }: ReachedMember,
): Pick<CertificateDetails, 'links'> {
  const links = findMaintenanceFacts(input.maintenance ?? [], member)?.clusterLinks;
  if (links === undefined) return getDaemonRules(pkg, null, version).has('linksClusters') ? { links: [] } : {};
  return links.length === 0 ? {} : { links };
}

function describeOutage(context: PlannerContext, renewal: Renewal): CertificateDetails['outage'] {
  if (!hasDatabase(context)) return 'already-down';
  return causesOutage(context, buildCertificateStages(context, renewal)) ? 'brief' : 'none';
}

/** Each member must have the source's certificate on disk and in its daemon, and it must be the planned or a new one. */
function verifyCertificate(
  { plan, observation }: VerificationInput,
  { details }: PlannedOperation<'renew-certificate'>,
): readonly UnmetCondition[] {
  const previous = plan.stages
    .flatMap(({ steps }) => steps)
    .flatMap(({ call }) => (call.kind === 'prepare-certificate' ? [call.previous] : []));
  const onSource =
    observation.members.find(({ member }) => member === details.source)?.facts?.clusterCertificate ?? null;
  const wanted = details.certificate?.fingerprint ?? (previous.includes(onSource) ? null : onSource);
  return observation.members
    .filter(({ member }) => details.members.includes(member))
    .filter(
      ({ facts }) =>
        facts !== null && (wanted === null || facts.clusterCertificate !== wanted || facts.api?.certificate !== wanted),
    )
    .map(({ member }) => ({
      code: 'operation',
      member,
      says: { of: 'certificate-not-in-use', member },
      lasting: false,
    }));
}
