/**
 * Kills Lockstep during each strategy on real daemons: once right after the step that changes the cluster, and at random.
 *
 * @covers commands/recover.ts commands/upgrade.ts src/engine src/procedures/recover src/procedures/upgrade
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fetchPair, type Lab, startLab } from '../../tools/lab/lab.ts';
import { listCases, type MatrixCase } from '../../tools/matrix/cases.ts';
import { runLabCase } from '../../tools/matrix/lab-backend.ts';
import { SITUATIONS } from '../../tools/matrix/situations.ts';

/** `real-members.lab.test.ts` kills these at the same point. */
const ON_REAL_MEMBERS = ['patch-in-place', 'stop-patch-start of crash-looping members'];

const AFTER_THE_CHANGE = SITUATIONS.filter(({ name }) => !ON_REAL_MEMBERS.includes(name)).map(
  (situation): MatrixCase => ({
    number: 0,
    seed: 0,
    situation,
    name: `after ${situation.changingStep}`,
    kills: [{ kind: 'step', step: situation.changingStep }],
    answer: 'retry',
  }),
);
const AT_RANDOM = listCases({ seed: 1, failpoints: 'none', random: 3, situations: SITUATIONS });

let lab: Lab;

beforeAll(async () => {
  await fetchPair();
  lab = await startLab();
});

afterAll(() => lab?.down());

for (const item of [...AFTER_THE_CHANGE, ...AT_RANDOM]) {
  test(`${item.situation.name}, killed ${item.name}`, async ({ task }) => {
    const { wrong, blindRepeats, harm, timeline } = await runLabCase(item, lab);
    task.meta.timeline = timeline;
    expect({ wrong, blindRepeats, harm }).toEqual({ wrong: [], blindRepeats: [], harm: [] });
  });
}
