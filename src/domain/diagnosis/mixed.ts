/**
 * Members differ in what they run: `mixed-binaries` (align first), `upgrade-waiting` (the higher ones wait for the rest),
 * `same-count-different-version` (LXD's own check is blind to it). Compared are counts and schemas, then versions; revisions only
 * within one architecture, since snapd numbers them per architecture.
 */
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import { UNREAD_VERSION } from '../observation/observation.ts';
import { trackOf } from '../observation/release.ts';
import type { Told } from '../message-params/index.ts';
import type { Group as GroupSays } from '../message-params/versions.ts';
import { commandTo } from '../finding/remediation.ts';
import { missingNames } from './extensions.ts';
import { isSkewFailure, newestLine, waitsFor, WAITING_FOR_VERSIONS } from './log.ts';
import { currentFatal, type ReachedView, type Situation } from './situation.ts';
import { channelsOf, comesFromStore } from './snap.ts';
import {
  anyServes,
  clusterWorks,
  commonCount,
  comparedRows,
  effectiveCount,
  isDown,
  isServing,
  known,
  type KnownView,
} from './skew.ts';
import {
  binaryEvidence,
  buildOf,
  groupBy,
  logEvidence,
  namesOf,
  releaseWord,
  rowEvidence,
  runningEvidence,
} from './text.ts';

export function mixedRules(situation: Situation): readonly Finding[] {
  const views = known(situation);
  const waiting = upgradeWaiters(situation, views);
  const mixed = isMixed(views);
  const findings: Finding[] = [];
  if (mixed && !isUnfinishedUpgrade(views, waiting)) findings.push(mixedBinaries(situation, views));
  if (waiting.length > 0) findings.push(upgradeWaiting(situation, views, waiting));
  if (!mixed) findings.push(...sameCount(situation, views));
  return findings;
}

function isMixed(views: readonly KnownView[]): boolean {
  if (views.length < 2) return false;
  const counts = new Set(views.map(effectiveCount));
  return counts.size > 1 || commonCount(views) === null;
}

/** Members that wait since others are lower: by their rows, by their binaries, or, without either, by what they log. */
function upgradeWaiters(situation: Situation, views: readonly KnownView[]): readonly KnownView[] {
  return views.filter((view) => {
    if (view.phase !== 'waiting') return false;
    const mine = effectiveCount(view);
    if (views.some((other) => effectiveCount(other) > mine)) return false;
    if (views.some((other) => effectiveCount(other) < mine)) return true;
    if (situation.rows === null)
      return newestLine(view.facts, ['ahead_wait_old']) !== null && waitsFor(view.facts) === 'versions';
    const reached = new Set<string>(situation.reached.map((one) => one.member));
    return comparedRows(situation).some((row) => reached.has(row.name) && row.apiExtensions < mine);
  });
}

/** The higher ones all wait and the lower ones all serve: nothing but an upgrade that was not finished. */
function isUnfinishedUpgrade(views: readonly KnownView[], waiting: readonly KnownView[]): boolean {
  const highest = Math.max(...views.map(effectiveCount));
  return views.every((view) =>
    effectiveCount(view) === highest
      ? waiting.includes(view)
      : isServing(view) && effectiveCount(view) === view.installed.extensions,
  );
}

function mixedBinaries(situation: Situation, views: readonly KnownView[]): Finding {
  const groups = groupsOf(views);
  const odd = oddOnes(views, groups);
  const highest = Math.max(...views.map(effectiveCount));
  const lower = views.filter((view) => effectiveCount(view) < highest);
  const down = views.some((view) => !isServing(view));
  const higher = views.filter((view) => !lower.includes(view));
  const recorded = Math.max(0, ...comparedRows(situation).map((row) => row.apiExtensions));
  return findingOf(
    {
      kind: 'mixed-binaries',
      members: namesOf(odd),
      says: {
        groups: groups.map(groupOf),
        lower: namesOf(lower),
        lowerWait: lower.every((view) => view.hasFix === true),
        higher: namesOf(higher),
        recorded: recorded > highest ? recorded : null,
        replaced: namesOf(views.filter((view) => effectiveCount(view) !== view.installed.extensions)),
        shortest: shortestWay(situation, views, odd),
      },
    },
    {
      severity: down ? 'critical' : 'warning',
      covers: namesOf(views),
      evidence: evidenceOf(situation, views),
      extensionsMissing: lower[0] === undefined ? [] : missingNames(situation, lower[0], highest),
      command: commandTo('recover', situation.cluster),
    },
  );
}

