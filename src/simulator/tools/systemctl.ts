/**
 * A fake `systemctl` for the daemon's units, with the messages and exit codes of systemd 252. The units are modeled
 * in `../model/unit.ts`.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { killDaemon } from '../model/advance.ts';
import { findServicePid } from '../model/package-files.ts';
import { restartService } from '../model/packages.ts';
import { requestReboot } from '../model/reboot.ts';
import { findActivatingChange, stopActivation } from '../model/snapd.ts';
import type { SimulatedMember } from '../model/types.ts';
import { reloadUnit, startShutdownUnit, startSockets, startUnit } from '../model/unit.ts';
import { stopShutdownUnit, stopSocket, stopUnit } from '../model/unit.ts';
import { allocateRecordPid } from '../model/world.ts';
import type { World } from '../model/world.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolResult, ToolCall, ToolReply, ToolContext } from './tool.ts';
import { changeTimer, isTimerActive } from './timers.ts';

const JOB_FAILED = 'Job failed. See "journalctl -xe" for details.';
const FIRST_SNAPD_PID = 412;
const MUTATING_COMMANDS: readonly string[] = [
  'start',
  'stop',
  'restart',
  'reload',
  'reset-failed',
  'kill',
  'enable',
  'disable',
  'mask',
  'unmask',
];

/** `activation` is a one-shot service that runs on each start of the snap and waits for LXD. */
type UnitRole = 'daemon' | 'socket' | 'user-socket' | 'user-daemon' | 'activation' | 'shutdown' | 'snapd' | 'lxcfs';

/** Returns undefined for a unit that the member's packaging does not have. */
function findRole(member: SimulatedMember, unit: string): UnitRole | undefined {
  const { service, socket, userSocket, bootUnit, hasSnapd } = getPackaging(member);
  const userDaemon = userSocket?.replace(/(?:\.unix)?\.socket$/, '.service');
  return new Map<string | null | undefined, UnitRole>([
    [service, 'daemon'],
    [socket, 'socket'],
    [userSocket, 'user-socket'],
    [userDaemon, 'user-daemon'],
    [bootUnit, hasSnapd ? 'activation' : 'shutdown'],
    hasSnapd ? ['snapd.service', 'snapd'] : ['lxcfs.service', 'lxcfs'],
  ]).get(unit);
}

interface SystemctlArgs {
  readonly verb: string;
  readonly units: readonly string[];
  readonly flags: ReadonlySet<string>;
  readonly properties: readonly string[];
  readonly signal: string;
}

function parseSystemctlArgs(argv: readonly string[]): SystemctlArgs {
  const positional: string[] = [];
  const flags = new Set<string>();
  const properties: string[] = [];
  let signal = 'TERM';
  for (let index = 0; index < argv.length; index += 1) {
    const arg = argv[index] ?? '';
    const [name = '', value] = arg.split(/=(.*)/s);
    if (['-p', '--property', '-s', '--signal'].includes(name)) {
      if (value === undefined) index += 1;
      const given = value ?? argv[index] ?? '';
      if (name === '-s' || name === '--signal') signal = given.replace(/^SIG/, '');
      else properties.push(...given.split(','));
    } else if (arg.startsWith('-')) flags.add(arg);
    else positional.push(arg);
  }
  const units = positional
    .slice(1)
    .map((unit) => (/\.(?:service|socket|timer)$/.test(unit) ? unit : `${unit}.service`));
  return { verb: positional[0] ?? 'list-units', units, flags, properties, signal };
}

