/** Asks the built Lockstep for its forecasts, lets the real daemon act, and compares. */
import type { Packaging } from '../../../../src/domain/observation/packaging.ts';
import { parseFrame } from '../../../../src/lxd/parse/frame.ts';
import { parseProcesses } from '../../../../src/lxd/parse/processes.ts';
import { PROGRAM_PATH } from '../../../../src/text/member-program.ts';
import type { Lab } from '../../../tools/lab/lab.ts';
import { readPlan } from '../../../support/lab/assertions.ts';
import { newDirectory } from '../../../support/lab/cluster.ts';
import { formatConsoleResult, getRunCardJson, requireLastData, runConsole } from '../../../support/lab/console.ts';
import type { Case } from './cases.ts';
import {
  type Cluster,
  createCases,
  deleteCases,
  findSighting,
  nameCases,
  prepareCluster,
  type Survey,
  setReserved,
  surveyMembers,
  waitForHeartbeat,
} from './cluster.ts';
import { compareEvacuation, compareRemoval, type Forecast, type RemovalForecast } from './compare.ts';
import { type RecordedCase, type RecordedEvacuation, type RecordedRemoval, writeRecording } from './recording.ts';

export interface ForecastOptions {
  readonly pkg: Packaging;
  /** A configuration with the cluster `lab` and restricted access, as from `setUpAccess`. */
  readonly config: string;
  /** The member to evacuate. The lab needs the pool `local` and the image `busybox`. */
  readonly member: string;
  /** The member that takes its instances, and then any other. Defaults to the lab's order. */
  readonly others?: readonly string[];
  /** The member on which the client creates the cases. Defaults to `member`. */
  readonly via?: string;
  /** The cases of each evacuation. A case that Lockstep should refuse needs one of its own. */
  readonly evacuations: readonly (readonly Case[])[];
  /** If given, the member gets these cases in addition to those of the last evacuation, loses its power and is removed. */
  readonly removal?: readonly Case[];
  /** With LOCKSTEP_RECORD=1, the result is written to `test/fixtures/forecast` under this name. */
  readonly fixture: string;
  readonly seed?: number;
}

const NONCE = 'forecast-0123456789';
/** Names are not used twice, because a failed move can leave files behind. */
let rounds = 0;

/** Returns one line for each case that Lockstep got wrong. */
export async function checkForecasts(lab: Lab, options: ForecastOptions): Promise<readonly string[]> {
  const { pkg, config, member } = options;
  const members = lab.members.map(({ name }) => name);
  const { others = members.filter((name) => name !== member), via = member } = options;
  const cluster = { lab, pkg, member, others, via };
  const version = JSON.parse(await lab.must(member, `${pkg.client} query /1.0`)).environment.server_version;
  const packageVersion = await lab.must(member, `dpkg-query -W -f '\${Version}' ${pkg.package}`);
  await prepareCluster(cluster);
  await setReserved(cluster, 'group');
  const wrong: string[] = [];
  const evacuations: RecordedEvacuation[] = [];
  for (const cases of options.evacuations) {
    const { seen, forecast, cleanUp } = await observeEvacuation(cluster, config, cases);
    const diesWithMember = options.removal !== undefined && cases === options.evacuations.at(-1) && seen.error === null;
    if (!diesWithMember) await cleanUp();
    evacuations.push(seen);
    const reasons = JSON.stringify(forecast.reasons);
    wrong.push(...compareEvacuation(member, seen, forecast).map((line) => `${line}; reasons not to stop: ${reasons}`));
  }
  const removal = options.removal && (await observeRemoval(cluster, config, options.removal));
  if (removal) wrong.push(...compareRemoval(removal.seen, removal.forecast));
  await setReserved(cluster, 'all');
  if (process.env['LOCKSTEP_RECORD'] === '1') {
    const daemon = { packaging: pkg.id, version, packageVersion, seed: options.seed, members, member };
    writeRecording(options.fixture, { ...daemon, evacuations, removal: removal?.seen ?? null });
  }
  return wrong;
}

async function readParts({ lab }: Cluster, member: string, call: string) {
  const frame = parseFrame(
    Buffer.from(await lab.must(member, `${PROGRAM_PATH} ${call} nonce=${NONCE}; echo .`)),
    NONCE,
  );
  if (!frame.ok) throw new Error(`${call} failed on ${member}: ${frame.error.text}`);
  return frame.value.parts;
}

