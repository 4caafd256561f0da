/** Runs the shell commands of Lockstep's advice on the simulator's model, in simulated time. */
import { basename } from 'node:path';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import { killDaemon } from '../../src/simulator/model/advance.ts';
import { endInstances } from '../../src/simulator/model/daemon.ts';
import { removeMember } from '../../src/simulator/model/membership.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import { getGroup, recordImpact, type World } from '../../src/simulator/model/world.ts';
import type { CommandResult } from '../support/contract/follow-advice.ts';
import { removeKernel } from './bad-updates.ts';
import { callTool } from './model-probe.ts';
import { servesDatabase } from './model-readers.ts';
import { restoreBackup } from './model-steps.ts';
import type { Simulation } from './simulation.ts';
import { listProcesses } from '../../src/simulator/processes.ts';

export const SUCCESS: CommandResult = { code: 0, output: '' };
/** Commands that only show a problem. The simulator has no fakes for them, and they must not read this machine. */
export const INSPECTION = /^(?:sudo )?(?:df|free|ip|nft|ps|ss|timedatectl|zpool|ceph|vgs|ovs-vsctl)(?: |$)/;
/** Inspections that change nothing in the model, and may well fail on the member that has the problem. */
const QUERY =
  /^(?:sudo )?(?:journalctl|openssl x509|snap changes?|[\w/]+ warning list|[\w/ ]+ sql local "SELECT)(?: |$)/;
/** The commands that erase a member and join it again. The model cannot play them. */
export const REINSTALLATION = /--purge |apt-get purge |snap install | cluster add |(?:lxd|admin) (?:init|recover)$/;
const RESTORE_BACKUP = /^sudo sh -c '.*\/lockstep\/(\w+)\b.*database\.tgz/;
export const FENCE_SCRIPT = /^sudo sh -c '.*; echo Fenced\.'$/;
const FREEZE_AND_STOP = /^sudo sh -c 'u=(\S+); .*kill -STOP \$p; .* echo crashed >state /;
const SCRIPT = /^sudo sh -c 'u=(\S+); (.*)'$/;
const BACKUP = /database\.saved-|sql global \.dump|-cf certificate\.saved/;
const EXPIRING = /^if \[ \$\(date \+%s\) -lt (\d+) \]; then (.*); else echo 'Expired\..*; fi$/;
const END_DAEMON = /^sudo sh -c 'u=(\S+); .* timeout (\d+) tail .*kill -9 \$p'$/;
/** An operator gives up on a command after this long. */
const COMMAND_TIMEOUT_S = 200;
const COPY_FILES = /^ssh \S+(\d) sudo tar -C \/(\S+) -cf - (.+) \| ssh \S+(\d) sudo tar -C \/\2 -xf -$/;

/** Runs one command without `&&`. The few commands that work on files are interpreted, and the others are fake tools. */
function runSimpleCommand(simulation: Simulation, name: string, command: string): CommandResult {
  const { world } = simulation;
  const member = simulation.member(name);
  const disk = world.disk(member);
  if (INSPECTION.test(command) || QUERY.test(command)) return SUCCESS;
  const [, stopped] = FREEZE_AND_STOP.exec(command) ?? [];
  if (stopped !== undefined) {
    if (member.daemon === null && ['inactive', 'failed'].includes(member.unit.active)) return SUCCESS;
    if (member.faults.freeBytes === 0) return { code: 1, output: 'No space left on device' };
    disk.write(`${disk.paths.common}/state`, 'crashed\n');
    const result = runSimpleCommand(simulation, name, `systemctl stop ${stopped}`);
    if (result.code === 0) killDaemon(world, member, 'KILL');
    return result;
  }
  if (BACKUP.test(command))
    return member.faults.freeBytes === 0 ? { code: 1, output: 'No space left on device' } : SUCCESS;
  const [, removedFile] = /^sudo rm (?:-f )?\/(\S+)$/.exec(command) ?? [];
  if (removedFile !== undefined) {
    disk.remove(removedFile);
    return SUCCESS;
  }
  const [, kernel] = /apt-get remove '~i~n\^linux-\.\*-(.+)\$'$/.exec(command) ?? [];
  if (kernel !== undefined) {
    removeKernel(world, member, kernel.replaceAll('\\', ''));
    return SUCCESS;
  }
  const [, removedMember] = / cluster remove (\S+) --force/.exec(command) ?? [];
  if (removedMember !== undefined) {
    if (!servesDatabase(world, member)) return { code: 1, output: 'no database' };
    removeMember(world, getGroup(world.state, member), removedMember);
    return SUCCESS;
  }
  const [, service, waitS] = END_DAEMON.exec(command) ?? [];
  if (service !== undefined) return endDaemon(simulation, name, service, Number(waitS));
  if (command.includes('-mindepth 1 ! -name $m -delete')) {
    if (!['inactive', 'failed'].includes(member.unit.active)) return { code: 1, output: 'Stop the daemon first.' };
    const files = disk.list(disk.paths.global).filter((file) => file !== 'metadata1');
    for (const file of files) disk.remove(`${disk.paths.global}/${file}`);
    return SUCCESS;
  }
  if (command.includes('"-- lockstep manual" $f; then rm $f')) {
    if (disk.read(disk.paths.patch)?.startsWith('-- lockstep manual') === true) disk.remove(disk.paths.patch);
    return SUCCESS;
  }
  const [, unit, script] = SCRIPT.exec(command) ?? [];
  if (script !== undefined) {
    const lists = script.replaceAll('$u', unit).split('; ');
    return lists.map((list) => runList(simulation, name, list.split(' && '))).at(-1);
  }
  const [, header, sql, file] =
    /^printf '%s\\n' '(.+?)' "(.+)" \| sudo (?:dd .*conv=excl o|sh -c ')f=\/([^\s;]+)(?:$|; t=)/.exec(command) ?? [];
  if (file !== undefined) {
    const content = `${header}\n${sql}\n`;
    const isRepeated = command.includes('= "$t" ] ||') && disk.read(file) === content;
    if (disk.read(file) !== null && !isRepeated) return { code: 1, output: 'File exists' };
    disk.write(file, content);
    return SUCCESS;
  }
  const [, text, pid] = /^sudo grep -qaF '?(.+?)'? \/proc\/(\d+)\/cmdline$/.exec(command) ?? [];
  if (pid !== undefined) {
    const matches = listProcesses(member).some(
      (one) => one.pid === Number(pid) && one.cmdline.join(' ').includes(text),
    );
    return matches ? SUCCESS : { code: 1, output: '' };
  }
  // The model has neither mounts nor links to volumes.
  if (command.includes('remove_single_major') || command.includes(' ln -sT ')) return SUCCESS;
  const killed = member.instances.find((one) =>
    [`$(sudo cat /proc/${one.pid}/task/${one.pid}/children)`, one.pid].some(
      (word) => command === `sudo kill -9 ${word}`,
    ),
  );
  if (killed !== undefined) {
    member.instances = member.instances.filter((one) => one !== killed || one.isStray !== true);
    killed.pid = null;
    return SUCCESS;
  }
  const [, run] = RESTORE_BACKUP.exec(command) ?? [];
  if (run !== undefined) {
    const [, marker = ''] = /grep -qs "(.+?)" /.exec(command) ?? [];
    const isActive =
      (command.includes('is-active') && member.unit.active === 'active') ||
      (command.includes('MainPID') && member.unit.mainPid !== 0);
    if (isActive || !(disk.read(disk.paths.patch) ?? '').includes(marker)) return { code: 1, output: 'Not restored' };
    if (command.includes('kill -9 $p')) killDaemon(world, member, 'KILL');
    if (!restoreBackup(world, member, run)) return { code: 2, output: 'no such backup' };
    if (command.includes('reset-failed'))
      callTool(world, member, ['systemctl', 'reset-failed', getPackaging(member).service]);
    if (command.includes('echo shutdown >')) disk.write(`${disk.paths.common}/state`, 'shutdown\n');
    return SUCCESS;
  }
  const expanded = command.replace(/\$\(sudo cat \/(\S+)\)/, (_, path: string) => disk.read(path)?.trim() ?? '');
  const words = (expanded.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''));
  const [tool, ...argv] = words[0] === 'sudo' ? words.slice(1) : words;
  const reply = callTool(world, member, [basename(tool), ...argv]);
  for (let seconds = 0; seconds < COMMAND_TIMEOUT_S; seconds += 1) {
    const result = typeof reply === 'function' ? reply() : reply;
    if (result !== null) return { code: result.code, output: result.out + result.err };
    simulation.advanceSeconds(1);
  }
  return { code: null, output: 'the command hangs' };
}

/** Asks the daemon to restart, and kills it if it is still there after `waitS`. */
function endDaemon(simulation: Simulation, name: string, service: string, waitS: number): CommandResult {
  const member = simulation.member(name);
  const pid = member.daemon?.pid;
  const { hasSnapd } = getPackaging(member);
  if (!hasSnapd) callTool(simulation.world, member, ['systemctl', 'restart', '--no-block', service]);
  else if (pid !== undefined && member.unit.active === 'active')
    callTool(simulation.world, member, ['systemctl', 'reload', service]);
  const isThere = (): boolean => pid !== undefined && member.daemon?.pid === pid;
  for (let seconds = 0; seconds < waitS && isThere(); seconds += 1) simulation.advanceSeconds(1);
  if (isThere()) killDaemon(simulation.world, member, 'KILL');
  return SUCCESS;
}

/**
 * Plays a fence up to the command that waits for snapd or systemd, and returns that command. The script itself must never
 * run on a simulated member, because it would signal processes and unmount volumes of this machine.
 */
export function beginFence(world: World, member: SimulatedMember, script: string): string {
  const [, activators = '', service = ''] = / a="(.+?)"; u=(\S+);/.exec(script) ?? [];
  const expanded = script.replaceAll('$a', activators).replaceAll('$u', service);
  const [, stateFile] = /echo crashed >\/(\S+);/.exec(script) ?? [];
  if (stateFile !== undefined && member.faults.freeBytes > 0) world.disk(member).write(stateFile, 'crashed\n');
  for (const [, call] of expanded.matchAll(/; (systemctl [\w .=-]+?)(?: 2>\S+)?(?=;)/g))
    callTool(world, member, call.split(' '));
  if (script.includes('kill -9 $(l "$q")')) killDaemon(world, member, 'KILL');
  const stopped = endInstances(world, member);
  for (const instance of stopped) instance.autostart = true;
  recordImpact(world, member, `instances-stopped ${stopped.map((instance) => instance.name).join(' ') || '-'}`);
  return `sudo ${/timeout \d+ ((?:snap|systemctl) stop [\w .-]+\w)/.exec(expanded)?.[1]}`;
}

/** The snap's fence repeats its attempt while snapd refuses it. */
function runFence(simulation: Simulation, name: string, script: string): CommandResult {
  const attempts = Number(/\$\(seq (\d+)\)/.exec(script)?.[1] ?? 1);
  for (let attempt = 1; ; attempt += 1) {
    const command = beginFence(simulation.world, simulation.member(name), script);
    simulation.advanceSeconds(1);
    const result = runSimpleCommand(simulation, name, command);
    if (result.code === 0 || attempt === attempts) return result;
  }
}

export function runCommand(simulation: Simulation, name: string | null, line: string): CommandResult {
  const [, deadlineS, guarded] = EXPIRING.exec(line) ?? [];
  if (guarded !== undefined) {
    const isExpired = simulation.world.state.now >= Number(deadlineS) * 1000;
    return isExpired ? { code: 1, output: 'Expired' } : runCommand(simulation, name, guarded);
  }
  if (name === null) {
    const [, from, directory, files, to] = COPY_FILES.exec(line) ?? [];
    if (files === undefined) return { code: 127, output: 'not supported on the workstation' };
    for (const path of files.split(' ').map((file) => `${directory}/${file}`)) {
      simulation.world.disk(simulation.member(`m${to}`)).write(path, simulation.file(`m${from}`, path) ?? '');
    }
    return SUCCESS;
  }
  if (FENCE_SCRIPT.test(line)) return runFence(simulation, name, line);
  return runList(simulation, name, line.split(/ && (?=sudo |echo )/));
}

/** Runs the commands until one fails. */
function runList(simulation: Simulation, name: string, commands: readonly string[]): CommandResult {
  for (const command of commands) {
    const result = runSimpleCommand(simulation, name, command);
    if (result.code !== 0) return result;
  }
  return SUCCESS;
}
