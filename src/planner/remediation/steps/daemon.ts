/** The steps for a daemon that is stopped, hung or fails to start. */
import { suggestsRecovery } from '../../../domain/finding/finding.ts';
import { inflect, formatReported, listTruncated } from '../../../text/grammar.ts';
import { assertNever } from '../../../domain/common/assert-never.ts';
import { type MemberName, memberNames } from '../../../domain/common/ids.ts';
import type { FailureLine } from '../../../domain/finding/shared-params.ts';
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import { buildRequest } from '../../../domain/plan/operations/requests.ts';
import type { Inspection } from '../../../domain/remediation/shell-command.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { findGeneralBlockers } from '../../../procedures/upgrade/guards.ts';
import { findRecommendedStrategy } from '../../../procedures/select-strategy.ts';
import { draftRecovery } from '../recovery-steps.ts';
import {
  buildPart,
  buildStartCommands,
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
  withTypedCommand,
} from '../step-drafts.ts';
import { draftFreeSpace, draftInstanceLog } from './host.ts';
import { advisePool } from './pool-hints.ts';
import { formatProcessName } from '../../../text/stop-gate.ts';

type Members = readonly MemberName[];

export const DAEMON_STEPS = {
  'daemon-down': draftDaemonDown,
  'unit-failed-or-disabled': draftUnitRepair,
  'socket-missing': ({ members }, context) => {
    // A reload passes the same deleted socket to the next daemon. An older snap's stop would end LXCFS.
    const canStop = context.reached.every(
      ({ member, facts }) => !members.includes(member) || facts.stopKnowsCrashed === true,
    );
    const commands = canStop
      ? runOn(members, { of: 'stop' }, { of: 'start', isReset: false })
      : runOn(members, { of: 'reload' });
    return draftRestart(context, members, commands);
  },
  'crash-loop-other-cause': ({ members, says }, context) => ({
    ...draftStartupRepair(context, members, says.line),
    ...(says.isLeaderless && { isSymptom: true }),
  }),
  'raft-damaged': draftDatabaseRepair,
  'daemon-crashed': ({ members, names, says: { pattern } }, context) => {
    if (pattern === 'aborted') return draftBugReport(context, members);
    if (pattern === 'out_of_memory')
      return draftManual('investigate', members, `Find out what is using the memory on ${names}`, 'memory');
    return draftLogReading(context, members, 'investigate');
  },
  'error-recurring': (
    {
      members,
      says: {
        instances: [instance],
        support,
      },
    },
    context,
  ) => {
    if (instance !== undefined)
      return draftInstanceLog(members, `See the state and the log of ${formatProcessName(instance.name)}`, instance);
    const draft = draftLogReading(context, members, 'investigate');
    return support === null ? { ...draft, choices: [] } : draft;
  },
  'release-fails': draftReleaseChange,
  'running-differs-from-installed': ({ members, names, product, says }, context) => {
    if (says.of === 'replaced') {
      if (says.affectsInstances === true) return draftSymptom(members, `Finish the upgrade on ${names}`);
      const text = 'Decide between the running and the installed version before that daemon restarts';
      return withTypedCommand(context, draftManual('investigate', members, text), 'explain');
    }
    const text = `Before you start anything on ${names}, find out which ${product} is running there, and keep only one`;
    return draftManual('stop-other-lxd', members, text, 'processes');
  },
  'units-missing': ({ members, names }) =>
    draftFix(
      'repair-snap',
      members,
      `Have snapd write the units on ${names} again, which can shut down the instances there`,
      runOn(members, { of: 'rewrite-units' }),
    ),
  'daemon-stopping': ({ members, names, product, says }, context) => {
    if (!says.isStuck)
      return draftWait(members, `Close any exec or console session on ${names}, and let ${product} stop`);
    return says.hasExited
      ? draftManual('investigate', members, `See what is blocked on storage on ${names}`, 'blocked-processes')
      : draftKill(context, members);
  },
  'daemon-hung': ({ members, names, product, says: { of, pid } }, context) => {
    if (of === 'unresponsive') return draftKill(context, members);
    if (of === 'suspended') {
      return draftFix(
        'resume-daemon',
        members,
        `Get ${product} on ${names} running again`,
        runOn(members, { of: 'resume', pid }),
      );
    }
    const { text, commands } = draftKill(context, members);
    return {
      ...draftManual('investigate', members, `Check the storage pools and mounts on ${names}`, 'blocked-processes'),
      choices: [{ text: `If ${product} stays hung afterward: ${text}`, commands }],
    };
  },
} satisfies Partial<StepRules<FindingData['kind']>>;

