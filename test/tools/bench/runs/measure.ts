/**
 * Plans, runs and reports one procedure on the simulator's model, in simulated time. The members share the process, and
 * their time is left out. Parsing their probes is Lockstep's work, and counts.
 */
import { openSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { tuneForService } from '../../../../src/cli/shared/lean-loading.ts';
import type { RunType } from '../../../../src/domain/common/operation-names.ts';
import { offerPackages } from '../../../../src/simulator/model/packages.ts';
import { findScenario } from '../../../../src/simulator/scenarios.ts';
import { UPDATES } from '../../../../src/simulator/update-scenarios.ts';
import { openTeam } from '../../../simulator/fleet-team.ts';
import { observeModelTime, type Worker } from '../../../simulator/model-time.ts';
import { APPROVALS, REQUESTS } from '../../../support/engine/procedure-lines.ts';

const PACKAGES = 300;
/** A run that has used this much is stopped. Its time for one host then comes from the share of steps that are done. */
const MAX_RUN_CPU_MS = Number(process.env['LOCKSTEP_BENCH_CPU_S'] ?? 60) * 1000;

const readPeakMb = (): number => /^VmHWM:\s+(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'))[1] / 1024;

/** Measures Lockstep's CPU time, and the longest that it has kept the event loop from turning. */
function startMeter() {
  const [schedstat, text] = [openSync('/proc/self/schedstat'), Buffer.alloc(80)];
  const read = () => {
    const { user, system } = process.cpuUsage();
    // This clock stands still while the thread waits for a core, so that other programs cause no stall.
    const waitedMs = text.toString('latin1', 0, readSync(schedstat, text, 0, 80, 0)).split(' ')[1] / 1e6;
    return { cpuMs: (user + system) / 1000, ms: performance.now() - waitedMs };
  };
  const meter = { cpuMs: 0, stallMs: 0 };
  let [last, turnMs] = [read(), 0];
  const count = (worker: Worker): void => {
    const [before, now] = [last, (last = read())];
    if (worker !== 'model') meter.cpuMs += now.cpuMs - before.cpuMs;
    if (worker === 'lockstep') turnMs += now.ms - before.ms;
    meter.stallMs = Math.max(meter.stallMs, worker === 'answer' ? now.ms - before.ms : turnMs);
  };
  observeModelTime(count);
  const turn = (): void => {
    count('lockstep');
    turnMs = 0;
    setImmediate(turn).unref();
  };
  turn();
  return meter;
}

type Meter = ReturnType<typeof startMeter>;

async function measure(meter: Meter, work: () => Promise<unknown>): Promise<number> {
  const before = meter.cpuMs;
  await work();
  await new Promise(setImmediate);
  return meter.cpuMs - before;
}

/** The scenarios are written for three members. This extends those that depend on the number. */
function scaleRequest(type: RunType, site) {
  const { line, confirm = '' } = REQUESTS[type];
  if (type === 'update-hosts') {
    const offers = Array.from({ length: PACKAGES }, (_, index) => ({
      name: `package-${index}`,
      version: `1.${index}-2`,
      isSecurity: true,
    }));
    for (const name of site.names) offerPackages(site.member(name), [...offers, ...UPDATES.kernel]);
  }
  if (type === 'unblock-dead-row') site.restart(site.names.slice(3));
  const { lower, higher } = site.builds;
  return { line: line.replace('LOWER', lower.revision).replace('HIGHER', higher.revision), confirm };
}

async function execute(team, meter: Meter, confirm = ''): Promise<void> {
  const [{ id, plan }] = team.store.listRuns({ limit: 1 });
  const stops = plan.instancesStopped === 0 ? '' : `--confirm-stop ${plan.instancesStopped}`;
  const limit = meter.cpuMs + MAX_RUN_CPU_MS;
  await team.type('Ben', `approve ${id} ${stops} ${confirm} &`);
  const isOpen = () => ['approved', 'running'].includes(team.store.listRunSummaries({ clusters: ['prod'] })[0].state);
  while (isOpen() && meter.cpuMs < limit) await team.wait(5);
}

async function measureRun(type: RunType, size: number, meter: Meter) {
  const { scenario, first } = REQUESTS[type];
  const { pair = 'plain', from = 'higher', play } = findScenario(scenario);
  const team = await openTeam({ name: 'prod', size, builds: { pair, from }, approvals: APPROVALS });
  try {
    const site = team.sites.prod;
    // As over SSH, the event loop turns during a probe.
    site.probeMs = 1;
    play(site);
    const { line, confirm } = scaleRequest(type, site);
    if (first !== undefined) await team.type('Ada', first).then(() => execute(team, meter));
    await team.watch(2);
    const [earlier] = team.store.listRuns({ limit: 1 });
    // Resets the peak of the resident memory.
    writeFileSync('/proc/self/clear_refs', '5');
    meter.stallMs = 0;
    const planMs = await measure(meter, () => team.type('Ada', line.replace('FIRST', earlier?.id)));
    const [planned] = team.store.listRuns({ states: ['awaiting-approval'] });
    if (planned === undefined) return { figures: {}, faults: [`not planned: ${team.messages.at(-1).text}`] };
    const runMs = await measure(meter, () => execute(team, meter, confirm));
    let report = '';
    const reportMs = await measure(meter, async () => (report = await team.readReport(planned)));
    const [stallMs, mb] = [meter.stallMs, readPeakMb()];
    const { state, steps, plan } = team.store.findRun(planned.id);
    const changes = plan.stages.flatMap((stage) => stage.steps).filter(({ effect }) => effect !== 'read');
    const share = state === 'running' ? steps.filter((step) => step.state === 'done').length / steps.length : 1;
    const hostMs = runMs / share / new Set(changes.map(({ member }) => member)).size;
    const entries = team.store.countTimeline({ run: planned.id });
    const exported = JSON.parse(await team.readExport(planned, 'json')).entries.length;
    const faults = [
      ...(state === 'succeeded' ? [] : [state]),
      ...(exported < entries || report === '' ? [`the report has ${exported} entries`] : []),
    ];
    return { figures: { steps: steps.length, entries, planMs, runMs, hostMs, reportMs, stallMs, mb }, faults };
  } finally {
    await team.close();
  }
}

tuneForService();
const [type, size] = process.argv.slice(2);
process.stdout.write(JSON.stringify(await measureRun(type as RunType, Number(size), startMeter())));
process.exit(0);