export function systemctl(context: ToolContext, call: ToolCall): ToolReply {
  const { world, member } = context;
  const args = parseSystemctlArgs(call.argv);
  const isLoaded = (unit: string): boolean => findRole(member, unit) !== undefined || isTimerActive(member, unit);
  switch (args.verb) {
    case 'is-active':
      return checkState(args, (unit) => activeState(member, unit), ['active'], args.units.every(isLoaded) ? 3 : 4);
    case 'is-failed':
      return checkState(args, (unit) => activeState(member, unit), ['failed'], 1);
    case 'is-enabled':
      return checkState(args, (unit) => fileState(member, unit), ['enabled', 'static'], 1);
    case 'is-system-running':
      return member.power === undefined ? toolOutput('running\n') : toolOutput('stopping\n', '', 1);
    case 'reboot':
      if (!call.root) return toolError('Call to Reboot failed: Access denied');
      requestReboot(world, member);
      return toolOutput();
    case 'show':
      return show(member, args);
    default:
  }
  if (args.verb === 'daemon-reload' && call.root) return toolOutput();
  if (!MUTATING_COMMANDS.includes(args.verb)) return toolError(`Unknown command verb ${args.verb}.`);
  if (!call.root) return toolError(`Failed to ${args.verb} ${args.units.join(' ')}: Access denied`);
  const timer = args.units.length === 1 ? changeTimer(context, args.verb, args.units[0] ?? '') : null;
  if (timer !== null) return timer;
  if (args.verb === 'stop' && args.units.some((unit) => isTransient(member, unit))) {
    member.host.transientUnits = (member.host.transientUnits ?? []).filter((unit) => !args.units.includes(unit));
    return toolOutput();
  }
  const [first = ''] = args.units;
  if (args.verb === 'restart' && findServicePid(member.packages, first) !== null) {
    restartService(world, member, first.replace(/\.service$/, ''));
    return toolOutput();
  }
  const masked = findBlockingMask(member, args);
  if (masked !== undefined) return toolError(`Failed to ${args.verb} ${args.units[0]}: Unit ${masked} is masked.`);
  const unknown = args.units.find((unit) => findRole(member, unit) === undefined);
  if (unknown !== undefined) return unknownUnit(args.verb, unknown);
  return args.verb.endsWith('mask') ? changeMasks(member, args) : changeUnits(world, member, args);
}

function isTransient({ host }: SimulatedMember, unit: string): boolean {
  return host.transientUnits?.includes(unit) === true;
}

function changeMasks(member: SimulatedMember, { verb, units }: SystemctlArgs): ToolResult {
  const others = (member.maskedUnits ?? []).filter((unit) => !units.includes(unit));
  member.maskedUnits = verb === 'mask' ? [...others, ...units] : others;
  return toolOutput();
}

/**
 * Returns systemd's error for an unknown unit. Commands that start a unit look for its file, while commands that stop
 * one require it to be loaded.
 */
function unknownUnit(verb: string, unit: string): ToolResult {
  switch (verb) {
    case 'stop':
      return toolError(`Failed to stop ${unit}: Unit ${unit} not loaded.`, 5);
    case 'reset-failed':
      return toolError(`Failed to reset failed state of unit ${unit}: Unit ${unit} not loaded.`);
    case 'kill':
      return toolError(`Failed to kill unit ${unit}: Unit ${unit} not loaded.`);
    case 'enable':
    case 'disable':
      return toolError(`Failed to ${verb} unit: Unit file ${unit} does not exist.`);
    default:
      return toolError(`Failed to ${verb} ${unit}: Unit ${unit} not found.`, 5);
  }
}

function activeState(member: SimulatedMember, unit: string): string {
  const role = findRole(member, unit);
  if (isTimerActive(member, unit) || isTransient(member, unit) || role === 'snapd' || role === 'lxcfs') return 'active';
  if (role === 'shutdown') return member.isShutdownUnitActive === true ? 'active' : 'inactive';
  if (role === 'daemon') return member.unit.active;
  if (role === 'activation') return findActivatingChange(member) === null ? 'inactive' : 'activating';
  if (role === 'socket') return member.socket.active ? 'active' : 'inactive';
  if (role === 'user-socket') return member.userSocket.active ? 'active' : 'inactive';
  return 'inactive';
}

