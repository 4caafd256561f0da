/** Text of the operation `remove`: its card, its list of records, its refusals and the results of its steps. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type {
  AbandonedInstance,
  LifeSign,
  RemovalRefusals,
  RemoveTypes,
  RescuedInstance,
} from '../../domain/plan/operations/removal.ts';
import type { RecordKind } from '../../domain/observation/removal-facts.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import { inflect, joinSentences, listAll, listTruncated, plural, quoteOutput } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { formatInstance } from '../../text/stop-gate.ts';
import { formatFenceChoice } from '../../text/dead-host-commands.ts';
import { formatShellCommand, formatSnapCommand } from '../../text/shell-commands.ts';
import type { Impact, ProcedureMessages } from '../procedure.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

type Details = RemoveTypes['details'];

/** Details names at most this many records or instances per paragraph. The attached file has all of them. */
const MAX_DETAILED_NAMES = 40;

const RECORD_NOUNS: Readonly<Record<RecordKind, string>> = {
  instance: 'instance',
  volume: 'custom volume',
  bucket: 'storage bucket',
  image: 'image',
  forward: 'network forward',
  'load-balancer': 'load balancer',
  'instance-snapshot': 'instance snapshot',
  'instance-backup': 'instance backup',
  'volume-snapshot': 'volume snapshot',
  'volume-backup': 'volume backup',
};

export const REMOVE_MESSAGES: ProcedureMessages<'remove'> = {
  summary: 'remove a dead member from the cluster',
  refusalTitle: (cluster) => `Cannot remove a member of ${cluster}`,
  noun: ({ members }) => `removal of ${members.join()}`,
  action: ({ members }) => ({ verb: 'remove', object: members.join() }),
  success: ({ members, details }) =>
    `${members.join()} ${details.isHandedOver ? 'is ready for its removal by MicroCloud' : 'removed'}`,
  describe: describeRemoval,
  verified: ({ members, details }) =>
    joinSentences(
      details.isHandedOver ? null : `${members.join()} is no longer in the nodes table or the raft configuration.`,
      formatResult(members.join(), details),
    ),
  result: ({ members, details }) => formatResult(members.join(), details),
  instanceFate({ members, details: { lost, rescued, isHandedOver } }) {
    const deleted = isHandedOver ? [] : lost.flatMap(({ kind, names }) => (kind === 'instance' ? names : []));
    const describe = (names: readonly string[], fate: string): readonly string[] =>
      names.length === 0
        ? []
        : [`${listTruncated(names)} ${inflect(names.length, 'was', 'were')} ${fate} ${members.join()}`];
    const fates = [
      ...describe(deleted, 'removed from the cluster with'),
      ...describe(rescued.map(formatInstance), 'moved off'),
    ];
    return fates.length === 0 ? null : `${fates.join('. ')}.`;
  },
  stageTitle: ({ members }, { steps: [step] }) =>
    step?.call.kind === 'remove-member' ? `Remove ${members.join()} by force` : null,
  argumentNote({ members, details }, { member, call }) {
    if (call.kind !== 'rescue-instances' && call.kind !== 'remove-member') return null;
    const node = `${members.join()} is node ${call.rowId}`;
    if (call.kind === 'remove-member') return `In the cluster database, ${node}.`;
    // The plan lists a member's instances in the same order as the call.
    const own = details.rescued.filter(({ to }) => to === member);
    const instances = own.map((one, index) => `${formatInstance(one)} is instance ${call.instances[index] ?? '?'}`);
    return `The numbers are IDs in the cluster database: ${listTruncated([node, ...instances])}.`;
  },
  attachment: (plan, operation) =>
    operation.details.lost.length + operation.details.rescued.length === 0
      ? null
      : { name: `${plan.cluster}-remove-${operation.members.join()}.txt`, text: formatRecordList(operation) },
};

