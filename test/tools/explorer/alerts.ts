/**
 * Stories about monitoring: weeks of overlapping faults of hosts, Ceph, OVN and instances, mutes, resolved incidents and runs. They are judged only by
 * the messages that reach the channel, against the outages that the simulator really had.
 */
import { renderMessage } from '../../../src/adapters/console/render.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import { createHosts, injectFault, repairHost, repairNetwork } from './hosts.ts';
import { startService } from './service.ts';
import { createRandom } from './story.ts';
import type { Exploration } from './explore.ts';
import { setInstanceState, addServices } from '../../simulator/model-services.ts';

const PERIOD_MS = 60_000;
const DAY_MS = 86_400_000;
const PAUSE = /^\s*The run to .* paused/;

const ALL_OVN = ['m1', 'm2', 'm3', 'm4', 'm5'];

/** What can go wrong besides a member. `named` matches the message that must tell of it. */
const TROUBLES = {
  'standing warning': {
    named: /application/,
    set: ({ services }, isOn) => services.cephChecks[isOn ? 'add' : 'delete']('POOL_APP_NOT_ENABLED'),
  },
  'failed OSD': {
    named: /osds down/,
    set: ({ services }, isOn) => services.cephChecks[isOn ? 'add' : 'delete']('OSD_DOWN'),
  },
  'dead instance': {
    named: /web1.* down/,
    set: ({ simulation }, isOn) => setInstanceState(simulation, 'web1', isOn ? 'killed' : 'running'),
  },
  'silent Ceph': {
    named: /Ceph does not answer/,
    isOutage: true,
    set: ({ services }, isOn) => (services.isCephSilent = isOn),
  },
  'dead OVN': {
    named: /No server of OVN/,
    isOutage: true,
    set: ({ services }, isOn) =>
      isOn ? ALL_OVN.forEach((name) => services.ovnFaults.set(name, 'killed')) : services.ovnFaults.clear(),
  },
  'cut link': {
    named: /No member is reachable/,
    isOutage: true,
    set: ({ simulation }, isOn) =>
      simulation.world.state.members.forEach((one) =>
        isOn ? injectFault(simulation, one, 'ssh lost') : repairNetwork(one),
      ),
  },
};

