/**
 * A fake `snap` for the LXD snap, with snapd's subcommands, errors and blocking behavior. This file parses the
 * arguments and handles the service, refresh and abort subcommands. The others are in `snap-read.ts`,
 * `snap-install.ts` and `snap-settings.ts`. Changes are modeled in `../model/snapd.ts`.
 */
import { abortChange, addCompletedChange, isChangeInProgress, buildRefreshSteps, START_STEPS } from '../model/snapd.ts';
import { getChannelHead } from '../model/world.ts';
import { toolOutput, toolError, storeOfflineError } from './tool.ts';
import type { ToolResult, ToolCall, ToolReply, ToolContext } from './tool.ts';
import { parseToolArgs } from './tool-args.ts';
import { startSnapChange } from './snap-change.ts';
import { ack, download, install, known } from './snap-install.ts';
import { runReadOnlyCommand, type SnapArgs } from './snap-read.ts';
import { get, set, switchSnap, unset } from './snap-settings.ts';

const VALUE_OPTIONS = ['--revision', '--channel', '--cohort', '--target-directory'];

function parseSnapArgs(argv: readonly string[]): SnapArgs {
  const { positional, flags, values } = parseToolArgs(argv, VALUE_OPTIONS);
  return { verb: positional[0] ?? 'help', names: positional.slice(1), flags, values };
}

/** Subcommands whose argument is not the name of an installed snap. */
const OTHER_SUBCOMMANDS: Readonly<Record<string, (context: ToolContext, args: SnapArgs) => ToolReply>> = {
  abort,
  ack,
  download,
  get,
  install,
  known,
  set,
  unset,
};
const UNPRIVILEGED_SUBCOMMANDS: readonly string[] = ['download', 'known'];

export function snap(context: ToolContext, call: ToolCall): ToolReply {
  const args = parseSnapArgs(call.argv);
  const readOnlyReply = runReadOnlyCommand(context, args);
  if (readOnlyReply !== null) return readOnlyReply;
  const handler = OTHER_SUBCOMMANDS[args.verb];
  if (handler !== undefined) {
    return call.root || UNPRIVILEGED_SUBCOMMANDS.includes(args.verb)
      ? handler(context, args)
      : toolError('error: access denied (try with sudo)');
  }
  if (!['start', 'stop', 'refresh', 'switch'].includes(args.verb)) {
    return toolError(`error: unknown command "${args.verb}", see 'snap help'.`, 64);
  }
  if (!call.root) return toolError('error: access denied (try with sudo)');
  if (args.names.map((name) => name.split('.')[0]).join() !== 'lxd') {
    return toolError(`error: snap "${args.names.join(' ')}" not found`);
  }
  return runSnapCommand(context, args);
}

const SERVICE_CHANGE = { kind: 'service-control', summary: 'Running service command' };

function runSnapCommand(context: ToolContext, args: SnapArgs): ToolReply {
  const { member } = context;
  if (args.flags.has('--enable') || args.flags.has('--disable')) {
    for (const socket of [member.socket, member.userSocket]) socket.enabled = args.flags.has('--enable');
    member.isActivationDisabled = args.flags.has('--disable');
  }
  switch (args.verb) {
    case 'start':
      return startSnapChange(context, args, { ...SERVICE_CHANGE, steps: START_STEPS }, { successMessage: 'Started.' });
    case 'stop': {
      const isUp = member.unit.active === 'active' || member.unit.active === 'activating';
      const at = new Date(context.world.state.now).toISOString().replace(/\.\d{3}Z$/, 'Z');
      return startSnapChange(
        context,
        args,
        { ...SERVICE_CHANGE, steps: [{ kind: 'stop' }] },
        { successMessage: `${isUp ? `${at} INFO Waiting for "snap.lxd.daemon.service" to stop.\n` : ''}Stopped.` },
      );
    }
    case 'switch':
      return switchSnap(context, args);
    default:
      return refresh(context, args);
  }
}

function refresh(context: ToolContext, args: SnapArgs): ToolReply {
  const { world, member } = context;
  if (args.flags.has('--hold')) {
    member.held = true;
    addCompletedChange(world, member, { kind: 'hold-snap', summary: 'Hold general refreshes for "lxd"' });
    return toolOutput('General refreshes of "lxd" held indefinitely\n');
  }
  if (args.flags.has('--unhold')) {
    member.held = false;
    addCompletedChange(world, member, { kind: 'unhold-snap', summary: 'Remove refresh hold on "lxd"' });
    return toolOutput('Removed general refresh hold of "lxd"\n');
  }
  if (member.host.settings['store.access'] === 'offline') return storeOfflineError('cannot refresh "lxd": ');
  const wanted = args.values.get('--revision') ?? getChannelHead(world.state, member);
  const build = world.state.builds.find((one) => one.revision === wanted);
  if (build === undefined) return toolError('error: cannot refresh "lxd": no snap revision available as specified');
  // If the current revision is requested by number, snapd installs it again.
  if (wanted === member.revision && !args.values.has('--revision')) {
    return toolOutput('', 'snap "lxd" has no updates available\n');
  }
  const steps = buildRefreshSteps(wanted, { ignoreRunning: args.flags.has('--ignore-running') });
  const successMessage = `lxd (${member.tracking}) ${build.version} from Canonical✓ refreshed`;
  return startSnapChange(
    context,
    args,
    { kind: 'refresh-snap', summary: 'Refresh "lxd" snap', steps },
    { successMessage, refusal: 'cannot refresh "lxd": ' },
  );
}

function abort({ world, member }: ToolContext, args: SnapArgs): ToolResult {
  const [id = ''] = args.names;
  const found = member.changes.find((one) => one.id === id);
  if (found === undefined) return toolError(`error: cannot find change with id "${id}"`);
  if (!isChangeInProgress(found)) return toolError(`error: cannot abort change ${id} with nothing pending`);
  abortChange(world, member, found);
  return toolOutput();
}