/** While a host is overloaded, a timeout does not show that a daemon hangs, and a restart adds to the load. */
export function deferRestart(context: PlannerContext, members: Members): StepDraft | null {
  const slow = context.members.filter(({ facts, observation }) => facts?.overload || observation.reach.kind === 'slow');
  if (slow.length === 0) return null;
  const { text, commands } = draftRestart(context, members);
  const choices = [{ text: `Only if that does not help: ${text}`, commands }];
  return { ...draftManual('investigate', members, `Reduce the load on ${listTruncated(memberNames(slow))}`), choices };
}

function draftKill(context: PlannerContext, members: Members): StepDraft {
  return draftRestart(context, members, runOn(members, { of: 'kill' }));
}

function draftDaemonDown(finding: Subject<'daemon-down'>, context: PlannerContext): StepDraft | readonly StepDraft[] {
  const { members, names, product, says } = finding;
  switch (says.of) {
    case 'stopped': {
      // During version skew, the recovery decides whether and when a stopped daemon is started.
      if (findRecommendedStrategy(context) !== null)
        return draftRecovery(context, finding, `Fix the version skew and start ${product}`);
      const isSkewed = context.input.diagnosis.findings.some(
        (other) => suggestsRecovery(other) && other.kind !== 'daemon-down' && other.kind !== 'healing-on',
      );
      return { ...draftStart(context, members), ...(isSkewed && { isSymptom: true }) };
    }
    case 'starting':
      return { ...draftWait(members), ...(says.isLeaderless && { isSymptom: true }) };
    case 'hanging': {
      const [action, what, inspection] =
        says.at === 'storage'
          ? (['fix-storage-pool', 'storage pools and mounts', 'storage'] as const)
          : (['fix-network', 'networks and firewall tools', 'networks'] as const);
      return {
        ...draftManual(action, members, `Find what hangs in the ${what} on ${names}`, 'blocked-processes', inspection),
        choices: [
          buildPart('If it still hangs once that is fixed, end the daemon so that systemd restarts it', members, {
            of: 'kill',
          }),
        ],
      };
    }
    default:
      return assertNever(says);
  }
}

/**
 * Whether the next start needs no repair. The probe measures the disk, so it is no longer full or read-only unless a finding says so.
 * After a schema change, the members apply their patches at once, and one can lose the race for the database.
 */
function isTransient({ reached }: PlannerContext, members: Members, { pattern, said }: FailureLine): boolean {
  if (/\/var\/.*read-only file system/i.test(said))
    return reached.every(({ member, facts }) => !members.includes(member) || facts.isDiskReadOnly === false);
  return pattern === 'no_space' || /disk is full|Failed applying patch.*database is locked/.test(said);
}

function draftUnitRepair(
  finding: Subject<'unit-failed-or-disabled'>,
  context: PlannerContext,
): StepDraft | readonly StepDraft[] {
  const { members, names, product, says } = finding;
  switch (says.of) {
    case 'given-up': {
      if (says.why === 'versions') return draftRecovery(context, finding, 'Fix the version skew');
      if (says.why === 'elsewhere') return draftSymptom(members);
      const start = draftStart(context, members);
      // A start that fails again leaves a log line with the cause.
      if (says.line === null || isTransient(context, members, says.line)) return start;
      // A crash in the daemon's own code may not happen again, and no file is at fault.
      if (says.line.frame !== undefined) return [start, draftBugReport(context, members)];
      // A quorum recovery kills daemons that have no leader. Their last error is about that, and not about a start.
      if (isQuorumRecoveryHalfDone(context) && STARTUP_FIXES[says.line.pattern] === undefined)
        return [start, { ...draftLogReading(context, members, 'investigate'), isOptional: true }];
      const repair = draftStartupRepair(context, members, says.line);
      return [repair.isSymptom === true ? repair : { ...repair, action: 'fix-startup-failure' }, start];
    }
    case 'switched-off': {
      const text = `If ${product} should be running on ${names}, enable it`;
      // No single command applies if a unit is masked, or if the snap and the sockets are both disabled.
      if (says.by === null) return draftManual('enable-service', members, text);
      const commands =
        says.by === 'snap'
          ? runOn(members, { of: 'enable-snap' })
          : [...runOn(members, { of: 'enable-sockets' }), ...buildStartCommands(context, members)];
      return draftFix('enable-service', members, text, commands);
    }
    case 'not-after-reboot':
      return draftFix(
        'enable-service',
        members,
        `Enable the units on ${names}`,
        runOn(members, { of: 'enable-sockets' }),
      );
    case 'broken':
      return draftFix(
        'repair-snap',
        members,
        `Remount the snap on ${names}`,
        runOn(members, { of: 'remount', revision: says.revision }),
      );
    default:
      return assertNever(says);
  }
}

