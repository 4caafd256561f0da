/** Stand-ins for the steps that evacuate, reboot and restore a member. See `model-steps.ts`. */
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import { shellQuote } from '../../src/simulator/host/shell-quote.ts';
import {
  beginStateChange,
  findInstance,
  getRootPool,
  ORIGIN_KEY,
  POWER_KEY,
  startAndRecord,
  withoutKey,
} from '../../src/simulator/model/evacuation.ts';
import { listMemberOperations, listRunningOperations } from '../../src/simulator/model/operations.ts';
import { getBootId, requestReboot } from '../../src/simulator/model/reboot.ts';
import { isEvacuated, listNodeRows } from '../../src/simulator/model/tables.ts';
import type { Instance, MemberOperation } from '../../src/simulator/model/types.ts';
import { isUnavailable } from '../../src/simulator/model/warnings.ts';
import { getGroup, listRecordedInstances, requireBuild } from '../../src/simulator/model/world.ts';
import { evaluateShell } from '../support/member/probe.ts';
import { type Call, POLL_WAIT_S, stillPending } from './model-call.ts';
import { servesDatabase } from './model-readers.ts';

type Action = 'evacuate' | 'restore';

const RESOURCES = { pool: 'pool:local', network: 'network:lxdbr0' } as const;

const isOnline = ({ world, member }: Call): boolean => servesDatabase(world, member);
const readJson = ({ disk, directory }: Call, name: string) => JSON.parse(disk.read(`${directory}/${name}`) ?? 'null');
const writeJson = ({ disk, directory }: Call, name: string, value: unknown): void =>
  disk.write(`${directory}/${name}`, JSON.stringify(value));
const listNames = (instances: readonly Instance[]): readonly string[] => instances.map(({ name }) => name);
const formatLabels = (key: string, instances: readonly Instance[]): string =>
  instances.length === 0 ? '' : ` ${key}=${listNames(instances).join()}`;
const formatError = (error: string): string => evaluateShell('restore', `print_error_values ${shellQuote(error)}`);
const isRunning = ({ pid }: Instance): boolean => pid !== null;
const shouldRun = ({ autostart, config }: Instance): boolean => autostart || config?.[POWER_KEY] === 'RUNNING';

function isRunningStateChange({ action, endedAt }: MemberOperation): boolean {
  return endedAt === null && (action === 'evacuate' || action === 'restore');
}

/** Gives the instances of the step's scope `cluster.evacuate=stop`, and returns a function that reverts that. */
function keepInstancesInPlace({ member, args }: Call): () => void {
  const kept = listRecordedInstances(member)
    .filter((instance) => args.stop === 'all' || (args.stop === 'local' && getRootPool(instance) === 'local'))
    .map((instance) => ({ instance, mode: instance.config?.['cluster.evacuate'] }));
  for (const { instance } of kept) instance.config = { ...instance.config, 'cluster.evacuate': 'stop' };
  return () => {
    for (const { instance, mode } of kept)
      instance.config = { ...withoutKey(instance, 'cluster.evacuate'), ...(mode && { 'cluster.evacuate': mode }) };
  };
}

/** Mirrors `collect_expected_instances` for a restore. */
function collectExpected(call: Call): void {
  const { world, member } = call;
  const away = world.state.members
    .flatMap(listRecordedInstances)
    .filter((one) => one.config?.[ORIGIN_KEY] === member.name && isRunning(one));
  const expected = listNames([...listRecordedInstances(member).filter(shouldRun), ...away]);
  writeJson(call, 'restore.instances', [...(readJson(call, 'restore.instances') ?? []), ...expected]);
}

/** Mirrors `list_stopped_instances`. LXD has recorded those in `changed` as stopped, as it does after a user's stop. */
function listStopped(call: Call): Record<'stopped' | 'changed', readonly Instance[]> {
  const expected: readonly string[] = readJson(call, 'restore.instances') ?? [];
  const down = listRecordedInstances(call.member).filter((one) => expected.includes(one.name) && !isRunning(one));
  return { stopped: down.filter(shouldRun), changed: down.filter((one) => !shouldRun(one)) };
}

function failRequest(call: Call, action: Action, error: string | null): string {
  if (error === null) return `failed reason=${action}-failed`;
  // Mirrors `record_left_stopped`.
  const left = findInstance(call.world, /^Failed to start instance "(.+?)"/.exec(error)?.[1] ?? '')?.instance;
  if (left !== undefined) left.config = { ...left.config, [POWER_KEY]: 'RUNNING' };
  const { stopped, changed } = listStopped(call);
  return `failed reason=${action}-failed ${formatError(error)}${formatLabels('stopped', [...stopped, ...changed])}`;
}