function subState(member: SimulatedMember, unit: string): string {
  const role = findRole(member, unit);
  if (isTimerActive(member, unit)) return 'waiting';
  if (role === 'daemon') return member.unit.sub;
  if (role === 'activation') return findActivatingChange(member) === null ? 'dead' : 'start';
  const active = activeState(member, unit) === 'active';
  if (unit.endsWith('.socket')) return active ? (member.daemon === null ? 'listening' : 'running') : 'dead';
  return active ? 'running' : 'dead';
}

/** A socket-activated service is always `static`. Enabling and disabling apply to its socket. */
function fileState(member: SimulatedMember, unit: string): string {
  if (isTimerActive(member, unit)) return 'enabled';
  const role = findRole(member, unit);
  if (role === undefined) return 'not-found';
  if (isMasked(member, unit)) return 'masked';
  if (unit === getPackaging(member).bootUnit) return member.isActivationDisabled === true ? 'disabled' : 'enabled';
  if (!unit.endsWith('.socket')) return 'static';
  return (role === 'socket' ? member.socket : member.userSocket).enabled ? 'enabled' : 'disabled';
}

function isMasked(member: SimulatedMember, unit: string): boolean {
  return member.maskedUnits?.includes(unit) === true;
}

/** Returns the masked unit that makes the command fail. Starting the service also starts its socket. */
function findBlockingMask(member: SimulatedMember, { verb, units }: SystemctlArgs): string | undefined {
  if (!['start', 'restart', 'enable'].includes(verb)) return undefined;
  const { service, socket } = getPackaging(member);
  const needed = verb !== 'enable' && units.includes(service) ? [...units, socket] : units;
  return needed.find((unit) => isMasked(member, unit));
}

function checkState(
  args: SystemctlArgs,
  stateOf: (unit: string) => string,
  accepted: readonly string[],
  failureCode: number,
): ToolResult {
  const states = args.units.map(stateOf);
  const quiet = args.flags.has('-q') || args.flags.has('--quiet');
  const code = states.some((state) => accepted.includes(state)) ? 0 : failureCode;
  return { code, out: quiet ? '' : states.map((state) => `${state}\n`).join(''), err: '' };
}

function show(member: SimulatedMember, args: SystemctlArgs): ToolResult {
  const blocks = args.units.map((unit) => {
    const unitProperties = getUnitProperties(member, unit);
    const names =
      args.properties.length === 0
        ? Object.keys(unitProperties)
        : Object.keys(unitProperties).filter((name) => args.properties.includes(name));
    return names
      .map((name) =>
        args.flags.has('--value') ? `${unitProperties[name] ?? ''}\n` : `${name}=${unitProperties[name] ?? ''}\n`,
      )
      .join('');
  });
  return toolOutput(blocks.join('\n'));
}

function getUnitProperties(member: SimulatedMember, unit: string): Readonly<Record<string, string>> {
  const servicePid = findServicePid(member.packages, unit);
  if (servicePid !== null) return { Id: unit, LoadState: 'loaded', ActiveState: 'active', MainPID: String(servicePid) };
  const role = findRole(member, unit);
  const isKnown = role !== undefined || isTimerActive(member, unit);
  const loadState = isMasked(member, unit) ? 'masked' : 'loaded';
  const common = {
    Id: unit,
    LoadState: isKnown ? loadState : 'not-found',
    ActiveState: activeState(member, unit),
    SubState: subState(member, unit),
    UnitFileState: isKnown ? fileState(member, unit) : '',
  };
  if (role === 'snapd') return { ...common, MainPID: String(member.host.snapdPid ?? FIRST_SNAPD_PID) };
  if (role === 'lxcfs') return { ...common, MainPID: String(member.lxcfsPid ?? 0) };
  if (role !== 'daemon') return { ...common, Result: 'success' };
  return {
    Type: 'simple',
    Restart: 'on-failure',
    NRestarts: String(member.unit.restarts),
    MainPID: String(member.unit.mainPid),
    Result: member.unit.result,
    ExecMainStartTimestamp: member.daemon === null ? '' : new Date(member.daemon.startedAt).toUTCString(),
    ...common,
  };
}

