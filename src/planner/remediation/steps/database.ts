/** The steps for members that cannot reach each other, reject each other's certificates or have no quorum. */
import type { Reason } from '../../../procedures/shared/reasons.ts';
import { deferRestart } from './daemon.ts';
import { listBlockers } from '../offer-operations.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import { lowercaseFirst, listTruncated } from '../../../text/grammar.ts';
import { listSlowHosts } from '../../../domain/diagnosis/health.ts';
import { selectFence } from '../../../domain/diagnosis/shared/fence.ts';
import { buildNextCommand } from '../../../domain/remediation/next-command.ts';
import { isDeclaredDead } from '../../../domain/cluster/history.ts';
import { findLeaderName } from '../../../domain/cluster/raft.ts';
import { assertNever } from '../../../domain/common/assert-never.ts';
import { type MemberName, memberNames } from '../../../domain/common/ids.ts';
import type { FindingKind, FindingData } from '../../../domain/finding/finding-kinds.ts';
import type { DialErrorKind } from '../../../domain/finding/shared-params.ts';
import { buildRequest } from '../../../domain/plan/operations/requests.ts';
import type { Inspection, MemberCommand } from '../../../domain/remediation/shell-command.ts';
import { listHealingRisks } from '../../../procedures/shared/healing.ts';
import { inPhase, type PlannerContext } from '../../../procedures/shared/planner-context.ts';
import {
  buildPart,
  buildRestartCommands,
  draftFix,
  draftManual,
  draftRestart,
  draftStart,
  draftSymptom,
  draftWait,
  inspectOn,
  isQuorumRecoveryHalfDone,
  type StepDraft,
  type StepRules,
  type Subject,
} from '../step-drafts.ts';
import { draftAddressRepair, draftNameRepair } from './host.ts';

type Members = readonly MemberName[];

export const DATABASE_STEPS = {
  'quorum-lost': draftQuorumRepair,
  'peer-unreachable': ({ members, says: { direction, peers, trouble } }, context) =>
    draftLinkRepair(
      context,
      members,
      trouble,
      direction === 'inbound' ? [peers, members] : [members, peers, direction],
    ),
  'cluster-split': ({ members, product, says: { groups, removed, dead } }) => {
    // If one side was declared dead, `dead-member-running` has the step.
    if (dead !== undefined) return draftSymptom(members, `Stop ${product} now on ${listTruncated(dead)}`);
    const usual = removed.length === 0 ? '' : `, normally on ${listTruncated(removed)}, which the first has removed`;
    const choices = groups.map((group) =>
      buildPart(
        `Only to give up ${listTruncated(group.members)}, which shuts down the instances there and needs a reinstall to rejoin`,
        group.members,
        { of: 'fence' },
      ),
    );
    return {
      ...draftManual(
        'resolve-split',
        members,
        `Decide which group to keep, and stop ${product} now on the other${usual}`,
      ),
      choices,
    };
  },
  'member-unresponsive': ({ members, names, says }, context) =>
    says.diskError === null
      ? (deferRestart(context, members) ?? { ...draftRestart(context, members), maySettle: says.request !== 'leader' })
      : draftManual('investigate', members, `Check the disk on ${names}, and fix it before any restart`, 'disk'),
  'database-silent': ({ members, product, says: { isDisk, spares } }, context) => {
    const restart = draftRestart(context, members);
    const otherwise =
      spares.length === 0
        ? buildPart('If a daemon does not exit, end it', members, { of: 'kill' })
        : buildPart(
            `If that does not help, stop ${product} on all members, move database/global aside on the members without a database role (${listTruncated(spares)}), and start them all`,
            [],
          );
    const text = `${isDisk ? "Check every member's disk first. " : ''}${restart.text}`;
    return deferRestart(context, members) ?? { ...restart, text, choices: [otherwise], maySettle: !isDisk };
  },
  'heartbeat-stale': ({ members, product, says }, context) => {
    if (says.isStart) return draftWait(members);
    if (says.leader !== undefined) return deferRestart(context, [says.leader]) ?? draftRestart(context, [says.leader]);
    const text = `Search the leader's log for "heartbeat" and check the network between the members`;
    const leader = memberNames(context.reached).filter((member) => member === findLeaderName(...context.reached));
    const restart = `If that shows nothing, restart ${product} on the leader to get a new one`;
    return { ...draftManual('investigate', members, text), choices: [buildPart(restart, leader, { of: 'reload' })] };
  },
  'database-slow': ({ members }) =>
    draftManual(
      'investigate',
      members,
      'Check the disk latency and load on the voters, starting with the leader, and the network between them',
      'disk',
    ),

  'certificate-mismatch': draftCertificateCopy,
  'certificate-expiring': (finding, context) => draftRenewal(finding, context, 'renew-certificate'),
  'certificate-expired': (finding, context) => draftRenewal(finding, context, 'replace-certificate'),
} satisfies Partial<StepRules<FindingData['kind']>>;

