/** Messages for findings about the cluster certificate and the members' server certificates. */
import type { FindingData } from '../../domain/message-params/finding-params.ts';
import { inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { KILL_LXD_COMMAND, LXD_DIRECTORY, RELOAD_LXD_COMMAND } from '../../text/shell-commands.ts';
import type { FindingMessages, FindingText } from './types.ts';
import { toIsoDate } from '../../domain/time/parse-time.ts';

const REPLACE_SERVER_CERTIFICATE =
  `create a new key pair, put its certificate into the member's entry in the trust store (lxc config trust list, lxc config trust edit FINGERPRINT), ` +
  `install the pair as server.crt and server.key in ${LXD_DIRECTORY}, and reload LXD: ${RELOAD_LXD_COMMAND}`;

export const CERTIFICATE_FINDING_MESSAGES: FindingMessages<
  'certificate-mismatch' | 'certificate-expiring' | 'certificate-expired'
> = {
  'certificate-mismatch': formatMismatch,

  'certificate-expiring': ({ members, says }) => ({
    title: `${nameCertificate(members, says)} expires in ${formatDuration(says.remainingMs)} (${toIsoDate(says.notAfter)})`,
    cause: joinSentences(
      `After that date, ${describeImpact(members, says)}. LXD gives no warning of its own.`,
      says.certificate === 'cluster'
        ? `It can be renewed through the API only while it is valid. Clients that pinned the old certificate must trust the new one. ` +
            `If acme.domain is set, LXD should already have renewed it, and the leader's log shows why it has not.`
        : null,
    ),
    act:
      says.certificate === 'cluster'
        ? 'While all members are online, install a new certificate from any of them: lxc cluster update-certificate NEW.crt NEW.key. Then run'
        : `On ${listTruncated(members)}, ${REPLACE_SERVER_CERTIFICATE}. Then run`,
  }),

  'certificate-expired': ({ members, says }) => ({
    title: `${nameCertificate(members, says)} expired ${formatDuration(-says.remainingMs)} ago (${toIsoDate(says.notAfter)})`,
    cause:
      `Until it is replaced, ${describeImpact(members, says)}. ` +
      `Existing connections may still work, but a member that restarts does not come back. Instances keep running.`,
    act:
      says.certificate === 'cluster'
        ? `The API cannot renew an expired certificate. Copy the same new cluster.crt and cluster.key over the old files in ${LXD_DIRECTORY} on every member, ` +
          `and reload LXD on all of them together (instances keep running): ${RELOAD_LXD_COMMAND}. Then run`
        : `On ${listTruncated(members)}, ${REPLACE_SERVER_CERTIFICATE}. Then run`,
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

function formatMismatch({ members, says }: FindingData<'certificate-mismatch'>): FindingText {
  const names = listTruncated(members);
  if (says.of === 'not-loaded') {
    return {
      title: `LXD on ${names} has not loaded the cluster certificate that is on disk`,
      cause:
        `cluster.crt was replaced on ${names} after LXD started, and LXD reads it only at startup. ` +
        `Members that use different certificates reject each other's connections.`,
      act: `Reload LXD on ${names} (instances keep running): ${RELOAD_LXD_COMMAND}. Then run`,
    };
  }
  const impact = `Members with different certificates reject each other's connections. The Lockstep configuration is correct.`;
  const restart =
    says.notReady.length === 0
      ? `reload LXD there (instances keep running): ${RELOAD_LXD_COMMAND}`
      : `make LXD there reload them (instances keep running). A daemon that is not ready defers "systemctl reload", so end it, and systemd restarts it: ${KILL_LXD_COMMAND}`;
  if (says.source === null) {
    return {
      title: `${names} do not have the same cluster certificate`,
      cause: `A certificate renewal reached only some of the members, and Lockstep cannot tell which certificate is the current one. ${impact}`,
      act: `Find the newest certificate (openssl x509 -noout -dates -in ${LXD_DIRECTORY}/cluster.crt). Copy that cluster.crt and its cluster.key to the other members, and ${restart}. Then run`,
    };
  }
  return {
    title: `${names} ${inflect(members.length, 'has', 'have')} a different cluster certificate from ${listTruncated(says.others)}`,
    cause: `This happens when a member is offline while the certificate is renewed. ${impact}`,
    act: `Copy cluster.crt and cluster.key in ${LXD_DIRECTORY} from ${says.source} to ${names}, and ${restart}. Then run`,
  };
}