/** Mirrors `require_instances_running`. */
function judgeRestore(call: Call): string {
  for (const instance of listStopped(call).stopped) {
    const error = startAndRecord(call.world, call.member, instance);
    if (error !== null)
      return `failed reason=not-running ${formatError(error)}${formatLabels('stopped', listStopped(call).stopped)}`;
  }
  writeJson(call, 'restored-at', call.world.state.now);
  return 'done';
}

export async function changeMemberState(call: Call, action: Action): Promise<string> {
  const { world, member } = call;
  if (listMemberOperations(world).some(isRunningStateChange)) return 'failed reason=maintenance-running';
  if (!isOnline(call)) return 'refused reason=not-serving';
  if (action === 'restore') collectExpected(call);
  // LXD restores only an evacuated member.
  for (const one of action === 'restore' ? (['evacuate', action] as const) : [action]) {
    if (!isOnline(call)) return 'refused reason=not-serving';
    if (isEvacuated(getGroup(world.state, member).database, member.name) === (one === 'evacuate')) continue;
    const revertModes = keepInstancesInPlace(call);
    const operation = beginStateChange(world, member, one);
    await call.until(() => !listRunningOperations(world, member).includes(operation), 60);
    revertModes();
    if (operation.endedAt === null || operation.error !== null) return failRequest(call, action, operation.error);
  }
  return action === 'restore' ? judgeRestore(call) : 'done';
}

/** Mirrors `find_unavailable_resources`. */
function listUnavailable({ world, member }: Call): readonly string[] {
  return Object.entries(RESOURCES).flatMap(([kind, label]) => (isUnavailable(world.state, member, kind) ? label : []));
}

/** Without the argument, it is the boot in which the run first requested the reboot. */
export function getPlannedBoot(call: Call): string {
  return call.args.boot ?? readJson(call, 'reboot')?.boot ?? getBootId(call.world, call.member);
}

export function reboot(call: Call): void {
  writeJson(call, 'reboot', { boot: getPlannedBoot(call), unavailable: listUnavailable(call) });
  requestReboot(call.world, call.member);
}

/** Mirrors `needs_other_members`. */
function needsOtherMembers({ world, args }: Call): boolean {
  const instances = world.state.members.flatMap(listRecordedInstances);
  return args['if-moved'] === undefined || instances.some(({ config }) => config?.[ORIGIN_KEY]);
}

function judgeOnline(call: Call): string {
  const { world, member, args } = call;
  if (!isOnline(call)) return stillPending(call, 'not-ready');
  const row = listNodeRows(getGroup(world.state, member).database).find(({ name }) => name === member.name);
  if (row === undefined) return stillPending(call, 'not-ready');
  if (needsOtherMembers(call) && row.heartbeat < member.daemon.startedAt) return stillPending(call, 'no-heartbeat');
  const revision = getPackaging(member).hasSnapd ? member.revision : requireBuild(world.state, member.revision).version;
  if (revision !== args.revision) return 'failed reason=revision';
  const before: readonly string[] = readJson(call, 'reboot')?.unavailable ?? [];
  const down = listUnavailable(call).filter((label) => !before.includes(label));
  return down.length === 0 ? 'done' : stillPending(call, `resources-down resources=${down.join()}`);
}

export async function awaitOnline(call: Call): Promise<string> {
  await call.until(() => /^(?:done|failed)/.test(judgeOnline(call)), POLL_WAIT_S);
  return judgeOnline(call);
}

export async function settle(call: Call): Promise<string> {
  const { world, member, args } = call;
  const getStart = (): number => Math.max(readJson(call, 'restored-at') ?? 0, member.daemon?.startedAt ?? 0);
  const hasSettled = (): boolean => world.state.now > getStart() + Number(args.seconds) * 1000;
  if (!(await call.until(hasSettled, POLL_WAIT_S))) return stillPending(call, 'settling');
  if (!isOnline(call)) return stillPending(call, 'not-serving');
  const { stopped, changed } = listStopped(call);
  if (stopped.length > 0) return `failed reason=not-running${formatLabels('stopped', stopped)}`;
  if (changed.length > 1 && !listRecordedInstances(member).some(isRunning))
    return `failed reason=none-running${formatLabels('stopped', changed)}`;
  return `done${formatLabels('changed', changed)}`;
}
