/** What Lockstep says and advises about cluster and server certificates that differ or expire. */
import { findLeaderName } from '../../domain/cluster/raft.ts';
import { memberNames } from '../../domain/common/ids.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { CertificatesParams } from '../../domain/finding/kinds/certificates.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import type { MemberCommand } from '../../domain/remediation/shell-command.ts';
import { toIsoDate } from '../../domain/time/parse-time.ts';
import {
  buildRestartCommands,
  draftFix,
  draftManual,
  draftRestart,
  draftSymptom,
  type Members,
  type StepDraft,
  type Subject,
} from '../shared/step-drafts.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';

const ONE_CERTIFICATE = 'Put one valid cluster certificate on all members';

type Expiry = FindingData<'certificate-expired'>['says'];

export const CERTIFICATES_ADVICE: AdviceTable<keyof CertificatesParams> = {
  'certificate-mismatch': {
    describe: formatMismatch,
    steps: draftCertificateCopy,
  },
  'certificate-expiring': {
    describe: ({ members, says }, pkg) => ({
      name: `${nameCertificate(members, says)} expires on ${toIsoDate(says.notAfter)}`,
      details: `${formatDuration(says.remainingMs)} left`,
      cause: joinSentences(
        `After that date, ${describeImpact(members, says)}.`,
        says.isAcme === true ? formatOverdueRenewal(pkg) : `${pkg.product} gives no warning of its own.`,
        says.certificate === 'cluster' && says.isClientsOnly !== true
          ? 'It can be renewed through the API only while it is valid.'
          : null,
        says.certificate === 'cluster' && says.isAcme !== true
          ? 'Clients that pinned the old certificate must trust the new one.'
          : null,
      ),
    }),
    steps: (finding, context) => draftRenewal(finding, context, 'renew-certificate'),
  },
  'certificate-expired': {
    describe: ({ members, says }, pkg) => ({
      name: `${nameCertificate(members, says)} has expired`,
      details: `${formatDuration(-says.remainingMs)} ago, on ${toIsoDate(says.notAfter)}`,
      cause: joinSentences(
        `Until it is replaced, ${describeImpact(members, says)}.`,
        says.isClientsOnly === true
          ? `This version of ${pkg.product} ignores the expiry between members, so the database, restarts and local commands are not affected.`
          : 'Existing connections may still work, but a member that restarts does not come back.',
        'Instances keep running.',
        says.isAcme === true ? formatOverdueRenewal(pkg) : null,
      ),
    }),
    steps: (finding, context) => draftRenewal(finding, context, 'replace-certificate'),
  },
};

function formatMismatch({ members, says }: FindingData<'certificate-mismatch'>, pkg: Packaging): FindingText {
  const names = listTruncated(members);
  if (says.of === 'not-loaded') {
    return {
      name: `${pkg.product} on ${names} has not loaded the new cluster certificate`,
      cause:
        `cluster.crt was replaced on ${names} after ${pkg.product} started, and ${pkg.product} reads it only at startup. ` +
        `Members that use different certificates reject each other's connections.`,
    };
  }
  const impact = `Members with different certificates reject each other's connections. The Lockstep configuration is correct.`;
  if (says.source === null) {
    return {
      name: `${names} do not have the same cluster certificate`,
      cause: `A certificate renewal reached only some of the members, and Lockstep cannot tell which certificate is the current one. ${impact}`,
    };
  }
  return {
    name: `${names} ${inflect(members.length, 'has', 'have')} a different cluster certificate from ${listTruncated(says.others)}`,
    cause: `This happens when a member is offline while the certificate is renewed. ${impact}`,
  };
}

/** The restart is part of the step, because a probe cannot tell that a waiting daemon still has the old files loaded. */
function draftCertificateCopy(
  { members, names, product, says }: Subject<'certificate-mismatch'>,
  context: PlannerContext,
): StepDraft {
  const removed = context.input.diagnosis.findings.flatMap((one) => (one.kind === 'member-removed' ? one.members : []));
  if (members.every((member) => removed.includes(member))) return draftSymptom(members);
  if (says.of === 'not-loaded') return draftRestart(context, members);
  const operations = [buildRequest('renew-certificate', members.length === 1 ? members : [])];
  const hosts = context.input.observation.members;
  const source = hosts.find(({ member }) => member === says.source);
  if (source === undefined) {
    return { ...draftManual('replace-certificate', members, ONE_CERTIFICATE, 'certificate'), operations };
  }
  const from = { host: source.host, port: source.port };
  const copies = hosts
    .filter(({ member }) => members.includes(member))
    .map(
      ({ host, port }): MemberCommand => ({ member: null, run: { of: 'copy-certificate', from, to: { host, port } } }),
    );
  const text = `Give ${names} a valid cluster certificate that the others share, and restart ${product} there (instances keep running)`;
  return {
    ...draftFix('copy-certificate', members, text, [...copies, ...buildRestartCommands(context, members)]),
    operations,
  };
}

function nameCertificate(members: readonly string[], { certificate }: Expiry): string {
  return certificate === 'cluster' ? 'The cluster certificate' : `The server certificate of ${listTruncated(members)}`;
}

function describeImpact(members: readonly string[], { certificate, isClientsOnly }: Expiry): string {
  if (isClientsOnly === true) return 'remote clients cannot connect to the API';
  return certificate === 'cluster'
    ? 'no member can open a new connection to another, so the database loses its quorum'
    : `the other members reject new connections from ${listTruncated(members)}`;
}

function formatOverdueRenewal({ product }: Packaging): string {
  return `acme.domain is set, so ${product} should already have renewed it.`;
}

/** The leader runs the renewal. */
function draftAcmeRepair(context: PlannerContext, members: Members): StepDraft {
  const leader = findLeaderName(...context.reached);
  const named = memberNames(context.reached).find((member) => member === leader);
  const logs = ['lockstep logs', context.input.cluster.name, ...(named === undefined ? [] : [named])].join(' ');
  const text = `Find out from the leader's log why the ACME renewal fails ("${logs}"), and fix that. ${context.pkg.product} tries again at least once a day`;
  return draftManual('investigate', members, text);
}

function draftRenewal(
  { members, names, product, says }: Subject<'certificate-expiring' | 'certificate-expired'>,
  context: PlannerContext,
  action: 'renew-certificate' | 'replace-certificate',
): StepDraft {
  // ACME distributes a certificate through the members' connections, which an expired one may have ended.
  const canRenewItself = action === 'renew-certificate' || says.isClientsOnly === true;
  if (says.isAcme === true && canRenewItself) return draftAcmeRepair(context, members);
  if (says.certificate === 'cluster') {
    return { ...draftManual(action, members, ONE_CERTIFICATE), operations: [buildRequest('renew-certificate')] };
  }
  const text = `Create a new key pair for ${names}, put its certificate into the member's entry in the trust store, and install the pair as server.crt and server.key in ${context.pkg.dataDir}`;
  const restart = `Afterward, restart ${product} there (instances keep running)`;
  return {
    ...draftManual(action, members, text),
    choices: [{ text: restart, commands: buildRestartCommands(context, members) }],
  };
}
