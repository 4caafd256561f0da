/**
 * Property: losing sight clears nothing. For every kind of finding, each part of the probe is missing, fails or times
 * out, and each member is unreachable or busy. The real parsers decide which facts are lost with a part.
 *
 * @covers src/domain/diagnosis src/domain/problems src/lxd/parse
 */
import { isDeepStrictEqual } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { diagnose } from '../../../src/advice/triage.ts';
import { withTestedLinks } from '../../support/observation/links.ts';
import { buildObservation, UNREACHABLE } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { FAULTS, play, startSimulated } from './simulated.ts';
import { FINDING_KINDS } from '../../../src/domain/finding/finding-kinds.ts';
import { createMonitor } from './monitor.ts';
import { FAULT_CORPUS, PACKAGING_FAULTS } from '../../domain/fault-corpus.ts';
import { collectParts, EXIT_CODES, listProbeParts, OPTIONAL_PARTS, parseParts } from './probe-parts.ts';

const EXEMPT_KINDS = {
  'in-step': 'It is not a problem.',
  'newer-in-channel': 'It comes from the snap store, and not from a probe.',
};

const EXEMPT_PARTS = {
  'They replace other parts where curl is missing.':
    'autostart-text global-text local-text records-text resources-text waitready curl-blocked',
  'They only add details to a finding, or explain why a daemon is down.':
    'cohort-due disk installed no-lxcfs staged store-timer store-timer-state unit-later uptime versions',
  'No recording has it. test/domain/partitions.test.ts has the case.': 'connectivity',
  'It is sent only while an instance has two volumes. instance-disks.test.ts has the cases.': 'volumes',
  'No recording has it. Without its answer, the next boot is unknown, as stop-gate-checks.test.ts shows.': 'unfinished',
  'They are sent only in rare states. test/lxd/parse/processes.test.ts has the cases.': 'exited lxcfs-errors',
  'They hold the same facts as the parts cluster.crt and snap.': 'certificate packaging',
};

const PARTS = collectParts();
const BREAKS = [...PARTS.keys()].flatMap((part) =>
  Object.entries(EXIT_CODES)
    .filter(([, code]) => code !== null || !OPTIONAL_PARTS.includes(part))
    .map(([how, code]) => ({
      name: `${part} ${how}`,
      apply(parts) {
        if (code === null) parts.delete(part);
        else if (parts.has(part)) parts.set(part, { code, bytes: Buffer.alloc(0) });
      },
    })),
);

const ALL_FACTS = parseParts(PARTS);

/** Returns the facts that the parsers no longer have after the break, and what they say about it. */
function findLostFacts({ name, apply }) {
  const parts = new Map(PARTS);
  apply(parts);
  const facts = { ...parseParts(parts), ...(name.startsWith('log ') && { log: [] }) };
  const lost = Object.keys({ ...ALL_FACTS, ...facts }).filter((key) => {
    const isLoss =
      facts[key] == null || facts[key].length === 0 || /Parts$|^(?:ceph|ovnServers|certificates)$/.test(key);
    return isLoss && !isDeepStrictEqual(facts[key], ALL_FACTS[key]);
  });
  return Object.fromEntries(lost.map((key) => [key, facts[key]]));
}

function describeLoss({ failedParts = [], ...facts }) {
  return [facts, failedParts.map(({ part }) => part)];
}

function withLoss(facts, lost) {
  return { ...facts, ...lost, failedParts: [...facts.failedParts, ...(lost.failedParts ?? [])] };
}

const LOSSES = [
  { name: 'unreachable', apply: (one) => ({ ...one, reach: UNREACHABLE, facts: null }) },
  { name: 'busy', apply: (one) => ({ ...one, reach: { kind: 'busy', text: '' }, facts: null }) },
  ...BREAKS.map((one) => ({ name: one.name, lost: findLostFacts(one) }))
    // Breaks that lose the same facts are one case.
    .filter(
      ({ lost }, index, all) =>
        all.findIndex((other) => isDeepStrictEqual(describeLoss(other.lost), describeLoss(lost))) === index,
    )
    .map(({ name, lost }) => ({ name, apply: (one) => ({ ...one, facts: one.facts && withLoss(one.facts, lost) }) })),
];

const { program, poolSpace, certificates, warnings, networks, ceph, ovn, ovnServers } = ALL_FACTS;

function buildRepaired({ configured }) {
  const records = configured.map(({ name }) => ({
    member: name,
    names: [],
    stopped: [],
    splitVolumes: [],
    isMoving: false,
  }));
  const facts = {
    program,
    certificates,
    warnings,
    pools: [],
    poolSpace,
    disk: { freeBytes: 2 ** 35, totalBytes: 2 ** 36 },
    networks,
    ceph,
    ovn,
    ovnServers,
    records,
    clusterList: [],
    isDiskReadOnly: false,
    // A failed kernel stays held back until it has worked, or all hosts run a newer one.
    kernels: { running: '9.0.0', installed: [{ version: '9.0.0', installedAt: 0 }] },
  };
  return withTestedLinks(buildObservation({ members: configured.map(({ name }) => ({ name, facts })) }));
}

