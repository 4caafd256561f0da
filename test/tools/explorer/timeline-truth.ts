/** Checks what the timeline states against the simulator's own state. It reads the entries' codes, not their text. */
import { findImpact } from '../../../src/domain/incident/incident-impact.ts';
import { loadIncidentRecord } from '../../../src/app/problems/stored-incident-record.ts';
import type { Incident } from '../../../src/domain/incident/incident.ts';
import { isByLockstep, type TimelineEntry } from '../../../src/domain/timeline/timeline.ts';
import type { Store } from '../../../src/ports/store.ts';
import { canWrite } from '../../../src/simulator/model/raft.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { hasSsh, isNoticeable } from './hosts.ts';
import { demand } from './violation.ts';

/** What was true of the members when a probe read them. */
interface Snapshot {
  readonly reachable: readonly string[];
  readonly withDaemon: readonly string[];
  /** The members whose daemon is connected to a leader that has a quorum. */
  readonly withQuorum: readonly string[];
  /** The running copies of instances on the hosts that anyone could notice. */
  readonly running: readonly string[];
}

export class TimelineTruth {
  readonly #simulation: Simulation;
  /** The probes by their end time. Several can end at the same simulated time. */
  readonly #probes = new Map<number, Snapshot[]>();
  /** A fault takes no time, so it can come between a step and a probe that have the same time. */
  readonly #steps = new Map<number, Snapshot>();
  readonly #incidents = new Map<string, Incident>();
  #checked = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  noteProbe(endedAt: number): void {
    this.#probes.set(endedAt, [...(this.#probes.get(endedAt) ?? []), this.#takeSnapshot()]);
  }

  /** A step observes only that a daemon is ready, which comes before the election of a leader. */
  noteStep(endedAt: number): void {
    const snapshot = this.#takeSnapshot();
    this.#steps.set(endedAt, { ...snapshot, withQuorum: snapshot.withDaemon });
  }

  #takeSnapshot(): Snapshot {
    const { state } = this.#simulation.world;
    const select = (matches) => state.members.filter(matches).map(({ name }) => name);
    return {
      reachable: select(hasSsh),
      withDaemon: select(({ daemon }) => daemon !== null),
      withQuorum: select((one) => one.daemon !== null && canWrite(state, one)),
      running: state.members
        .filter((one) => isNoticeable(this.#simulation, one) && hasSsh(one))
        .flatMap(({ instances }) => instances.filter(({ pid }) => pid !== null).map(({ name }) => name)),
    };
  }

  /** Checks the entries and incidents that were stored since the last call. */
  async check(store: Store): Promise<void> {
    for (const entry of store.listTimeline({ after: this.#checked })) {
      this.#checked = entry.sequence;
      // No story types `incident reopen`.
      demand(entry.kind !== 'incident-reopened' || isByLockstep(entry), 'false timeline', `${entry.actor} reopened`);
      // A state that a step observed first is dated by that step, and has no probe here.
      const probes = this.#probes.get(entry.happenedAt) ?? [];
      if (entry.run !== null || probes.length === 0) continue;
      demand(
        [...probes, this.#steps.get(entry.happenedAt) ?? probes[0]].some((probe) => isTrue(entry, probe)),
        'false timeline',
        entry.text,
      );
    }
    for (const incident of store.listIncidents({})) {
      const before = this.#incidents.get(incident.id) ?? incident;
      if (incident.title !== before.title) await checkNewTitle(store, before, incident);
      this.#incidents.set(incident.id, incident);
    }
  }
}

/** Only an unresolved incident is renamed, and only after one of its own problems. */
async function checkNewTitle(store, before, incident): Promise<void> {
  const { problems } = loadIncidentRecord(store, incident);
  const isOwn = problems.some(({ title, former }) => [title, former?.title].includes(incident.title));
  const wasResolved = before.state === 'resolved' && incident.reopens === before.reopens;
  demand(isOwn && !wasResolved, 'incident renamed', incident.title);
}

function isTrue(entry: TimelineEntry, probe: Snapshot): boolean {
  if (entry.kind === 'member-state') return isStateTrue(entry, probe);
  if (entry.kind === 'finding-cleared') return hasEnded(entry, probe);
  const impact = findImpact(entry);
  if (impact === undefined) return true;
  const countCopies = (name: string): number => probe.running.filter((one) => one === name).length;
  return (
    impact.down.names.every((name) => countCopies(name) === 0) &&
    impact.unmanaged.names.every((name) => countCopies(name) > 0) &&
    impact.duplicated.names.every((name) => countCopies(name) > 1)
  );
}

function isStateTrue({ member, state, finding }: TimelineEntry, probe: Snapshot): boolean {
  if (state === 'unreachable') return !probe.reachable.includes(member);
  if (state === 'serving') return probe.withQuorum.includes(member);
  if (state === 'stopped') return !probe.withDaemon.includes(member);
  return finding !== 'quorum-lost' || !probe.withQuorum.includes(member);
}

/** Any member can see these end, in the cluster database. */
const SEEN_FROM_OTHERS = ['quorum-lost', 'healing-on', 'member-evacuated', 'dead-row-blocks'];

/** Nothing else can be seen to end on a member that cannot be reached. */
function hasEnded({ finding, members = [], says }: TimelineEntry, probe: Snapshot): boolean {
  if (says?.[0].code === 'problem-closed') return true;
  if (SEEN_FROM_OTHERS.includes(finding)) return probe.withQuorum.length > 0;
  // A host that was down is also back once the cluster hears it.
  const heard = finding === 'member-unreachable' ? probe.withDaemon : [];
  if (!members.every((name) => probe.reachable.includes(name) || heard.includes(name))) return false;
  if (finding === 'daemon-down') return members.every((name) => probe.withDaemon.includes(name));
  return true;
}
