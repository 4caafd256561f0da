/**
 * Stories about monitoring: weeks of overlapping faults, mutes, resolved incidents and runs. They are judged only by
 * the messages that reach the channel, against the outages that the simulator really had.
 */
import { servesDatabase } from '../../simulator/model-readers.ts';
import { createHosts, injectFault, repairNetwork } from './hosts.ts';
import { startService } from './service.ts';
import { createRandom } from './story.ts';
import { powerOn } from '../../../src/simulator/model/reboot.ts';
import { isPoweredOff } from '../../../src/simulator/model/network.ts';
import { killDaemon } from '../../../src/simulator/model/advance.ts';
import { callTool } from '../../simulator/model-probe.ts';
import type { Exploration } from './explore.ts';

const PERIOD_MS = 60_000;
const DAY_MS = 86_400_000;

type AlertAction =
  | { readonly kind: 'fault'; readonly fault: 'power loss' | 'crash' | 'hang'; readonly member: string }
  | { readonly kind: 'repair'; readonly member: string }
  | { readonly kind: 'type'; readonly line: string }
  | { readonly kind: 'run'; readonly line: string; readonly pauses: boolean }
  | { readonly kind: 'days pass'; readonly days: number }
  | { readonly kind: 'restart Lockstep' };

export interface AlertStory {
  readonly seed: number;
  readonly size: number;
  /** Each is followed by that many probe intervals. */
  readonly actions: readonly (AlertAction & { readonly intervals: number })[];
}

/** In most stories, the last member is out for repair from start to end. */
export function createAlertStory(seed: number): AlertStory {
  const random = createRandom(seed);
  const pick = <T>(values: readonly T[]): T => values[random(values.length)];
  const size = pick([3, 3, 5]);
  const names = Array.from({ length: size }, (_, index) => `m${index + 1}`);
  const hasSpare = random(3) > 0;
  const members = hasSpare ? names.slice(0, -1) : names;
  const fault = (member: string) => ({ kind: 'fault', fault: pick(['power loss', 'crash', 'hang']), member });
  const aside = () =>
    pick([
      { kind: 'type', line: 'incident resolve prod' },
      { kind: 'type', line: 'incident ack prod' },
      { kind: 'type', line: pick(['watch mute prod 5m', 'watch mute prod 1h']) },
      { kind: 'type', line: 'abort' },
      {
        kind: 'run',
        line: `${pick(['restart', 'evacuate', 'restore', 'reboot'])} prod ${pick(members)}`,
        pauses: false,
      },
      { kind: 'run', line: `evacuate prod ${pick(members)}`, pauses: true },
      { kind: 'restart Lockstep' },
    ]);
  const episode = () => {
    const hit = [...new Set([pick(members), ...(random(3) === 0 ? [pick(members)] : [])])];
    return [
      ...(random(2) === 0 ? [aside()] : []),
      ...hit.map(fault),
      ...(random(3) === 0 ? [aside()] : []),
      ...hit.map((member) => ({ kind: 'repair', member })),
      ...(random(3) === 0 ? [aside()] : []),
      { kind: 'days pass', days: 1 + random(5) },
    ];
  };
  const actions = [...(hasSpare ? [fault(names.at(-1))] : []), ...Array.from({ length: 5 }, episode).flat()];
  return {
    seed,
    size,
    actions: actions.map((action) => ({ ...action, intervals: action.kind === 'days pass' ? 1 : pick([4, 5]) })),
  };
}

interface Outage {
  readonly member: string;
  /** For how long monitoring could have reported it. */
  audibleMs: number;
  isMentioned: boolean;
  endedAt: number | null;
}