function describeRemoval(plan: Plan, { members, details }: PlannedOperation<'remove'>): Impact {
  const pkg = getPackaging(plan);
  const member = members.join();
  const { rowId, address, via, rescued, lost } = details;
  const dump = `${pkg.commonDir}/lockstep/${plan.run ?? 'RUN'}/global.sql`;
  const dumpNote = `The dump is ${dump} on ${via}. It contains secrets, and stays until it is deleted by hand.`;
  if (details.isPending)
    return {
      ...describePendingRemoval(member, details),
      details: [`The run deletes the pending row of ${member} from the nodes table.`, dumpNote],
    };
  const isCut = [...lost.map(({ names }) => names), rescued].some(({ length }) => length > MAX_DETAILED_NAMES);
  const rescues = formatRescues(rescued, listTruncated);
  return {
    consequences: {
      lost: rowId === null ? 'Nothing. Cannot be undone.' : formatLosses(lost),
      check: formatHostCheck(member, details),
    },
    action:
      rowId === null
        ? `Make the cluster forget the address ${address}, which is all that is left of ${member}.`
        : details.isHandedOver
          ? 'Back up the database and move the instances on shared storage. The last step is yours: microcloud remove.'
          : `Remove ${member} from the cluster by force.`,
    downtime: 'None.',
    instances: rescues.length === 0 ? 'Those on other members keep running.' : rescues.join(' '),
    rollback: `None. The host can only join again after its ${pkg.product} has been wiped. ${via} keeps a dump of the database.`,
    warnings: listWarnings(details, pkg),
    details: [
      ...lost.map(({ kind, names }) => `Records to delete, ${countRecords({ kind, names })}: ${listDetailed(names)}.`),
      ...(rescued.length > 1 ? formatRescues(rescued, listDetailed) : []),
      ...(isCut ? ['The attached file lists every name.'] : []),
      ...(rowId === null
        ? [`The run removes the raft entry ${address}.`]
        : [
            `${pkg.product} also deletes the certificate and the settings of ${member} (${address}). It erases no data.`,
          ]),
      dumpNote,
    ],
  };
}

function describePendingRemoval(member: string, { via }: Details): Omit<Impact, 'details'> {
  return {
    consequences: {
      lost: 'No instance, volume or image.',
      check: `Make sure that the join of ${member} is no longer running.`,
    },
    action: `Clear what the failed join of ${member} has left in the cluster's member list.`,
    downtime: 'None.',
    instances: 'Not affected.',
    rollback: `None, but ${member} can try to join again. ${via} keeps a dump of the database.`,
    warnings: [],
  };
}

/** Snapshots and backups are only counted here. */
function formatLosses(lost: Details['lost']): string {
  if (lost.length === 0) return 'No instance, volume or image. Cannot be undone.';
  const groups = lost.map((group) =>
    isDependent(group) ? countRecords(group) : `${countRecords(group)}: ${listTruncated(group.names)}`,
  );
  const isCut = lost.some((group) => isDependent(group) || listTruncated(group.names) !== listAll(group.names));
  return `The records of ${groups.join('; ')}.${isCut ? ' Details has every name.' : ''} Cannot be undone.`;
}

function isDependent({ kind }: Details['lost'][number]): boolean {
  return kind.endsWith('-snapshot') || kind.endsWith('-backup');
}

function countRecords({ kind, names }: Details['lost'][number]): string {
  return plural(names.length, RECORD_NOUNS[kind]);
}

function listDetailed(names: readonly string[]): string {
  const more = names.length - MAX_DETAILED_NAMES;
  return more > 0 ? `${names.slice(0, MAX_DETAILED_NAMES).join(', ')} and ${more} more` : names.join(', ');
}

const RESCUE_LABELS: Readonly<Record<RescuedInstance['after'], string>> = {
  started: 'To move and start',
  stopped: 'To move and leave stopped, as last recorded',
  'needs-volume': 'To move but not start, because an attached volume is lost',
  'host-answers': 'To move, leave stopped and set to boot.autostart=false, because the host may be on',
};

/** Groups the rescued instances by what happens to them. */
function groupRescues(rescued: Details['rescued']): readonly (readonly [label: string, names: readonly string[]])[] {
  return Object.entries(RESCUE_LABELS)
    .map(([after, label]) => [label, rescued.filter((one) => one.after === after).map(formatMove)] as const)
    .filter(([, names]) => names.length > 0);
}

function formatMove(instance: RescuedInstance): string {
  return `${formatInstance(instance)} (to ${instance.to})`;
}

function formatRescues(rescued: Details['rescued'], list: (names: readonly string[]) => string): readonly string[] {
  return groupRescues(rescued).map(([label, names]) => `${label}: ${list(names)}.`);
}

function getAbandonCauses(pkg: Packaging): Readonly<Record<AbandonedInstance['why'], string>> {
  return {
    'no-rescue': '--no-rescue was given',
    'no-target': 'no online member is eligible (architecture, cluster groups, scheduler.instance, evacuation)',
    'old-lxd': `${pkg.product} before 5.21.3 and 6.2 can do that only on Ceph`,
  };
}

