/** Text of `upgrade`. */
import type { UpgradeRefusals } from '../../domain/plan/refusal-params.ts';
import {
  listAll,
  listTruncated,
  inflect,
  joinSentences,
  truncateSentences,
  plural,
  shortVersion,
} from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import type { IrreversibleParams, PlanWarningParams } from '../../domain/plan/plan-params.ts';
import type { ClientSession } from '../../domain/observation/snap-updates.ts';
import type { UpgradeFacts } from '../../domain/plan/effects.ts';
import { findPreviousRevision, isDowngrade, type Plan } from '../../domain/plan/plan.ts';
import { countWaitingBatches, expectedDowntime } from '../../domain/run/downtime.ts';
import { groupBy } from '../shared/builds.ts';
import {
  formatStoredEffects,
  NO_PREVIOUS_PACKAGE,
  PATCHED_DOWNTIME,
  USUAL_DOWNTIME,
} from '../shared/effect-messages.ts';
import { formatDowntime } from '../../text/time.ts';
import { MAX_IRREVERSIBLE_LENGTH, formatInstanceImpact } from '../shared/messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { formatSnapCommand } from '../../text/shell-commands.ts';

const INSTALLATION_WINDOW = 'Do not restart any during the run: a start can fail while apt works on its member.';

export const UPGRADE_MESSAGES: ProcedureMessages<'upgrade'> = {
  summary: 'move all members to another version together',
  refusalTitle: (cluster) => formatUpgradeRefusalTitle(cluster, 'upgrade'),
  noun: (_operation, _pkg, plan) => getDirection(plan),
  action: (_operation, _pkg, plan) => ({ verb: getDirection(plan), object: `the cluster to ${formatTarget(plan)}` }),
  success: (_, plan) => `${getDirection(plan)}d to ${formatTarget(plan)}`,
  describe(plan, _, { sessions, lastGapMs, lastWaitMs = null } = { sessions: [], lastGapMs: null }) {
    const pkg = getPackaging(plan);
    const upgrade = requireUpgrade(plan);
    const irreversible = plan.irreversible.flatMap((one) =>
      typeof one === 'string' ? [truncateSentences(one, MAX_IRREVERSIBLE_LENGTH)] : summarizeIrreversible(one, pkg),
    );
    const warnings = [
      ...plan.warnings.flatMap((one) => (typeof one === 'string' ? [] : summarizeWarning(one))),
      ...warnFailedSources(upgrade),
    ];
    return {
      action: pkg.hasSnapd ? formatVersionChange(upgrade) : formatPackageChange(plan, pkg),
      channel: formatChannelSettings(upgrade),
      irreversible: irreversible.join('; '),
      warnings: [warnings.join('; ')],
      downtime: joinSentences(formatUpgradeDowntime(plan, lastGapMs), formatUpgradeWait(plan, lastWaitMs)),
      instances: joinSentences(formatInstanceImpact(plan, pkg), pkg.hasSnapd ? null : INSTALLATION_WINDOW),
      sessions: formatSessions(sessions),
      rollback: formatUpgradeRollback(plan),
    };
  },
  formatEffects: formatStoredEffects,
};

export type Direction = 'upgrade' | 'downgrade';

function getDirection(plan: Plan): Direction {
  return isDowngrade(plan) ? 'downgrade' : 'upgrade';
}

export function formatUpgradeRefusalTitle(cluster: string, direction: Direction): string {
  return `Cannot ${direction} ${cluster}`;
}

function requireUpgrade({ upgrade }: Plan): UpgradeFacts {
  if (upgrade === undefined) throw new Error('the plan of an upgrade has no target');
  return upgrade;
}

