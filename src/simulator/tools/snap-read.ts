/** What `snap` only reads for the LXD snap: its tables, in the words and columns of snapd 2.63 to 2.68. */
import { isOpen } from '../model/snapd.ts';
import type { Change, ChangeStep, MemberState } from '../model/types.ts';
import { headOf, requireBuild } from '../model/world.ts';
import type { World } from '../model/world.ts';
import { columns, done, failed, snapFailed, storeIsOffline } from './answer.ts';
import type { Answer, Reply, ToolContext } from './answer.ts';

export interface Words {
  readonly verb: string;
  readonly names: readonly string[];
  readonly flags: ReadonlySet<string>;
  readonly values: ReadonlyMap<string, string>;
}

/** Null when the verb changes something. */
export function read(context: ToolContext, words: Words): Reply | null {
  const { world, member } = context;
  switch (words.verb) {
    case 'version':
      return done(
        columns([
          ['snap', '2.63'],
          ['snapd', '2.63'],
          ['series', '16'],
        ]),
      );
    case 'list':
      return list(world, member, words);
    case 'services':
      return services(member);
    case 'changes':
      return changes(world, member, words.flags.has('--abs-time'));
    case 'change':
    case 'tasks':
      return oneChange(world, member, words.names[0] ?? '', words.flags.has('--abs-time'));
    case 'info':
      return info(world, member);
    case 'refresh':
      return words.flags.has('--list') ? listRefresh(world, member, words) : null;
    default:
      return null;
  }
}

function notesOf(member: MemberState, revision: string): string {
  const held = member.held ? ['held'] : [];
  const words =
    revision === member.revision ? [...(member.cohort ? ['in-cohort'] : []), ...held] : ['disabled', ...held];
  return words.join(',') || '-';
}

function list(world: World, member: MemberState, words: Words): Answer {
  if (words.names.some((name) => name !== 'lxd')) return failed('error: no matching snaps installed');
  const others = member.installed.filter((revision) => revision !== member.revision);
  const kept = words.flags.has('--all') ? others.sort((a, b) => Number(a) - Number(b)) : [];
  const revisions = [...kept, member.revision];
  const rows = revisions.map((revision) => [
    'lxd',
    requireBuild(world.state, revision).version,
    revision,
    member.tracking.replace(/^([^/]+\/[^/]+\/).+$/, '$1…'),
    'canonical✓',
    notesOf(member, revision),
  ]);
  return done(columns([['Name', 'Version', 'Rev', 'Tracking', 'Publisher', 'Notes'], ...rows]));
}

function startup({ enabled }: Pick<MemberState['socket'], 'enabled'>): string {
  return enabled ? 'enabled' : 'disabled';
}

function services(member: MemberState): Answer {
  const running = member.unit.active === 'active' || member.unit.active === 'activating' ? 'active' : 'inactive';
  return done(
    columns([
      ['Service', 'Startup', 'Current', 'Notes'],
      ['lxd.activate', startup({ enabled: member.socket.enabled || member.userSocket.enabled }), 'inactive', '-'],
      ['lxd.daemon', startup(member.socket), running, 'socket-activated'],
      [
        'lxd.user-daemon',
        startup(member.userSocket),
        member.userDaemonActive ? 'active' : 'inactive',
        'socket-activated',
      ],
    ]),
  );
}

function moment(world: World, at: number | null, absolute: boolean): string {
  if (at === null) return '-';
  const iso = new Date(at).toISOString();
  if (absolute) return iso.replace(/\.\d{3}Z$/, 'Z');
  const days = Math.floor(world.state.now / 86_400_000) - Math.floor(at / 86_400_000);
  const day = days === 0 ? 'today' : days === 1 ? 'yesterday' : `${String(days)} days ago`;
  return `${day} at ${iso.slice(11, 16)} UTC`;
}

function statusOf(one: Change): string {
  if (isOpen(one) && one.undoing) return 'Undoing';
  return one.status === 'Doing' && one.step === 0 && !one.begun ? 'Do' : one.status;
}

function changes(world: World, member: MemberState, absolute: boolean): Answer {
  if (member.changes.length === 0) return done('', 'no changes found\n');
  const rows = member.changes.map((one) => [
    one.id,
    statusOf(one),
    moment(world, one.spawn, absolute),
    moment(world, one.ready, absolute),
    one.summary,
  ]);
  return done(`${columns([['ID', 'Status', 'Spawn', 'Ready', 'Summary'], ...rows])}\n`);
}