/** What to do about a startup error, as a clause that follows "On m1,". `saves`: the database is backed up first. */
type StartupFix = readonly [clause: string, ...shown: readonly (Inspection | 'saves')[]];

const SEARCH_TRACKER = 'back up the database, and search the issue tracker for the error';

const STARTUP_FIXES: Readonly<Record<string, StartupFix>> = {
  patch_sql_failed: ['fix or move the file named in the error'],
  patch_apply_failed: ['back up the database, and fix the problem named in the error', 'saves'],
  local_buckets: ['go back to the previous release and move the buckets'],
  upgrade_path: ['install LXD 4.0 first and upgrade from there'],
  recovery_patch_conflict: ['keep only the file that belongs to the most recent recovery'],
  schema_update_failed: [SEARCH_TRACKER, 'saves'],
  tool_missing: ['update or reboot the host so that the ZFS tools match the kernel module', 'zfs'],
  bind_failed: [
    'check that the host has that address and that no other process listens on it',
    'addresses',
    'listeners',
  ],
  lookup_failed: ["add that name with the host's cluster address to /etc/hosts, or fix DNS"],
  local_db_damaged: [
    'back up the database, and either restore local.db from a backup or remove the member and join it again',
    'saves',
  ],
  key_pair_invalid: [
    'copy cluster.crt and cluster.key from an online member, or restore server.crt and server.key from a backup',
  ],
  aborted: [`${SEARCH_TRACKER} before any other member gets this release`, 'saves'],
  confined: ["reload snapd's AppArmor profiles and restart snapd, or else reboot the host"],
  base_missing: ['install the base snap named in the error'],
  already_running: ['identify the other process before you end it, because it may have running instances', 'processes'],
  out_of_memory: ['find out what is using the memory and free some', 'memory'],
  illegal_instruction: ["compare the CPU with the other members', and keep this release off any with the same one"],
  not_spawned: ['check the command, user and paths in the unit as systemd has loaded it', 'unit'],
  database_locked: [
    'wait a minute, and if the error persists, find the process that has the database open',
    'processes',
  ],
  engine_error: ['check the disk: a leader restart causes this error once, and a corrupt file every time'],
};

/** The releases in which a built-in patch no longer needs every storage pool. */
const POOL_PATCH_FIXES: Readonly<Record<string, string>> = { storage_zfs_remove_local_bucket_datasets: '6.9' };

function draftStartupRepair(context: PlannerContext, members: Members, line: FailureLine | null): StepDraft {
  const names = listTruncated(members);
  if (hasKnownCause(context, members, line)) return draftSymptom(members);
  if (line === null) return draftManual('fix-startup-failure', members, `Find the cause in the log on ${names}`, 'log');
  const { pattern, tool, pools, said } = line;
  if (pattern === 'no_space') return draftFreeSpace(context, members);
  if (pools !== undefined && tool === null) {
    const error = pools.find((pool) => pool.said !== null)?.said ?? said;
    const [clause, inspection] = advisePool({ driver: null, source: null, said: error });
    const fix = Object.entries(POOL_PATCH_FIXES).find(([patch]) => said.includes(patch))?.[1];
    const text = `Bring ${inflect(pools.length, 'pool', 'pools')} ${listTruncated(pools.map(({ name }) => formatReported(name)))} back on ${names}: ${clause}`;
    const otherwise = `If the pool is gone for good, all members need a release that starts without it${fix === undefined ? '' : ` (${fix} or later)`}`;
    return { ...draftManual('fix-storage-pool', members, text, inspection), choices: [buildPart(otherwise, [])] };
  }
  if (line.frame !== undefined) return { ...draftBugReport(context, members), action: 'fix-startup-failure' };
  // Only the ZFS tools must match the kernel.
  const known: StartupFix | undefined =
    tool === null || /^z(?:pool|fs)$/.test(tool)
      ? STARTUP_FIXES[pattern]
      : [`install the package that provides ${formatReported(tool)}`];
  if (known === undefined) return draftLogReading(context, members, 'fix-startup-failure');
  const [clause, ...shown] = known;
  return {
    ...draftManual(pools === undefined ? 'fix-startup-failure' : 'fix-storage-pool', members, `On ${names}, ${clause}`),
    commands: shown.flatMap((what) =>
      runOn(members, what === 'saves' ? { of: 'back-up-database' } : { of: 'inspect', what }),
    ),
  };
}

