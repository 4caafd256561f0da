/** The matrix backend for real LXD daemons. All cases share one lab, which is reset to each case's scenario. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readImpact, type WorkloadPids, readWorkloadPids } from '../../support/lab/cluster.ts';
import { type Lab, startLab, fetchPair } from '../lab/lab.ts';
import { DATABASE, REVISIONS } from '../lab/machines.ts';
import { isScenarioName } from '../lab/scenarios.ts';
import { readHealingThreshold, readNodeRows, isDaemonReady } from '../lab/state.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import type { MatrixCase } from './cases.ts';
import {
  type MatrixBackend,
  type RecordedScript,
  type ObservedMember,
  type ObservedCluster,
  STORE_BLOCK,
  TIMED_STORE_BLOCK,
} from './backend.ts';
import { buildErrorReport, type ResultHandler } from './report.ts';
import { runCase, type CaseReport } from './run-case.ts';

const BUILDS: ReadonlyMap<string, { readonly extensions: number }> = new Map(Object.entries(REVISIONS));
const UPGRADE_DUE = 'upgrade-due';
const COMMON = '/var/snap/lxd/common';
/**
 * Login hook that runs on a member before each command. It records the script on standard input and keeps a copy for
 * the command.
 */
const LOGIN_HOOK = `#!/bin/sh
cat > /tmp/input.$PPID
printf '%s %s\\n' "$(date +%s%3N)" "$(base64 -w 0 /tmp/input.$PPID)" >> /lab/state/heard
`;

export async function runOnLab(cases: readonly MatrixCase[], onResult: ResultHandler): Promise<void> {
  if (cases.some(({ situation }) => situation.scenario === UPGRADE_DUE)) await fetchPair();
  const lab = await startLab();
  try {
    for (const item of cases) {
      const begun = Date.now();
      const report = await runLabCase(item, lab);
      onResult(item, report, Date.now() - begun);
    }
  } finally {
    await lab.down();
  }
}

export async function runLabCase(item: MatrixCase, lab: Lab): Promise<CaseReport> {
  const home = makeTemporaryDirectory('lockstep-matrix-');
  try {
    return await runCase(item, await openLab(lab, item.situation.scenario, home.path));
  } catch (error) {
    return buildErrorReport(error, home.path);
  } finally {
    home.remove();
  }
}

/** Applies the scenario and returns its older and newer revision. */
async function applyScenario(lab: Lab, scenario: string): Promise<ObservedCluster['revisions']> {
  if (scenario === UPGRADE_DUE) {
    await lab.scenario('healthy');
    await Promise.all(lab.members.map(({ name }) => lab.offer(name, '503')));
    return { higher: '503', lower: '502' };
  }
  if (!isScenarioName(scenario)) throw new Error(`the lab has no scenario ${scenario}`);
  await lab.scenario(scenario);
  return { higher: '502', lower: '501' };
}

async function openLab(lab: Lab, scenario: string, home: string): Promise<MatrixBackend> {
  const revisions = await applyScenario(lab, scenario);
  await Promise.all(
    lab.members.map(({ name }) =>
      lab.exec(
        name,
        [
          'sh',
          '-c',
          'cat > /lab/state/greeting && chmod 755 /lab/state/greeting && : > /lab/state/heard && chmod 666 /lab/state/heard',
        ],
        LOGIN_HOOK,
      ),
    ),
  );
  const marks: RecordedScript[] = [];
  let before: readonly WorkloadPids[] = [];
  let held: readonly string[] = [];
  return {
    cluster: 'lab',
    home,
    options: ['--config', lab.configPath],
    lower: '5.0.1',
    heard: async () =>
      [...lab.members.flatMap(({ name }) => readRecordedScripts(lab, name)), ...marks].sort((a, b) => a.at - b.at),
    mark: (text) => void marks.push({ at: Date.now(), member: '*', text }),
    see: async () => ({ ...(await observeCluster(lab, before, held)), revisions }),
    async begin() {
      before = await readWorkloadPids(lab);
      await lab.clearImpact();
      held = (await observeMembers(lab)).map((member) => `${member.name} ${String(member.held)}`);
    },
    close: () => Promise.resolve(),
  };
}

function readRecordedScripts(lab: Lab, member: string): readonly RecordedScript[] {
  const lines = readFileSync(join(lab.place.dir, member, 'state', 'heard'), 'utf8').split('\n');
  return lines.flatMap((line) => {
    const [at = '', encoded = ''] = line.split(' ');
    const text = Buffer.from(encoded, 'base64').toString('utf8');
    return text === '' ? [] : [{ at: Number(at), member, text }];
  });
}

async function observeCluster(
  lab: Lab,
  before: readonly WorkloadPids[],
  held: readonly string[],
): Promise<Omit<ObservedCluster, 'revisions'>> {
  const members = await observeMembers(lab);
  const now = await readWorkloadPids(lab);
  const online = members.find(({ serves }) => serves);
  const gone = before.flatMap(({ member, lxcfs, instances }) => {
    const later = now.find((item) => item.member === member);
    const ended = instances.filter((item) => later?.instances.includes(item) !== true);
    return [...(lxcfs === null || later?.lxcfs === lxcfs ? [] : ['LXCFS']), ...ended].map(
      (what) => `${what} on ${member} was stopped`,
    );
  });
  return {
    members,
    rows: await findWrongRows(lab, members),
    harm: [...gone, ...(await readImpact(lab)).filter((event) => /instances-stopped|lxcfs-died/.test(event))],
    holds: members.flatMap((member) =>
      held.includes(`${member.name} ${String(member.held)}`)
        ? []
        : [`the refresh hold on ${member.name} is ${String(member.held)}`],
    ),
    healing: online === undefined ? null : await readHealingThreshold(lab, online.name),
  };
}

async function observeMembers(lab: Lab): Promise<readonly ObservedMember[]> {
  return Promise.all(lab.members.map(({ name }) => observeMember(lab, name)));
}

async function observeMember(lab: Lab, name: string): Promise<ObservedMember> {
  const patch = `${DATABASE}/patch.global.sql`;
  const paths = `${patch} ${DATABASE}/.lockstep* ${COMMON}/lockstep/hold ${COMMON}/lockstep/terminated ${COMMON}/lockstep/marker /var/lib/lockstep/upgrade/prepared`;
  const text = `cat /lab/state/held; cat /lab/state/revision; pgrep -c -f '^/snap/lxd/current/bin/lx[d] '; ls -d ${paths} 2>/dev/null; snap get system store.access >/dev/null 2>&1 && if systemctl is-active lockstep-store.timer >/dev/null; then echo '${TIMED_STORE_BLOCK}'; else echo '${STORE_BLOCK}'; fi`;
  const { stdout } = await lab.sh(name, text);
  const [held = '', revision = '', processes = '', ...left] = stdout.trim().split('\n');
  return {
    name,
    serves: await isDaemonReady(lab, name),
    runs: processes !== '0',
    revision,
    held: held === 'yes',
    hasPatch: left.includes(patch),
    left,
  };
}

async function findWrongRows(lab: Lab, members: readonly ObservedMember[]): Promise<readonly string[]> {
  const online = members.find(({ serves }) => serves);
  if (online === undefined) return ['cannot read the nodes table: no member is online'];
  const found = await readNodeRows(lab, online.name);
  return members.flatMap(({ name, revision }) => {
    const row = found.find((item) => item.name === name);
    const count = BUILDS.get(revision)?.extensions ?? null;
    return row?.extensions === count
      ? []
      : [`${name} is recorded with ${String(row?.extensions)} API extensions, but its binary has ${String(count)}`];
  });
}
