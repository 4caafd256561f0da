/**
 * What a member is to the cluster: without LXD, without the snap, without a cluster, evacuated, or still joining. Taken from the
 * host's own answer, or from the state in its row.
 */
import { type Finding, findingOf } from '../finding/finding.ts';
import { commandTo } from '../finding/remediation.ts';
import type { ReachedView, Situation } from './situation.ts';
import { clusterWorks, isServing } from './skew.ts';
import { apiEvidence, namesOf, rowEvidence, snapEvidence } from './text.ts';

export function membershipRules(situation: Situation): readonly Finding[] {
  return [
    ...lxdMissing(situation),
    ...notASnap(situation),
    ...notClustered(situation),
    ...evacuated(situation),
    ...pending(situation),
  ];
}

function lxdMissing(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => view.facts.install === 'absent');
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'lxd-missing', members: namesOf(named), says: {} },
      {
        severity: 'critical',
        evidence: named.map((view) => snapEvidence(view, { shows: 'no-lxd' })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function notASnap(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => view.facts.install === 'not-a-snap');
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'not-a-snap', members: namesOf(named), says: {} },
      {
        severity: clusterWorks(situation) ? 'warning' : 'critical',
        evidence: named.map((view) => snapEvidence(view, { shows: 'not-the-snap' })),
        command: commandTo('explain', situation.cluster),
      },
    ),
  ];
}

function notClustered(situation: Situation): readonly Finding[] {
  const alone = situation.reached.filter(standsAlone);
  const again = alone.filter((view) => view.row !== null);
  const named = alone.filter((view) => view.row === null);
  return [...again.map((view) => installedAgain(situation, view)), ...neverJoined(situation, named)];
}

/** The cluster still has its row, but what runs there is a server of its own. */
function installedAgain(situation: Situation, view: ReachedView): Finding {
  const serving = situation.reached.filter((one) => isServing(one) && !standsAlone(one));
  return findingOf(
    { kind: 'not-clustered', members: [view.member], says: { of: 'empty', serving: namesOf(serving) } },
    {
      severity: clusterWorks(situation) ? 'warning' : 'critical',
      evidence: [
        apiEvidence(view, { shows: 'not-clustered' }),
        ...rowEvidence(situation, view.row === null ? [] : [view.row]),
      ],
      command: commandTo('status', situation.cluster),
    },
  );
}

function neverJoined(situation: Situation, named: readonly ReachedView[]): readonly Finding[] {
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'not-clustered', members: namesOf(named), says: { of: 'alone' } },
      {
        severity: 'critical',
        evidence: named.map((view) => apiEvidence(view, { shows: 'not-clustered' })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

export function standsAlone(view: ReachedView): boolean {
  return view.facts.clustered === false || (view.facts.clustered === null && view.facts.api?.clustered === false);
}

/** An evacuated row is neither compared nor shown as stuck, so what hides behind it is said. */
function evacuated(situation: Situation): readonly Finding[] {
  const named = situation.members.filter((view) => view.row?.state === 'evacuated');
  const rows = named.flatMap((view) => view.row ?? []);
  const stuck = situation.reached.filter((view) => view.row?.state === 'evacuated' && !isServing(view));
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'member-evacuated', members: namesOf(named), says: { stuck: namesOf(stuck) } },
      {
        severity: stuck.length > 0 ? 'warning' : 'info',
        evidence: rowEvidence(situation, rows),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function pending(situation: Situation): readonly Finding[] {
  const rows = (situation.rows?.rows ?? []).filter((row) => row.state === 'pending');
  if (rows.length === 0) return [];
  const named = situation.members.filter((view) => view.row?.state === 'pending');
  return [
    findingOf(
      { kind: 'member-pending', members: namesOf(named), says: {} },
      {
        severity: 'warning',
        evidence: rowEvidence(situation, rows),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}
