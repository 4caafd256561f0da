/** Compares every scenario with its decision golden, and their messages with one wording snapshot per topic. */
import { expect, test } from 'vitest';
import { formatWording, scenarioGolden } from '../../support/decisions/golden.ts';
import { SCENARIOS } from './scenarios/index.ts';

const GOLDENS = SCENARIOS.map((scenario) => ({ ...scenario, ...scenarioGolden(scenario) }));

test('scenario names are unique', () => {
  const names = SCENARIOS.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
});

test.each(GOLDENS.map(({ name, about, decisions }) => [name, about, decisions] as const))(
  'matches the decision golden for %s: %s',
  async (name, _about, decisions) => {
    await expect(decisions.join('\n')).toMatchFileSnapshot(`decisions/${name}.txt`);
  },
);

test.each(['finding', 'step', 'evidence', 'refusal', 'alternative', 'plan', 'check'])(
  'matches the wording snapshot for %s messages',
  async (topic) => {
    const messages = GOLDENS.flatMap((golden) => golden.messages).filter(([key]) => key.split(' ')[0] === topic);
    await expect(formatWording(messages)).toMatchFileSnapshot(`wording/${topic}.txt`);
  },
);
