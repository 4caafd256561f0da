/**
 * What snapd is doing to LXD, or has tried to: changes under way, for how long, changes that LXD itself holds up, a refresh that failed, a
 * reboot that is due.
 */
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import type { MemberFacts, SnapChange } from '../observation/observation.ts';
import type { Told } from '../message-params/index.ts';
import { commandTo } from '../finding/remediation.ts';
import { memberNow, type ReachedView, type Situation } from './situation.ts';
import { isServing } from './skew.ts';
import { namesOf, oneLine, snapEvidence } from './text.ts';

/** One in `Wait` is done: it waits for a reboot of the host. */
const UNDER_WAY: ReadonlySet<string> = new Set(['Do', 'Doing', 'Undo', 'Undoing', 'Abort']);
const UNDOING: ReadonlySet<string> = new Set(['Undo', 'Undoing', 'Abort']);

/** A refresh with a slow download takes less, in ms. */
const STUCK_MS = 30 * 60_000;

/** It touches lxd, or may: a general refresh does not name its snaps. */
function isAboutLxd({ summary }: SnapChange): boolean {
  return /\blxd\b/i.test(summary) || !/"[^"]+"/.test(summary);
}

function changesUnderWay(view: ReachedView): readonly SnapChange[] {
  return (view.facts.changes ?? []).filter((change) => UNDER_WAY.has(change.status) && isAboutLxd(change));
}

/** snapd itself has stopped LXD for the change that it is at: nobody switched it off. */
export function isStoppedByRefresh(view: ReachedView): boolean {
  return view.phase === 'stopped' && changesUnderWay(view).length > 0;
}

function isUndoing(view: ReachedView): boolean {
  return changesUnderWay(view).every(({ status }) => UNDOING.has(status));
}

/** How long the oldest of them has been under way, in ms; null where snapd's API did not say. */
function ageOf(view: ReachedView): number | null {
  const begun = changesUnderWay(view).flatMap((change) => change.begun ?? []);
  return begun.length === 0 ? null : memberNow(view.observation) - Math.min(...begun);
}

/** As snapd prints it on the member's clock; null where it does not. */
function printedSince(named: readonly ReachedView[]): string | null {
  const [since] = named.flatMap((view) =>
    changesUnderWay(view).flatMap(({ spawn }) => (spawn === null ? [] : [oneLine(spawn)])),
  );
  return since ?? null;
}

/** The last change that was to bring another revision, where it failed: snapd has put the one of before back, and a next one may end so too. */
export function failedRefresh({ changes }: Pick<MemberFacts, 'changes'>): SnapChange | null {
  const last = (changes ?? []).findLast(
    (change) => /^(?:auto-)?refresh\b|^install\b/i.test(change.summary) && isAboutLxd(change),
  );
  return last !== undefined && (last.status === 'Error' || last.status === 'Undone') ? last : null;
}

export function changeRules(situation: Situation): readonly Finding[] {
  const busy = situation.reached.filter((view) => changesUnderWay(view).length > 0);
  // "Start snap services" blocks until LXD is ready: on a daemon that is not, the change is a symptom.
  const blocked = busy.filter((view) => view.phase === 'waiting' || view.phase === 'crash-looping');
  const going = busy.filter((view) => !blocked.includes(view));
  const halted = going.filter(isStoppedByRefresh);
  const stuck = going.filter((view) => !halted.includes(view) && (ageOf(view) ?? 0) > STUCK_MS);
  const moving = going.filter((view) => !halted.includes(view) && !stuck.includes(view));
  return [
    ...haltedBy(situation, halted),
    ...stuck.flatMap((view) => {
      const says = { of: 'stuck', change: changesUnderWay(view)[0]?.id ?? '', forMs: ageOf(view) ?? 0 } as const;
      return changeFinding(situation, [view], { kind: 'refresh-in-progress', members: [view.member], says });
    }),
    ...changeFinding(situation, moving, {
      kind: 'refresh-in-progress',
      members: namesOf(moving),
      says: { of: 'moving', isUndoing: moving.every(isUndoing) },
    }),
    ...changeFinding(situation, blocked, { kind: 'refresh-blocked-by-lxd', members: namesOf(blocked), says: {} }),
    ...failed(situation),
    ...awaitingReboot(situation),
  ];
}

/** Nobody else tells why these don't serve. */
function haltedBy(situation: Situation, halted: readonly ReachedView[]): readonly Finding[] {
  const ages = halted.flatMap((view) => ageOf(view) ?? []);
  const says = {
    of: 'halted',
    change: halted.flatMap(changesUnderWay)[0]?.id ?? '',
    forMs: ages.length === 0 ? null : Math.max(...ages),
    since: printedSince(halted),
  } as const;
  const found = changeFinding(situation, halted, { kind: 'refresh-in-progress', members: namesOf(halted), says });
  return found.map((finding) => ({ ...finding, covers: namesOf(halted) }));
}

function changeFinding(situation: Situation, named: readonly ReachedView[], told: Told): readonly Finding[] {
  if (named.length === 0) return [];
  const evidence = named.flatMap((view) => changesUnderWay(view).map((change) => changeEvidence(view, change)));
  const command = commandTo(told.kind === 'refresh-blocked-by-lxd' ? 'explain' : 'status', situation.cluster);
  return [findingOf(told, { severity: 'warning', evidence, command })];
}

function changeEvidence(view: ReachedView, { id, status, summary }: SnapChange): Evidence {
  return snapEvidence(view, { shows: 'change', id, status, text: summary });
}

/** Only where it has left something behind: a member that differs from others, or is down. */
function failed(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    const change = failedRefresh(view.facts);
    const isBehind = situation.reached.some(
      (other) => other.architecture === view.architecture && other.revision !== view.revision,
    );
    return change === null || (isServing(view) && !isBehind) ? [] : [{ ...view, change }];
  });
  return named.map((view) => {
    const { member, change } = view;
    const agoMs = change.ended == null ? null : Math.max(0, memberNow(view.observation) - change.ended);
    return findingOf(
      { kind: 'refresh-failed', members: [member], says: { change: change.id, agoMs } },
      {
        severity: 'warning',
        evidence: [
          changeEvidence(view, change),
          ...(change.error == null ? [] : [snapEvidence(view, { shows: 'quote', text: change.error })]),
        ],
        command: commandTo('status', situation.cluster),
      },
    );
  });
}

function awaitingReboot(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) =>
    (view.facts.changes ?? []).some((change) => change.status === 'Wait' && isAboutLxd(change)),
  );
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'reboot-due', members: namesOf(named), says: {} },
      {
        severity: 'info',
        evidence: named.flatMap((view) =>
          (view.facts.changes ?? [])
            .filter(({ status }) => status === 'Wait')
            .map((change) => changeEvidence(view, change)),
        ),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}
