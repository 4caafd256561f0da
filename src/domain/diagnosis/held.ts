/** Another installation of Lockstep works on the cluster, or something lies where its marker would. Ours is no news. */
import { type Finding, findingOf } from '../finding/finding.ts';
import type { MarkerFacts } from '../observation/observation.ts';
import { commandTo } from '../finding/remediation.ts';
import type { Situation } from './situation.ts';
import { namesOf, snapEvidence } from './text.ts';

type Held = Extract<MarkerFacts, { kind: 'held' }>;

export const MARKER_PATH = '/var/snap/lxd/common/lockstep/marker';

/** A marker that keeps us out: another's, before its deadline. */
export function foreignMarker(marker: MarkerFacts | null): Held | null {
  return marker?.kind === 'held' && !marker.isOurs && !marker.isOver ? marker : null;
}

export function heldRules(situation: Situation): readonly Finding[] {
  return [...heldElsewhere(situation), ...unreadable(situation)];
}

function heldElsewhere(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    const marker = foreignMarker(view.facts.marker);
    return marker === null ? [] : [{ ...view, marker }];
  });
  if (named.length === 0) return [];
  return [
    findingOf(
      {
        kind: 'held-elsewhere',
        members: namesOf(named),
        says: { cluster: situation.cluster, markers: named.map(({ marker }) => marker) },
      },
      {
        severity: 'warning',
        evidence: named.map((view) => snapEvidence(view, { shows: 'marker', marker: view.marker })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function unreadable(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter(({ facts }) => facts.marker?.kind === 'unreadable');
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'marker-unreadable', members: namesOf(named), says: {} },
      {
        severity: 'warning',
        evidence: named.map((view) => snapEvidence(view, { shows: 'no-marker' })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}
