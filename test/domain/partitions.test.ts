/** Broken links: who is blamed, which member may stop, and what is advised. */
import { describe, expect, test } from 'vitest';
import { explanationMessage, FULL_DEPTH } from '../../src/chat/views/explanation.ts';
import { statusData } from '../../src/chat/views/status.ts';
import { buildDiagnosisContext } from '../../src/domain/diagnosis/diagnosis-context.ts';
import { predictStop } from '../../src/domain/maintenance/predict-stop.ts';
import { assessStop } from '../../src/domain/maintenance/stop-gate.ts';
import { toKnownProblems } from '../../src/domain/problems/record.ts';
import { isLinkTestDue } from '../../src/domain/watch/schedule.ts';
import { planOperation } from '../../src/planner/plan-operation.ts';
import { listRefusalCodes } from '../../src/planner/planner-result.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { NO_DATABASE } from '../support/decisions/fault-table.ts';
import { aPlanInput } from '../support/decisions/planning.ts';
import { advanceBy, withLastingProblems } from '../support/decisions/problem-record.ts';
import { withTestedLinks } from '../support/observation/links.ts';
import { buildMaintenance, buildRaft } from '../support/observation/maintenance.ts';
import { failedDials, lxdLog } from '../support/observation/member-logs.ts';
import { memberAddressAt } from '../support/observation/observation-spec.ts';
import { buildObservation, UNREACHABLE } from '../support/observation/observation.ts';
import { withProgram } from '../support/observation/program.ts';
import { RELEASES } from '../support/observation/releases.ts';

const WITHOUT_DATABASE = { facts: NO_DATABASE };
const OVERLOADED = { facts: { overload: 'memory pressure is 23%' } };
const ALL_OVERLOADED = { m1: OVERLOADED, m2: OVERLOADED, m3: OVERLOADED };

/** m1 leads, and m4 and m5 are stand-bys. */
function observeUntested(members = {}, size = 3) {
  const names = ['m1', 'm2', 'm3', 'm4', 'm5'].slice(0, size);
  const raft = buildRaft(...names.map((_, index) => (index < 3 ? 'voter' : 'stand-by')));
  const clusterList = names.map((name) => ({
    name,
    url: null,
    status: 'Online',
    isLeader: name === 'm1',
  }));
  return buildObservation({
    members: names.map((name) => ({ name, ...members[name], facts: { raft, clusterList, ...members[name]?.facts } })),
  });
}

/** `cuts` are links such as `m2>m3`. */
function observe(cuts: readonly string[], members = {}, size = 3, result = 'timed-out') {
  return withTestedLinks(observeUntested(members, size), Object.fromEntries(cuts.map((link) => [link, result])));
}

function listFindings(observation): readonly string[] {
  return diagnose(observation, RELEASES).findings.map(({ kind, members, says }) =>
    [kind, members, says.direction, says.peers, says.trouble].filter(Boolean).join(' '),
  );
}

function predict(observation, member: string) {
  return predictStop(buildDiagnosisContext(observation, RELEASES), { stopped: [member] });
}

function plan(observation, name: string, members: readonly string[] = []) {
  const input = aPlanInput(observation, { maintenance: buildMaintenance(), confirmStop: 'at-approval' });
  return planOperation(input, { name, members, options: {} });
}

