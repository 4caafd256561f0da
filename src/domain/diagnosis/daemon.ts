/**
 * Daemons that do not serve for a reason other than version skew: stopped, given up by systemd, silent, or failing with another
 * cause. Skew has its rules elsewhere; a crash loop whose newest fatal line is "version is behind" is not named here.
 */
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import { commandTo } from '../finding/remediation.ts';
import type { LogFact } from '../observation/observation.ts';
import { kindOfTrouble, lineOf, saidIn } from './causes.ts';
import { isStoppedByRefresh } from './changes.ts';
import { isWrapper, newestOf } from './log.ts';
import { currentFatal, memberNow, type ReachedView, type Situation } from './situation.ts';
import { heartbeatAgeMs, offlineThresholdMs } from './reach.ts';
import { clusterWorks, isServing } from './skew.ts';
import { groupBy, logEvidence, namesOf, rowEvidence, snapEvidence } from './text.ts';

export function daemonRules(situation: Situation): readonly Finding[] {
  return [...down(situation), ...unitTrouble(situation), ...silentSocket(situation), ...otherCauses(situation)];
}

export function unitEvidence(view: ReachedView): Evidence {
  const { unit, stateFile, ready } = view.facts;
  return snapEvidence(view, {
    shows: 'unit',
    active: unit?.activeState ?? null,
    sub: unit?.subState ?? null,
    result: unit?.result ?? null,
    restarts: unit?.restarts ?? null,
    restartsLater: unit?.restartsLater ?? null,
    stateFile: stateFile?.trim() ?? null,
    ready,
  });
}

function gaveUp(view: ReachedView): boolean {
  return view.facts.unit?.activeState === 'failed';
}

function isSwitchedOff(view: ReachedView): boolean {
  const file = view.facts.unit?.unitFileState ?? null;
  return view.facts.snap?.disabled === true || file === 'disabled' || (file?.startsWith('masked') ?? false);
}

/**
 * The service is down and the cluster hears that member all the same: it was stopped a moment ago, or another LXD has its address, as one
 * from apt beside the snap.
 */
function isHeard(situation: Situation, view: ReachedView): boolean {
  const age = heartbeatAgeMs(situation, view);
  return age !== null && age <= offlineThresholdMs(situation);
}

/** Not a word in its log for longer than the cluster waits for a member: it was not stopped just now. */
function isLongSilent(situation: Situation, view: ReachedView): boolean {
  const last = newestOf(view.facts.log)?.at ?? null;
  return last !== null && memberNow(view.observation) - last > 3 * offlineThresholdMs(situation);
}

/** Its service is down since long, and yet it is heard: two that can't both be. */
function doubles(situation: Situation, named: readonly ReachedView[]): readonly Finding[] {
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'running-differs-from-installed', members: namesOf(named), says: { of: 'another-package' } },
      {
        severity: 'critical',
        evidence: [
          ...named.map(unitEvidence),
          ...rowEvidence(
            situation,
            named.flatMap((view) => view.row ?? []),
          ),
        ],
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function down(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter(
    (view) =>
      view.phase === 'stopped' &&
      view.facts.install !== 'absent' &&
      !gaveUp(view) &&
      !isSwitchedOff(view) &&
      !isStoppedByRefresh(view),
  );
  const doubled = named.filter((view) => isHeard(situation, view) && isLongSilent(situation, view));
  return [
    ...doubles(situation, doubled),
    ...stopped(
      situation,
      named.filter((view) => !doubled.includes(view)),
    ),
  ];
}

function stopped(situation: Situation, named: readonly ReachedView[]): readonly Finding[] {
  if (named.length === 0) return [];
  const heard = named.filter((view) => isHeard(situation, view));
  return [
    findingOf(
      { kind: 'daemon-down', members: namesOf(named), says: { of: 'stopped', heard: namesOf(heard) } },
      {
        severity: clusterWorks(situation) ? 'warning' : 'critical',
        evidence: named.map(unitEvidence),
        command: commandTo('recover', situation.cluster, { 'dry-run': true }),
      },
    ),
  ];
}

function unitTrouble(situation: Situation): readonly Finding[] {
  const failed = situation.reached.filter(gaveUp);
  const off = situation.reached.filter(
    (view) => !isServing(view) && !gaveUp(view) && isSwitchedOff(view) && !isStoppedByRefresh(view),
  );
  const severity = clusterWorks(situation) ? 'warning' : 'critical';
  const findings: Finding[] = [];
  for (const group of groupBy(failed, troubleOf)) findings.push(givenUp(situation, group));
  findings.push(...wontComeBack(situation));
  if (off.length > 0) {
    findings.push(
      findingOf(
        { kind: 'unit-failed-or-disabled', members: namesOf(off), says: { of: 'switched-off', by: switchOf(off) } },
        { severity, evidence: off.map(unitEvidence), command: commandTo('status', situation.cluster) },
      ),
    );
  }
  return findings;
}

/** What is to be enabled again; null with both kinds, or a mask. */
function switchOf(off: readonly ReachedView[]): 'snap' | 'sockets' | null {
  if (off.every(({ facts }) => facts.snap?.disabled === true)) return 'snap';
  const isPlain = off.every(({ facts }) => facts.snap?.disabled !== true && facts.unit?.unitFileState === 'disabled');
  return isPlain ? 'sockets' : null;
}

/** It runs, and what would start it after a reboot is off: a service of a snap that has sockets is enabled and disabled with these. */
function wontComeBack(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => isServing(view) && view.facts.unit?.unitFileState === 'disabled');
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'unit-failed-or-disabled', members: namesOf(named), says: { of: 'not-after-reboot' } },
      { severity: 'info', evidence: named.map(unitEvidence), command: commandTo('status', situation.cluster) },
    ),
  ];
}

