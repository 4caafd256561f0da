/** The steps for members that are missing, left over, removed or declared dead. */
import { buildNextCommand } from '../../../domain/remediation/next-command.ts';
import { assertNever } from '../../../domain/common/assert-never.ts';
import { MEMBER_NAME_PATTERN, type MemberName, memberNames, requireMemberName } from '../../../domain/common/ids.ts';
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import { buildRequest } from '../../../domain/plan/operations/requests.ts';
import type { MemberFence } from '../../../domain/cluster/fence.ts';
import type { ManualStep } from '../../../domain/remediation/shell-command.ts';
import { listOrphans, nameOrphan } from '../../../procedures/remove/subject.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { FENCE_GRACE_S } from '../../../text/dead-host-commands.ts';
import { formatReported, inflect, joinSentences, listTruncated } from '../../../text/grammar.ts';
import {
  buildPart,
  draftFix,
  draftManual,
  draftRestart,
  draftSymptom,
  type StepDraft,
  type StepRules,
  type Subject,
} from '../step-drafts.ts';
import { isOrdinaryChange } from '../../../domain/diagnosis/shared/cluster-identity.ts';
import { isDisabled } from '../../../domain/diagnosis/shared/daemon-state.ts';
import { isStandalone } from '../../../domain/diagnosis/diagnosis-context.ts';
import { listFences } from '../../../domain/diagnosis/shared/fence.ts';
import { isClusterOperational } from '../../../domain/diagnosis/shared/version-skew.ts';
import { findHostLife } from '../../../domain/maintenance/signs-of-life.ts';
import { formatRecordedAddresses } from './host.ts';

type Members = readonly MemberName[];

const CHECK_HOST = 'Check that clusters.yaml points to the right host';

export const MEMBERSHIP_STEPS = {
  'lxd-missing': ({ members, says }) =>
    says.isListed
      ? { ...draftManual('fix-membership', members, CHECK_HOST), operations: [buildRemoval(members)] }
      : draftManual('edit-configuration', members, CHECK_HOST),
  'not-clustered': ({ members, names, says }, context) => {
    if (says.of === 'standalone')
      return draftManual(
        'fix-membership',
        members,
        `Enable clustering on ${names}, as ${context.pkg.product}'s manual describes, or delete it from clusters.yaml`,
      );
    if (says.of === 'alone') return draftManual('edit-configuration', members, CHECK_HOST);
    if (says.of === 'not-joined') {
      const join =
        says.differs === undefined
          ? `Join ${names} to the cluster`
          : `Install the cluster's version on ${names} and join it`;
      const text = `${join}, or delete ${inflect(members.length, 'it', 'them')} from clusters.yaml`;
      return {
        ...draftManual('fix-membership', members, text),
        choices: [
          buildPart(
            'If an earlier join failed, look for its certificate in the trust store, and remove it',
            says.serving.slice(0, 1),
            { of: 'inspect', what: 'trust-store' },
          ),
          ...listJoinParts(context, members),
        ],
      };
    }
    return draftReplacement(context, members, says.isIdentified === true);
  },
  'member-removed': ({ members, names, product, says: { running, fences } }, context) => {
    const leave = `Leave ${product} stopped on ${names}, and either delete ${inflect(members.length, 'it', 'them')} from clusters.yaml or rejoin`;
    return {
      ...(running.length === 0
        ? draftManual('edit-configuration', members, leave)
        : { ...draftFence(context, running, fences), action: 'retire-member', isManual: true }),
      choices: [buildErasure(context, members), ...listJoinParts(context, members)],
    };
  },
  'member-pending': ({ members, product, says: { failed } }) => {
    if (failed === undefined) {
      const text = 'Wait for the join to finish, which takes a few minutes at most';
      return { ...draftManual('fix-membership', members, text), limit: {} };
    }
    const commands = failed.rows.map(({ id }) => ({ of: 'delete-pending-row', id }) as const);
    const text = `Delete the pending ${inflect(commands.length, 'row', 'rows')} on ${failed.via}`;
    return {
      ...draftFix('fix-membership', members, text, runOn([failed.via], ...commands)),
      choices: [buildPart(`To join again, reinstall ${product} on that host and use a new token`, [])],
    };
  },
  'inventory-mismatch': draftInventoryFix,
  'own-row-missing': ({ members, names, product }, context) =>
    draftManual(
      'fix-startup-failure',
      members,
      `Give ${names} the address in the nodes table${formatRecordedAddresses(context, members)} back, or follow ${product}'s procedure for changing a member's address`,
      'addresses',
    ),
  'name-outdated': ({ members }, context) => draftRestart(context, members),
  'raft-node-left-over': ({ members, says: { addresses } }, context) => {
    const entries = listOrphans(context.reached).filter(({ address }) => addresses.includes(address));
    const names = entries.map(nameOrphan).filter((name) => MEMBER_NAME_PATTERN.test(name));
    const text = `Remove the stale raft ${addresses.length > 1 ? 'nodes, one at a time' : 'node'}`;
    const operations = names.slice(0, 1).map((name) => buildRemoval([requireMemberName(name)]));
    return { ...draftManual('remove-member', members, text), operations };
  },

  'dead-member-running': ({ members, product, says: { unreachable, fences, overwritten } }, context) => {
    const fence = { ...draftFence(context, members, fences), isManual: unreachable.length > 0 };
    if (overwritten === undefined) return fence;
    const { members: confirmed, unconfirmed = [], dead } = overwritten;
    const survivors = listTruncated([...confirmed, ...unconfirmed]);
    const text = `${fence.text}. Do not restart ${product} on ${survivors}, which can erase the newer changes that a second quorum recovery gets back`;
    if (confirmed.length === 0) return { ...fence, text: `${text} if they are missing` };
    const command = { ...buildNextCommand('recover-quorum', context.cluster), members: dead };
    return { ...fence, text, lockstep: { role: 'follows', command } };
  },
  'recovery-unfinished': ({ members, names, product, says: { run, isReachable, running } }) => {
    if (!isReachable) {
      const giveUp =
        'If the host is gone for good, delete it from clusters.yaml, which ends the recovery and gives up any changes made there';
      const reach = draftManual('reach-host', members, `Restore access to ${names} without starting ${product}`);
      return { ...reach, choices: [buildPart(giveUp, [])], isPreferred: true };
    }
    const stop = running.length === 0 ? '' : ` stop ${product} on ${listTruncated(running)},`;
    const commands = [...runOn(running, { of: 'stop' }), ...runOn(members, { of: 'restore-backup', run })];
    return draftFix(
      'restore-backup',
      members,
      `Abort run ${run} if it is paused,${stop} and restore the backup on ${names}`,
      commands,
    );
  },
  'declared-dead': ({ members, says }, context) => [
    ...(says.host === 'stopped' ? [draftDisable(context, members)] : []),
    draftRemoval(members),
  ],
  'stale-entry': (finding, context) => ({ ...draftWayBack(finding, context), isOptional: true }),
} satisfies Partial<StepRules<FindingData['kind']>>;