export const UPGRADE_REFUSALS: RefusalMessages<keyof UpgradeRefusals> = {
  'not-staged': ({ members }, pkg) => `The new ${pkg.product} version is not downloaded on ${listAll(members)} yet.`,
  'staged-differs': ({ members }) =>
    `The downloaded files on ${listAll(members)} differ. All members need the same database schema and API extensions, and those with the same platform the same file.`,
  'base-missing': ({ members, base }) =>
    `The new LXD version requires ${base}, which is not installed on ${listAll(members)}. Run ${formatSnapCommand({ of: 'install-base', base })} there.`,
  'snapd-too-old': ({ members, wanted }) =>
    `The new LXD version requires snapd ${wanted}, but snapd on ${listAll(members)} is older. Run ${formatSnapCommand({ of: 'refresh-snapd' })} there.`,
  'local-buckets': ({ buckets, version }) =>
    `The cluster has ${buckets} storage ${inflect(buckets, 'bucket', 'buckets')} on local storage, which would prevent LXD ${version} from starting. Move ${inflect(buckets, 'it', 'them')} first.`,
  'zfs-unsupported': ({ members, module, tools }) =>
    `The cluster has a ZFS pool, and ${listAll(members)} ${inflect(members.length, 'has', 'have')} ${module === null ? 'no ZFS module loaded' : `ZFS module ${module}`}, but the new snap has ${tools.length === 0 ? 'no ZFS tools' : `tools only for ZFS ${listAll(tools)}`}. LXD might not start after the upgrade. Boot a kernel with a supported ZFS version, or use the host's ZFS tools if the new LXD version supports that (${formatSnapCommand({ of: 'use-host-zfs' })}).`,
  'zfs-unread': ({ members }) =>
    `The new snap has no tools for the ZFS module on ${listAll(members)}, and Lockstep could not determine whether the cluster has a ZFS pool.`,
  'certificate-expired': ({ members }) =>
    `The cluster certificate on ${listAll(members)} has expired. After a restart, the members could not connect to each other.`,
  'not-up': ({ members }, pkg) =>
    `${pkg.product} on ${listAll(members)} is neither online nor waiting for the other members. An upgrade requires a running cluster.`,
  'tracks-skipped': ({ from, to, between }) =>
    `An upgrade from ${from} to ${to} must go through ${listAll(between)}, because LXD is upgraded one track at a time.`,
  'cannot-go-lower': ({ from, to }) =>
    `${to} is older than ${from}, and LXD supports downgrades only within the same LTS track.`,
};

function formatUpgradeDowntime(plan: Plan, lastMs: number | null): string {
  const expected = expectedDowntime(plan);
  if (expected === 'none') return 'None. Members restart in turn.';
  if (expected === 'down') return 'No additional downtime.';
  if (expected === 'patch') return `API unavailable for ${PATCHED_DOWNTIME}.`;
  return `API unavailable for ${lastMs === null ? USUAL_DOWNTIME : `about ${formatDowntime(lastMs)}, based on the last comparable upgrade`}.`;
}

/** Without a comparable upgrade, the estimate is a minute for each batch. */
function formatUpgradeWait(plan: Plan, lastMs: number | null): string | null {
  const batches = countWaitingBatches(plan);
  if (batches === 0) return null;
  const estimate = lastMs === null ? `up to ${batches} min` : `about ${formatDowntime(lastMs)}`;
  return `Upgraded members wait ${estimate} for the rest, serving no requests.`;
}

/**
 * Formats the snap settings after the upgrade, such as `5.21/stable, in cohort, refreshes held`. If members differ,
 * lists each group with its members.
 */
function formatChannelSettings({ afterwards, channel }: UpgradeFacts): string {
  const groups = groupBy(afterwards ?? [], (one) =>
    [
      one.channel ?? 'none',
      ...(one.inCohort ? ['in cohort'] : []),
      one.held ? 'refreshes held' : 'refreshes not held',
    ].join(', '),
  );
  const settings = groups.map(([text, group]) =>
    groups.length === 1
      ? text
      : `${text} (${group.length > 3 ? `${group.length} members` : group.map(({ member }) => member).join(', ')})`,
  );
  return `${channel === undefined ? '' : 'switches to '}${settings.join('; ') || (channel ?? '')}`;
}

