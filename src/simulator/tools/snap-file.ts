/**
 * `snap download`, `ack`, `known` and `install FILE`: how a revision comes onto a member as a file. Words are those of snapd 2.63 to 2.77,
 * of files and of the store; what an installation does is in `model/snapd.ts`.
 */
import { refreshSteps } from '../model/snapd.ts';
import type { Build, MemberState } from '../model/types.ts';
import { headOf } from '../model/world.ts';
import { done, failed, snapFailed, storeIsOffline } from './answer.ts';
import type { Answer, Reply, ToolContext } from './answer.ts';
import { begin } from './snap-change.ts';
import type { Words } from './snap-read.ts';

const SNAP_ID = 'J60k4JY0HppjwOjW8dZdYc8obXKxujRu';
const REVISION_LINE = /^snap-revision: (\d+)$/m;

/** Not the file's own hash: the same for the same file, and as long as one. */
function hashOf({ revision }: Build): string {
  return btoa(`a snap of the rehearsal, lxd ${revision}`.padEnd(48, '.'));
}

function assertionOf(build: Build, size: number): string {
  return [
    'type: snap-revision',
    'authority-id: canonical',
    `snap-sha3-384: ${hashOf(build)}`,
    'developer-id: canonical',
    `snap-id: ${SNAP_ID}`,
    `snap-revision: ${build.revision}`,
    `snap-size: ${String(size)}`,
    'timestamp: 2026-11-20T10:00:00.000000Z',
    '',
    'made-up signature of the rehearsal',
    '',
  ].join('\n');
}

/** Goes past snapd, so a store that is closed for snapd is open here, and no root is asked for. */
export function download(context: ToolContext, words: Words): Reply {
  const { world, member, snaps } = context;
  const given = words.values.get('--revision');
  if (given !== undefined && words.values.has('--channel')) {
    return failed('error: cannot specify both channel and revision');
  }
  if (given !== undefined && words.values.has('--cohort')) {
    return failed('error: cannot specify both cohort and revision');
  }
  if (given !== undefined && !/^x?\d+$/.test(given)) return failed(`error: invalid snap revision: "${given}"`);
  const said = 'Fetching snap "lxd"\n';
  if (member.faults.store === 'hangs') return () => null;
  if (member.faults.store === 'refuses') {
    return after(
      said,
      snapFailed('Post "https://api.snapcraft.io/v2/snaps/refresh": dial tcp: lookup api.snapcraft.io: no such host'),
    );
  }
  const revision = given ?? headOf(world.state, member, words.values.get('--channel'));
  const build = words.names[0] === 'lxd' ? world.state.builds.find((one) => one.revision === revision) : undefined;
  if (build === undefined) {
    return after(
      said,
      snapFailed(`cannot download snap "${words.names.join(' ')}": no snap revision available as specified`),
    );
  }
  const folder = words.values.get('--target-directory') ?? context.root;
  const base = `${folder}/${words.values.get('--basename') ?? `lxd_${revision}`}`;
  const part = `${base}.snap.partial`;
  const from = snaps.identify(`${base}.snap`) === build ? snaps.bytes : snaps.size(part);
  const begun = world.state.now;
  const finish = (): Answer => {
    if (snaps.identify(`${base}.snap`) !== build) snaps.rename(part, `${base}.snap`);
    context.writeFile(`${base}.assert`, assertionOf(build, snaps.bytes));
    return done(
      `${said}Fetching assertions for "lxd"\nInstall the snap with:\n   snap ack ${base}.assert\n   snap install ${base}.snap\n`,
    );
  };
  if (from === snaps.bytes) return finish();
  return () => {
    const bytes = from + Math.floor(((world.state.now - begun) / world.timing.downloadMs) * snaps.bytes);
    const room = from + member.faults.freeBytes;
    const reached = Math.min(bytes, snaps.bytes, room);
    if (!snaps.write(part, build, reached)) {
      return after(said, snapFailed(`open ${part}: no such file or directory`));
    }
    if (reached === room && reached < snaps.bytes) {
      return after(said, snapFailed(`write ${part}: no space left on device`));
    }
    return reached < snaps.bytes ? null : finish();
  };
}

function after(said: string, answer: Answer): Answer {
  return { ...answer, out: said };
}

export function ack(context: ToolContext, words: Words): Answer {
  const { member, world } = context;
  const [path = ''] = words.names;
  if (words.names.length !== 1) {
    return failed(
      path === ''
        ? 'error: the required argument `<assertion file>` was not provided'
        : 'error: too many arguments for command',
    );
  }
  const text = context.readFile(path);
  if (text === null) return snapFailed(`cannot assert: open ${path}: no such file or directory`);
  if (text === '') return done();
  const revision = REVISION_LINE.exec(text)?.[1];
  const build = world.state.builds.find((one) => one.revision === revision);
  if (build === undefined || !text.includes(`snap-sha3-384: ${hashOf(build)}\n`)) {
    return snapFailed('cannot assert: cannot decode request body into assertions: unexpected EOF');
  }
  member.host.acknowledged.push(build.revision);
  return done();
}

function isKnown(member: MemberState, { revision }: Build): boolean {
  return member.host.acknowledged.includes(revision) || member.installed.includes(revision);
}

/** Prints nothing where it knows nothing. `--remote` asks the store through snapd. */
export function known({ member, world, snaps }: ToolContext, words: Words): Reply {
  const [type = '', ...filters] = words.names;
  if (type !== 'snap-revision') return done();
  const remote = words.flags.has('--remote');
  if (remote && member.host.settings['store.access'] === 'offline') return storeIsOffline();
  const found = world.state.builds.filter((build) => {
    const text = assertionOf(build, snaps.bytes);
    return (
      (remote || isKnown(member, build)) && filters.every((filter) => text.includes(`\n${filter.replace('=', ': ')}\n`))
    );
  });
  return done(found.map((build) => assertionOf(build, snaps.bytes)).join('\n'));
}

/** Over the installed snap: a refresh in all but its kind, and the snap leaves its cohort. */
export function install(context: ToolContext, words: Words): Reply {
  const { member, snaps } = context;
  const [path = ''] = words.names;
  if (words.names.length !== 1) return failed('error: the rehearsal installs one snap at a time', 64);
  if (path === 'lxd') return done('', `snap "lxd" is already installed, see 'snap help refresh'\n`);
  if (!path.includes('/') && !path.endsWith('.snap')) return failed(`error: snap "${path}" not found`);
  if (snaps.size(path) === 0) return snapFailed(`cannot open "${path}": open ${path}: no such file or directory`);
  if (member.faults.freeBytes < snaps.size(path)) {
    return snapFailed('cannot read POST form: write /var/lib/snapd/snaps/.local-install-1: no space left on device');
  }
  const build = snaps.identify(path);
  if (build === null || !isKnown(member, build)) {
    return snapFailed(`cannot find signatures with metadata for snap/component "${path}"`);
  }
  const ignoreRunning = words.flags.has('--ignore-running');
  const change = {
    kind: 'install-snap',
    summary: `Install "lxd" snap from file "${path}"`,
    steps: refreshSteps(build.revision, { cohort: false, ignoreRunning }),
  };
  const said = `lxd ${build.version} from Canonical✓ installed`;
  return begin(context, words, change, { said, refusal: 'cannot install snap file: ' });
}
