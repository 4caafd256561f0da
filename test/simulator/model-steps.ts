/**
 * A stand-in for the member program's steps, on the simulator's model and in simulated time. Each has the preconditions
 * and the effect of its script in `src/lxd/member/steps`, and takes any SQL from that script. The scripts themselves run
 * in `test/suites/e2e` and `test/tools/lab`.
 */
import { createHash, X509Certificate } from 'node:crypto';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import type { ExecOutcome, ExecRequest } from '../../src/ports/transport.ts';
import { killDaemon } from '../../src/simulator/model/advance.ts';
import { updateClusterCertificate, writeKeyPair } from '../../src/simulator/model/certificates.ts';
import { runInstanceStart, runOfflineMove } from '../../src/simulator/model/evacuation.ts';
import { createKeyPair } from '../../src/simulator/model/key-pair.ts';
import { listRaftNodes, loadLocalDatabase } from '../../src/simulator/model/local-database.ts';
import { removeMember } from '../../src/simulator/model/membership.ts';
import { listMemberOperations } from '../../src/simulator/model/operations.ts';
import { getBootId } from '../../src/simulator/model/reboot.ts';
import { recoverFromQuorumLoss } from '../../src/simulator/model/recovery.ts';
import { listNodeRows } from '../../src/simulator/model/tables.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import {
  reloadUnit,
  startShutdownUnit,
  startSockets,
  startUnit,
  stopSockets,
  stopUnit,
} from '../../src/simulator/model/unit.ts';
import {
  getGroup,
  listRecordedInstances,
  type MemberDisk,
  requireMember,
  type World,
} from '../../src/simulator/model/world.ts';
import { createScenarioActions } from '../../src/simulator/scenario-actions.ts';
import { setConfig } from '../../src/simulator/tools/cluster-api.ts';
import { evaluateShell } from '../support/member/probe.ts';
import type { Call } from './model-call.ts';
import { printInstanceReadings } from './model-instance-readings.ts';
import { awaitOnline, changeMemberState, getPlannedBoot, reboot, settle } from './model-maintenance.ts';
import { callTool, createContext, getUnitState } from './model-probe.ts';
import { getInstanceId, isReady, readRemovalFacts, servesDatabase } from './model-readers.ts';
import { callSiteCheck } from './model-site-checks.ts';
import { UPDATE_COMMANDS } from './model-updates.ts';
import { getUptimeS } from './simulation.ts';
import { addChange, buildRefreshSteps } from '../../src/simulator/model/snapd.ts';

/** The end of a result line, such as `refused reason=serving`. Undefined is `done`. */
type Outcome = string | undefined | void;

interface Step {
  /** Without this, the step only waits for `isDone`. */
  run?(call: Call): Outcome | Promise<Outcome>;
  /** By default, a step is done once it has succeeded in this run. */
  isDone?(call: Call): boolean;
  /** The values that a step adds to its result when it finds that it is done. */
  report?(call: Call): readonly string[];
  /** Its work outlasts the call. */
  readonly isPolled?: true;
  readonly writesFiles?: true;
}

const isStopped = ({ member }: Call): boolean =>
  member.daemon === null && ['inactive', 'failed'].includes(member.unit.active) && !member.socket.active;
const isOnline = ({ world, member }: Call): boolean => servesDatabase(world, member);
const listRows = ({ world, member }: Call) => listNodeRows(getGroup(world.state, member).database);

function listFiles(disk: MemberDisk, ...directories: readonly string[]): readonly string[] {
  return directories.flatMap((directory) => disk.list(directory).map((name) => `${directory}/${name}`));
}

const listLogFiles = (disk: MemberDisk) =>
  listFiles(disk, disk.paths.global).filter((path) => !path.endsWith('db.bin'));
const listDatabaseFiles = (disk: MemberDisk) => listFiles(disk, disk.paths.database, disk.paths.global);

function pack(disk: MemberDisk, paths: readonly string[]): string {
  return JSON.stringify(paths.map((path) => [path, disk.readBytes(path).toString('base64')]));
}

function replaceFiles(disk: MemberDisk, old: readonly string[], archive: string): void {
  for (const path of old) disk.remove(path);
  for (const [path, content] of JSON.parse(archive)) disk.write(path, Buffer.from(content, 'base64'));
}

