/**
 * The database holds counts that no binary has any more: after a downgrade of every member (`stale-counter`), the same with somebody
 * serving (`stale-counter-while-serving`), and the releases that get out of it by themselves (`self-healing-version`).
 * Claims that every binary agrees need every binary: one member that did not answer is enough for none of them.
 */
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import type { NodeRow } from '../observation/observation.ts';
import type { Build } from '../message-params/versions.ts';
import { missingNames } from './extensions.ts';
import { isWrapper } from './log.ts';
import { currentFatal, type Situation } from './situation.ts';
import {
  allKnown,
  anyServes,
  clusterWorks,
  type Common,
  commonCount,
  comparedRows,
  effectiveCount,
  isDown,
  isServing,
  known,
  type KnownView,
  rowsAbove,
  schemaAbove,
} from './skew.ts';
import { binaryEvidence, buildOf, logEvidence, namesOf, releaseWord, rowEvidence } from './text.ts';

/** Why the rows are wrong for every binary; null when they are not, or when that can't be said. */
interface StaleRows {
  readonly views: readonly KnownView[];
  readonly common: Common;
  readonly above: readonly NodeRow[];
}

function staleRows(situation: Situation): StaleRows | null {
  if (!allKnown(situation) || situation.rows === null) return null;
  const views = known(situation);
  const common = commonCount(views);
  if (common === null || schemaAbove(situation, common.schema)) return null;
  const own = new Set<string>(situation.members.map((one) => one.member));
  const above = rowsAbove(situation, common).filter((row) => own.has(row.name));
  const blocks = above.some((row) => comparedRows(situation).includes(row));
  return blocks ? { views, common, above } : null;
}

export function staleRules(situation: Situation): readonly Finding[] {
  const stale = staleRows(situation);
  if (stale === null) return selfHealingOfMixed(situation);
  if (stale.views.every((view) => view.hasFix === true)) {
    return anyServes(situation) ? [] : [selfHealing(situation, stale)];
  }
  if (anyServes(situation)) return whileServing(situation, stale);
  if (!stale.views.some(isDown)) return [];
  return [staleCounter(situation, stale, failsOtherwise(stale))];
}

/** The newest failed start of somebody names another cause: the rows are wrong, and not why LXD is down. */
function failsOtherwise({ views }: StaleRows): boolean {
  return views.some((view) => {
    const line = view.phase === 'crash-looping' ? currentFatal(view) : null;
    return line !== null && !isWrapper(line) && line.pattern !== 'behind_fatal';
  });
}

/** `isBesides`: the log names another cause for the failure of now. */
function staleCounter(situation: Situation, stale: StaleRows, isBesides: boolean): Finding {
  const { views, above, common } = stale;
  const { cluster } = situation;
  return findingOf(
    {
      kind: 'stale-counter',
      members: namesOf(views),
      says: {
        runs: runsOf(stale),
        extensions: common.extensions,
        recorded: countsOf(above),
        rows: above.length,
        isBesides,
      },
    },
    {
      severity: isBesides ? 'warning' : 'critical',
      evidence: isBesides ? [...rowEvidence(situation), ...views.map(binaryEvidence)] : evidenceOf(situation, stale),
      extensionsMissing: missingOf(situation, stale),
      command: { name: isBesides ? 'status' : 'recover', cluster, options: {} },
    },
  );
}

/** Somebody serves on the count that all share: members whose start meets a row above it can't come up. */
function whileServing(situation: Situation, stale: StaleRows): readonly Finding[] {
  if (!clusterWorks(situation)) return [];
  const { views, common, above } = stale;
  const serving = views.filter(isServing);
  // A daemon that still runs the higher binary keeps its row right: that is another story (running-differs-from-installed).
  if (serving.some((view) => effectiveCount(view) !== common.extensions)) return [];
  const blocked = views.filter(isDown);
  const owners = views.filter((view) => !isServing(view) && above.some((row) => row.name === view.member));
  if (blocked.length === 0 && owners.length === 0) return [];
  const named = views.filter((view) => blocked.includes(view) || owners.includes(view));
  return [
    findingOf(
      {
        kind: 'stale-counter-while-serving',
        members: namesOf(named),
        says: {
          serving: namesOf(serving),
          extensions: common.extensions,
          recorded: countsOf(above),
          rows: above.length,
        },
      },
      {
        severity: 'critical',
        evidence: evidenceOf(situation, stale),
        extensionsMissing: missingOf(situation, stale),
        command: { name: 'recover', cluster: situation.cluster, options: {} },
      },
    ),
  ];
}

function selfHealing(situation: Situation, stale: StaleRows): Finding {
  const { views } = stale;
  const stopped = views.filter(({ phase }) => phase === 'stopped');
  return findingOf(
    {
      kind: 'self-healing-version',
      members: namesOf(views),
      says: {
        of: 'all',
        runs: runsOf(stale),
        recorded: countsOf(stale.above),
        stopped: namesOf(stopped),
        isReset: stopped.some(({ facts }) => facts.unit?.activeState === 'failed'),
      },
    },
    {
      severity: 'warning',
      evidence: evidenceOf(situation, stale),
      extensionsMissing: [],
      command: { name: 'status', cluster: situation.cluster, options: {} },
    },
  );
}

/** Binaries differ, and those that are not serving wait instead of failing. */
function selfHealingOfMixed(situation: Situation): readonly Finding[] {
  const views = known(situation);
  if (views.length < 2 || commonCount(views) !== null) return [];
  const waiting = views.filter((view) => view.phase === 'waiting' && view.hasFix === true);
  if (waiting.length === 0) return [];
  return [
    findingOf(
      { kind: 'self-healing-version', members: namesOf(waiting), says: { of: 'some' } },
      {
        severity: 'info',
        evidence: waiting.map(binaryEvidence),
        extensionsMissing: [],
        command: { name: 'recover', cluster: situation.cluster, options: {} },
      },
    ),
  ];
}

function evidenceOf(situation: Situation, stale: StaleRows): readonly Evidence[] {
  const fatal = stale.views.filter(isDown).flatMap((view) => {
    const line = currentFatal(view);
    return line === null ? [] : [logEvidence(view.member, line)];
  });
  // One line of the failure first: cards show only the beginning.
  return [...fatal.slice(0, 1), ...rowEvidence(situation), ...stale.views.map(binaryEvidence), ...fatal.slice(1)];
}

function runsOf(stale: StaleRows): Build {
  const [first] = stale.views;
  const releases = new Set(stale.views.map(releaseWord));
  return releases.size === 1 ? buildOf(first) : { release: null, extensions: stale.common.extensions };
}

/** Each once, in order. */
function countsOf(rows: readonly NodeRow[]): readonly number[] {
  return [...new Set(rows.map((row) => row.apiExtensions))].toSorted((a, b) => a - b);
}

function missingOf(situation: Situation, stale: StaleRows): readonly string[] {
  const view = stale.views[0];
  const highest = Math.max(...stale.above.map((row) => row.apiExtensions));
  return view === undefined ? [] : missingNames(situation, view, highest);
}
