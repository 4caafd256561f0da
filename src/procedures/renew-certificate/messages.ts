/** Text of the operation `renew-certificate`. */
import type {
  CertificateDetails,
  CertificateRefusals,
  RenewalMethod,
  SuppliedPairProblem,
} from '../../domain/plan/operations/certificate.ts';
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import type { Run } from '../../domain/run/run.ts';
import { inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { formatDuration } from '../../text/time.ts';
import { formatUnaffectedInstances } from '../shared/messages.ts';
import type { Impact, ProcedureMessages } from '../procedure.ts';
import { toIsoDate } from '../../domain/time/parse-time.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { formatShellCommand } from '../../text/shell-commands.ts';

type Renewal = PlannedOperation<'renew-certificate'>;

function formatLockstepDirectory(pkg: Packaging): string {
  return `${pkg.commonDir}/lockstep`;
}
function formatSuppliedPair(pkg: Packaging): string {
  return `new-cluster.crt and new-cluster.key in ${formatLockstepDirectory(pkg)}`;
}
/** The length at which LXD abbreviates a fingerprint. */
const SHORT_FINGERPRINT_LENGTH = 12;

export const CERTIFICATE_MESSAGES: ProcedureMessages<'renew-certificate'> = {
  summary: 'replace the cluster certificate, or repair a member that missed a renewal',
  refusalTitle: (cluster) => `Cannot renew the certificate of ${cluster}`,
  noun: (operation) => (isRepair(operation) ? 'certificate repair' : 'certificate renewal'),
  action: (operation) => ({ verb: isRepair(operation) ? 'repair' : 'renew', object: 'the cluster certificate' }),
  success: (operation) =>
    isRepair(operation)
      ? `cluster certificate repaired on ${listTruncated(operation.details.members)}`
      : 'cluster certificate renewed',
  describe,
  verified: (operation, pkg) =>
    `${pkg.product} on ${listTruncated(operation.details.members)} uses the ${isRepair(operation) ? "cluster's" : 'new'} certificate and has sent new heartbeats. The instances that were running there are still running.`,
  result: formatResult,
  stageTitle: formatStageTitle,
};

function isRepair({ details }: Renewal): boolean {
  return details.method === 'repair';
}

const ROLLBACKS: Readonly<Record<RenewalMethod, string>> = {
  api: 'Each member keeps a copy of the old certificate and key, which can be installed again while it is valid.',
  files: 'Not needed. Each member keeps a copy of the expired certificate and key.',
  repair: 'Not needed. A copy of the replaced certificate and key is kept.',
};

function describe(plan: Plan, { details }: Renewal): Impact {
  const pkg = getPackaging(plan);
  const { method, interrupted, healingS } = details;
  const kept = `${formatLockstepDirectory(pkg)}/${plan.run ?? 'RUN'}/previous-certificate`;
  return {
    consequences:
      method === 'repair'
        ? {
            lost: 'Nothing. The replaced certificate is kept.',
            check: `${details.source} has the certificate that your clients trust.`,
          }
        : {
            lost: 'Access for every client that pinned the old certificate.',
            check: `You can give the new one to ${pkg.client} remotes, Juju, Terraform and Prometheus.`,
          },
    action: formatAction(details, pkg),
    downtime: formatDowntime(details),
    instances: formatUnaffectedInstances(plan, pkg),
    rollback: ROLLBACKS[method],
    warnings: [
      ...(details.acmeDomain === undefined ? [] : [formatAcme(details.acmeDomain, pkg)]),
      ...(details.links === undefined ? [] : [formatLinks(details.links, pkg)]),
      ...(interrupted.length === 0
        ? []
        : [`Operations and sessions on ${listTruncated(interrupted)} are interrupted.`]),
      ...(healingS === null
        ? []
        : [`Automatic healing stays on, and may move instances of a member that is offline for ${healingS} s.`]),
    ],
    details: [
      `The old certificate and key are kept in ${kept}. To install your own, put them on one member as ${formatSuppliedPair(pkg)}, and request the renewal again.`,
      ...(details.certificate === null ? [] : [`Fingerprint to install: ${details.certificate.fingerprint}`]),
    ],
  };
}

function formatAcme(domain: string | null, { product }: Packaging): string {
  const setting = domain === null ? 'If acme.domain is set,' : `acme.domain is set to ${quoteOutput(domain)}, so`;
  return `${setting} the ACME renewal has failed. Fix that afterward, and ${product} replaces this certificate with one from ACME.`;
}

function formatLinks(links: readonly string[], pkg: Packaging): string {
  const subject =
    links.length === 0
      ? `Any cluster links (${pkg.client} cluster link list)`
      : `The cluster ${inflect(links.length, 'link', 'links')} ${listTruncated(links.map((name) => quoteOutput(name)))}`;
  return `${subject} must be set up again on both clusters. Until then, replication fails in both directions.`;
}

function formatAction({ method, origin, source, members, certificate }: CertificateDetails, pkg: Packaging): string {
  const known =
    certificate === null
      ? ''
      : ` (${certificate.fingerprint.slice(0, SHORT_FINGERPRINT_LENGTH)}, expires ${toIsoDate(certificate.notAfter)})`;
  if (method === 'repair')
    return `Install the cluster certificate of ${source}${known} on ${listTruncated(members)}, and restart ${pkg.product} there.`;
  const pair =
    origin === 'supplied'
      ? `Take the certificate supplied on ${source}${known}`
      : `Generate a self-signed certificate for 10 years on ${source}`;
  return method === 'api'
    ? `${pair}, and install it on all members through ${pkg.product}'s API. ${pkg.product} is not restarted.`
    : `${pair}, replace the expired one on all members, and restart ${pkg.product} on them together.`;
}

function formatDowntime({ outage }: CertificateDetails): string {
  if (outage === 'already-down') return 'No additional downtime. The API is usually back within a minute.';
  return outage === 'brief' ? 'The whole API is down during the restart, usually for under a minute.' : 'None.';
}

/** The plan cannot know a generated certificate, so its fingerprint and expiry are taken from a member's report. */
function formatResult({ details }: Renewal, { steps }: Run, pkg: Packaging): string {
  const reported = steps.flatMap(({ note }) => (note?.code === 'answer' ? [note.values] : []));
  const fingerprint = details.certificate?.fingerprint ?? reported.flatMap((values) => values['fingerprint'] ?? [])[0];
  const expires = reported.flatMap((values) => values['expires'] ?? [])[0] ?? '';
  const notAfter = details.certificate?.notAfter ?? Date.parse(expires.replaceAll('~', ' '));
  return joinSentences(
    fingerprint === undefined
      ? `Run "${pkg.client} info" on a member for the fingerprint.`
      : `Fingerprint: ${fingerprint}.`,
    Number.isNaN(notAfter) ? null : `Expires ${toIsoDate(notAfter)}.`,
    details.method === 'repair'
      ? null
      : `Each client that pinned the old certificate must trust this one: add ${pkg.client} remotes again, and give Juju, Terraform and Prometheus the new cluster.crt. Issue new join and trust tokens for any that are unused.`,
    details.links === undefined ? null : formatLinks(details.links, pkg),
    details.origin === 'supplied' ? `On ${details.source}, remove ${formatSuppliedPair(pkg)}.` : null,
  );
}

function formatStageTitle(_operation: Renewal, { steps }: PlanStage, pkg: Packaging): string | null {
  const where = listTruncated(steps.map(({ member }) => member));
  const kind = steps[0]?.call.kind;
  if (kind === 'reload') return `Restart ${pkg.product} on ${where}`;
  if (kind === 'start') return `Start ${pkg.product} on ${where}`;
  if (kind === 'await-ready') return `Wait for ${pkg.product} on ${where} to be ready`;
  return kind === 'await-peer' ? 'Check that the members can connect to each other' : null;
}

const SUPPLIED_PROBLEMS: Readonly<Record<SuppliedPairProblem, string>> = {
  'no-certificate': 'is missing or not in PEM format',
  'no-key': 'has no key file',
  dates: 'has expired or is not valid yet',
  'no-dns-name': 'has no DNS name, which the members need to verify each other',
  'no-server-auth': 'does not allow server authentication',
  'in-use': 'is already in use',
};

const ABORT_AND_REPAIR = 'Abort this run and request renew-certificate again, which repairs the members that differ';

export const CERTIFICATE_REFUSALS: RefusalMessages<keyof CertificateRefusals> = {
  'certificate-unread': ({ members }) => `The certificates on ${listTruncated(members)} could not be read.`,
  'certificate-no-openssl': ({ members }, pkg) =>
    `openssl is missing on ${listTruncated(members)}, and is needed to check the certificate. Install it there: ${formatShellCommand({ of: 'install-packages', packages: ['openssl'] }, pkg)}.`,
  'certificate-clock': ({ members, limitMs }) =>
    `The clock of ${listTruncated(members)} differs from Lockstep's by more than ${formatDuration(limitMs)}, so a valid certificate may be rejected there.`,
  'certificate-server-expired': ({ members }) =>
    `The server certificate (server.crt) of ${listTruncated(members)} has expired, which a new cluster certificate does not fix.`,
  'certificate-authority': ({ members }) =>
    `cluster.ca exists on ${listTruncated(members)}, so a certificate authority issues this cluster's certificates. Get a new one from it, and install that by hand.`,
  'certificate-acme': ({ domain, error }, pkg) =>
    `acme.domain is set to ${quoteOutput(domain)}, so ${pkg.product} renews the certificate itself through ACME. ${
      error === null
        ? "If that is overdue, the leader's log shows why."
        : `Its last attempt failed: ${quoteOutput(error)}.`
    } To use another certificate, run: ${pkg.client} config unset acme.domain.`,
  'certificate-supplied': ({ member, problem }, pkg) =>
    `The certificate supplied on ${member} ${SUPPLIED_PROBLEMS[problem]}. Replace ${formatSuppliedPair(pkg)}, or remove both to have one generated.`,
  'certificate-supplied-differ': ({ members }, pkg) =>
    `Different certificates are supplied on ${listTruncated(members)}. Keep ${formatSuppliedPair(pkg)} on only one member.`,
  'certificate-in-place': ({ member }) =>
    `${member} already uses the same valid certificate as the other members. To renew it, name no member.`,
  'certificate-not-only': ({ member, members }) =>
    members.length === 0
      ? `No member has a valid certificate to copy to ${member}. The whole cluster needs a new one.`
      : `${listTruncated(members)} ${inflect(members.length, 'needs', 'need')} the cluster's certificate, so repairing only ${member} would not be enough.`,
  'certificate-stranger': ({ members, source }) =>
    `The raft configurations do not show that ${listTruncated(members)} and ${source} belong to the same cluster, so the private key is not copied. Check the hosts in clusters.yaml.`,
  'certificate-mixed': (_, pkg) =>
    `The members have different certificates, so ${pkg.product}'s API cannot update them. ${ABORT_AND_REPAIR}.`,
  'certificate-not-in-use': ({ member }, pkg) => `${pkg.product} on ${member} does not use the run's certificate.`,
};

/** Explains each `reason=CODE` of the certificate steps. */
export function getCertificateReasons(pkg: Packaging): Readonly<Record<string, string>> {
  return {
    'certificate-busy': 'an earlier attempt of the step is still running',
    'certificate-changed': 'the certificate on the member has changed since the plan was created',
    'certificate-dates': "by the member's clock, the certificate has expired or is not valid yet",
    'certificate-differs': "the member does not have the run's certificate",
    'certificate-invalid': 'the file is not a valid certificate',
    'certificate-key': 'the private key is missing, is encrypted or does not belong to the certificate',
    'certificate-name': 'the certificate has no DNS name, which the members need to verify each other',
    'certificate-not-loaded': `${pkg.product} has not loaded the certificate that is on disk`,
    'certificate-not-prepared': "the member has no checked copy of the run's certificate",
    'certificate-update': `${pkg.product} could not update the certificate on all members`,
    'certificate-usage': 'the certificate is not valid for a TLS server',
    'no-openssl': 'the member has no "openssl" command (package openssl)',
    openssl: 'openssl could not generate the certificate',
  };
}
