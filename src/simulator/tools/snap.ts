/**
 * `snap` for the LXD snap: the verbs, refusals and blocking of snapd. Owns options and what changes something; what a change does is in
 * `model/snapd.ts`, what is only read in `snap-read.ts`.
 */
import { abortChange, addEnded, isOpen, refreshSteps, START_STEPS } from '../model/snapd.ts';
import type { ChangeStep, MemberState } from '../model/types.ts';
import { headOf, requireBuild } from '../model/world.ts';
import { done, failed, storeIsOffline } from './answer.ts';
import type { Answer, Call, Reply, ToolContext } from './answer.ts';
import { begin } from './snap-change.ts';
import { ack, download, install, known } from './snap-file.ts';
import { read, type Words } from './snap-read.ts';
import { get, set, switchSnap, unset } from './snap-settings.ts';

const TAKES_VALUE: ReadonlySet<string> = new Set([
  '--revision',
  '--channel',
  '--cohort',
  '--target-directory',
  '--basename',
  '-n',
]);

function readWords(argv: readonly string[]): Words {
  const plain: string[] = [];
  const flags = new Set<string>();
  const values = new Map<string, string>();
  for (let index = 0; index < argv.length; index += 1) {
    const word = argv[index] ?? '';
    const [name = '', value] = word.split(/=(.*)/s);
    if (!word.startsWith('-')) plain.push(word);
    else if (value !== undefined) values.set(name, value);
    else if (TAKES_VALUE.has(word)) {
      index += 1;
      values.set(word, argv[index] ?? '');
    } else flags.add(word);
  }
  return { verb: plain[0] ?? 'help', names: plain.slice(1), flags, values };
}

/** Those that name no installed snap. */
const OTHER_VERBS: Readonly<Record<string, (context: ToolContext, words: Words) => Reply>> = {
  abort,
  ack,
  download,
  get,
  install,
  known,
  set,
  unset,
};
const FOR_ALL: readonly string[] = ['download', 'known'];

export function snap(context: ToolContext, call: Call): Reply {
  const words = readWords(call.argv);
  const reading = read(context, words);
  if (reading !== null) return reading;
  const other = OTHER_VERBS[words.verb];
  if (other !== undefined) {
    return call.root || FOR_ALL.includes(words.verb)
      ? other(context, words)
      : failed('error: access denied (try with sudo)');
  }
  if (!['start', 'stop', 'restart', 'refresh', 'revert', 'logs', 'switch'].includes(words.verb)) {
    return failed(`error: unknown command "${words.verb}", see 'snap help'.`, 64);
  }
  if (!call.root) return failed('error: access denied (try with sudo)');
  if (words.names.map((name) => name.split('.')[0]).join() !== 'lxd') {
    return failed(`error: snap "${words.names.join(' ')}" not found`);
  }
  return change(context, words);
}

function change(context: ToolContext, words: Words): Reply {
  const { member } = context;
  if (words.flags.has('--enable') || words.flags.has('--disable')) {
    for (const socket of [member.socket, member.userSocket]) socket.enabled = words.flags.has('--enable');
  }
  switch (words.verb) {
    case 'logs':
      return logs(member, words.values.get('-n') ?? '10');
    case 'start':
      return begin(
        context,
        words,
        { kind: 'service-control', summary: 'Running service command', steps: START_STEPS },
        { said: 'Started.' },
      );
    case 'stop': {
      const isUp = member.unit.active === 'active' || member.unit.active === 'activating';
      const at = new Date(context.world.state.now).toISOString().replace(/\.\d{3}Z$/, 'Z');
      return begin(
        context,
        words,
        { kind: 'service-control', summary: 'Running service command', steps: [{ kind: 'stop' }] },
        { said: `${isUp ? `${at} INFO Waiting for "snap.lxd.daemon.service" to stop.\n` : ''}Stopped.` },
      );
    }
    case 'restart': {
      const steps: readonly ChangeStep[] = words.flags.has('--reload')
        ? [{ kind: 'reload' }]
        : [{ kind: 'stop' }, ...START_STEPS];
      return begin(
        context,
        words,
        { kind: 'service-control', summary: 'Running service command', steps },
        { said: 'Restarted.' },
      );
    }
    case 'revert':
      return revert(context, words);
    case 'switch':
      return switchSnap(context, words);
    default:
      return refresh(context, words);
  }
}

function logs(member: MemberState, count: string): Answer {
  const lines = member.journal
    .filter((entry) => entry.identifier.startsWith('lxd.'))
    .map(
      (entry) =>
        `${new Date(entry.at).toISOString().replace(/\.\d{3}Z$/, 'Z')} ${entry.identifier}[${String(entry.pid)}]: ${entry.message}\n`,
    );
  return done((count === 'all' ? lines : lines.slice(-Number(count))).join(''));
}

function refresh(context: ToolContext, words: Words): Reply {
  const { world, member } = context;
  if (words.flags.has('--hold') || words.values.has('--hold')) {
    member.held = true;
    addEnded(world, member, { kind: 'hold-snap', summary: 'Hold general refreshes for "lxd"' });
    return done('General refreshes of "lxd" held indefinitely\n');
  }
  if (words.flags.has('--unhold')) {
    member.held = false;
    addEnded(world, member, { kind: 'unhold-snap', summary: 'Remove refresh hold on "lxd"' });
    return done('Removed general refresh hold of "lxd"\n');
  }
  if (member.host.settings['store.access'] === 'offline') return storeIsOffline('cannot refresh "lxd": ');
  const wanted = words.values.get('--revision') ?? headOf(world.state, member);
  const build = world.state.builds.find((one) => one.revision === wanted);
  if (build === undefined) return failed('error: cannot refresh "lxd": no snap revision available as specified');
  // The revision that runs, asked for by its number, is installed once more.
  if (wanted === member.revision && !words.values.has('--revision')) {
    return done('', 'snap "lxd" has no updates available\n');
  }
  const cohort = words.values.get('--cohort');
  const ignoreRunning = words.flags.has('--ignore-running');
  const steps = refreshSteps(wanted, { cohort: cohort === undefined ? undefined : true, ignoreRunning });
  const said = `lxd (${member.tracking}) ${build.version} from Canonical✓ refreshed`;
  const summary = cohort === undefined ? 'Refresh "lxd" snap' : `Refresh "lxd" snap from "${cohort}" cohort`;
  return begin(context, words, { kind: 'refresh-snap', summary, steps }, { said, refusal: 'cannot refresh "lxd": ' });
}

function revert(context: ToolContext, words: Words): Reply {
  const { world, member } = context;
  const others = member.installed.filter((revision) => revision !== member.revision);
  const wanted = words.values.get('--revision') ?? others.at(-1);
  if (wanted === undefined) return failed('error: no revision to revert to');
  const steps = refreshSteps(wanted, { cohort: false, ignoreRunning: words.flags.has('--ignore-running') });
  const said = `lxd reverted to ${requireBuild(world.state, wanted).version}`;
  return begin(context, words, { kind: 'revert-snap', summary: 'Revert "lxd" snap', steps }, { said });
}

function abort({ world, member }: ToolContext, words: Words): Answer {
  const [id = ''] = words.names;
  const found = member.changes.find((one) => one.id === id);
  if (found === undefined) return failed(`error: cannot find change with id "${id}"`);
  if (!isOpen(found)) return failed(`error: cannot abort change ${id} with nothing pending`);
  abortChange(world, member, found);
  return done();
}