function formatHostCheck(member: string, { host, rescued }: Details): string {
  const risk = rescued.length === 0 ? '' : ' An instance that runs twice corrupts its disk.';
  const checks: Readonly<Record<Details['host'], string>> = {
    fenced: `${member} is fenced. Keep it so.`,
    silent: `Make sure that ${member} is off, not just cut off.${risk}`,
    rejecting: `Make sure that ${member} is off. It reacts to connections, so it may be on.${risk}`,
    unconfigured: `Make sure that ${member} is off. It is not in clusters.yaml, so SSH was not tried.${risk}`,
  };
  return checks[host];
}

function listWarnings({ abandoned, remaining, offline, rowId }: Details, pkg: Packaging): string[] {
  return [
    ...Object.entries(getAbandonCauses(pkg)).flatMap(([why, cause]) => {
      const names = abandoned.filter((one) => one.why === why).map(formatInstance);
      const verb = inflect(names.length, 'is', 'are');
      return names.length === 0 ? [] : [`${listTruncated(names)} ${verb} on shared storage but not moved: ${cause}.`];
    }),
    ...(offline.length === 0 ? [] : [`Also offline, and not removed by this run: ${listTruncated(offline)}.`]),
    ...(rowId !== null && remaining === 2 ? ['Only 1 database voter remains.'] : []),
  ];
}

function formatResult(member: string, details: Details): string {
  const { rescued, lost, via, isConfigured, isHandedOver, hasOvn } = details;
  if (details.isPending) {
    return joinSentences(
      `Before ${member} joins again with a new token, remove its server certificate from the trust store if that still lists it.`,
      isConfigured ? 'If it is not to join, delete it from clusters.yaml.' : null,
    );
  }
  const started = rescued.filter(({ after }) => after === 'started').map(formatMove);
  const stopped = rescued.filter(({ after }) => after !== 'started').map(formatMove);
  const moves = joinSentences(
    started.length === 0 ? null : `Moved and started: ${listTruncated(started)}.`,
    stopped.length === 0 ? null : `Moved, not started: ${listTruncated(stopped)}.`,
    rescued.some(({ after }) => after === 'host-answers')
      ? `Once ${member} is certainly off, start them and restore their boot.autostart.`
      : null,
  );
  if (isHandedOver) {
    return joinSentences(
      moves || null,
      `${via} has a dump of the database. Finish the removal there. After a loss of quorum, first recover MicroCloud, MicroCeph and MicroOVN.`,
      `With MicroCeph, start by removing the OSDs and the monitor of ${member}: "${formatSnapCommand({ of: 'remove-from-ceph', member })}".`,
      `Then run "${formatSnapCommand({ of: 'remove-from-microcloud', member })}".`,
      lost.length === 0 ? null : `That deletes the records of ${listAll(lost.map(countRecords))}.`,
      'It also changes osd_pool_default_size, so set that back with the line that the first command has printed. It can lower the size of pools too.',
      `If it fails on Ceph, run "${formatSnapCommand({ of: 'remove-from-microceph', member })}" and repeat it.`,
      `Finally, remove the OVN database servers of ${member}.`,
    );
  }
  return joinSentences(
    moves || null,
    lost.length === 0
      ? null
      : `The records of ${listAll(lost.map(countRecords))} were deleted; ${via} has the dump from before.`,
    `Keep ${member} off${isConfigured ? ' and delete it from clusters.yaml' : ''}, or see "Add the host again" in docs/disaster-recovery.md. Adding it erases its local instances.`,
    hasOvn
      ? `${member} is still an OVN chassis and gateway candidate. To remove it, run this where OVN's databases are: ${formatSnapCommand({ of: 'remove-chassis', member })}`
      : null,
  );
}

function formatRecordList({ members, details: { lost, rescued } }: PlannedOperation<'remove'>): string {
  return [
    ...lost.map((group) => [`Records to delete with ${members.join()}, ${countRecords(group)}`, group.names] as const),
    ...groupRescues(rescued),
  ]
    .map(([label, names]) => `${label}:\n  ${names.join('\n  ')}\n`)
    .join('\n');
}

export function getRemovalReasons(pkg: Packaging): Readonly<Record<string, string>> {
  return {
    'dump-failed': `${pkg.product} did not return a complete dump of the database`,
    'host-answers': "the dead member's host refuses connections, so it may still run the instances",
    'member-answers': "the dead member's cluster port answers, so it is not dead",
    'member-gone': 'the dead member is no longer in the nodes table',
    'member-joined': 'the member has finished joining, so its row was not deleted',
    'member-heartbeat': 'the dead member has a recent heartbeat, so it is not dead',
    'no-dump': 'this run has no intact dump of the database, so the member was not removed',
    'port-unknown': "the dead member's cluster port could not be tested, which needs curl",
    'raft-entry-in-use': 'the raft entry belongs to a member of the cluster',
    'raft-entry-remains': 'the raft configuration still has the entry',
    'records-changed': 'the member has other records than the plan lists, so it was not removed',
    'removal-failed': `${pkg.product} did not remove the member`,
    'removal-running': `${pkg.product} is still removing the member and copying images`,
    'rescue-failed': `${pkg.product} could not move every instance (a plan with --no-rescue gives them up)`,
  };
}

