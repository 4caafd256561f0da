/**
 * Skew that does not show yet: a serving daemon whose own count is not the one in its row (`latent-skew`), and a daemon that runs
 * another binary than the next start will (`running-differs-from-installed`). Both look green until something restarts.
 */
import { type Finding, findingOf } from '../finding/finding.ts';
import { commandTo } from '../finding/remediation.ts';
import { runsInstalled } from './binary.ts';
import { missingNames } from './extensions.ts';
import { currentFatal, type ReachedView, type Situation } from './situation.ts';
import { isServing } from './skew.ts';
import { binaryEvidence, namesOf, rowEvidence, runningEvidence, snapEvidence } from './text.ts';
import { isSkewFailure } from './log.ts';

export function latentRules(situation: Situation): readonly Finding[] {
  return [...latentSkew(situation), ...runningDiffers(situation), ...orphans(situation)];
}

/** Only a live table can accuse a serving daemon: a dump may be older than its last start. */
function latentSkew(situation: Situation): readonly Finding[] {
  if (situation.rows?.source !== 'live') return [];
  const wrong = situation.reached.filter((view) => isServing(view) && rowGap(view) !== 0);
  if (wrong.length === 0) return [];
  const shown = wrong.flatMap((view) => (view.row === null ? [] : [view.row]));
  return [
    findingOf(
      {
        kind: 'latent-skew',
        members: namesOf(wrong),
        says: {
          counts: wrong.map((view) => ({
            member: view.member,
            runs: ownCount(view) ?? 0,
            recorded: view.row?.apiExtensions ?? 0,
          })),
          isRowLow: wrong.some((view) => rowGap(view) > 0),
          held: namesOf(situation.reached.filter(isHeldBack)),
        },
      },
      {
        severity: 'critical',
        covers: namesOf(situation.reached),
        evidence: [...wrong.flatMap(runningEvidence), ...rowEvidence(situation, shown), ...wrong.map(binaryEvidence)],
        extensionsMissing: latentMissing(situation, wrong),
        command: commandTo('recover', situation.cluster),
      },
    ),
  ];
}

/** Its start has ended, or waits, at the rows of the others. */
function isHeldBack(view: ReachedView): boolean {
  return view.phase === 'waiting' || isSkewFailure(currentFatal(view));
}

/** What the daemon counts for rows and checks; null when unknown. */
function ownCount(view: ReachedView): number | null {
  return view.running === null ? null : view.running.extensions + (view.facts.extensionBump ?? 0);
}

/** Above 0: it runs more than its row says. 0 when equal, or when either is unknown. */
function rowGap(view: ReachedView): number {
  const own = ownCount(view);
  // A pending row is written by the member that lets the new one join.
  if (own === null || view.row === null || view.row.state === 'pending') return 0;
  return own - view.row.apiExtensions;
}

/** Names that the lowest other member lacks against the highest of these. */
function latentMissing(situation: Situation, wrong: readonly ReachedView[]): readonly string[] {
  const highest = Math.max(...wrong.map((view) => view.running?.extensions ?? 0));
  const lower = situation.reached.find((view) => (view.installed?.extensions ?? highest) < highest);
  return lower === undefined ? [] : missingNames(situation, lower, highest);
}

function runningDiffers(situation: Situation): readonly Finding[] {
  const wrong = situation.reached.filter((view) => view.facts.unit?.activeState !== 'inactive' && differs(view));
  if (wrong.length === 0) return [];
  const countsDiffer = wrong.some((view) => view.running?.extensions !== view.installed?.extensions);
  return [
    findingOf(
      { kind: 'running-differs-from-installed', members: namesOf(wrong), says: { of: 'replaced', countsDiffer } },
      {
        severity: 'warning',
        evidence: wrong.flatMap((view) => [...runningEvidence(view), binaryEvidence(view)]),
        command: commandTo('explain', situation.cluster),
      },
    ),
  ];
}

/** Another executable, or the same path with another count (replaced in place). */
function differs(view: ReachedView): boolean {
  const same = runsInstalled(view.facts);
  if (same === false) return true;
  const running = view.facts.process?.extensions ?? null;
  return running !== null && view.installed?.source === 'binary' && running !== view.installed.extensions;
}

/** A process that the unit does not know of: systemd neither stops nor restarts it. */
function orphans(situation: Situation): readonly Finding[] {
  const wrong = situation.reached.filter((view) => {
    const state = view.facts.unit?.activeState;
    return (state === 'inactive' || state === 'failed') && view.facts.process !== null;
  });
  if (wrong.length === 0) return [];
  return [
    findingOf(
      { kind: 'running-differs-from-installed', members: namesOf(wrong), says: { of: 'orphan' } },
      {
        severity: 'critical',
        evidence: wrong.map((view) =>
          snapEvidence(view, {
            shows: 'orphan',
            active: view.facts.unit?.activeState ?? '',
            pid: view.facts.process?.pid ?? 0,
            exe: view.facts.process?.exe ?? null,
          }),
        ),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}