function formatAttachments({ input }: PlannerContext, members: Members): string {
  const { name } = input.cluster;
  return `with the output of "lockstep explain ${name}" and "lockstep logs ${name} ${members[0]}"`;
}

/** `upgrade` needs every member online. A dry run names the available release, and changes nothing. */
function draftBugReport(context: PlannerContext, members: Members): StepDraft {
  const release = `newer ${context.pkg.product} release that fixes the crash`;
  const report = `report the bug ${formatAttachments(context, members)}`;
  if (findGeneralBlockers(context).length > 0)
    return draftManual('investigate', members, `Look for a ${release}, or ${report}`);
  const text = `Unless there is a ${release}, ${report}. To see which release is available, run`;
  return withTypedCommand(context, draftManual('investigate', members, text), 'upgrade', { 'dry-run': true });
}

/** The way on from an error that Lockstep does not know: the log, a start with debug output, and a bug report. */
function draftLogReading(
  context: PlannerContext,
  members: Members,
  action: 'investigate' | 'fix-startup-failure',
): StepDraft {
  const first = members.slice(0, 1);
  const logs = `lockstep logs ${context.input.cluster.name} ${first.join()}`;
  const draft = draftManual(action, members, `See what preceded the error with "${logs}"`);
  const debug = [
    buildPart('If that is not enough, turn on debug output', first, { of: 'debug', isOn: true }),
    buildPart('After the next start, read it on the member, because it contains secrets', first, {
      of: 'inspect',
      what: 'log',
    }),
    buildPart('Turn it off again', first, { of: 'debug', isOn: false }),
  ];
  const report = `If the cause stays unclear, search the issue tracker for the error, or report it ${formatAttachments(context, members)}`;
  return {
    ...draft,
    choices: [...(action === 'investigate' ? [] : debug), buildPart(report, [])],
  };
}

/** Whether another finding says why LXD fails to start on all of these members. */
function hasKnownCause({ input }: PlannerContext, members: Members, line: FailureLine | null): boolean {
  const causes: readonly FindingData['kind'][] =
    line?.pattern === 'already_running' ? ['running-differs-from-installed'] : ['release-fails', 'address-missing'];
  const explained = input.diagnosis.findings
    .filter(({ kind }) => causes.includes(kind))
    .flatMap((finding) => finding.members);
  return members.every((member) => explained.includes(member));
}

function draftDatabaseRepair({ members, names, says }: Subject<'raft-damaged'>, context: PlannerContext): StepDraft {
  if (says.majority.length > 0) {
    const text = `Set the damaged files on ${names} aside and copy the database from the leader${members.length > 1 ? ', one member at a time' : ''}`;
    return {
      ...draftManual('reset-database-copy', members, text),
      operations: [buildRequest('resync', members.slice(0, 1))],
    };
  }
  const lastResort =
    'If no other member can supply the database, remove the named segment and all later ones from database/global, which loses the most recent changes';
  return {
    ...draftManual('fix-startup-failure', members, `Back up the database on ${names}, and check the disk there`),
    commands: [...runOn(members, { of: 'back-up-database' }), ...inspectOn(members, 'disk', 'log')],
    choices: says.isIntact !== true && /segment \d+-\d+/.test(says.said ?? '') ? [buildPart(lastResort, [])] : [],
    // While a member is still up, repairing the others first may bring back the majority that a resync needs.
    ...(inPhase(context, 'serving').length > 0 && { isSymptom: true }),
  };
}

function draftReleaseChange(
  { members, says: { previous } }: Subject<'release-fails'>,
  context: PlannerContext,
): StepDraft {
  if (previous === null || previous.canOpenDatabase === false || previous.isBehind === true) {
    const text = "Search LXD's issue tracker for the error, and upgrade if the channel has a release with the fix";
    return withTypedCommand(context, draftManual('change-version', members, text), 'upgrade');
  }
  const isDevmode = context.reached.some(({ facts }) => facts.snap?.devmode === true);
  const text = `Back up the database and go back to ${previous.release ?? 'the previous release'}, on all members at the same time`;
  return {
    ...draftManual('change-version', members, text),
    commands: runOn(
      members,
      { of: 'back-up-database' },
      { of: 'hold-refreshes' },
      { of: 'refresh', revision: previous.revision, isDevmode },
    ),
  };
}