function formatLifeSign(member: string, sign: LifeSign, pkg: Packaging): string {
  switch (sign.kind) {
    case 'online':
      return `${member} is online. Lockstep removes only dead members; evacuate a working one and use ${pkg.client} cluster remove.`;
    case 'ssh-answers':
      return `The host of ${member} accepts SSH connections, and Lockstep could not check that ${pkg.product} is disabled there.`;
    case 'lxd-running':
      return `${pkg.product} is running on ${member}.`;
    case 'lxd-enabled':
      return `${pkg.product} on ${member} is stopped but not disabled, so it could start again.`;
    case 'unread':
      return `The host of ${member} answers, and the state of ${pkg.product} and its instances there could not be read.`;
    case 'instances':
      return `${member} still runs ${plural(sign.names.length, 'instance')}: ${listTruncated(sign.names)}.`;
    case 'heartbeat':
      return `${member} answered a heartbeat ${sign.ageS} s ago. ${pkg.product} counts it as offline after ${sign.thresholdS} s.`;
    case 'port':
      return `The cluster port of ${member} (${sign.address}) accepts connections from ${listTruncated(sign.from)}.`;
    default:
      return assertNever(sign);
  }
}

export const REMOVAL_REFUSALS: RefusalMessages<keyof RemovalRefusals> = {
  'member-alive': ({ member, sign, fence }, pkg) =>
    joinSentences(formatLifeSign(member, sign, pkg), fence ? formatFenceChoice(fence, pkg) : null),
  'removal-needs-leader': ({ member }) =>
    `Removing ${member} needs a database leader, but no other member is known to be online with a working database.`,
  'removal-not-read': ({ member }) => `The records of ${member} have not been read.`,
  'removal-unread': ({ member, reader, error }) =>
    `${reader} did not report the records of ${member}${error === '' ? '' : `: ${quoteOutput(error)}`}.`,
  'port-untested': ({ address, from }) =>
    `${listTruncated(from)} could not test whether ${address} answers. The test needs curl.`,
  'heartbeats-stalled': ({ member }) =>
    `The leader has recorded no recent heartbeat of any member, so the old one of ${member} proves nothing.`,
  'nothing-to-remove': ({ cluster, member, members, orphans, closest }) =>
    joinSentences(
      `${cluster} has no member ${member}.`,
      closest === undefined ? null : `The closest name is ${closest}.`,
      `Its members are ${listTruncated(members)}.`,
      orphans.length === 0 ? null : `To remove a leftover raft entry, name it as ${listTruncated(orphans, 'or')}.`,
    ),
  'removal-pending': ({ member }) =>
    `${member} may still be joining. Its pending row can be removed once the join has failed, after 10 min at most.`,
  'pending-has-records': ({ member }) =>
    `${member} is marked as pending, but has instances, volumes or other records, which a failed join does not leave. Find out who has changed its row in the nodes table.`,
  'removal-host-answers': ({ member }) =>
    `${member} now reacts to connections, so its host may be on. Power it off and retry, or abort and plan again to move its instances without starting them.`,
  'too-many-records': ({ member, limit }, pkg) =>
    `${member} has more than ${limit} records, which a plan cannot list. Run this on an online member: ${formatShellCommand({ of: 'force-remove', member }, pkg)}`,
  'too-many-rescues': ({ member, target, limit }, pkg) =>
    `More than ${limit} instances would move from ${member} to ${target}. Move some with ${pkg.client} move --target first.`,
  'losses-changed': ({ member, added, gone }) =>
    [
      `The records that are deleted with ${member} have changed since the plan was created.`,
      ...(added.length === 0 ? [] : [`New: ${listTruncated(added)}.`]),
      ...(gone.length === 0 ? [] : [`No longer deleted: ${listTruncated(gone)}.`]),
    ].join(' '),
  'member-rejoined': ({ member }) => `${member} has joined the cluster again since the plan was created.`,
  'still-listed': ({ member, reader, table }) => `The ${table} table on ${reader} still lists ${member}.`,
};