function troubleOf(view: ReachedView): string {
  const line = currentFatal(view);
  return line === null ? '' : kindOfTrouble(line);
}

/** systemd stopped trying; the newest failed start still says why. */
function givenUp(situation: Situation, group: readonly ReachedView[]): Finding {
  const line = group[0] === undefined ? null : currentFatal(group[0]);
  const why = whyGivenUp(line);
  return findingOf(
    {
      kind: 'unit-failed-or-disabled',
      members: namesOf(group),
      says: { of: 'given-up', why, line: line === null || why === 'unread' ? null : lineOf(line) },
    },
    {
      severity: clusterWorks(situation) ? 'warning' : 'critical',
      evidence: group.flatMap((view) => [unitEvidence(view), ...fatalEvidence(view)]),
      // Where versions are the cause, a recovery corrects what the database records, and starts it again.
      command: commandTo(
        why === 'versions' ? 'recover' : why === 'elsewhere' ? 'explain' : 'status',
        situation.cluster,
      ),
    },
  );
}

function whyGivenUp(line: LogFact | null): 'line' | 'versions' | 'elsewhere' | 'unread' {
  if (line === null || isWrapper(line)) return 'unread';
  if (!NAMED_ELSEWHERE.has(line.pattern)) return 'line';
  return line.pattern === 'behind_fatal' ? 'versions' : 'elsewhere';
}

/** The process lives and does not restart, yet nobody answers on its socket. */
function silentSocket(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter(({ facts, phase }) => {
    const steady = facts.unit?.activeState === 'active' && facts.unit.restarts === facts.unit.restartsLater;
    return phase === 'unknown' && steady && facts.process !== null && facts.ready === 'no-answer';
  });
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'socket-missing', members: namesOf(named), says: {} },
      {
        severity: clusterWorks(situation) ? 'warning' : 'critical',
        evidence: named.flatMap((view) => [
          unitEvidence(view),
          ...view.facts.failedParts.map((part) => snapEvidence(view, { shows: 'part', ...part })),
        ]),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

/** Fatal lines with a finding of their own. */
const NAMED_ELSEWHERE: ReadonlySet<string> = new Set([
  'behind_fatal',
  'schema_too_new',
  'schema_too_new_local',
  'inconsistent',
  'address_mismatch',
]);
const RAFT: ReadonlySet<string> = new Set(['dqlite_start_failed', 'closed_segment']);

function otherCauses(situation: Situation): readonly Finding[] {
  const failed = situation.reached.flatMap((view) => {
    const line = currentFatal(view);
    return line === null ? [] : [{ ...view, line }];
  });
  const raft = failed.filter(({ line }) => RAFT.has(line.pattern));
  const other = failed.filter((view) => {
    const { line } = view;
    if (view.phase !== 'crash-looping') return false;
    // Without a cause beside it, "LXD failed to start" says nothing: such a member goes unexplained.
    return !isWrapper(line) && !NAMED_ELSEWHERE.has(line.pattern) && !RAFT.has(line.pattern);
  });
  return [
    ...raftDamaged(situation, raft),
    ...groupBy(other, ({ line }) => kindOfTrouble(line)).flatMap((group) => otherCause(situation, group)),
  ];
}

function raftDamaged(situation: Situation, named: readonly ReachedView[]): readonly Finding[] {
  if (named.length === 0) return [];
  const said = new Set(named.flatMap((view) => currentFatal(view) ?? []).map(saidIn));
  return [
    findingOf(
      {
        kind: 'raft-damaged',
        members: namesOf(named),
        says: { said: said.size === 1 ? [...said].join('') : null },
      },
      {
        severity: 'critical',
        evidence: named.flatMap(fatalEvidence),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function otherCause(
  situation: Situation,
  group: readonly (ReachedView & { readonly line: LogFact })[],
): readonly Finding[] {
  const line = group[0]?.line;
  if (line === undefined) return [];
  return [
    findingOf(
      { kind: 'crash-loop-other-cause', members: namesOf(group), says: { line: lineOf(line) } },
      {
        severity: 'critical',
        evidence: group.flatMap((view) => [...fatalEvidence(view), unitEvidence(view)]),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

export function fatalEvidence(view: ReachedView): readonly Evidence[] {
  const line = currentFatal(view);
  return line === null ? [] : [logEvidence(view.member, line)];
}