/** `remove` and `recover-quorum` give a member up only once its host is fenced. */
function draftReplacement(context: PlannerContext, members: Members, isIdentified: boolean): StepDraft {
  const names = listTruncated(members);
  const hosts = context.reached.filter(({ member }) => members.includes(member));
  const isFenced = hosts.every(({ observation }) => findHostLife(observation) === null);
  const fence = draftFence(context, members, listFences(hosts));
  const choices = [{ text: `To give up the old member: ${fence.text}`, commands: fence.commands }];
  if (isClusterOperational(context)) {
    if (isFenced) return draftRemoval(members);
    const text = `Look for the instances that ${names} had, and then replace the old member`;
    return { ...draftManual('fix-membership', members, text), choices };
  }
  const needsRecovery = context.input.diagnosis.findings.some(
    ({ kind, says }) =>
      kind === 'quorum-lost' && says.of === 'missing' && says.survivor !== null && says.unseen.length === 0,
  );
  if (isFenced || !needsRecovery) return draftSymptom(members, 'Get the quorum back first');
  return isIdentified ? fence : { ...draftManual('edit-configuration', members, CHECK_HOST), choices };
}

const THEN_RELOAD = 'in clusters.yaml, and have a running service read it with "lockstep config reload"';

function draftInventoryFix(
  { members, says: { misfits } }: Subject<'inventory-mismatch'>,
  context: PlannerContext,
): StepDraft {
  const renames = misfits.flatMap((one) =>
    one.of === 'other-name' ? [`${listTruncated(one.members)} to ${formatReported(one.name)}`] : [],
  );
  const draft = (text: string): StepDraft => draftManual('edit-configuration', members, `${text} ${THEN_RELOAD}`);
  const unconfigured = misfits.flatMap((one) => (one.of === 'unknown-rows' ? one.rows : []));
  const offline = unconfigured.flatMap(({ name, isOffline }) => (isOffline ? formatReported(name) : []));
  if (offline.length > 0)
    return draft(`Check the host and network of ${listTruncated(offline)} first. Then correct the members`);
  if (!misfits.every(isOrdinaryChange)) {
    return draft(
      renames.length === misfits.length
        ? `Unless the entry points to the wrong host, rename ${listTruncated(renames)}`
        : 'Correct the members',
    );
  }
  if (renames.length > 0) return draft(`Rename ${listTruncated(renames)}`);
  const added = unconfigured.map(({ name }) => formatReported(name));
  const add = `add ${inflect(added.length, 'it', 'them')} to the members`;
  const via = context.reached.find(({ facts }) => facts.program?.groups != null)?.observation;
  if (via === undefined)
    return draft(`Give Lockstep the same SSH access to ${listTruncated(added)} as to the others, ${add}`);
  const init = { of: 'update-members', cluster: context.cluster, host: { host: via.host, port: via.port } } as const;
  return {
    ...draft(
      `Set up ${listTruncated(added)} with "lockstep init" first. Then add the ${inflect(added.length, 'entry', 'entries')} that it prints to the members`,
    ),
    commands: [{ member: null, run: init }],
  };
}