function draftQuorumRepair({ members, says }: Subject<'quorum-lost'>, context: PlannerContext): StepDraft {
  if (says.of === 'apart') {
    if (says.trouble !== null) return draftLinkRepair(context, says.running, says.trouble, null);
    // Daemons that are still starting need up to a minute to elect a leader.
    const restart = draftRestart(context, says.running);
    if (inPhase(context, 'serving').length > 0) return { ...restart, isSymptom: true, maySettle: true };
    const text = `If this lasts, check the disk and the cluster address, and ${lowercaseFirst(restart.text)}`;
    return {
      ...draftWait(says.running, undefined, { instead: restart }),
      choices: [{ text, commands: restart.commands }],
      isSymptom: true,
    };
  }
  if (says.hasNoCopy === true) {
    const text = `Restore the database directory of ${listTruncated(says.erased)} from a backup, or else create a new cluster and import the instances from their storage pools`;
    return draftManual('investigate', members, text);
  }
  const { running, stopped, failing, erased, needed, survivor, dead = [] } = says;
  const unseen = says.unseen.filter((member) => !dead.includes(member));
  if (stopped.length > 0 && running + stopped.length >= needed) return draftStart(context, stopped);
  // The findings about the stopped and failing voters have the steps that bring them back.
  const isRepairable = running + stopped.length + failing.length >= needed && says.needsDamaged !== true;
  if (!isRepairable && unseen.length === 0 && erased.length + dead.length > 0 && survivor !== null) {
    return draftQuorumRecovery(context, [survivor], erased);
  }
  const isSlow = listSlowHosts(context.input.diagnosis).some(({ member }) => unseen.includes(member));
  if (isRepairable || isSlow || unseen.length === 0) return draftSymptom(members, 'Get enough voters running again');
  const why =
    says.needsDamaged === true
      ? ', because a damaged database can be replaced only while there is a quorum'
      : survivor === null
        ? ', because no running member has a copy of the database to recover the quorum from'
        : '';
  const bringBack = draftManual('reach-host', unseen, `Bring ${listTruncated(unseen)} back if at all possible${why}`);
  const hasSurvivor = survivor !== null || says.needsDamaged === true;
  return { ...(hasSurvivor ? withQuorumRecovery(context, bringBack, erased) : bringBack), isPreferred: true };
}

function draftQuorumRecovery(context: PlannerContext, members: Members, erased: Members): StepDraft {
  const draft = draftManual('recover-quorum', members, 'Recover the quorum without the lost members');
  return withQuorumRecovery(context, draft, erased);
}

/**
 * Every member must be either a survivor or dead, whether or not it is a voter. A survivor with a damaged log blocks the
 * recovery until it is fenced and named as dead too.
 */