describe('the finding', () => {
  test.for([
    ['two followers', observe(['m2>m3', 'm3>m2']), 'm2 both m3 network'],
    ['one direction', observe(['m3>m2']), 'm3 outbound m2 network'],
    ['a member without a database', observe(['m3>m1'], { m3: WITHOUT_DATABASE }), 'm3 outbound m1 network'],
    ['a leader that takes no new connection', observe(['m2>m1', 'm3>m1']), 'm1 inbound m2,m3 network'],
    ['an MTU mismatch', observe(['m2>m1', 'm2>m3'], {}, 3, 'stalled'), 'm2 outbound m1,m3 large-packets'],
    ['a handshake that only one link loses', observe(['m2>m3'], {}, 3, 'no-handshake'), 'm2 outbound m3 large-packets'],
    [
      'two members that cannot reach the leader',
      observe(['m4>m1', 'm5>m1'], { m4: WITHOUT_DATABASE, m5: WITHOUT_DATABASE }, 5),
      'm4,m5 outbound m1 network',
    ],
  ])('names %s', ([, observation, expected]) => {
    expect(listFindings(observation)).toEqual([`peer-unreachable ${expected as string}`]);
  });

  test('does not take a stopped daemon for a broken link, but names a cut to its host', () => {
    const stopped = { m3: { daemon: 'stopped' } };
    expect(listFindings(observe([], stopped))).toEqual(['daemon-down m3']);
    expect(listFindings(observe(['m1>m3', 'm2>m3'], stopped))).toContain('peer-unreachable m3 inbound m1,m2 network');
  });

  test('prefers a successful test to a logged error', () => {
    const log = failedDials('dial tcp: i/o timeout', memberAddressAt(0));
    const members = { m3: { facts: { ...NO_DATABASE, log } } };
    expect(listFindings(observeUntested(members))).toEqual(['peer-unreachable m3 outbound m1 network']);
    expect(listFindings(observe([], members))).toEqual(['member-unresponsive m3']);
  });

  test('is an outage of a member that answers heartbeats but has no database', () => {
    const { record, diagnosis } = advanceBy(observe(['m3>m1', 'm3>m2'], { m3: WITHOUT_DATABASE }));
    expect(record.problems.map(({ kind, member, isAlert }) => [kind, member, isAlert])).toEqual([
      ['peer-unreachable', 'm3', true],
      ['outage', 'm3', true],
    ]);
    expect(statusData('prod', diagnosis).members.map(({ daemon }) => daemon)).toEqual([
      'serving',
      'serving',
      'waiting',
    ]);
  });

  test('ends only once the links have been tested again', () => {
    const { record } = advanceBy(withProgram(observe(['m3>m2'])));
    expect(advanceBy(withProgram(observeUntested()), record).ended).toEqual([]);
    expect(advanceBy(withProgram(observe([])), record).ended).toMatchObject([{ kind: 'peer-unreachable' }]);
  });

  test('stays one problem when its member regains the database', () => {
    const cuts = ['m2>m3', 'm3>m2'];
    const { record } = advanceBy(withProgram(observe(cuts, { m3: WITHOUT_DATABASE })));
    const later = advanceBy(withProgram(observe(cuts)), record);
    expect(later.record.problems).toMatchObject([{ kind: 'peer-unreachable', member: 'm3', lastSeenAt: null }]);
  });

  test('does not end when the blame moves to the other end of the link', () => {
    const cuts = ['m2>m3', 'm3>m2'];
    const { record } = advanceBy(withProgram(observe(cuts)));
    const moved = advanceBy(withProgram(observe(cuts, { m3: WITHOUT_DATABASE })), record);
    expect(moved.ended).toEqual([]);
    expect(advanceBy(withProgram(observe([])), moved.record).record.problems).toEqual([]);
  });

  test('is not excused by the load on a host that answers another test', () => {
    const observation = observe(['m1>m3', 'm3>m1'], ALL_OVERLOADED, 3, 'stalled');
    expect(listFindings(observation)).toEqual(['peer-unreachable m1 both m3 large-packets']);
  });

  test('neither opens nor ends while the load may explain every failed test of a member', () => {
    const cuts = ['m1>m3', 'm2>m3', 'm3>m1', 'm3>m2'];
    const starved = withProgram(observe(cuts, { m3: OVERLOADED }, 3, 'stalled'));
    expect(listFindings(starved)).toEqual(['check-incomplete m1,m2,m3']);
    const { record } = advanceBy(withProgram(observe(cuts, {}, 3, 'stalled')));
    expect(advanceBy(starved, record).ended).toEqual([]);
    expect(advanceBy(withProgram(observe([], { m3: OVERLOADED })), record).ended).toMatchObject([
      { kind: 'peer-unreachable' },
    ]);
  });

  test('does not end while a frozen daemon at its other end hides the link', () => {
    const { record } = advanceBy(withProgram(observe(['m3>m2'])));
    const frozen = observe(['m1>m2', 'm3>m2'], { m2: { facts: { ready: 'no-answer' } } }, 3, 'no-handshake');
    expect(advanceBy(withProgram(frozen), record).ended).toEqual([]);
  });

  test.for([
    ['no restart if every target listens', ['m1>m2', 'm2>m1'], []],
    ['only the restart of a target that accepts no connection', ['m1>m3', 'm2>m3'], ['m3']],
  ])('of refused connections offers %s', ([, cuts, restarted]) => {
    const [{ action, choices = [] }] = diagnose(observe(cuts, {}, 3, 'refused'), RELEASES).remediation;
    expect(action).toBe('open-cluster-port');
    expect(choices.flatMap(({ commands }) => commands.map(({ member }) => member))).toEqual(restarted);
  });

  test('has both ends of the link inspected', () => {
    const [step] = diagnose(observe(['m2>m3', 'm3>m2']), RELEASES).remediation;
    expect(step.commands.map(({ member }) => member)).toEqual(['m2', 'm3']);
  });

  test('is explained by a table of who reaches whom', () => {
    const { blocks } = explanationMessage('prod', diagnose(observe(['m3>m2']), RELEASES), FULL_DEPTH);
    expect(blocks.find(({ kind }) => kind === 'table').rows).toEqual([
      ['m1', '-', '✓', '✓'],
      ['m2', '✓', '-', '✓'],
      ['m3', '✓', '✗', '-'],
    ]);
  });
});

