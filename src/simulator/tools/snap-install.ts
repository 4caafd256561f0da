/**
 * The fake `snap download`, `ack`, `known` and `install FILE`, which bring a revision onto a member as a file. The
 * messages are those of snapd 2.63 to 2.77. The installation itself is modeled in `../model/snapd.ts`.
 */
import { buildRefreshSteps } from '../model/snapd.ts';
import type { Build, SimulatedMember } from '../model/types.ts';
import { getChannelHead } from '../model/world.ts';
import { toolOutput, toolError, snapError, storeOfflineError } from './tool.ts';
import type { ToolResult, ToolReply, ToolContext } from './tool.ts';
import { startSnapChange } from './snap-change.ts';
import type { SnapArgs } from './snap-read.ts';

const SNAP_ID = 'J60k4JY0HppjwOjW8dZdYc8obXKxujRu';
const REVISION_LINE = /^snap-revision: (\d+)$/m;

/**
 * Returns a fake SHA3-384 digest. It is not computed from the file, but it is stable for a build and has the right
 * length.
 */
function buildFakeDigest({ revision }: Build): string {
  return btoa(`a snap of the rehearsal, lxd ${revision}`.padEnd(48, '.'));
}

function buildAssertion(build: Build, size: number): string {
  return [
    'type: snap-revision',
    'authority-id: canonical',
    `snap-sha3-384: ${buildFakeDigest(build)}`,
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

/** `snap download` bypasses snapd, so it works while snap store access is blocked and does not require root. */
export function download(context: ToolContext, args: SnapArgs): ToolReply {
  const { world, member, snaps } = context;
  const given = args.values.get('--revision');
  if (given !== undefined && !/^x?\d+$/.test(given)) return toolError(`error: invalid snap revision: "${given}"`);
  const message = 'Fetching snap "lxd"\n';
  if (member.faults.store === 'hangs') return () => null;
  if (member.faults.store === 'refuses') {
    return withOutput(
      message,
      snapError('Post "https://api.snapcraft.io/v2/snaps/refresh": dial tcp: lookup api.snapcraft.io: no such host'),
    );
  }
  const revision = given ?? getChannelHead(world.state, member);
  const build = args.names[0] === 'lxd' ? world.state.builds.find((one) => one.revision === revision) : undefined;
  if (build === undefined) {
    return withOutput(
      message,
      snapError(`cannot download snap "${args.names.join(' ')}": no snap revision available as specified`),
    );
  }
  const folder = args.values.get('--target-directory') ?? context.root;
  const base = `${folder}/lxd_${revision}`;
  const partialPath = `${base}.snap.partial`;
  const resumeOffset = snaps.identify(`${base}.snap`) === build ? snaps.bytes : snaps.size(partialPath);
  const startedAt = world.state.now;
  const finish = (): ToolResult => {
    if (snaps.identify(`${base}.snap`) !== build) snaps.rename(partialPath, `${base}.snap`);
    context.writeFile(`${base}.assert`, buildAssertion(build, snaps.bytes));
    return toolOutput(
      `${message}Fetching assertions for "lxd"\nInstall the snap with:\n   snap ack ${base}.assert\n   snap install ${base}.snap\n`,
    );
  };
  if (resumeOffset === snaps.bytes) return finish();
  return () => {
    const bytes = resumeOffset + Math.floor(((world.state.now - startedAt) / world.timing.downloadMs) * snaps.bytes);
    const maxBytes = resumeOffset + member.faults.freeBytes;
    const reached = Math.min(bytes, snaps.bytes, maxBytes);
    if (!snaps.write(partialPath, build, reached)) {
      return withOutput(message, snapError(`open ${partialPath}: no such file or directory`));
    }
    if (reached === maxBytes && reached < snaps.bytes) {
      return withOutput(message, snapError(`write ${partialPath}: no space left on device`));
    }
    return reached < snaps.bytes ? null : finish();
  };
}

function withOutput(message: string, result: ToolResult): ToolResult {
  return { ...result, out: message };
}

export function ack(context: ToolContext, args: SnapArgs): ToolResult {
  const { member, world } = context;
  const [path = ''] = args.names;
  if (args.names.length !== 1) {
    return toolError(
      path === ''
        ? 'error: the required argument `<assertion file>` was not provided'
        : 'error: too many arguments for command',
    );
  }
  const text = context.readFile(path);
  if (text === null) return snapError(`cannot assert: open ${path}: no such file or directory`);
  if (text === '') return toolOutput();
  const revision = REVISION_LINE.exec(text)?.[1];
  const build = world.state.builds.find((one) => one.revision === revision);
  if (build === undefined || !text.includes(`snap-sha3-384: ${buildFakeDigest(build)}\n`)) {
    return snapError('cannot assert: cannot decode request body into assertions: unexpected EOF');
  }
  member.host.acknowledged.push(build.revision);
  return toolOutput();
}

function isKnown(member: SimulatedMember, { revision }: Build): boolean {
  return member.host.acknowledged.includes(revision) || member.installed.includes(revision);
}

/** `snap known` prints nothing if no assertion matches. `--remote` queries the snap store through snapd. */
export function known({ member, world, snaps }: ToolContext, args: SnapArgs): ToolReply {
  const [type = '', ...filters] = args.names;
  if (type !== 'snap-revision') return toolOutput();
  const remote = args.flags.has('--remote');
  if (remote && member.host.settings['store.access'] === 'offline') return storeOfflineError();
  const found = world.state.builds.filter((build) => {
    const text = buildAssertion(build, snaps.bytes);
    return (
      (remote || isKnown(member, build)) && filters.every((filter) => text.includes(`\n${filter.replace('=', ': ')}\n`))
    );
  });
  return toolOutput(found.map((build) => buildAssertion(build, snaps.bytes)).join('\n'));
}

/**
 * Installs a file over the installed snap. This behaves like a refresh, except for the kind of change and that the snap
 * leaves its cohort.
 */
export function install(context: ToolContext, args: SnapArgs): ToolReply {
  const { member, snaps } = context;
  const [path = ''] = args.names;
  if (args.names.length !== 1) return toolError('error: the rehearsal installs one snap at a time', 64);
  if (path === 'lxd') return toolOutput('', `snap "lxd" is already installed, see 'snap help refresh'\n`);
  if (!path.includes('/') && !path.endsWith('.snap')) return toolError(`error: snap "${path}" not found`);
  if (snaps.size(path) === 0) return snapError(`cannot open "${path}": open ${path}: no such file or directory`);
  if (member.faults.freeBytes < snaps.size(path)) {
    return snapError('cannot read POST form: write /var/lib/snapd/snaps/.local-install-1: no space left on device');
  }
  const build = snaps.identify(path);
  if (build === null || !isKnown(member, build)) {
    return snapError(`cannot find signatures with metadata for snap/component "${path}"`);
  }
  const ignoreRunning = args.flags.has('--ignore-running');
  const change = {
    kind: 'install-snap',
    summary: `Install "lxd" snap from file "${path}"`,
    steps: buildRefreshSteps(build.revision, { cohort: false, ignoreRunning }),
  };
  const message = `lxd ${build.version} from Canonical✓ installed`;
  return startSnapChange(context, args, change, { successMessage: message, refusal: 'cannot install snap file: ' });
}
