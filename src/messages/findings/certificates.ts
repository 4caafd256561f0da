/** Messages for findings about the cluster certificate and the members' server certificates. */
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import { inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { FindingMessages, FindingText } from './types.ts';
import { toIsoDate } from '../../domain/time/parse-time.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export const CERTIFICATE_FINDING_MESSAGES: FindingMessages<
  'certificate-mismatch' | 'certificate-expiring' | 'certificate-expired'
> = {
  'certificate-mismatch': formatMismatch,

  'certificate-expiring': ({ members, says }, pkg) => ({
    title: `${nameCertificate(members, says)} expires in ${formatDuration(says.remainingMs)} (${toIsoDate(says.notAfter)})`,
    cause: joinSentences(
      `After that date, ${describeImpact(members, says)}. ${pkg.product} gives no warning of its own.`,
      says.certificate === 'cluster'
        ? `It can be renewed through the API only while it is valid. Clients that pinned the old certificate must trust the new one. ` +
            `If acme.domain is set, ${pkg.product} should already have renewed it, and the leader's log shows why it has not.`
        : null,
    ),
  }),

  'certificate-expired': ({ members, says }) => ({
    title: `${nameCertificate(members, says)} expired ${formatDuration(-says.remainingMs)} ago (${toIsoDate(says.notAfter)})`,
    cause:
      `Until it is replaced, ${describeImpact(members, says)}. ` +
      `Existing connections may still work, but a member that restarts does not come back. Instances keep running.`,
  }),
};

type Expiry = FindingData<'certificate-expired'>['says'];

function nameCertificate(members: readonly string[], { certificate }: Expiry): string {
  return certificate === 'cluster' ? 'The cluster certificate' : `The server certificate of ${listTruncated(members)}`;
}

function describeImpact(members: readonly string[], { certificate }: Expiry): string {
  return certificate === 'cluster'
    ? 'no member can open a new connection to another, so the database loses its quorum'
    : `the other members reject new connections from ${listTruncated(members)}`;
}

function formatMismatch({ members, says }: FindingData<'certificate-mismatch'>, pkg: Packaging): FindingText {
  const names = listTruncated(members);
  if (says.of === 'not-loaded') {
    return {
      title: `${pkg.product} on ${names} has not loaded the cluster certificate that is on disk`,
      cause:
        `cluster.crt was replaced on ${names} after ${pkg.product} started, and ${pkg.product} reads it only at startup. ` +
        `Members that use different certificates reject each other's connections.`,
    };
  }
  const impact = `Members with different certificates reject each other's connections. The Lockstep configuration is correct.`;
  if (says.source === null) {
    return {
      title: `${names} do not have the same cluster certificate`,
      cause: `A certificate renewal reached only some of the members, and Lockstep cannot tell which certificate is the current one. ${impact}`,
    };
  }
  return {
    title: `${names} ${inflect(members.length, 'has', 'have')} a different cluster certificate from ${listTruncated(says.others)}`,
    cause: `This happens when a member is offline while the certificate is renewed. ${impact}`,
  };
}