describe('a stop', () => {
  test.for([
    ['a follower, with all links working', observe([]), 'm2', 'none'],
    ['the leader, with the followers cut from each other', observe(['m2>m3']), 'm1', 'total'],
    ['one of those followers', observe(['m2>m3', 'm3>m2']), 'm2', 'none'],
    ['a voter, while another has no database', observe([], { m3: WITHOUT_DATABASE }), 'm2', 'total'],
    ['a voter, while the leader has just lost its link to another', observe(['m1>m3']), 'm2', 'total'],
    ['the member that is cut off', observe(['m3>m1'], { m3: WITHOUT_DATABASE }), 'm3', 'none'],
    ['a member that could not connect to the leader again', observe(['m4>m1'], {}, 5), 'm4', 'partial'],
    ['the leader, if a stand-by cannot reach a successor', observe(['m4>m2'], {}, 5), 'm1', 'partial'],
    ['the leader, if a successor cannot reach a stand-by', observe(['m2>m4'], {}, 5), 'm1', 'partial'],
    ['the leader, with the stand-bys cut from each other', observe(['m4>m5', 'm5>m4'], {}, 5), 'm1', 'none'],
  ])('of %s', ([, observation, member, outage]) => {
    expect(predict(observation, member).outage).toBe(outage);
  });

  test.for(['restart', 'reboot'])('by %s is refused if it needs a broken link', (name) => {
    expect(listRefusalCodes(plan(observe(['m2>m3', 'm3>m2']), name, ['m1']))).toEqual(['not-ok-to-stop']);
  });

  test.for(['restart', 'reboot'])('by %s is planned with a warning if the links were not tested', (name) => {
    const warning = { code: 'links-untested', members: ['m1', 'm2', 'm3'] };
    expect(plan(observeUntested(), name).plan.warnings).toContainEqual(warning);
    expect(plan(observe([]), name).plan.warnings).not.toContainEqual(warning);
  });

  test('names the links in its blocker', () => {
    const context = buildDiagnosisContext(observe(['m4>m2'], {}, 5), RELEASES);
    const { blockers } = assessStop(context, { maintenance: buildMaintenance(), member: 'm1', scope: 'daemon' });
    expect(blockers).toEqual([{ kind: 'links', members: ['m4'], links: [{ from: 'm4', to: 'm2' }] }]);
  });
});