export function restoreBackup(world: World, member: SimulatedMember, run: string): boolean {
  const disk = world.disk(member);
  const archive = disk.read(`${disk.paths.common}/lockstep/${run}/database.tgz`);
  if (archive !== null) replaceFiles(disk, listDatabaseFiles(disk), archive);
  return archive !== null;
}

function refuseRaftChange(call: Call): Outcome {
  const { disk, directory } = call;
  if (!isStopped(call)) return 'refused reason=lxd-started';
  const isBackedUp = disk.read(`${directory}/database.tgz`) === pack(disk, listDatabaseFiles(disk));
  return isBackedUp ? undefined : 'refused reason=changed-since-backup';
}

/** Returns the function that locks the dead members out, once the log has been changed. */
function prepareLockout({ world, member, disk, args }: Call, side: 'source' | 'copy'): () => void {
  const nodes = callTool(world, member, [getPackaging(member).process, 'cluster', 'show']).out.replace(/^#.*/, '');
  const print = (script: string): string =>
    evaluateShell(
      'rewrite-raft',
      `select_packaging ${getPackaging(member).id}; run_id=RUN survivor_rows=${args.rows} trusted=${args.trust} schema=${args.schema}; ${script}`,
    );
  return () => {
    disk.write(disk.paths.patch, print(`print_global_lockout ${side}`).replace('RUN', args.run));
    disk.write(`${disk.paths.database}/patch.local.sql`, print(`echo '${nodes}' | print_local_lockout`));
    loadLocalDatabase(world, member);
  };
}

function findSignOfLife(call: Call, { mayRefuse }): Outcome {
  if (!isOnline(call)) return 'failed reason=no-answer';
  const { row, ports } = readRemovalFacts(call.world, call.member, `m${call.args.node}`).value;
  if (row === null) return 'failed reason=member-gone';
  if (row.heartbeatAgeS <= row.offlineThresholdS) return 'failed reason=member-heartbeat';
  if (ports[0].state === 'refused' && !mayRefuse) return 'failed reason=host-answers';
  return ports[0].state === 'answers' ? 'failed reason=member-answers' : undefined;
}

function setHealing(call: Call, seconds: string): Outcome {
  if (!isOnline(call)) return 'refused reason=not-serving';
  setConfig(
    createContext(call.world, call.member),
    JSON.stringify({ config: { 'cluster.healing_threshold': seconds } }),
  );
  return undefined;
}

function restartPackage(world: World, member: SimulatedMember): void {
  callTool(world, member, ['systemctl', 'restart', '--no-block', getPackaging(member).service]);
}

async function changeRevision({ world, member, args, until }: Call): Promise<Outcome> {
  const steps = buildRefreshSteps(args.revision);
  addChange(world, member, { kind: 'refresh-snap', summary: 'Refresh "lxd" snap', steps });
  const isInstalled = await until(() => member.daemon?.revision === args.revision, Number(args.wait));
  return isInstalled ? undefined : 'waiting reason=not-ready';
}

const formatNodesUpdate = ({ target, schema, rows, old }): string =>
  `UPDATE nodes SET api_extensions=${target} WHERE schema=${schema} AND id IN (${rows}) AND api_extensions IN (${old})`;

const readPair = ({ disk, directory }: Call) => JSON.parse(disk.read(`${directory}/transfer-certificate`));
const getFingerprint = (call: Call): string =>
  createHash('sha256')
    .update(new X509Certificate(readPair(call).certificate).raw)
    .digest('hex');
const NO_EFFECT: Step = { run: () => undefined };

/** Mirrors `print_readiness_values`. */
function reportReadiness({ world, member }: Call): readonly string[] {
  if (!isReady(member)) return [];
  const starts = listMemberOperations(world).filter(({ action }) => action === 'start' || action === 'restart');
  const names = [...new Set(starts.flatMap(({ request }) => request?.instance ?? []))];
  return [
    `ready-at=${getUptimeS(world, member).toFixed(2)}`,
    ...(names.length === 0 ? [] : [`requested=${names.join()}`]),
  ];
}

const SAVED_STORE = 'saved-store';
/** It marks a blocked store as Lockstep's. */
const STORE_TIMER = 'etc/systemd/system/lockstep-store.timer';

function prepareUpgrade({ member, disk }: Call): Outcome {
  if (!getPackaging(member).hasSnapd) return undefined;
  const isOperators = member.host.settings['store.access'] === 'offline' && disk.read(STORE_TIMER) === null;
  disk.write(SAVED_STORE, isOperators ? 'closed' : 'ours');
  if (!isOperators) disk.write(STORE_TIMER, '');
  member.host.settings['store.access'] = 'offline';
  return `done store=${disk.read(SAVED_STORE)}`;
}

/** Mirrors `restore_store_access`. */
function tidyUpgrade(call: Call): Outcome {
  const { member, disk, args } = call;
  const savedStore = disk.read(SAVED_STORE);
  disk.remove(SAVED_STORE);
  if (savedStore !== 'ours') return undefined;
  const versions = new Set(listRows(call).map(({ schema, extensions }) => `${schema} ${extensions}`));
  if (args['keep-store-blocked'] === undefined && isOnline(call) && versions.size === 1) {
    member.host.settings['store.access'] = '';
    disk.remove(STORE_TIMER);
  }
  return member.host.settings['store.access'] === 'offline' ? 'done store=closed' : undefined;
}

const STEPS: Readonly<Record<string, Step>> = {
  'stop-not-ready': {
    writesFiles: true,
    isDone: isStopped,
    run(call) {
      const { world, member, disk, args } = call;
      if (isReady(member) && args.leaderless !== 'yes') return 'refused reason=serving';
      if (isOnline(call)) return 'refused reason=has-leader';
      stopSockets(member);
      if (member.daemon?.frozen === true && args.leaderless !== 'yes') return 'waiting reason=still-active';
      if (getPackaging(member).hasSnapd) disk.write(`${disk.paths.common}/state`, 'crashed\n');
      stopUnit(world, member, null);
      return killDaemon(world, member, 'KILL');
    },
  },
  start: {
    isDone: ({ member }) => ['active', 'activating'].includes(getUnitState(member)),
    run({ world, member }) {
      if (getUnitState(member) === 'stalled') stopUnit(world, member, null);
      startSockets(member);
      startUnit(world, member);
      startShutdownUnit(member);
    },
  },
  reload: {
    writesFiles: true,
    async run({ world, member, args, until }) {
      const { daemon } = member;
      if (getUnitState(member) === 'stalled') return restartPackage(world, member);
      if (daemon === null || (args.kill !== 'yes' && !isReady(member))) return 'refused reason=not-ready';
      if (args.leader === 'yes' && !servesDatabase(world, member)) return 'refused reason=no-answer';
      if (args.leader === 'yes' && getGroup(world.state, member).leader !== member.name) return 'already';
      (getPackaging(member).hasSnapd ? reloadUnit : restartPackage)(world, member);
      if (await until(() => member.daemon !== daemon, Number(args.wait))) return undefined;
      return args.kill === 'yes' ? killDaemon(world, member, 'KILL') : 'waiting reason=still-ending';
    },
  },
  'await-ready': { isDone: ({ member }) => isReady(member), report: reportReadiness },
  'back-up': {
    writesFiles: true,
    run: (call) =>
      isStopped(call) || call.args.consistent !== 'yes'
        ? call.disk.write(`${call.directory}/database.tgz`, pack(call.disk, listDatabaseFiles(call.disk)))
        : 'refused reason=running',
  },
  'reset-database': {
    run: (call) =>
      isStopped(call)
        ? replaceFiles(
            call.disk,
            listFiles(call.disk, call.disk.paths.global).filter((path) => !path.includes('metadata')),
            '[]',
          )
        : 'refused reason=lxd-started',
  },
  'rewrite-raft': {
    writesFiles: true,
    run(call) {
      const lockOut = prepareLockout(call, 'source');
      return (
        refuseRaftChange(call) ??
        (recoverFromQuorumLoss(call.world, call.member) === null ? lockOut() : 'failed reason=rewrite-failed')
      );
    },
  },
  'publish-raft-log': {
    writesFiles: true,
    run: (call) =>
      isStopped(call)
        ? call.disk.write(`${call.directory}/transfer-database`, pack(call.disk, listLogFiles(call.disk)))
        : 'refused reason=lxd-started',
  },
  'receive-file': NO_EFFECT,
  'replace-raft-log': {
    writesFiles: true,
    run(call) {
      const refusal = refuseRaftChange(call);
      if (refusal !== undefined) return refusal;
      prepareLockout(call, 'copy')();
      return replaceFiles(call.disk, listLogFiles(call.disk), call.disk.read(`${call.directory}/transfer-database`));
    },
  },
  'defer-healing': {
    writesFiles: true,
    run({ disk, args }) {
      const header = `-- lockstep ${args.run}`;
      const patch = disk.read(disk.paths.patch);
      if (args.mode === 'cleanup') return patch?.startsWith(header) ? disk.remove(disk.paths.patch) : undefined;
      if (patch?.startsWith('-- lockstep lockout')) return 'already';
      return disk.write(
        disk.paths.patch,
        `${header}\n${evaluateShell('defer-healing', `print_healing_deferral '${args.rows ?? ''}'`)}`,
      );
    },
  },
  'dump-database': { writesFiles: true, run: (call) => (isOnline(call) ? undefined : 'refused reason=not-serving') },
  'rescue-instances': {
    writesFiles: true,
    run(call) {
      const { world, member, args } = call;
      const dead = requireMember(world.state, `m${args.node}`);
      for (const instance of listRecordedInstances(dead)) {
        const isIn = (list = ''): boolean => list.split(',').includes(String(getInstanceId(instance.name)));
        if (!isIn(args.instances)) continue;
        const sign = findSignOfLife(call, { mayRefuse: args.host !== undefined });
        if (sign !== undefined) return sign;
        if (runOfflineMove(world, { member: dead, instance }, member).error !== null)
          return 'failed reason=rescue-failed';
        if (args.host === 'rejecting') instance.autostart = false;
        if (isIn(args.start) && runInstanceStart(world, member, instance).error !== null)
          return 'failed reason=not-running';
      }
      return undefined;
    },
  },
  'remove-member': {
    writesFiles: true,
    run: (call) =>
      findSignOfLife(call, { mayRefuse: true }) ??
      void removeMember(call.world, getGroup(call.world.state, call.member), `m${call.args.node}`),
  },
  'remove-raft-entry': {
    isDone: ({ member, args }) =>
      isReady(member) && listRaftNodes(member).every(({ address }) => address !== args.address),
  },
  'healing-off': { run: (call) => setHealing(call, '0') },
  'healing-back': { run: (call) => setHealing(call, call.args.threshold) },
  'set-hold': { run: ({ member, args }) => void (member.held = args.held === 'yes') },
  'hold-refreshes': { run: ({ member }) => void (member.held = true) },
  'release-hold': { run: ({ member }) => void (member.held = false) },
  evacuate: { writesFiles: true, run: (call) => changeMemberState(call, 'evacuate') },
  restore: { writesFiles: true, run: (call) => changeMemberState(call, 'restore') },
  reboot: {
    isPolled: true,
    writesFiles: true,
    isDone: (call) => getBootId(call.world, call.member) !== getPlannedBoot(call),
    run: reboot,
    report: ({ world, member }) => [`boot=${getBootId(world, member)}`],
  },
  'await-peer': {
    isPolled: true,
    isDone: (call) => isOnline(call) && servesDatabase(call.world, requireMember(call.world.state, call.args.member)),
  },
  'run-sql': {
    run({ world, args }) {
      for (const [target, schema, rows, old] of args.updates.split('/').map((update) => update.split(':')))
        createScenarioActions(world, null).sql(formatNodesUpdate({ target, schema, rows, old }));
    },
  },
  'write-patch': {
    writesFiles: true,
    run: ({ disk, args }) => disk.write(disk.paths.patch, `-- lockstep ${args.run}\n${formatNodesUpdate(args)};\n`),
  },
  'await-patch-consumed': { isDone: ({ disk }) => disk.read(disk.paths.patch) === null },
  'remove-patch': { run: ({ disk }) => disk.remove(disk.paths.patch) },
  'ask-snapd': NO_EFFECT,
  refresh: { run: changeRevision },
  'check-refreshed': NO_EFFECT,
  'check-staged': NO_EFFECT,
  'prepare-upgrade': { run: prepareUpgrade },
  'install-staged': { run: changeRevision },
  'check-upgraded': {
    isDone: ({ member, args }) => member.daemon?.revision === args.revision,
    report: reportReadiness,
  },
  'check-resources': { isDone: isOnline },
  'tidy-upgrade': { run: tidyUpgrade },
  'stage-certificate': {
    writesFiles: true,
    run(call) {
      const { disk, args, directory } = call;
      const [certificate, key] = ['crt', 'key'].map((type) => disk.read(`${disk.paths.data}/cluster.${type}`));
      const options = { serial: 2, notBefore: Number(args.run.slice(1)) * 1000, notAfter: Date.parse('2099-12-31') };
      disk.write(
        `${directory}/transfer-certificate`,
        JSON.stringify(args.origin === 'current' ? { certificate, key } : createKeyPair(options)),
      );
      return `done fingerprint=${getFingerprint(call)}`;
    },
  },
  'prepare-certificate': { ...NO_EFFECT, writesFiles: true },
  'update-certificate': {
    run: (call) =>
      isOnline(call) && updateClusterCertificate(call.world, call.member, readPair(call)) === null
        ? `done fingerprint=${getFingerprint(call)}`
        : 'failed reason=certificate-update',
  },
  'install-certificate': { run: (call) => writeKeyPair(call.world, call.member, readPair(call)) },
  'await-certificate': {
    isDone: (call) => isReady(call.member) && call.member.daemon.certificate.fingerprint === getFingerprint(call),
  },
};

/** These answer their own postcondition checks. */
const COMMANDS = {
  ...UPDATE_COMMANDS,
  'site-check': callSiteCheck,
  'await-online': awaitOnline,
  settle,
  'record-instances': printInstanceReadings,
  'compare-instances': printInstanceReadings,
};

const EXIT_CODES = {
  done: 0,
  'not-done': 0,
  'cannot-tell': 0,
  unknown: 0,
  already: 3,
  refused: 4,
  failed: 5,
  foreign: 6,
  waiting: 7,
};

async function runStep(command: string, call: Call): Promise<string> {
  const { disk, directory, args, member } = call;
  const step = STEPS[command];
  if (step === undefined) throw new Error(`the model has no step ${command}`);
  const record = `${directory}/${command}.done`;
  const isDone = (): boolean => step.isDone?.(call) ?? disk.read(record) !== null;
  const withValues = (status: string): string => [status, ...(step.report?.(call) ?? [])].join(' ');
  if (args.mode === 'cleanup') return (await step.run(call)) ?? 'done';
  if (args.mode === 'check') {
    const isUnderWay = step.isPolled && (step.run === undefined || disk.read(record) !== null);
    if (isDone()) return step.isPolled ? withValues('done') : 'done';
    return isUnderWay ? 'cannot-tell reason=not-ready' : 'not-done';
  }
  if (isDone()) return withValues('already');
  if (step.run === undefined)
    return (await call.until(isDone, step.isPolled ? 10 : Number(args.wait)))
      ? withValues('done')
      : 'waiting reason=not-ready';
  if (step.writesFiles && member.faults.freeBytes === 0) return 'failed reason=write';
  const outcome = (await step.run(call)) ?? 'done';
  if (outcome.startsWith('done')) disk.write(record, '');
  return step.isPolled ? 'waiting reason=not-ready' : outcome;
}

export async function callMember(
  world: World,
  member: SimulatedMember,
  { call: { command, args }, input }: ExecRequest,
  until: Call['until'],
): Promise<ExecOutcome> {
  const disk = world.disk(member);
  // A check of a step without the argument `run` does not name its run, which is then that of the last step.
  const run = args.run ?? args.lock?.split(':')[1] ?? disk.read('last-run');
  if (run !== null) disk.write('last-run', run);
  const directory = `${disk.paths.common}/lockstep/${run}`;
  const transfer = `${directory}/transfer-${args.file}`;
  const respond = (outcome: string, content = ''): ExecOutcome => ({
    kind: 'exited',
    code: EXIT_CODES[outcome.split(' ')[0]],
    stdout: Buffer.from(`${content}\nlockstep-result ${command} status=${outcome}\n`),
    stderr: Buffer.alloc(0),
    truncated: false,
    durationMs: 1,
  });
  const call = { world, member, disk, args, directory, until };
  if (command in COMMANDS) {
    const answer = await COMMANDS[command](call);
    return typeof answer === 'string' ? respond(answer) : respond(answer.outcome, answer.output);
  }
  if (command === 'read-chunk')
    return respond(`done bytes=${disk.read(transfer).length} sha256=${'0'.repeat(64)}`, disk.read(transfer));
  if (command === 'write-chunk') disk.write(transfer, Buffer.from(input));
  else if (command === 'remove-transfers')
    replaceFiles(
      disk,
      listFiles(disk, directory).filter((path) => path.includes('/transfer-')),
      '[]',
    );
  else return respond(await runStep(command, call));
  return respond('done');
}
