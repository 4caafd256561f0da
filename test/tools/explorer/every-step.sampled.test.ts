/**
 * A host update and a `reboot --needed`, both with site checks, are interrupted in every way after each of their steps.
 *
 * @covers src/engine/execution src/procedures/update-hosts src/procedures/shared
 */
import { expect, test } from 'vitest';
import { sampleCases } from '../../support/runner/sampling.ts';
import { explainViolation, explore } from './explore.ts';
import { type Action, DEFAULT_SETTINGS, INTERRUPTIONS, type Story } from './story.ts';

/** A run takes m2 first, and skips the reboot of m3. */
const HOSTS: Story['hosts'] = {
  m1: { updates: ['withoutReboot'] },
  m2: { updates: ['kernel'], isRebootRequired: true, siteChecks: 'pass' },
  m3: { updates: ['withoutReboot'], siteChecks: 'pass' },
};
/** The number of steps that each run sends. */
const STEP_COUNTS = { 'update-hosts prod': 30, 'reboot prod --needed': 13 };
/** The run must get over these without an operator. */
const HARMLESS = ['kill', 'lost answer'];

function createStory(actions: readonly Action[]): Story {
  return { ...DEFAULT_SETTINGS, seed: 1, hosts: HOSTS, actions };
}

test.for(Object.entries(STEP_COUNTS))('%s sends %i steps', async ([line, count]) => {
  const { violation, transcript } = await explore(createStory([{ kind: 'request', line, steps: Infinity }]));
  expect(violation).toBeNull();
  expect(transcript.filter((entry) => /^ {4}\S+ on m\d: /.test(entry))).toHaveLength(count);
});

const CASES = Object.entries(STEP_COUNTS).flatMap(([line, count]) =>
  INTERRUPTIONS.flatMap((how) => Array.from({ length: count - 1 }, (_, index) => ({ line, how, steps: index + 1 }))),
);

test.for(sampleCases(CASES))('$line: $how after step $steps', async ({ line, how, steps }) => {
  const story = createStory([
    { kind: 'request', line, steps },
    { kind: 'interruption', how },
  ]);
  const { violation, reached, transcript } = await explore(story);
  expect(violation === null ? null : await explainViolation(story, violation)).toBeNull();
  const [type] = line.split(' ');
  expect(reached, transcript.join('\n')).toEqual(expect.arrayContaining([`${type} succeeded`, 'end: healthy']));
  if (HARMLESS.includes(how)) expect(reached, transcript.join('\n')).not.toContain(`${type} paused`);
});
