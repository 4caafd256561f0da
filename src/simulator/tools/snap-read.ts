/** The read-only subcommands of the fake `snap`, with the messages and table columns of snapd 2.63 to 2.68. */
import { DAY_MS } from '../../domain/time/units.ts';
import { isChangeInProgress } from '../model/snapd.ts';
import type { Change, ChangeStep, SimulatedMember } from '../model/types.ts';
import { getChannelHead, requireBuild } from '../model/world.ts';
import type { World } from '../model/world.ts';
import { formatSnapTable, toolOutput, toolError, snapError, storeOfflineError } from './tool.ts';
import type { ToolResult, ToolReply, ToolContext } from './tool.ts';

export interface SnapArgs {
  readonly verb: string;
  readonly names: readonly string[];
  readonly flags: ReadonlySet<string>;
  readonly values: ReadonlyMap<string, string>;
}

/** Runs a read-only subcommand. Returns null for any other subcommand. */
export function runReadOnlyCommand(context: ToolContext, args: SnapArgs): ToolReply | null {
  const { world, member } = context;
  switch (args.verb) {
    case 'version':
      return toolOutput(
        formatSnapTable([
          ['snap', '2.63'],
          ['snapd', '2.63'],
          ['series', '16'],
        ]),
      );
    case 'list':
      return list(world, member, args);
    case 'services':
      return services(member);
    case 'changes':
      return changes(world, member);
    case 'change':
    case 'tasks':
      return showChange(world, member, args.names[0] ?? '');
    case 'info':
      return info(world, member);
    case 'refresh':
      return args.flags.has('--list') ? listRefresh(world, member, args) : null;
    default:
      return null;
  }
}

function formatNotes(member: SimulatedMember, revision: string): string {
  const held = member.held ? ['held'] : [];
  const args =
    revision === member.revision ? [...(member.cohort ? ['in-cohort'] : []), ...held] : ['disabled', ...held];
  return args.join(',') || '-';
}

function list(world: World, member: SimulatedMember, args: SnapArgs): ToolResult {
  if (args.names.some((name) => name !== 'lxd')) return toolError('error: no matching snaps installed');
  const others = member.installed.filter((revision) => revision !== member.revision);
  const inactive = args.flags.has('--all') ? others.sort((a, b) => Number(a) - Number(b)) : [];
  const revisions = [...inactive, member.revision];
  const rows = revisions.map((revision) => [
    'lxd',
    requireBuild(world.state, revision).version,
    revision,
    member.tracking.replace(/^([^/]+\/[^/]+\/).+$/, '$1…'),
    'canonical✓',
    formatNotes(member, revision),
  ]);
  return toolOutput(formatSnapTable([['Name', 'Version', 'Rev', 'Tracking', 'Publisher', 'Notes'], ...rows]));
}

function formatStartup({ enabled }: Pick<SimulatedMember['socket'], 'enabled'>): string {
  return enabled ? 'enabled' : 'disabled';
}

function services(member: SimulatedMember): ToolResult {
  const running = member.unit.active === 'active' || member.unit.active === 'activating' ? 'active' : 'inactive';
  return toolOutput(
    formatSnapTable([
      ['Service', 'Startup', 'Current', 'Notes'],
      ['lxd.activate', formatStartup({ enabled: member.isActivationDisabled !== true }), 'inactive', '-'],
      ['lxd.daemon', formatStartup(member.socket), running, 'socket-activated'],
      ['lxd.user-daemon', formatStartup(member.userSocket), 'inactive', 'socket-activated'],
    ]),
  );
}

function formatChangeTime(world: World, at: number | null): string {
  if (at === null) return '-';
  const days = Math.floor(world.state.now / DAY_MS) - Math.floor(at / DAY_MS);
  const day = days === 0 ? 'today' : days === 1 ? 'yesterday' : `${String(days)} days ago`;
  return `${day} at ${new Date(at).toISOString().slice(11, 16)} UTC`;
}

function formatChangeStatus(change: Change): string {
  if (isChangeInProgress(change) && change.undoing) return 'Undoing';
  return change.status === 'Doing' && change.step === 0 && !change.begun ? 'Do' : change.status;
}

function changes(world: World, member: SimulatedMember): ToolResult {
  if (member.changes.length === 0) return toolOutput('', 'no changes found\n');
  const rows = member.changes.map((change) => [
    change.id,
    formatChangeStatus(change),
    formatChangeTime(world, change.spawn),
    formatChangeTime(world, change.ready),
    change.summary,
  ]);
  return toolOutput(`${formatSnapTable([['ID', 'Status', 'Spawn', 'Ready', 'Summary'], ...rows])}\n`);
}