/** Returns the short form of an irreversible effect. The Details view has the full sentence. */
function summarizeIrreversible(irreversible: IrreversibleParams, { product }: Packaging): readonly string[] {
  if (irreversible.code === 'healing-removed') return ['automatic healing is removed'];
  if (irreversible.code === 'nvidia-removed') return ['nvidia.runtime is removed'];
  if (irreversible.code === 'data') return [`data changes made by the newer ${product} remain`];
  if (irreversible.code === 'schema')
    return [`the cluster database moves to schema ${irreversible.schema}, which prevents a downgrade`];
  if (irreversible.code === 'local-schema')
    return [`each member's local database moves to schema ${irreversible.schema} when the new ${product} first starts`];
  return irreversible.code === 'extensions-removed'
    ? [`${plural(irreversible.names.length, 'API extension')} removed`]
    : [];
}

function summarizeWarning(warning: PlanWarningParams): readonly string[] {
  if (warning.code === 'kernel-old')
    return [`kernel older than ${warning.wanted} on ${plural(warning.members.length, 'member')}`];
  if (warning.code === 'fix-unverified') return ['check in the release notes that this version fixes the failure'];
  if (warning.code === 'hold-ends') return ['the snap refresh hold will expire'];
  return warning.code === 'microcloud' ? ['follow the MicroCloud upgrade order'] : [];
}

function warnFailedSources({ failedSourcesOn }: UpgradeFacts): readonly string[] {
  if (failedSourcesOn === undefined) return [];
  return [`An apt source failed on ${listTruncated(failedSourcesOn)}, so there may be a newer version`];
}

function formatPackageChange(plan: Plan, { product }: Packaging): string {
  const { from, builds, packages = 0 } = requireUpgrade(plan);
  const versions = [...new Set(builds.map(({ revision }) => revision))];
  const older = from.filter((one) => !versions.includes(one)).join(', ');
  const change = older === '' ? `Finish installing ${product}` : `Change ${product} from ${older} to`;
  const count = packages === 0 ? '' : ` (${plural(packages, 'package')})`;
  return `${change} ${listAll(versions)} with apt${count}. ${formatMigration(plan)}`;
}

function formatMigration(plan: Plan): string {
  const { schema } = requireUpgrade(plan);
  if (schema.after <= schema.before) return 'The database schema does not change.';
  const hasDump = plan.stages.some(({ steps }) => steps.some(({ call }) => call.kind === 'dump-database'));
  return hasDump
    ? 'The database schema changes, so a dump is saved first.'
    : 'The database schema changes, and no dump can be saved, because no member is online.';
}

/** Formats the version change, such as `Change LXD from 5.21.2 to 5.21.3 (revision 32455).` */
function formatVersionChange({ from, version, builds }: UpgradeFacts): string {
  const [old, now] = [[...new Set(from.map(shortVersion))], shortVersion(version)];
  const names = old.includes(now) ? `${from.join(', ')} to ${version}` : `${old.join(', ')} to ${now}`;
  return `Change LXD from ${names} (revision ${builds.map(({ revision }) => revision).join(' and ')}).`;
}

/** Maximum number of client sessions named on the card. The step that waits for the sessions lists all of them. */
const MAX_SESSIONS = 2;

function formatSessions(sessions: readonly ClientSession[]): string {
  const shown = sessions.slice(0, MAX_SESSIONS).map(({ member, user, command, isUnchecked }) => {
    if (isUnchecked === true) return `any on ${member} (could not be checked)`;
    return `lxc${command === 'unknown' ? '' : ` ${command}`} by ${user} on ${member}`;
  });
  const more = sessions.length - shown.length;
  return `${shown.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}

function formatUpgradeRollback(plan: Plan): string {
  const { schema, packages } = requireUpgrade(plan);
  if (packages !== undefined && findPreviousRevision(plan) === null) return NO_PREVIOUS_PACKAGE;
  if (schema.after > schema.before) return 'Possible only until the last member is upgraded.';
  return packages === undefined ? 'Members keep the previous snap.' : 'apt still offers the previous version.';
}

/** Updates of a package often differ only after the hyphen. */
function formatTarget(plan: Plan): string {
  const [{ version }, pkg] = [requireUpgrade(plan), getPackaging(plan)];
  return `${pkg.product} ${pkg.hasSnapd ? shortVersion(version) : version}`;
}
