/**
 * Builds the arguments for each step's file in `member/steps`. The same params must always give the same arguments,
 * because the approval is bound to them. A builder throws on params that no planner should produce.
 */
import { requireRunId, type RunId } from '../domain/common/ids.ts';
import type { StepKind } from '../domain/plan/step-kinds.ts';
import type { StepParamsOf } from '../domain/plan/step-type.ts';
import { type CallArguments, formatBoundedInt, formatPersonWord, formatWaitSeconds } from './call.ts';
import { encodeMemberName, formatRevisionOrVersion, requireRevision } from './snap-arguments.ts';
import { formatHealingThreshold, formatLifetime, requireLiveUpdates, requirePatchUpdate } from './step-sql.ts';

const MAX_SETTLE_S = 3600;
const MAX_ROW_ID = 999_999_999;
const MAX_SCHEMA = 9999;
const SHA256 = /^[0-9a-f]{64}$/;
const CHANNEL = /^[a-z0-9][a-z0-9./-]{0,60}$/;
const BOOT_ID = /^[0-9a-f-]{36}$/;

const BUILDERS: { readonly [K in StepKind]: (params: StepParamsOf<K>) => CallArguments } = {
  'healing-off': ({ thresholdS }) => ({ threshold: formatHealingThreshold(thresholdS) }),
  'end-change': ({ revision, waitS }) => {
    requireRevision(revision);
    return { wait: formatWaitSeconds(waitS) };
  },
  'ask-snapd': buildRevisionArguments,
  'hold-refreshes': () => ({}),
  refresh: buildRevisionArguments,
  'check-staged': ({ revision, sha256, waitS }) => ({
    revision: formatRevisionOrVersion(revision),
    sha256: requireSha256(sha256),
    wait: formatWaitSeconds(waitS),
  }),
  'prepare-upgrade': (params) => ({
    revision: formatRevisionOrVersion(params.revision),
    member: encodeMemberName(params.member),
    channel: requireValidChannel(params) || undefined,
  }),
  'install-staged': ({ revision, waitS, settles }) => ({
    revision: formatRevisionOrVersion(revision),
    wait: formatWaitSeconds(waitS),
    settles: settles === true ? 'yes' : undefined,
  }),
  'check-upgraded': buildUpgradeArguments,
  'check-refreshed': ({ revision }) => ({ revision: requireRevision(revision) }),
  'stop-serving': buildWaitArgument,
  'stop-not-ready': ({ isLeaderless }) => ({ leaderless: isLeaderless ? 'yes' : undefined }),
  'stop-plain': buildWaitArgument,
  'back-up': ({ run, consistent }) => ({ run: requireRunId(run), consistent: consistent ? 'yes' : undefined }),
  'run-sql': buildSqlArguments,
  'write-patch': buildPatchArguments,
  'reset-database': buildRunArgument,
  'rewrite-raft': buildLockoutArguments,
  'publish-raft-log': buildRunArgument,
  'replace-raft-log': buildLockoutArguments,
  'defer-healing': ({ run, rowIds }) => ({
    run: requireRunId(run),
    rows: rowIds.map(formatRowId),
  }),
  start: () => ({}),
  reload: ({ run, waitS, kills, isLeaderOnly }) => ({
    run,
    wait: formatBoundedInt(waitS, 1, 7200),
    kill: kills ? 'yes' : undefined,
    leader: isLeaderOnly ? 'yes' : undefined,
  }),
  'restart-snapd': ({ run, waitS }) => ({ run, wait: formatBoundedInt(waitS, 1, 7200) }),
  'receive-file': ({ run, file, from }) => ({ run: requireRunId(run), file, from: formatPersonWord(from) }),
  'stage-certificate': ({ run, origin, fingerprint }) => ({
    run: requireRunId(run),
    origin,
    fingerprint: fingerprint ?? undefined,
  }),
  'prepare-certificate': buildReplacementArguments,
  'update-certificate': buildReplacementArguments,
  'install-certificate': buildReplacementArguments,
  'await-certificate': buildRunArgument,
  'await-patch-consumed': buildWaitArgument,
  'await-ready': ({ waitS, timed }) => ({
    wait: formatWaitSeconds(waitS),
    timed: timed === true ? 'yes' : undefined,
  }),
  'check-resources': ({ member, waitS }) => ({ member: encodeMemberName(member), wait: formatWaitSeconds(waitS) }),
  'set-noout': ({ run }) => ({ run }),
  'unset-noout': ({ run }) => ({ run }),
  'await-ceph': buildWaitArgument,
  'await-ovn': ({ databases, waitS }) => ({
    databases: databases.map((name) => (name === 'northbound' ? 'nb' : 'sb')),
    wait: formatWaitSeconds(waitS),
  }),
  'verify-updates': ({ run, sha256 }) => ({ run: run && requireRunId(run), sha256: requireSha256(sha256) }),
  'install-updates': ({ run, files, sha256 }) => ({
    run: requireRunId(run),
    files: files && requireRunId(files),
    sha256: requireSha256(sha256),
  }),
  'restart-services': ({ run, unlessReboot }) => ({ run: requireRunId(run), 'unless-reboot': unlessReboot && 'yes' }),
  'check-login': () => ({}),
  'tidy-updates': ({ run }) => ({ run: run && requireRunId(run) }),
  'site-check': ({ run, name, waitS }) => ({ run: requireRunId(run), name, limit: formatWaitSeconds(waitS) }),
  evacuate: ({ run, stops }) => ({ run: requireRunId(run), stop: stops }),
  reboot: ({ run, bootId }) => {
    if (bootId !== undefined && !BOOT_ID.test(bootId)) throw new Error('invalid boot ID');
    return { run: requireRunId(run), boot: bootId };
  },
  'await-online': ({ run, revision, ifMoved }) => ({
    run: requireRunId(run),
    revision: formatRevisionOrVersion(revision),
    'if-moved': ifMoved && 'yes',
  }),
  'await-peer': ({ peer, ifMoved }) => ({ member: encodeMemberName(peer), 'if-moved': ifMoved && 'yes' }),
  restore: ({ run, isInService }) => ({ run: requireRunId(run), 'in-service': isInService && 'yes' }),
  settle: ({ run, settleS }) => ({
    run: requireRunId(run),
    seconds: formatBoundedInt(settleS, 1, MAX_SETTLE_S),
  }),
  'record-instances': () => ({}),
  'compare-instances': () => ({}),
  'dump-database': buildRunArgument,
  'rescue-instances': ({ run, rowId, instances, start, withBackups, host }) => ({
    run: requireRunId(run),
    node: formatRowId(rowId),
    instances: instances.map(formatRowId),
    start: start.map(formatRowId),
    backups: withBackups.map(formatRowId),
    ...(host === undefined ? {} : { host }),
  }),
  'remove-member': ({ run, rowId, recordsSha256 }) => ({
    run: requireRunId(run),
    node: formatRowId(rowId),
    records: recordsSha256,
  }),
  'delete-pending-row': ({ run, rowId }) => ({ run: requireRunId(run), node: formatRowId(rowId) }),
  'remove-raft-entry': ({ address, waitS }) => ({
    address: address.replace('[', '%5B').replace(']', '%5D'),
    wait: formatWaitSeconds(waitS),
  }),
  'remove-patch': buildRunArgument,
  'release-hold': () => ({}),
  'set-hold': ({ isHeld, replaces, also }) => ({
    held: isHeld ? 'yes' : 'no',
    replace: replaces ? 'yes' : undefined,
    also,
  }),
  'healing-back': ({ thresholdS }) => ({ threshold: formatHealingThreshold(thresholdS) }),
  'tidy-upgrade': buildUpgradeArguments,
};