type AlertAction =
  | { readonly kind: 'fault'; readonly fault: 'power loss' | 'crash' | 'hang'; readonly member: string }
  | { readonly kind: 'repair'; readonly member: string }
  | { readonly kind: 'start' | 'end'; readonly trouble: keyof typeof TROUBLES }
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
      { kind: 'run', line: `evacuate prod ${pick(members)} --move-instances`, pauses: true },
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
  // A host can fail behind another trouble. The instance dies first of all, before a run can move or stop it.
  const behind = (trouble: string, member = pick(members)) => [
    { kind: 'start', trouble },
    ...(random(2) === 0 ? [{ kind: 'type', line: pick(['incident resolve prod', 'incident ack prod']) }] : []),
    ...(trouble === 'dead instance' ? [] : [fault(member)]),
    { kind: 'end', trouble },
    { kind: 'repair', member },
    { kind: 'days pass', days: 1 },
  ];
  const actions = [
    ...(hasSpare ? [fault(names.at(-1))] : []),
    ...(random(2) === 0 ? [{ kind: 'start', trouble: 'standing warning' }] : behind('dead instance')),
    ...Array.from({ length: 3 }, episode).flat(),
    ...behind(pick(['failed OSD', 'silent Ceph', 'dead OVN', 'cut link'])),
  ];
  return {
    seed,
    size,
    actions: actions.map((action) => ({
      ...action,
      intervals: ['days pass', 'start'].includes(action.kind) ? 1 : pick([4, 5]),
    })),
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
  const services = Object.assign(addServices(simulation), { cephKeys: ['m1', 'm2'] });
  const troubles = new Set<string>();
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
  const MIN_REPEAT_MS = 14 * 60_000;
  const now = { at: start, takenDown: new Set<string>(), hasNewFault: false, mentionedAt: start };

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
      if (!isOut || open === undefined || open.isMentioned || isMuted() || troubles.has('cut link')) continue;
      open.audibleMs += elapsedMs;
      if (open.audibleMs > 3 * PERIOD_MS && violation === null) violate('silent outage', member);
    }
  }

  const pauseMentions: string[] = [];
  const mute = { until: 0 };
  const isMuted = (): boolean => world.state.now < mute.until;

  function judge(text: string): void {
    log(`mention: ${text}`);
    // No mute covers a pause or its reminders.
    if (text.includes('has been paused')) return void reached.add('reminder');
    if (PAUSE.test(text)) return void pauseMentions.push(text);
    if (isMuted()) violate('mention during a mute', text);
    const current = outages.filter(({ endedAt }) => endedAt === null || world.state.now - endedAt < PERIOD_MS);
    const fresh = current.filter(({ isMentioned }) => !isMentioned);
    const quietMs = world.state.now - now.mentionedAt;
    now.mentionedAt = world.state.now;
    if (current.length === 0) violate('false alarm', text);
    else if (text.includes('has not been acknowledged') && quietMs >= MIN_REPEAT_MS) return;
    else if (fresh.length === 0 && !now.hasNewFault && !/[Nn]ow (?:major|critical)/.test(text))
      violate('mentioned twice', text);
    now.hasNewFault = false;
    reached.add(fresh.length < current.length ? 'outage during another' : 'outage');
    for (const outage of fresh) outage.isMentioned = true;
  }

  const slack = {
    platform: 'slack',
    async post(_to, { message, calls = [] }, id) {
      const text = renderMessage({ ...message, actions: [] }, { width: Infinity, style: PLAIN }).join(' ');
      if (calls.includes(NOTIFIED)) judge(text);
      else log(`  ${text}`);
      const isWrong = troubles.size > 0 || outages.some(({ endedAt }) => endedAt === null);
      if (isWrong && text.includes('healthy again')) violate('false all-clear', text);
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
    // A fault is news even on a member that was already without a quorum.
    fault({ fault, member }) {
      now.hasNewFault = true;
      injectFault(simulation, simulation.member(member), fault);
    },
    async start({ trouble }) {
      const { named, isOutage, set } = TROUBLES[trouble];
      const outage = { member: trouble, audibleMs: 0, isMentioned: false, endedAt: null };
      const from = transcript.length;
      if (isOutage) outages.push(outage);
      troubles.add(trouble);
      set({ simulation, services }, true);
      await service.wait((3 * PERIOD_MS) / 1000);
      const isTold = transcript.slice(from).some((line) => named.test(line));
      if (!isTold || (isOutage && !outage.isMentioned)) violate('silent trouble', trouble);
      reached.add(trouble);
    },
    end({ trouble }) {
      troubles.delete(trouble);
      TROUBLES[trouble].set({ simulation, services }, false);
      for (const outage of outages) if (outage.member === trouble) outage.endedAt = world.state.now;
    },
    repair: ({ member }) => repairHost(simulation, simulation.member(member)),
    async type({ line }) {
      const answers = await service.type('alice', line);
      const until = answers.find(({ data }) => data?.kind === 'watch')?.data.clusters[0].mutedUntil;
      if (until != null) mute.until = Date.parse(until);
    },
    async run({ line, pauses }) {
      if (pauses) simulation.member(line.split(' ')[2]).instances.forEach((one) => (one.failedMoves = 1));
      const plan = (await service.type('alice', line)).findLast(({ data }) => data?.kind === 'plan');
      const stops = /stop (\d+) instance/.exec(plan?.message.actions[0].label)?.[1];
      const run = await service.store.findActiveRun('prod');
      if (run?.state !== 'awaiting-approval') return;
      await service.type('bob', `approve ${run.id}${stops === undefined ? '' : ` --confirm-stop ${stops}`}`);
      const read = async () => (await service.store.findRun(run.id)).state;
      while (['approved', 'running'].includes(await read())) await service.wait(30);
      log(`the run is ${await read()}`);
      reached.add(`run ${await read()}`);
      const mentions = pauseMentions.splice(0);
      if (mentions.length !== Number((await read()) === 'paused')) violate('pause not mentioned once', mentions.join());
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