/** To give few members what those that serve have; null where nobody serves, or where they are not few. */
function shortestWay(
  situation: Situation,
  views: readonly KnownView[],
  odd: readonly KnownView[],
): Told<'mixed-binaries'>['says']['shortest'] {
  const rest = views.filter((view) => !odd.includes(view));
  const [target] = rest;
  if (!anyServes(situation) || target === undefined || odd.length >= rest.length) return null;
  const isForward = odd[0] !== undefined && effectiveCount(odd[0]) < effectiveCount(target);
  return { build: buildOf(target), isForward };
}

function upgradeWaiting(situation: Situation, views: readonly KnownView[], waiting: readonly KnownView[]): Finding {
  const highest = Math.max(...waiting.map(effectiveCount));
  const rest = views.filter((view) => !waiting.includes(view));
  const lower = rest.filter((view) => effectiveCount(view) < highest);
  // Whoever has the same LXD and does not come up fails for a reason of its own.
  const failing = rest.filter(
    (view) => !lower.includes(view) && !isServing(view) && !isSkewFailure(currentFatal(view)),
  );
  if (lower.length === 0 && failing.length > 0) return waitingForFailing(situation, views, waiting, failing);
  if (strayed(situation, waiting, lower)) return waitingAstray(situation, views, waiting, lower);
  const behind = lower.length === 0 ? rest : lower;
  const refreshing = lower.filter(
    (view) => isServing(view) && comesFromStore(view) && view.facts.storeClosed === undefined,
  );
  return findingOf(
    {
      kind: 'upgrade-waiting',
      members: namesOf(waiting),
      says: {
        of: 'unfinished',
        ahead: buildOf(waiting[0]),
        behind: namesOf(behind),
        refreshing: namesOf(refreshing),
        channels: channelsOf(refreshing),
      },
    },
    {
      severity: clusterWorks(situation) && rest.some(isServing) ? 'warning' : 'critical',
      covers: namesOf([...waiting, ...rest]),
      evidence: evidenceOf(situation, views),
      extensionsMissing: lowestMissing(situation, rest, waiting),
      command: commandTo('recover', situation.cluster),
    },
  );
}

/** Those that wait came from another track than all the others, and the database has not followed them yet. */
function strayed(situation: Situation, waiting: readonly KnownView[], lower: readonly KnownView[]): boolean {
  const seriesOf = (view: KnownView): string | null =>
    view.version === null ? null : (trackOf(situation.releases, view.version)?.series ?? null);
  const theirs = new Set(waiting.map(seriesOf));
  const [home, ...others] = new Set(lower.map(seriesOf));
  if (home === undefined || home === null || others.length > 0 || theirs.has(home) || theirs.has(null)) return false;
  const schema = situation.rows?.databaseSchema ?? null;
  return schema !== null && lower.every((view) => (view.installed.schema ?? 0) >= schema);
}

/** Forward is not up here: it would convert the database for good. */
function waitingAstray(
  situation: Situation,
  views: readonly KnownView[],
  waiting: readonly KnownView[],
  lower: readonly KnownView[],
): Finding {
  const from = lower[0]?.installed.schema ?? null;
  const to = waiting[0]?.installed.schema ?? null;
  return findingOf(
    {
      kind: 'upgrade-waiting',
      members: namesOf(waiting),
      says: {
        of: 'astray',
        ahead: buildOf(waiting[0]),
        others: namesOf(lower),
        home: buildOf(lower[0]),
        schemas: from === to ? null : { from, to },
      },
    },
    {
      severity: clusterWorks(situation) && lower.some(isServing) ? 'warning' : 'critical',
      covers: namesOf(views),
      evidence: evidenceOf(situation, views),
      command: commandTo('recover', situation.cluster),
    },
  );
}