/** The size of the simulator's fake snap files. */
const SNAP_SIZE = '32MB';

const TASK_SUMMARIES: Readonly<Record<ChangeStep['kind'], string>> = {
  stop: 'Stop snap "lxd" services',
  unlink: 'Make current revision for snap "lxd" unavailable',
  copy: 'Copy snap "lxd" data',
  link: 'Make snap "lxd" available to the system',
  start: 'Run service command "start" for services ["activate" "daemon" "user-daemon"] of snap "lxd"',
  activate: 'Start snap "lxd" services',
  reload: 'Run service command "reload" for services of snap "lxd"',
  stuck: 'Download snap "lxd"',
};

function formatTaskStatus(change: Change, index: number): string {
  if (!isChangeInProgress(change) || index < change.step) return change.undoing ? 'Undone' : 'Done';
  const [now, later] = change.undoing ? (['Undoing', 'Undo'] as const) : (['Doing', 'Do'] as const);
  return index === change.step && change.begun ? now : later;
}

/**
 * Returns the summary of the "Prepare snap" task. Every revision is already on disk in the simulator, so none is
 * downloaded.
 */
function formatPrepareSummary(revision: string): string {
  return `Prepare snap "/var/lib/snapd/snaps/lxd_${revision}.snap" (${revision})`;
}

function showChange(world: World, member: SimulatedMember, id: string): ToolResult {
  const found = member.changes.find((change) => change.id === id);
  if (found === undefined) return toolError(`error: cannot find change with id "${id}"`);
  const spawn = formatChangeTime(world, found.spawn);
  const rows = found.steps.map((step, index) => {
    const status = formatTaskStatus(found, index);
    const ready = status === 'Done' ? formatChangeTime(world, found.ready ?? found.spawn) : '-';
    return [status, spawn, ready, TASK_SUMMARIES[step.kind]];
  });
  const prepared = found.steps.flatMap((step) =>
    step.kind === 'link' && !found.undoing ? [['Done', spawn, spawn, formatPrepareSummary(step.revision)]] : [],
  );
  return toolOutput(`${formatSnapTable([['Status', 'Spawn', 'Ready', 'Summary'], ...prepared, ...rows])}\n`);
}

function info(world: World, member: SimulatedMember): ToolResult {
  const channels = [...new Set([member.tracking.split('/', 2).join('/'), ...Object.keys(world.state.channels ?? {})])];
  const installedBuild = requireBuild(world.state, member.revision);
  return toolOutput(
    [
      'name:      lxd',
      'summary:   LXD - container and VM manager',
      'publisher: Canonical✓',
      'snap-id:   J60k4JY0HppjwOjW8dZdYc8obXKxujRu',
      `tracking:  ${member.tracking}`,
      ...(member.cohort ? ['cohort:    +'] : []),
      'channels:',
      ...(member.host.settings['store.access'] === 'offline' ? [] : channels).map((channel) => {
        const { version, revision } = requireBuild(world.state, getChannelHead(world.state, member, channel));
        return `  ${channel}: ${version} 2026-11-20 (${revision}) ${SNAP_SIZE} -`;
      }),
      `installed:   ${installedBuild.version}            (${installedBuild.revision}) ${SNAP_SIZE} ${formatNotes(member, member.revision)}`,
      '',
    ].join('\n'),
  );
}

/**
 * Simulates `snap refresh --list`: a table of updates, or one sentence on standard error. A refresh hold does not hide
 * an update.
 */
function listRefresh(world: World, member: SimulatedMember, args: SnapArgs): ToolReply {
  if (args.names.length > 0) return toolError('error: --list does not accept additional arguments');
  if (member.faults.store === 'hangs') return () => null;
  if (member.faults.store === 'refuses') {
    return snapError(
      'cannot list updates: Post "https://api.snapcraft.io/v2/snaps/refresh": dial tcp: lookup api.snapcraft.io: no such host',
    );
  }
  if (member.host.settings['store.access'] === 'offline') return storeOfflineError('cannot list updates: ');
  const head = requireBuild(world.state, getChannelHead(world.state, member));
  if (head.revision === member.revision) return toolOutput('', 'All snaps up to date.\n');
  return toolOutput(
    formatSnapTable([
      ['Name', 'Version', 'Rev', 'Size', 'Publisher', 'Notes'],
      ['lxd', head.version, head.revision, SNAP_SIZE, 'canonical✓', '-'],
    ]),
  );
}