export function buildRemoval(members: Members): NonNullable<StepDraft['operations']>[number] {
  return buildRequest('remove', members.slice(0, 1));
}

export function draftRemoval(members: Members): StepDraft {
  const text = `Remove ${listTruncated(members)} from the cluster${members.length > 1 ? ', one at a time' : ''}`;
  return { ...draftManual('remove-member', members, text), operations: [buildRemoval(members)] };
}

/** A member without a fence cannot be reached, so its host has to be powered off. */
function draftFence({ pkg }: PlannerContext, members: Members, fences: readonly MemberFence[] = []): StepDraft {
  const commands = fences.flatMap(({ member, fence }) => (fence === null ? [] : runOn([member], { of: 'fence' })));
  const fenced = members.filter((member) => commands.some((command) => command.member === member));
  const others = members.filter((member) => !fenced.includes(member));
  const text = joinSentences(
    others.length === 0 ? null : `Power off ${listTruncated(others)} now.`,
    fenced.length === 0
      ? null
      : `Stop and disable ${pkg.product} on ${listTruncated(fenced)} now, which shuts down the instances there and kills those left after ${FENCE_GRACE_S} s.`,
  );
  return draftFix('fence-member', members, text.slice(0, -1), commands);
}

function draftDisable({ pkg }: PlannerContext, members: Members): StepDraft {
  const commands = runOn(members, { of: 'fence' });
  return draftFix('fence-member', members, `Disable ${pkg.product} on ${listTruncated(members)}`, commands);
}

function buildErasure({ pkg }: PlannerContext, members: Members): ManualStep {
  const text = `To rejoin, first save any instance data, then erase ${pkg.product} with its local instances, and install it again`;
  return buildPart(text, members, { of: 'purge' });
}

function listJoinParts(context: PlannerContext, members: Members, via?: MemberName): readonly ManualStep[] {
  const online = memberNames(inPhase(context, 'serving').filter(({ row }) => row !== null));
  const [issuer] = via === undefined ? online.filter((member) => !members.includes(member)) : [via];
  const tokens = members.map((member) => ({ of: 'create-token', member }) as const);
  // The command that joins ends the fence of a package itself.
  const fenced = memberNames(
    context.reached.filter((node) => members.includes(node.member) && isStandalone(node) && isDisabled(node)),
  );
  const enable = buildPart(
    `First enable ${context.pkg.product} again`,
    fenced,
    { of: 'enable-sockets' },
    { of: 'start', isReset: false },
  );
  return [
    ...(context.pkg.hasSnapd && fenced.length > 0 ? [enable] : []),
    buildPart('To join, create a token on an online member', issuer === undefined ? [] : [issuer], ...tokens),
    buildPart(`Enter it on the joining host, which must have the members' ${context.pkg.product} version`, members, {
      of: 'join',
    }),
  ];
}

/** Drafts the next step from a removed host to a working member. */
function draftWayBack(
  { members, names, says: { host, join } }: Subject<'stale-entry'>,
  context: PlannerContext,
): StepDraft {
  const them = inflect(members.length, 'it', 'them');
  const edit = draftManual(
    'edit-configuration',
    members,
    `Delete ${names} from clusters.yaml, or add ${them} to the cluster again`,
  );
  switch (host) {
    case 'stopped':
      return draftDisable(context, members);
    case 'silent':
    case 'unreadable':
      return {
        ...edit,
        text: `Delete ${names} from clusters.yaml once the ${inflect(members.length, 'host is', 'hosts are')} disposed of, or boot one host at a time to use ${them} again`,
      };
    case 'fenced':
      return { ...edit, choices: [buildErasure(context, members)] };
    case 'uninstalled': {
      const isKnown = join !== undefined && context.pkg.hasSnapd && /^\d+$/.test(join.revision);
      const install = isKnown ? [{ of: 'install-snap', revision: join.revision } as const] : [];
      return {
        ...edit,
        choices: [buildPart(`To rejoin, install the members' ${context.pkg.product} version`, members, ...install)],
      };
    }
    case 'reinstalled':
      return { ...edit, choices: listJoinParts(context, members, join?.via) };
    default:
      return assertNever(host);
  }
}
