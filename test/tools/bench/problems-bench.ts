/** Measures how the time to advance the record of problems grows with the number of instances. */
import { diagnose } from '../../../src/advice/triage.ts';
import { buildObservation, NOW, UNREACHABLE } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { type Contestant, formatRatio, measureInTurns, printComparison } from './stats.ts';
import { applyProbe } from '../../../src/app/problems/record-probe.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { EMPTY_RECORD } from '../../../src/domain/problems/record.ts';

const MAX_RATIO = 12;
const SIZES = [20_000, 2_000];
const MEMBERS = Array.from({ length: 10 }, (_, index) => `m${index + 1}`);

/** With `hasFaults`, m9 has lost all of its instances, and m10 its power. */
function buildProbe(instances: number, { hasFaults }) {
  const records = MEMBERS.map((member) => {
    const names = Array.from({ length: instances / MEMBERS.length }, (_, index) => `${member}-web${index}`);
    return { member, names, stopped: [], isMoving: false };
  });
  const members = records.map(({ member, names }) => {
    if (hasFaults && member === 'm10') return { name: member, reach: UNREACHABLE };
    const running = hasFaults && member === 'm9' ? [] : names.map((name, pid) => ({ name, pid }));
    return { name: member, facts: { records, instances: { running } } };
  });
  const observation = buildObservation({ members, row: hasFaults ? { m10: { heartbeatMs: NOW - 600_000 } } : {} });
  return { cluster: aCluster({ members: MEMBERS }), observation, diagnosis: diagnose(observation, RELEASES) };
}

/** Each sample handles as many instances in total. A single small pass would usually end before a garbage collection. */
function createContestant(instances: number): Contestant {
  const probes = [false, true, true, false].map((hasFaults) => buildProbe(instances, { hasFaults }));
  const deps = { clock: { nowMs: () => NOW }, releases: RELEASES };
  return {
    name: `${instances} instances`,
    async run() {
      for (let pass = 0; pass < SIZES[0] / instances; pass += 1)
        probes.reduce((record, probe) => applyProbe(deps, record, probe).record, EMPTY_RECORD);
    },
  };
}

export async function benchProblems(rounds: number): Promise<boolean> {
  const contestants = SIZES.map(createContestant);
  const [large, passes] = contestants.map(await measureInTurns(contestants, rounds));
  const small = { ...passes, ms: passes.ms.map((ms) => (ms * SIZES[1]) / SIZES[0]) };
  const title = `Four probes, in which a fifth of the instances go down and return, ${rounds} rounds`;
  return printComparison(title, [large, small], [formatRatio('20,000 / 2,000', large, small, MAX_RATIO)]);
}
