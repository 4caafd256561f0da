/** The text and the steps for a failed connection between members, by its error. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { hasAnsweredTest } from '../../domain/diagnosis/shared/cluster-view.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { DialErrorKind } from '../../domain/finding/shared-params.ts';
import type { Inspection } from '../../domain/remediation/shell-command.ts';
import {
  buildRestartCommands,
  draftManual,
  draftRestart,
  inspectOn,
  type Members,
  type StepDraft,
} from './step-drafts.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatReported, listTruncated, lowercaseFirst } from '../../text/grammar.ts';

/** Clauses that complete "m1 and m2 are running but", and the same errors where they cut off only some members. */
export const DIAL_ERRORS: Readonly<Record<DialErrorKind, { readonly symptom: string; readonly reason: string }>> = {
  expired: {
    symptom: "reject each other's certificates as expired or not yet valid",
    reason: 'a certificate is expired or not yet valid',
  },
  certificate: { symptom: "reject each other's certificates", reason: 'the cluster certificate is rejected' },
  forbidden: {
    symptom: "reject each other's requests (HTTP 403)",
    reason: 'its server certificate is not trusted (HTTP 403)',
  },
  names: { symptom: "cannot resolve each other's hostnames", reason: 'the hostnames do not resolve' },
  'own-address': {
    symptom: 'no longer have their cluster addresses',
    reason: 'the cluster address is missing on the host',
  },
  network: { symptom: 'cannot reach each other on the cluster network', reason: 'the cluster port does not respond' },
  'large-packets': {
    symptom: 'lose packets to each other, at least large ones',
    reason: 'packets are lost, at least large ones',
  },
  nobody: {
    symptom: "refuse each other's connections",
    reason: 'connections to the cluster port are refused',
  },
};

/** These findings come from a measurement, which is more precise than the error that a peer logs about it. */
const MEASURED_CAUSES: ReadonlySet<FindingKind> = new Set([
  'address-missing',
  'certificate-mismatch',
  'certificate-expired',
]);

/** The members that cannot connect, and their targets. Null if no member can reach any other. */
type Link = readonly [from: Members, to: Members, direction?: 'outbound' | 'both'] | null;

export function draftLinkRepair(
  context: PlannerContext,
  members: Members,
  trouble: DialErrorKind,
  link: Link,
): StepDraft {
  const isMeasured = context.input.diagnosis.findings.some(
    (finding) => MEASURED_CAUSES.has(finding.kind) && finding.members.some((member) => members.includes(member)),
  );
  return { ...draftForDialError(context, members, trouble, link), ...(isMeasured && { isSymptom: true }) };
}

function draftForDialError(context: PlannerContext, members: Members, trouble: DialErrorKind, link: Link): StepDraft {
  const { product } = context.pkg;
  const [from, to] = [listTruncated(link?.[0] ?? members), listTruncated(link?.[1] ?? members)];
  const path = link === null ? 'between all members' : `from ${from} to ${to}${link[2] === 'both' ? ' and back' : ''}`;
  if (link === null && members.length === 1 && (trouble === 'network' || trouble === 'nobody')) {
    const text = `Check that ${to} still has its cluster address, and then its local firewall`;
    return draftManual('open-cluster-port', members, text, 'addresses', 'firewall');
  }
  const restart = `After you replace a file, restart ${product} there (instances keep running)`;
  const choices = [{ text: restart, commands: buildRestartCommands(context, members) }];
  // The fault can be at either end, whichever member is blamed.
  const isEnd = (member: MemberName): boolean =>
    members.includes(member) || (link !== null && (link[0].includes(member) || link[1].includes(member)));
  const draftOpenPort = (text: string, ...inspections: readonly Inspection[]): StepDraft => ({
    ...draftManual('open-cluster-port', members, text),
    commands: inspectOn(memberNames(context.reached).filter(isEnd), ...inspections),
  });
  switch (trouble) {
    case 'expired': {
      const text =
        'Check the clocks, and only if the certificate has really expired, give every member the same new cluster.crt and cluster.key';
      return { ...draftManual('replace-certificate', members, text, 'clock', 'certificate'), choices };
    }
    case 'certificate': {
      const text =
        "Compare the members' cluster certificates, and where it differs, copy cluster.crt and cluster.key from the others";
      return { ...draftManual('replace-certificate', members, text, 'certificate'), choices };
    }
    case 'forbidden': {
      const text = `Compare server.crt on ${from} with the trust store, and restore the old key pair or the missing entry`;
      return { ...draftManual('replace-certificate', members, text, 'trust-store'), choices };
    }
    case 'names':
      return draftNameRepair(members);
    case 'own-address':
      return draftAddressRepair(context, members);
    case 'network': {
      const text = `Make ${formatClusterPort(context, link?.[1] ?? members)} reachable ${path}: check the firewall, routes, VLAN and MTU`;
      return draftOpenPort(text, 'firewall');
    }
    case 'large-packets': {
      const text = `Make full-size packets pass ${path}: compare the MTU of the interfaces, bridges, tunnels and switches`;
      return draftOpenPort(text, 'addresses', 'firewall');
    }
    case 'nobody': {
      const targets = link === null ? members : link[2] === 'both' ? [...link[0], ...link[1]] : link[1];
      const silent = memberNames(
        context.members.filter((node) => targets.includes(node.member) && !hasAnsweredTest(node, context.reached)),
      );
      if (silent.length === 0) {
        const text = `Remove the firewall rule that rejects connections to ${formatClusterPort(context, targets)} ${path}. ${product} listens there, so a restart does not help`;
        return draftOpenPort(text, 'firewall');
      }
      const text = `Check that ${product} on ${listTruncated(silent)} listens on its cluster address, and that no firewall rejects the connection`;
      const { text: action, commands } = draftRestart(context, silent);
      const otherwise = { text: `If it does not listen, ${lowercaseFirst(action)}`, commands };
      return { ...draftOpenPort(text, 'listeners', 'firewall'), choices: [otherwise] };
    }
    default:
      return assertNever(trouble);
  }
}

function formatClusterPort(context: PlannerContext, members: Members): string {
  const addresses = context.members.flatMap(({ member, row, facts }) =>
    members.includes(member) ? (facts?.clusterAddress ?? row?.address ?? []) : [],
  );
  const ports = [...new Set(addresses.flatMap((address) => /:(\d{1,5})$/.exec(address)?.[1] ?? []))];
  return ports.length === 0 ? 'the cluster port' : `the cluster port (${listTruncated(ports)})`;
}

export function draftAddressRepair(context: PlannerContext, members: Members): StepDraft {
  const text = `Restore the cluster address${formatRecordedAddresses(context, members)} on ${listTruncated(members)}, and make it static`;
  return draftManual('restore-address', members, text, 'addresses');
}

/** Returns the members' addresses from the nodes table in parentheses, or nothing if any is unknown. */
export function formatRecordedAddresses(context: PlannerContext, members: Members): string {
  const addresses = context.members.flatMap(({ member, row }) =>
    members.includes(member) ? (row?.address ?? []) : [],
  );
  return addresses.length < members.length ? '' : ` (${listTruncated(addresses.map(formatReported))})`;
}

export function draftNameRepair(members: Members): StepDraft {
  const text = `Fix DNS on ${listTruncated(members)}, or add the members' names to /etc/hosts there`;
  return draftManual('fix-name-resolution', members, text);
}