/** As the files of a rehearsal have it. */
const SIZE = '32MB';

const STEP_WORDS: Readonly<Record<ChangeStep['kind'], string>> = {
  stop: 'Stop snap "lxd" services',
  unlink: 'Make current revision for snap "lxd" unavailable',
  copy: 'Copy snap "lxd" data',
  link: 'Make snap "lxd" available to the system',
  start: 'Run service command "start" for services ["activate" "daemon" "user-daemon"] of snap "lxd"',
  activate: 'Start snap "lxd" services',
  reload: 'Run service command "reload" for services of snap "lxd"',
  stuck: 'Download snap "lxd"',
};

function stepStatus(one: Change, index: number): string {
  if (!isOpen(one) || index < one.step) return one.undoing ? 'Undone' : 'Done';
  const [now, later] = one.undoing ? (['Undoing', 'Undo'] as const) : (['Doing', 'Do'] as const);
  return index === one.step && one.begun ? now : later;
}

/** Every revision of a rehearsal is on the disk already: none is downloaded. */
function prepareWords(revision: string): string {
  return `Prepare snap "/var/lib/snapd/snaps/lxd_${revision}.snap" (${revision})`;
}

function oneChange(world: World, member: MemberState, id: string, absolute: boolean): Answer {
  const found = member.changes.find((one) => one.id === id);
  if (found === undefined) return failed(`error: cannot find change with id "${id}"`);
  const rows = found.steps.map((step, index) => [
    stepStatus(found, index),
    moment(world, found.spawn, absolute),
    stepStatus(found, index) === 'Done' ? moment(world, found.ready ?? found.spawn, absolute) : '-',
    STEP_WORDS[step.kind],
  ]);
  const prepared = found.steps.flatMap((step) =>
    step.kind === 'link' && !found.undoing
      ? [
          [
            'Done',
            moment(world, found.spawn, absolute),
            moment(world, found.spawn, absolute),
            prepareWords(step.revision),
          ],
        ]
      : [],
  );
  return done(`${columns([['Status', 'Spawn', 'Ready', 'Summary'], ...prepared, ...rows])}\n`);
}

function info(world: World, member: MemberState): Answer {
  const channels = [...new Set([member.tracking.split('/', 2).join('/'), ...Object.keys(world.state.channels ?? {})])];
  const own = requireBuild(world.state, member.revision);
  return done(
    [
      'name:      lxd',
      'summary:   LXD - container and VM manager',
      'publisher: Canonical✓',
      'snap-id:   J60k4JY0HppjwOjW8dZdYc8obXKxujRu',
      `tracking:  ${member.tracking}`,
      ...(member.cohort ? ['cohort:    +'] : []),
      'channels:',
      ...(member.host.settings['store.access'] === 'offline' ? [] : channels).map((channel) => {
        const { version, revision } = requireBuild(world.state, headOf(world.state, member, channel));
        return `  ${channel}: ${version} 2026-11-20 (${revision}) ${SIZE} -`;
      }),
      `installed:   ${own.version}            (${own.revision}) ${SIZE} ${notesOf(member, member.revision)}`,
      '',
    ].join('\n'),
  );
}

/** What the store has for the member: a table, or one sentence on standard error. A hold keeps nothing out of it. */
function listRefresh(world: World, member: MemberState, words: Words): Reply {
  if (words.names.length > 0) return failed('error: --list does not accept additional arguments');
  if (member.faults.store === 'hangs') return () => null;
  if (member.faults.store === 'refuses') {
    return snapFailed(
      'cannot list updates: Post "https://api.snapcraft.io/v2/snaps/refresh": dial tcp: lookup api.snapcraft.io: no such host',
    );
  }
  if (member.host.settings['store.access'] === 'offline') return storeIsOffline('cannot list updates: ');
  const head = requireBuild(world.state, headOf(world.state, member));
  if (head.revision === member.revision) return done('', 'All snaps up to date.\n');
  return done(
    columns([
      ['Name', 'Version', 'Rev', 'Size', 'Publisher', 'Notes'],
      ['lxd', head.version, head.revision, SIZE, 'canonical✓', '-'],
    ]),
  );
}