export function buildStepArguments<K extends StepKind>(params: StepParamsOf<K> & { readonly kind: K }): CallArguments {
  return BUILDERS[params.kind](params);
}

function buildRunArgument({ run }: { readonly run: RunId }): CallArguments {
  return { run: requireRunId(run) };
}

function buildWaitArgument({ waitS }: { readonly waitS: number }): CallArguments {
  return { wait: formatWaitSeconds(waitS) };
}

function buildRevisionArguments({ revision, waitS }: Omit<StepParamsOf<'refresh'>, 'kind'>): CallArguments {
  return { revision: requireRevision(revision), wait: formatWaitSeconds(waitS) };
}

function buildUpgradeArguments({ revision, waitS }: Omit<StepParamsOf<'tidy-upgrade'>, 'kind'>): CallArguments {
  return { revision: formatRevisionOrVersion(revision), wait: formatWaitSeconds(waitS) };
}

function buildSqlArguments({ run, statements }: StepParamsOf<'run-sql'>): CallArguments {
  const updates = requireLiveUpdates(statements).map(
    ({ target, schema, rows, old }) => `${target}:${schema}:${rows}:${old}`,
  );
  return { run: requireRunId(run), updates: updates.join('/'), lifetime: formatLifetime(statements) };
}

function buildPatchArguments({ run, patch }: StepParamsOf<'write-patch'>): CallArguments {
  return {
    run: requireRunId(run),
    ...requirePatchUpdate(patch),
    'may-raise': patch.mayRaise === true ? 'yes' : undefined,
    lifetime: formatLifetime([patch]),
    healing: patch.healingS === undefined ? undefined : formatHealingThreshold(patch.healingS),
  };
}

function buildLockoutArguments({ run, lockout }: StepParamsOf<'rewrite-raft' | 'replace-raft-log'>): CallArguments {
  if (lockout === undefined) return buildRunArgument({ run });
  return {
    ...buildRunArgument({ run }),
    rows: lockout.rowIds.map(formatRowId),
    trust: lockout.certificates,
    schema: formatBoundedInt(lockout.schema, 1, MAX_SCHEMA),
  };
}

function buildReplacementArguments({
  run,
  previous,
}: Omit<StepParamsOf<'install-certificate'>, 'kind'>): CallArguments {
  return { run: requireRunId(run), previous: previous ?? 'none' };
}

function requireValidChannel({ channel = '' }: StepParamsOf<'prepare-upgrade'>): string {
  if (channel !== '' && !CHANNEL.test(channel)) throw new Error('invalid snap channel');
  return channel;
}

function requireSha256(hash: string): string {
  if (!SHA256.test(hash)) throw new Error('invalid SHA-256 hash');
  return hash;
}

function formatRowId(id: number): string {
  return formatBoundedInt(id, 1, MAX_ROW_ID);
}