async function observeEvacuation(cluster: Cluster, config: string, traits: readonly Case[]) {
  const { member, others } = cluster;
  const prefix = `e${++rounds}`;
  const cases = nameCases(prefix, traits);
  const survey = () => surveyMembers(cluster, [member, ...others]);
  await createCases(cluster, cases);
  // One after the other, because together they can exceed the time limits on an emulated member.
  const forecast = await askForecast(config, member);
  const parts = await readParts(cluster, member, 'maintenance-facts');
  const before = await survey();
  const processes = parseProcesses(parts);
  if (!processes.ok) throw new Error(processes.error.text);
  const evacuationError = await changeState(cluster, 'evacuate');
  const evacuated = await survey();
  // Most daemons end a failed evacuation by marking the member as online again.
  const isEvacuated = ({ records }: Survey): boolean => records.has(`evacuated ${member}`);
  const restoreError = isEvacuated(evacuated) ? await changeState(cluster, 'restore') : null;
  const restored = isEvacuated(evacuated) ? await survey() : evacuated;
  const cleanUp = async (): Promise<void> => {
    await deleteCases(cluster, prefix);
    const error = isEvacuated(restored) ? await changeState(cluster, 'restore') : null;
    if (error !== null) throw new Error(`${member} could not be restored without the cases: ${error}`);
  };
  const seen: RecordedEvacuation = {
    workload: JSON.parse(Buffer.from(parts.get('workload')?.bytes ?? []).toString()),
    running: processes.value.instances.running.map(({ name }) => name).toSorted(),
    error: evacuationError ?? restoreError,
    cases: cases.map((one) => ({
      ...one,
      evacuated: findSighting(one, before, evacuated),
      restored: findSighting(one, evacuated, restored),
    })),
  };
  return { seen, forecast, cleanUp };
}

async function askForecast(config: string, member: string): Promise<Forecast & { reasons: unknown }> {
  const end = await runConsole({ config, data: newDirectory(), as: 'alice', commands: [`ok-to-stop lab ${member}`] });
  const { instances, reasons } = requireLastData(end, 'ok-to-stop');
  if (instances === null) throw new Error(`no forecast: ${JSON.stringify(reasons)}`);
  const refusals = reasons.filter(({ check }) => check === 'instances').map(({ code }) => code);
  return { instances, refusals, reasons };
}

/** Returns the daemon's error. If the daemon has crashed, it is started again. */
async function changeState(cluster: Cluster, action: 'evacuate' | 'restore'): Promise<string | null> {
  const { lab, pkg, member, others } = cluster;
  await waitForHeartbeat(cluster, action === 'restore' ? member : others[0]);
  const request = `${pkg.client} query --wait -X POST -d '{"action":"${action}"}' /1.0/cluster/members/${member}/state`;
  const { stdout, stderr } = await lab.sh(
    member,
    `pid=$(systemctl show -P MainPID ${pkg.service}); ${request} >/dev/null && exit
    systemctl start ${pkg.service}; ${pkg.admin} waitready; [ -d /proc/$pid ] && echo failed || echo crashed`,
  );
  if (stdout === '') return null;
  return stdout.includes('crashed') ? 'the daemon crashed' : stderr.trim();
}

async function observeRemoval(cluster: Cluster, config: string, traits: readonly Case[]) {
  const { lab, member, others } = cluster;
  const cases = nameCases(`r${++rounds}`, traits);
  await createCases(cluster, cases);
  const before = await surveyMembers(cluster, [member, ...others]);
  await lab.powerOff(member);
  await lab.waitUntil(`${member} is offline`, async () => {
    const list = `${cluster.pkg.client} cluster list -f csv`;
    const { stdout } = await lab.sh(others[0], list);
    return stdout.match(/,OFFLINE,/g)?.length === 1 && new RegExp(`^${member},.*,OFFLINE,`, 'm').test(stdout);
  });
  const data = newDirectory();
  const planned = await runConsole({ config, data, as: 'alice', commands: [`remove lab ${member}`] });
  const { run } = requireLastData(planned, 'plan');
  const forecast: RemovalForecast = readPlan(data).operation.details;
  const hex = Buffer.from(member).toString('hex').toUpperCase();
  const parts = await readParts(cluster, others[0], `removal-facts name-hex=${hex}`);
  const refusals = new Map<string, readonly string[]>();
  for (const one of forecast.abandoned) refusals.set(one.name, await tryMoves(cluster, one));
  const end = await runConsole({ config, data, as: 'bob', commands: [`approve ${run} --confirm-dead ${member}`] });
  if (requireLastData(end, 'run').state !== 'succeeded') {
    throw new Error(`the removal failed: ${formatConsoleResult(end)}\n${getRunCardJson(end)}`);
  }
  const removed = await surveyMembers(cluster, others);
  const seen: RecordedRemoval = {
    facts: Buffer.from(parts.get('removal')?.bytes ?? [])
      .toString()
      .trim()
      .split('\n'),
    cases: cases.map((one) => ({
      ...one,
      removed: findSighting(one, before, removed),
      refusals: refusals.get(one.name),
    })),
  };
  return { seen, forecast };
}

/** Returns each survivor's error, which is empty if it took the instance. */
async function tryMoves({ lab, pkg, others }: Cluster, { project, name }: Omit<RecordedCase, 'traits'>) {
  const errors: string[] = [];
  for (const target of others) {
    const body = JSON.stringify({ name, migration: true, live: false });
    const path = `/1.0/instances/${name}?project=${project}&target=${target}`;
    errors.push((await lab.sh(target, `${pkg.client} query --wait -X POST -d '${body}' '${path}'`)).stderr.trim());
  }
  return errors;
}