const CORPUS = [...FAULT_CORPUS, ...PACKAGING_FAULTS]
  .filter(({ members }) => members.length > 0)
  .map(({ members, ...rest }) => ({
    ...rest,
    cluster: 'prod',
    members: members.map((one) => ({ ...one, facts: one.facts && { program, ...one.facts } })),
  }))
  .map((observation) => ({ observation, findings: diagnose(observation, RELEASES).findings }))
  .toSorted((a, b) => a.findings.length - b.findings.length);
const findExample = (kind) => CORPUS.find(({ findings }) => findings.some((one) => one.kind === kind))?.observation;
const KINDS = FINDING_KINDS.filter((kind) => !(kind in EXEMPT_KINDS));

test('every kind of finding and every part of the probe has its cases', () => {
  const exempt = Object.values(EXEMPT_PARTS).join(' ').split(' ');
  expect(listProbeParts().filter((part) => !PARTS.has(part) && !exempt.includes(part))).toEqual([]);
  expect(KINDS.filter((kind) => findExample(kind) === undefined)).toEqual([]);
});

function isAllClear({ kind, finding }): boolean {
  return kind === 'incident-resolved' || kind === 'incident-mitigated' || finding === 'in-step';
}

test.for(KINDS)('%s stays open out of sight, and ends with its repair', async (kind) => {
  const fault = findExample(kind);
  const members = fault.members.map(({ member }) => member);
  const scene = { observation: fault, now: fault.endedAt };
  const monitor = createMonitor({
    members,
    clock: { nowMs: () => scene.now, monotonicMs: () => scene.now },
    releases: RELEASES,
    probe: () => ({ ...scene.observation, startedAt: (scene.now += 1), endedAt: scene.now }),
  });
  onTestFinished(() => monitor.close());
  async function show(observation, probes: number) {
    const after = monitor.deps.store.timelineHead()?.sequence ?? 0;
    scene.observation = observation;
    await monitor.watch(probes);
    return monitor.listEntries({ after });
  }
  const isEnd = (entry): boolean => entry.kind === 'finding-cleared' && entry.finding === kind;
  const opening = await show(fault, 2);
  const { severity, members: named } = diagnose(fault, RELEASES).findings.find((one) => one.kind === kind);
  expect(opening).toContainEqual(expect.objectContaining({ kind: 'finding-appeared', finding: kind }));
  const hasIncident = opening.some((entry) => entry.kind === 'incident-opened');
  const isFalse = (entry): boolean =>
    isEnd(entry) || (entry.finding === 'in-step' ? severity !== 'info' : hasIncident && isAllClear(entry));

  const violations = [];
  for (const [index, { name, apply }] of LOSSES.entries()) {
    const scopes = index < 2 ? members.map((one) => [one]) : [[named[0] ?? members[0]]];
    for (const scope of [members, ...scopes]) {
      const blind = { ...fault, members: fault.members.map((one) => (scope.includes(one.member) ? apply(one) : one)) };
      const entries = await show(blind, hasIncident ? 2 : 1);
      // The problems of a removed member end once its host is silent, as it is after it has been powered off.
      const wrong = entries.some(({ says }) => says?.[0].reason === 'member-removed')
        ? undefined
        : entries.find(isFalse);
      if (wrong !== undefined) violations.push(`${name} on ${scope.join()}: ${wrong.text}`);
      if (entries.length > 0) await show(fault, 1);
    }
  }
  expect(violations).toEqual([]);

  const repair = await show(buildRepaired(fault), 2);
  expect(repair.some(isEnd)).toBe(true);
  expect((await monitor.type('status prod'))[0].tone).toBe('good');
});

test.for(Object.keys(FAULTS))('on the simulator, no broken part gives an all-clear while %s', async (fault) => {
  const world = await startSimulated();
  const { monitor, sight } = world;
  const after = monitor.deps.store.timelineHead().sequence;
  await play(world, 'start', fault);
  const open = monitor.metrics.probe.findings.map(({ kind }) => expect.objectContaining({ kind }));
  sight.stepS = 0;
  for (const loss of BREAKS) {
    const { name } = loss;
    sight.alter = (...args) => loss.apply(...args);
    await monitor.watch();
    expect(monitor.metrics.probe.findings, name).toEqual(expect.arrayContaining(open));
    const given = monitor
      .listEntries({ after })
      .filter((entry) => (FAULTS[fault].isAlert ? isAllClear(entry) : entry.finding === 'in-step'));
    expect(
      given.map(({ text }) => text),
      name,
    ).toEqual([]);
  }
  Object.assign(sight, { alter: undefined, stepS: 300 });
  await play(world, 'end', fault);
  await monitor.watch(2);
  expect((await monitor.listIncidents()).filter(({ state }) => state !== 'resolved')).toEqual([]);
  expect((await monitor.type('status prod'))[0].tone).toBe('good');
});