/**
 * Runs a state-changing command. Unless `--no-block` is given, a stop or restart of the daemon blocks until it has
 * stopped, and the start of a package's daemon until it is ready.
 */
function changeUnits(world: World, member: SimulatedMember, args: SystemctlArgs): ToolReply {
  const { service, socket, hasSnapd } = getPackaging(member);
  if (args.verb === 'reload' && !hasSnapd)
    return toolError(`Job type reload is not applicable for unit ${service}.`, 3);
  if (args.verb === 'reload' && args.units.includes(service) && member.unit.active !== 'active') {
    return toolError(`${service} is not active, cannot reload.`);
  }
  let warning = '';
  if (args.verb === 'stop' && args.units.includes(service) && !args.units.includes(socket) && member.socket.active) {
    warning = `Warning: Stopping ${service}, but it can still be activated by:\n  ${socket}\n`;
  }
  // systemd does not start a socket whose service is already running.
  const isRefused =
    args.verb === 'start' &&
    args.units.includes(socket) &&
    !member.socket.active &&
    (member.unit.active === 'active' || member.unit.sub === 'start-post');
  if (isRefused) return args.flags.has('--no-block') ? toolOutput() : toolError(JOB_FAILED);
  const verb = (args.flags.has('--now') && { enable: 'start', disable: 'stop' }[args.verb]) || args.verb;
  for (const one of new Set([args.verb, verb])) {
    for (const unit of args.units) applyToUnit(world, member, { ...args, verb: one }, unit);
  }
  const waits =
    args.units.includes(service) && (verb === 'stop' || verb === 'restart' || (verb === 'start' && !hasSnapd));
  if (!waits || args.flags.has('--no-block')) return toolOutput('', warning);
  return () => (member.unit.stop === null && member.unit.sub !== 'start-post' ? toolOutput('', warning) : null);
}

function applyToUnit(world: World, member: SimulatedMember, args: SystemctlArgs, unit: string): void {
  const { verb } = args;
  const role = findRole(member, unit);
  if (role === 'daemon') {
    applyToDaemon(world, member, args);
    return;
  }
  if (role === 'snapd' || role === 'lxcfs') {
    if (verb === 'restart' && role === 'snapd') member.host.snapdPid = allocateRecordPid(world);
    return;
  }
  if (role === 'activation' || role === 'shutdown') {
    if (verb === 'stop' && role === 'activation') stopActivation(member);
    if (verb === 'stop') stopShutdownUnit(world, member);
    if (verb === 'start') startShutdownUnit(member);
    if (verb === 'enable' || verb === 'disable') member.isActivationDisabled = verb === 'disable';
    return;
  }
  if (role === 'user-daemon') return;
  const socket = role === 'socket' ? member.socket : member.userSocket;
  if (verb === 'stop') socket.active = false;
  if (role === 'socket' && (verb === 'stop' || verb === 'restart')) {
    stopSocket(world, member, args.flags.has('--job-mode=ignore-requirements'));
  }
  if (verb === 'start' || verb === 'restart') {
    socket.active = true;
    socket.file = true;
  }
  if (verb === 'enable' || verb === 'disable') socket.enabled = verb === 'enable';
}

function applyToDaemon(world: World, member: SimulatedMember, args: SystemctlArgs): void {
  const { unit } = member;
  switch (args.verb) {
    case 'start':
      if (!member.socket.active) startSockets(member);
      startUnit(world, member);
      return;
    case 'stop':
      stopUnit(world, member, null);
      return;
    case 'restart':
      if (!member.socket.active && !getPackaging(member).hasSnapd) startSockets(member);
      stopUnit(world, member, null);
      startUnit(world, member);
      return;
    case 'reload':
      reloadUnit(world, member);
      return;
    case 'reset-failed':
      if (unit.active === 'failed') {
        unit.active = 'inactive';
        unit.sub = 'dead';
        unit.result = 'success';
      }
      return;
    case 'kill':
      killDaemon(world, member, args.signal);
      return;
    default:
    // A service without an install section cannot be enabled or disabled.
  }
}