/** Everybody has the upgrade already: there is nothing to refresh, but a start that fails. */
function waitingForFailing(
  situation: Situation,
  views: readonly KnownView[],
  waiting: readonly KnownView[],
  failing: readonly KnownView[],
): Finding {
  const areStopped = failing.every(({ phase }) => phase === 'stopped');
  return findingOf(
    {
      kind: 'upgrade-waiting',
      members: namesOf(waiting),
      says: { of: 'failing', others: namesOf(failing), areStopped },
    },
    {
      severity: clusterWorks(situation) && views.some(isServing) ? 'warning' : 'critical',
      evidence: evidenceOf(situation, views),
      command: commandTo(areStopped ? 'status' : 'explain', situation.cluster),
    },
  );
}

function lowestMissing(
  situation: Situation,
  rest: readonly KnownView[],
  waiting: readonly KnownView[],
): readonly string[] {
  const highest = Math.max(...waiting.map(effectiveCount));
  const lower = rest.find((view) => effectiveCount(view) < highest);
  return lower === undefined ? [] : missingNames(situation, lower, highest);
}

function sameCount(situation: Situation, all: readonly KnownView[]): readonly Finding[] {
  // A version that snapd can't read is no other one: that the snap is broken is told by itself.
  const views = all.filter(({ facts }) => facts.snap?.version !== UNREAD_VERSION);
  const groups = buildGroups(views);
  if (groups.length < 2) return [];
  const releases = new Set(views.map(releaseWord));
  const lists = new Set(
    views.flatMap((view) => (view.installed.names === null ? [] : [view.installed.names.join('\n')])),
  );
  const differ = releases.size > 1 || lists.size > 1;
  const odd = oddOnes(views, groups);
  return [
    findingOf(
      {
        kind: 'same-count-different-version',
        members: namesOf(odd),
        says: {
          groups: groups.map(groupOf),
          extensions: views[0]?.installed.extensions ?? 0,
          differ,
          namesDiffer: lists.size > 1,
        },
      },
      {
        severity: differ ? 'warning' : 'info',
        evidence: views.map(binaryEvidence),
        command: commandTo('explain', situation.cluster),
      },
    ),
  ];
}

type Group = readonly KnownView[];

/** By what counts now, then by release; lowest first. */
function groupsOf(views: readonly KnownView[]): readonly Group[] {
  return groupBy(
    views,
    (view) => `${effectiveCount(view)}/${view.installed.extensions}/${view.installed.schema ?? '?'}`,
  ).toSorted((a, b) => countOf(a) - countOf(b));
}

/** By version word; within one version and architecture also by revision. */
function buildGroups(views: readonly KnownView[]): readonly Group[] {
  const byVersion = groupBy(views, (view) => view.version ?? '');
  return byVersion.flatMap((group) => {
    const mixedArchitecture = new Set(group.map((view) => view.architecture)).size > 1;
    return mixedArchitecture ? [group] : groupBy(group, (view) => view.revision ?? '');
  });
}

/** Everybody outside the largest group; with two of one size, outside the higher one. */
function oddOnes(views: Group, groups: readonly Group[]): Group {
  let main: Group = [];
  for (const group of groups) {
    if (group.length > main.length || (group.length === main.length && countOf(group) >= countOf(main))) main = group;
  }
  return views.filter((view) => !main.includes(view));
}

function countOf(group: Group): number {
  return group[0] === undefined ? 0 : effectiveCount(group[0]);
}

function groupOf(group: Group): GroupSays {
  const counts = countOf(group);
  return {
    members: namesOf(group),
    build: buildOf(group[0]),
    running: counts === group[0]?.installed.extensions ? null : counts,
  };
}

function evidenceOf(situation: Situation, views: readonly KnownView[]): readonly Evidence[] {
  return [
    ...views.filter(isDown).flatMap(whyDown),
    ...views.map(binaryEvidence),
    ...views.filter((view) => effectiveCount(view) !== view.installed.extensions).flatMap(runningEvidence),
    ...rowEvidence(situation),
  ];
}

function whyDown(view: ReachedView): readonly Evidence[] {
  const line = view.phase === 'waiting' ? newestLine(view.facts, WAITING_FOR_VERSIONS) : currentFatal(view);
  return line === null ? [] : [logEvidence(view.member, line)];
}
