/**
 * The last look: is anybody down of whom no rule has spoken? What can be said without a cause is said here, and it is little.
 */
import { type Finding, findingOf } from '../finding/finding.ts';
import type { Told } from '../message-params/index.ts';
import { commandTo } from '../finding/remediation.ts';
import { saidIn } from './causes.ts';
import { fatalEvidence, unitEvidence } from './daemon.ts';
import { isSkewFailure, startedAt, waitsFor } from './log.ts';
import { currentFatal, memberNow, type ReachedView, type Situation } from './situation.ts';
import { clusterWorks, isServing } from './skew.ts';
import { logEvidence, namesOf } from './text.ts';

/**
 * The net below all rules: whoever was reached, does not serve, and is named in no finding yet. Without it a member could be down
 * and the card silent.
 */
export function unexplainedDown(situation: Situation, named: ReadonlySet<string>): readonly Finding[] {
  const rest = situation.reached.filter(
    (view) => !isServing(view) && view.facts.install !== 'absent' && !named.has(view.member),
  );
  const hanging = rest.filter((view) => view.phase === 'waiting' && hangs(view));
  const starting = rest.filter((view) => view.phase === 'waiting' && !hanging.includes(view));
  const crashing = rest.filter((view) => view.phase === 'crash-looping');
  const behind = crashing.filter((view) => isSkewFailure(currentFatal(view)));
  const silent = crashing.filter((view) => !behind.includes(view));
  // Outside the snap nothing is looked for, so that nothing is seen there is no gap.
  const unclear = rest.filter(
    (view) => view.facts.install === 'snap' && (view.phase === 'unknown' || view.phase === 'stopped'),
  );
  const ages = starting.flatMap((view) => startingFor(view) ?? []);
  return [
    ...hanging.map((view) => hangingStart(situation, view)),
    ...plain(situation, starting, {
      kind: 'daemon-down',
      members: namesOf(starting),
      says: {
        of: 'starting',
        forMs: ages.length === 0 ? null : Math.max(...ages),
        isLeaderless: starting.some((view) => waitsFor(view.facts) === 'leader'),
      },
    }),
    ...plain(situation, behind, { kind: 'probe-incomplete', members: namesOf(behind), says: { of: 'behind' } }),
    ...plain(situation, silent, { kind: 'crash-loop-other-cause', members: namesOf(silent), says: { line: null } }),
    ...plain(situation, unclear, { kind: 'probe-incomplete', members: namesOf(unclear), says: { of: 'daemon' } }),
  ];
}

/** A start takes minutes at most, also with many instances and pools, in ms. */
const START_MS = 10 * 60_000;

/** How long a member has been starting, by its own log; null when that does not reach back to the start. */
function startingFor(view: ReachedView): number | null {
  const at = startedAt(view.facts);
  return at === null ? null : memberNow(view.observation) - at;
}

function hangs(view: ReachedView): boolean {
  return waitsFor(view.facts) === null && (startingFor(view) ?? 0) > START_MS;
}

/** It runs, it waits for nobody, and it has not come up for far too long. */
function hangingStart(situation: Situation, view: ReachedView): Finding {
  const { member } = view;
  const last = view.facts.log.findLast((line) => line.pattern === 'last_line') ?? null;
  return findingOf(
    {
      kind: 'daemon-down',
      members: [member],
      says: {
        of: 'hanging',
        forMs: startingFor(view) ?? 0,
        // LXD says which part it brings up next: that is where it hangs.
        at: /network/i.test(last?.said ?? '') ? 'networks' : 'storage',
        said: last === null ? null : saidIn(last),
      },
    },
    {
      severity: clusterWorks(situation) ? 'warning' : 'critical',
      evidence: [...(last === null ? [] : [logEvidence(member, last)]), unitEvidence(view)],
      command: commandTo('status', situation.cluster),
    },
  );
}

function plain(situation: Situation, views: readonly ReachedView[], told: Told): readonly Finding[] {
  if (views.length === 0) return [];
  return [
    findingOf(told, {
      severity: clusterWorks(situation) ? 'warning' : 'critical',
      evidence: views.flatMap((view) => [...fatalEvidence(view), unitEvidence(view)]),
      command: commandTo('status', situation.cluster),
    }),
  ];
}
