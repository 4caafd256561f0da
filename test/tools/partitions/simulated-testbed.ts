/** A testbed of simulated members, with Lockstep in this process and in simulated time. */
import { killDaemon } from '../../../src/simulator/model/advance.ts';
import { getRole } from '../../../src/simulator/model/local-database.ts';
import { updateLeader } from '../../../src/simulator/model/raft.ts';
import { powerOn } from '../../../src/simulator/model/reboot.ts';
import { VOTER } from '../../../src/simulator/model/tables.ts';
import { getPackaging } from '../../../src/domain/observation/packaging.ts';
import { getPaths } from '../../../src/simulator/model/world.ts';
import { callTool } from '../../simulator/model-probe.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import { runCommand } from '../../simulator/model-shell.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import type { Exploration } from '../explorer/explore.ts';
import { createHosts } from '../explorer/hosts.ts';
import { startService } from '../explorer/service.ts';
import { judge } from './judge.ts';
import type { CutLink, MemberFault, MemberFaultKind, Story } from './story.ts';
import { PROBE_INTERVAL_S, type Testbed, type WriteAttempt } from './testbed.ts';

export async function explorePartitions(story: Story, seed: number): Promise<Exploration> {
  const isDowngraded = story.faults.some(({ kind }) => kind === 'downgraded');
  const isIncus = seed % 4 === 0 && !isDowngraded;
  const hasUpdate = !isIncus && !isDowngraded;
  const hosts = { seed, size: story.size, series: isIncus ? 'incus' : '5.21' };
  const simulation = createHosts(hosts, hasUpdate ? { from: 'lower' } : {});
  if (hasUpdate) simulation.release(simulation.builds.higher.revision);
  const bed = { ...startSimulatedTestbed(simulation), hasUpdate };
  try {
    await bed.wait(3 * PROBE_INTERVAL_S);
    const { violations, transcript, reached } = await judge(bed, story);
    return { violation: violations[0] ?? null, transcript, reached };
  } finally {
    await bed.close();
  }
}

function startSimulatedTestbed(simulation: Simulation): Testbed & { close(): Promise<void> } {
  const { world } = simulation;
  const { state } = world;
  const writes: WriteAttempt[] = [];
  const advanceSeconds = simulation.advanceSeconds.bind(simulation);
  function sampleWrites(): void {
    for (const member of state.members) {
      const isOk = servesDatabase(world, member);
      writes.push({ member: member.name, at: state.now, isOk, daemon: member.daemon && String(member.daemon.pid) });
    }
  }
  // Lockstep's service also advances the clock, so the writes are sampled there.
  simulation.advanceSeconds = (seconds) => {
    for (let left = seconds; left > 0; left -= 1) {
      advanceSeconds(Math.min(1, left));
      sampleWrites();
    }
  };
  const truth = { check: () => undefined, listRunningCopies: () => [], watchStep: (_member, _call, send) => send() };
  const deliver = async (_to, _card, externalId) => ({ kind: 'delivered', externalId });
  const service = startService(
    simulation,
    truth,
    { watchEveryS: null },
    {
      cluster: { watchEveryMs: PROBE_INTERVAL_S * 1000, channels: { slack: 'C1', discord: null } },
      slack: { platform: 'slack', post: deliver, edit: (to, id, card) => deliver(to, card, id) },
    },
  );
  const getRank = (member): number =>
    member.name === state.leader ? 0 : getRole(state.log.configuration, member) === VOTER ? 1 : 2;
  return {
    cluster: 'prod',
    writes,
    now: () => state.now,
    wait: service.wait,
    listMembersByRole: async () => state.members.toSorted((a, b) => getRank(a) - getRank(b)).map(({ name }) => name),
    readInstancePids: async (name) =>
      simulation
        .member(name)
        .instances.map((one) => `${one.pid} ${one.name}`)
        .join(),
    async setCuts(links) {
      setCuts(simulation, links);
      // A probe can fall on this very instant, before the model has elected a leader.
      sampleWrites();
    },
    async inject(fault) {
      inject(simulation, fault);
      sampleWrites();
      await service.wait(1);
    },
    repair: async (fault) => repair(simulation, fault),
    async runAdvice(member, command) {
      const { code, output } = runCommand(simulation, member, command);
      if (code !== 0) throw new Error(`${member}: ${command}: ${output}`);
    },
    async ask(person, line, kind) {
      await service.readCards();
      const answers = (await service.type(person, line)).map(({ data }) => data);
      return answers.findLast((data) => [kind, 'refusal', 'problem'].includes(data?.kind));
    },
    async readReport(incident, format) {
      const answers = await service.type('alice', `timeline ${incident} --format ${format}`);
      return Buffer.from(answers.flatMap(({ files = [] }) => files)[0].bytes).toString();
    },
    close: () => service.close(),
  };
}

/** The model has no connections that outlast a cut, so `new` is the same as `drop`. */
function setCuts({ world }: Simulation, links: readonly CutLink[]): void {
  for (const { name, faults } of world.state.members) {
    const own = links.filter(({ from }) => from === name);
    faults.cuts = Object.fromEntries(own.map(({ to, kind }) => [to, kind === 'new' ? 'drop' : kind]));
  }
  updateLeader(world);
}

function inject(simulation: Simulation, { kind, member: name }: MemberFault): void {
  const { world, builds } = simulation;
  const member = simulation.member(name);
  const stop = (): void => {
    killDaemon(world, member, 'TERM');
    simulation.advanceSeconds(1);
  };
  const injectors: Record<MemberFaultKind, () => unknown> = {
    frozen: () => killDaemon(world, member, 'STOP'),
    stopped: stop,
    'crash-looping'() {
      stop();
      simulation.writePatch(name, 'nonsense');
      start(simulation, name);
    },
    downgraded: () => simulation.refresh([name], builds.lower.revision),
    unplugged: () => (member.faults.partitioned = true),
    dead: () => simulation.cutPower([name]),
  };
  injectors[kind]();
  updateLeader(world);
}

function repair(simulation: Simulation, { kind, member: name }: MemberFault): void {
  const { world, builds } = simulation;
  const member = simulation.member(name);
  const repairs: Record<MemberFaultKind, () => unknown> = {
    frozen: () => killDaemon(world, member, 'CONT'),
    stopped: () => start(simulation, name),
    'crash-looping'() {
      world.disk(member).remove(getPaths(member).patch);
      start(simulation, name);
    },
    downgraded: () => simulation.refresh([name], builds.higher.revision),
    unplugged: () => (member.faults.partitioned = false),
    dead: () => powerOn(world, member),
  };
  repairs[kind]();
  updateLeader(world);
}

function start(simulation: Simulation, name: string): void {
  const member = simulation.member(name);
  for (const verb of ['reset-failed', 'start'])
    callTool(simulation.world, member, ['systemctl', verb, getPackaging(member).service]);
}