export async function exploreAlerts(story: AlertStory): Promise<Exploration> {
  const simulation = createHosts({ ...story, series: '5.21', hasHealing: false, yieldsToOldLeader: false });
  const { world } = simulation;
  const transcript = [`seed ${story.seed}: ${story.size} members`];
  const start = world.state.now;
  const log = (line: string): void =>
    void transcript.push(`${((world.state.now - start) / 60_000).toFixed(1)} ${line}`);
  const outages: Outage[] = [];
  const reached = new Set<string>();
  let violation: string | null = null;
  const violate = (invariant: string, detail: string): void => {
    log(`VIOLATION ${invariant}: ${detail}`);
    violation ??= invariant;
  };

  const NOTIFIED = 'slack:group:S1';
  const now = { at: start, takenDown: new Set<string>() };

  /** A member that the executing run has taken down has no outage. */
  async function onTurn(store): Promise<void> {
    const elapsedMs = world.state.now - now.at;
    now.at = world.state.now;
    if ((await store.findActiveRun('prod'))?.state !== 'running') now.takenDown.clear();
    const isRunAlone = simulation.names.every(
      (name) => now.takenDown.has(name) || simulation.member(name).daemon?.phase === 'serving',
    );
    for (const member of simulation.names) {
      const open = outages.find((one) => one.member === member && one.endedAt === null);
      const isExcused = open === undefined && (now.takenDown.has(member) || (now.takenDown.size > 0 && isRunAlone));
      const isOut = !isExcused && !servesDatabase(world, simulation.member(member));
      if (!isOut && open !== undefined) open.endedAt = now.at;
      if (isOut && open === undefined) outages.push({ member, audibleMs: 0, isMentioned: false, endedAt: null });
      if (!isOut || open === undefined || open.isMentioned || isMuted()) continue;
      open.audibleMs += elapsedMs;
      if (open.audibleMs > 3 * PERIOD_MS && violation === null) violate('silent outage', member);
    }
  }

  const mute = { until: 0 };
  const isMuted = (): boolean => world.state.now < mute.until;

  function judge(text: string): void {
    log(`mention: ${text}`);
    if (isMuted()) violate('mention during a mute', text);
    if (text.includes('has been paused')) return void reached.add('reminder');
    const current = outages.filter(({ endedAt }) => endedAt === null || world.state.now - endedAt < PERIOD_MS);
    const fresh = current.filter(({ isMentioned }) => !isMentioned);
    if (current.length === 0) violate('false alarm', text);
    else if (fresh.length === 0 && !text.includes('escalated')) violate('mentioned twice', text);
    reached.add(fresh.length < current.length ? 'outage during another' : 'outage');
    for (const outage of fresh) outage.isMentioned = true;
  }

  const slack = {
    platform: 'slack',
    async post(_to, { message, calls = [] }, id) {
      if (calls.includes(NOTIFIED)) judge(message.summary);
      else log(`  ${message.summary}`);
      return { kind: 'delivered', externalId: id };
    },
    edit: async (_to, externalId) => ({ kind: 'delivered', externalId }),
  };
  const truth = {
    check: () => undefined,
    listRunningCopies: () => [],
    watchStep(member, { command }, send) {
      if (/^(?:stop-|start|reload|reboot)/.test(command)) now.takenDown.add(member.name);
      return send();
    },
  };
  const cluster = { watchEveryMs: PERIOD_MS, channels: { slack: 'C1', discord: null }, notify: [NOTIFIED] };
  const service = startService(simulation, truth, { watchEveryS: null }, { cluster, slack, onTurn });
  const players = {
    fault: ({ fault, member }) => injectFault(simulation, simulation.member(member), fault),
    repair({ member: name }) {
      const member = simulation.member(name);
      repairNetwork(member);
      if (isPoweredOff(member)) return powerOn(world, member);
      if (member.daemon?.frozen === true) return killDaemon(world, member, 'CONT');
      for (const verb of ['reset-failed', 'start'])
        callTool(world, member, ['systemctl', verb, 'snap.lxd.daemon.service']);
    },
    async type({ line }) {
      const answers = await service.type('alice', line);
      const until = answers.find(({ data }) => data?.kind === 'watch')?.data.clusters[0].mutedUntil;
      if (until != null) mute.until = Date.parse(until);
    },
    async run({ line, pauses }) {
      if (pauses) simulation.member(line.split(' ').at(-1)).instances.forEach((one) => (one.failedMoves = 1));
      const plan = (await service.type('alice', line)).findLast(({ data }) => data?.kind === 'plan');
      const stops = /stop (\d+) instance/.exec(plan?.message.actions[0].label)?.[1];
      const run = await service.store.findActiveRun('prod');
      if (run?.state !== 'awaiting-approval') return;
      await service.type('bob', `approve ${run.id}${stops === undefined ? '' : ` --confirm-stop ${stops}`}`);
      const read = async () => (await service.store.findRun(run.id)).state;
      while (['approved', 'running'].includes(await read())) await service.wait(30);
      log(`the run is ${await read()}`);
      reached.add(`run ${await read()}`);
    },
    // Days in which nothing changes would take most of the time, so the simulator and Lockstep skip them.
    'days pass'({ days }) {
      for (const event of world.state.agenda) event.at += days * DAY_MS;
      world.state.now += days * DAY_MS;
      simulation.advanceSeconds(30);
      now.at = world.state.now;
    },
    'restart Lockstep': () => service.kill(),
  };
  try {
    await service.wait((2 * PERIOD_MS) / 1000);
    for (const action of story.actions) {
      if (violation !== null) break;
      const { intervals, ...rest } = action;
      log(Object.values(rest).join(' '));
      await players[action.kind](action);
      await service.wait((intervals * PERIOD_MS) / 1000);
    }
  } finally {
    await service.close();
  }
  return { violation, transcript, reached: [...reached] };
}