function withQuorumRecovery(context: PlannerContext, draft: StepDraft, erased: Members): StepDraft {
  const isLost = (one: PlannerContext['members'][number]): boolean =>
    !one.reachable || erased.includes(one.member) || isDeclaredDead(one);
  const reported = context.input.diagnosis.findings.flatMap((one) =>
    one.kind === 'raft-damaged' && one.says.isIntact !== true ? one.members : [],
  );
  const damaged = context.reached.filter((one) => !isLost(one) && reported.includes(one.member));
  const dead = memberNames(context.members.filter((one) => isLost(one) || reported.includes(one.member)));
  if (dead.length === damaged.length || dead.length === context.members.length) return draft;
  const request = buildRequest('recover-quorum', dead);
  if (damaged.length === 0) return { ...draft, operations: [request] };
  const isResolvedByFence = ({ says }: Reason): boolean =>
    says.of === 'quorum-restart-suffices' || ('member' in says && damaged.some(({ member }) => member === says.member));
  if (!listBlockers(context, request).every(isResolvedByFence)) return draft;
  const names = listTruncated(memberNames(damaged));
  const text = `A quorum recovery has to give up the damaged log on ${names}, which may hold the newest data. Only for that, back it up and disable ${context.pkg.product} there, which shuts down its instances`;
  const commands = damaged.flatMap(({ member, observation }) => {
    const fence = selectFence(observation);
    return runOn([member], { of: 'back-up-database' }, ...(fence === null ? [] : [fence]));
  });
  const command = { ...buildNextCommand('recover-quorum', context.cluster), members: dead };
  return { ...draft, choices: [{ text, commands }], lockstep: { role: 'last-resort', command, request } };
}

/**
 * A quorum recovery that ended after it rewrote one survivor's raft configuration has to be finished. Started as they
 * are, that survivor and the others would have different logs.
 */
export function withoutUnsafeStart(context: PlannerContext, draft: StepDraft): StepDraft {
  const isHalfDone = draft.action === 'start-daemon' && isQuorumRecoveryHalfDone(context);
  return isHalfDone ? draftQuorumRecovery(context, draft.members, []) : withHealingDeferred(context, draft);
}

/** A dump cannot show that healing is off: a daemon writes it when it stops, and rolling runs turn healing off for that. */
function withHealingDeferred(context: PlannerContext, draft: StepDraft): StepDraft {
  const starts = draft.commands.filter(({ run }) => ['start', 'reload', 'kill'].includes(run.of));
  const risks = listHealingRisks(
    context,
    draft.action === 'restore-backup' ? [] : starts.flatMap(({ member }) => member ?? []),
  );
  const members = memberNames(risks.filter(({ facts }) => facts.leftovers?.patchGlobal === null));
  if (members.length === 0) return draft;
  const defer = buildPart('Delay automatic healing, so that no instance is started twice', members, {
    of: 'defer-healing',
  });
  const { text, commands } = draft;
  return { ...draft, commands: [...defer.commands, ...commands], byHand: [defer, { text, commands }] };
}

/** These findings come from a measurement, which is more precise than the error that a peer logs about it. */
const MEASURED_CAUSES: ReadonlySet<FindingKind> = new Set([
  'address-missing',
  'certificate-mismatch',
  'certificate-expired',
]);

/** The members that cannot connect, and their targets. Null if no member can reach any other. */
type Link = readonly [from: Members, to: Members, direction?: 'outbound' | 'both'] | null;

function draftLinkRepair(context: PlannerContext, members: Members, trouble: DialErrorKind, link: Link): StepDraft {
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
      const text = `Check that ${product} on ${to} listens on its cluster address, and that no firewall rejects the connection`;
      const { text: action, commands } = draftRestart(context, link?.[1] ?? members);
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

const ONE_CERTIFICATE = 'Put one valid cluster certificate on all members';

function draftRenewal(
  { members, names, product, says }: Subject<'certificate-expiring' | 'certificate-expired'>,
  context: PlannerContext,
  action: 'renew-certificate' | 'replace-certificate',
): StepDraft {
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