describe('the advice to restart a daemon without a database', () => {
  const listSteps = (observation) =>
    diagnose(observation, RELEASES).remediation.map(({ action, isReady }) => `${action}${isReady ? '' : ' (later)'}`);
  const hung = observe([], { m2: WITHOUT_DATABASE });

  test('waits for a minute', () => {
    expect(listSteps({ ...hung, known: advanceBy(observe([])).record })).toEqual(['wait']);
    expect(listSteps({ ...hung, known: advanceBy(hung).record })).toEqual(['wait']);
    expect(listSteps(withLastingProblems(hung))).toEqual(['reload-daemon']);
  });

  test('waits again after a link was broken in between', () => {
    const cut = advanceBy(observe(['m2>m1'], { m2: WITHOUT_DATABASE }), withLastingProblems(hung).known).record;
    expect(listSteps({ ...hung, known: cut })).toEqual(['wait']);
    expect(listSteps({ ...hung, known: advanceBy(hung, cut).record })).toEqual(['wait']);
  });

  test('waits for a minute after the repair of a link, however old the lost quorum is', () => {
    const members = { m1: WITHOUT_DATABASE, m2: WITHOUT_DATABASE, m3: WITHOUT_DATABASE };
    const repaired = withLastingProblems(observe([], members));
    const listStepsAfter = (links) => listSteps({ ...repaired, known: { ...repaired.known, links } });
    expect(listStepsAfter({ broken: 6 })).toEqual(['wait']);
    expect(listStepsAfter({ broken: 0, repairedAt: repaired.endedAt - 59_000 })).toEqual(['wait']);
    expect(listStepsAfter({ broken: 0, repairedAt: repaired.endedAt - 60_000 })).not.toContain('wait');
  });

  test('learns from the record when the links were repaired', () => {
    const members = { m1: WITHOUT_DATABASE, m2: WITHOUT_DATABASE, m3: WITHOUT_DATABASE };
    const cut = withLastingProblems(observe(['m1>m2', 'm1>m3', 'm2>m1', 'm2>m3', 'm3>m1', 'm3>m2'], members)).known;
    const repaired = observe([], members);
    expect(toKnownProblems(cut).links).toEqual({ broken: 6 });
    expect(toKnownProblems(advanceBy(repaired, cut).record).links).toEqual({ broken: 0, repairedAt: repaired.endedAt });
  });

  test('waits for a missing voter, and states the downtime', () => {
    const observation = withLastingProblems(observe([], { m2: WITHOUT_DATABASE, m3: { reach: UNREACHABLE } }));
    expect(listSteps(observation)).toEqual(['reach-host', 'reload-daemon (later)']);
    expect(diagnose(observation, RELEASES).remediation[1].text).toContain('stops all database writes');
  });

  test('is a choice that states its downtime if there is no other way', () => {
    const observation = withLastingProblems(observe([], { m2: WITHOUT_DATABASE, m3: WITHOUT_DATABASE }));
    const [first] = diagnose(observation, RELEASES).remediation;
    expect(first).toMatchObject({
      commands: [],
      choices: [{ text: expect.stringContaining('stops all database writes'), commands: [{}, {}] }],
    });
  });
});

test('timeouts in the log belong to an outage that has just ended', () => {
  const line =
    'msg="Transaction timed out. Retrying once" err="Failed to begin transaction: context deadline exceeded"';
  const log = lxdLog(...[200, 120, 30].map((ageS) => [ageS, 'warning', line]));
  const repaired = observe([], { m3: { facts: { log } } });
  expect(listFindings(repaired)).toEqual(['database-slow m3']);
  const { record } = advanceBy(observe(['m3>m1'], { m3: WITHOUT_DATABASE }));
  expect(listFindings({ ...repaired, known: toKnownProblems(record) })).toEqual(['in-step m1,m2,m3']);
});

test.for([
  [60_000, 180_000, [], false],
  [60_000, 240_000, [], true],
  [300_000, 0, [], true],
  [60_000, 0, [{ kind: 'peer-unreachable', isAlert: false }], true],
  [60_000, 0, [{ kind: 'reboot-due', isAlert: false }], false],
])('monitoring every %i ms, %i ms after the last link test, with %j', ([periodMs, sinceLastMs, problems, isDue]) => {
  expect(isLinkTestDue({ periodMs, sinceLastMs, problems })).toBe(isDue);
});
