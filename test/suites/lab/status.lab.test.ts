/**
 * Checks the diagnosis of every scenario through the console.
 *
 * @covers commands/explain.ts commands/status.ts src/domain/diagnosis src/lxd/data src/lxd/member/probe src/lxd/parse
 * @covers src/advice src/planner src/probe
 */
import { afterAll, afterEach, beforeAll, test } from 'vitest';
import { cleanUpTest } from '../../support/lab/cluster.ts';
import { reachAndDiagnose } from '../../support/lab/diagnosis.ts';
import { expectNothingLeft } from '../../support/lab/leftovers.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { SCENARIO_NAMES, type ScenarioName } from '../../tools/lab/scenarios.ts';

/** These are slow to reach, so the tests that repair them check their diagnosis first. */
const DIAGNOSED_IN: Partial<Record<ScenarioName, string>> = {
  'dead-row': 'dead-row.lab.test.ts',
  'dead-row-waiting': 'dead-row.lab.test.ts',
  'downgraded-all': 'recover.lab.test.ts',
  'healing-on': 'recover.lab.test.ts',
  'stopped-all': 'recover.lab.test.ts',
  'upgrade-waiting': 'recover.lab.test.ts',
};

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

test.each(SCENARIO_NAMES.filter((name) => !(name in DIAGNOSED_IN)))('%s', (name) => reachAndDiagnose(lab, name));

test('leaves nothing of the lab on this machine', () => expectNothingLeft(lab));
