/** The matrix backend for a simulated cluster. Consecutive cases reuse the same simulator process. */
import { fork, type ChildProcess } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildLayout } from '../../../src/simulator/host/layout.ts';
import { getConfigValue, listNodeRows } from '../../../src/simulator/model/tables.ts';
import type { SimulatedCluster, SimulatedMember } from '../../../src/simulator/model/types.ts';
import { COMMON_DIR, DATABASE_DIR, PATCH_FILE } from '../../../src/simulator/model/world.ts';
import { PROGRAMS } from './build.ts';
import {
  type MatrixBackend,
  type RecordedScript,
  type ObservedMember,
  type ObservedCluster,
  STORE_BLOCK,
  TIMED_STORE_BLOCK,
} from './backend.ts';
import type { HostResponse, HostRequest } from './host.ts';
import type { MatrixSituation } from './situations.ts';

export interface SimulatorHost {
  ask(request: HostRequest): Promise<SimulatedCluster>;
  end(): Promise<void>;
}

/**
 * Starts a process that simulates one cluster at a time, so that other work on the event loop cannot delay the members.
 */
export function startSimulatorHost(): SimulatorHost {
  const child: ChildProcess = fork(PROGRAMS.host, [], { execArgv: [], stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const gone = new Promise<void>((resolve) => {
    child.once('exit', () => resolve());
  });
  return {
    ask: (request) =>
      new Promise((resolve, reject) => {
        void gone.then(() => reject(new Error('the simulator process exited')));
        child.once('message', (answer) => {
          const response = answer as HostResponse;
          if (response.kind === 'state') resolve(response.state);
          else reject(new Error(response.text));
        });
        child.send(request);
      }),
    async end() {
      if (child.connected) child.disconnect();
      await gone;
    },
  };
}

export interface SimulatorBackendOptions {
  readonly host: SimulatorHost;
  readonly situation: MatrixSituation;
  /** Lockstep's data directory. The simulated cluster is created inside it, where the console expects it. */
  readonly home: string;
  readonly seed: number;
}

export async function openSimulatorBackend({
  host,
  situation,
  home,
  seed,
}: SimulatorBackendOptions): Promise<MatrixBackend> {
  const dir = join(home, 'rehearsal');
  const file = join(home, 'heard');
  writeFileSync(file, '');
  const { scenario, unheld = null } = situation;
  let baseline = toBaseline(await host.ask({ kind: 'open', scenario, dir, seed, file, unheld }));
  return {
    cluster: 'rehearsal',
    home,
    options: [],
    lower: '5.21.2',
    heard: () => Promise.resolve(readRecordedScripts(file)),
    mark: (text) => appendFileSync(file, `${JSON.stringify({ at: Date.now(), member: '*', text })}\n`),
    see: async () => observeCluster(await host.ask({ kind: 'state' }), dir, baseline),
    async begin() {
      baseline = toBaseline(await host.ask({ kind: 'state' }));
    },
    async close() {
      await host.ask({ kind: 'close' });
    },
  };
}

function readRecordedScripts(file: string): readonly RecordedScript[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as RecordedScript);
}

interface Baseline {
  readonly held: ReadonlyMap<string, boolean>;
  /** The PID of each running instance, keyed by `member/instance`. */
  readonly pids: ReadonlyMap<string, number>;
  /** The number of impact events that each member has recorded so far. */
  readonly impacts: ReadonlyMap<string, number>;
}

function toBaseline({ members }: SimulatedCluster): Baseline {
  return {
    held: new Map(members.map(({ name, held }) => [name, held])),
    pids: new Map(members.flatMap(listPids)),
    impacts: new Map(members.map(({ name, impact }) => [name, impact.length])),
  };
}

function listPids({ name, instances }: SimulatedMember): readonly (readonly [string, number])[] {
  return instances.flatMap((one) => (one.pid === null ? [] : [[`${name}/${one.name}`, one.pid] as const]));
}

function observeCluster(state: SimulatedCluster, dir: string, baseline: Baseline): ObservedCluster {
  const [higher, lower] = state.builds;
  return {
    members: state.members.map((member) => observeMember(member, dir)),
    rows: findWrongRows(state),
    harm: findWorkloadImpact(state, baseline),
    holds: state.members.flatMap(({ name, held }) =>
      baseline.held.get(name) === held ? [] : [`the refresh hold on ${name} is ${String(held)}`],
    ),
    healing: getConfigValue(state.database, 'cluster.healing_threshold'),
    revisions: { higher: higher?.revision ?? '', lower: lower?.revision ?? '' },
  };
}

function observeMember({ name, daemon, revision, held, host }: SimulatedMember, dir: string): ObservedMember {
  const store =
    host.settings['store.access'] === undefined ? [] : [host.timers.length > 0 ? TIMED_STORE_BLOCK : STORE_BLOCK];
  const left = [...listLeftovers(dir, name), ...store];
  return {
    name,
    serves: daemon?.phase === 'serving',
    runs: daemon !== null,
    revision: daemon?.revision ?? revision,
    held,
    hasPatch: left.includes(PATCH_FILE),
    left,
  };
}

function listLeftovers(dir: string, member: string): readonly string[] {
  const root = buildLayout(dir).rootOf(member);
  const marks = ['hold', 'terminated', 'marker'].map((name) => `${COMMON_DIR}/lockstep/${name}`);
  const files = [PATCH_FILE, ...marks, 'var/lib/lockstep/upgrade/prepared'].filter((path) =>
    existsSync(join(root, path)),
  );
  const drafts = readdirSync(join(root, DATABASE_DIR)).filter((name) => name.startsWith('.lockstep'));
  return [...files, ...drafts];
}

function findWrongRows({ database, members, builds }: SimulatedCluster): readonly string[] {
  const rows = listNodeRows(database);
  const count = rows.length === members.length ? [] : [`the nodes table has ${String(rows.length)} rows`];
  const wrong = members.flatMap(({ name, daemon, revision }) => {
    const row = rows.find((one) => one.name === name);
    const build = builds.find((one) => one.revision === (daemon?.revision ?? revision));
    if (row?.extensions === build?.extensions && row?.schema === build?.schema) return [];
    return [
      `${name} is recorded with ${String(row?.extensions)} API extensions, but its binary has ${String(build?.extensions)}`,
    ];
  });
  return [...count, ...wrong];
}

/**
 * Describes instances that were stopped and LXCFS failures since the baseline. A recovery that keeps instances running
 * must cause neither.
 */
function findWorkloadImpact({ members }: SimulatedCluster, baseline: Baseline): readonly string[] {
  const pids = new Map(members.flatMap(listPids));
  const gone = [...baseline.pids]
    .filter(([name, pid]) => pids.get(name) !== pid)
    .map(([name]) => `${name} was stopped`);
  const events = members.flatMap(({ name, impact }) =>
    impact
      .slice(baseline.impacts.get(name) ?? 0)
      .filter(({ event }) => /^(instances-stopped|lxcfs-died)/.test(event))
      .map(({ event }) => `${name}: ${event}`),
  );
  return [...gone, ...events];
}
