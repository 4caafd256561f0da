/** Nothing is drafted on a cluster that another installation of Lockstep repairs: before its deadline its marker is a refusal. */
import { foreignMarker } from '../../diagnosis/held.ts';
import type { ByHand } from '../../message-params/by-hand.ts';
import { whereTrue, type Reason } from './reasons.ts';
import type { PlannerView } from './view.ts';

export function guardHeld(view: PlannerView): readonly Reason[] {
  const markers = foreignMarkers(view);
  return [
    ...whereTrue(
      view.reached,
      ({ facts }) => foreignMarker(facts.marker) !== null,
      'held-elsewhere',
      (members) => ({ of: 'held', members, markers }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.marker?.kind === 'unreadable',
      'marker-unreadable',
      (members) => ({ of: 'no-marker', members }),
    ),
  ];
}

export function heldByHand(view: PlannerView): ByHand | null {
  const markers = foreignMarkers(view);
  const [first] = markers;
  if (first === undefined) return null;
  const { installation, run } = first;
  const until = Math.max(...markers.map((one) => one.until));
  return { of: 'end-other-run', installation, run, until, cluster: view.input.cluster.name };
}

function foreignMarkers(view: PlannerView): readonly NonNullable<ReturnType<typeof foreignMarker>>[] {
  return view.reached.flatMap(({ facts }) => foreignMarker(facts.marker) ?? []);
}
