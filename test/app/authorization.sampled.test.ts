/**
 * Runs every cell of the matrix in `authorization-table.ts` through the inbound handler, and checks that the matrix is
 * complete.
 */
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { INCIDENT_BUTTONS } from '../../src/app/incident/incident-actions.ts';
import type { PolicyAction } from '../../src/domain/policy/policy.ts';
import { attempt, type Attempt } from './authorization-world.ts';
import {
  BUTTONS,
  INCIDENT_ROWS,
  BREAK_GLASS_BUTTONS,
  expectedOutcomes,
  LINES,
  PEOPLE,
  POLICIES,
  POLICIES_BY_SETTING,
  type PersonName,
  type PolicyName,
  type Row,
} from './authorization-table.ts';
import { IS_LONG_SUITE } from '../support/runner/sampling.ts';

const people = Object.keys(PEOPLE) as PersonName[];
const policies = Object.keys(POLICIES) as PolicyName[];
const rows: readonly (readonly [string, Row, Attempt['body']])[] = [
  ...Object.entries(LINES).map(([line, row]) => [line, row, { line }] as const),
  ...(Object.keys(BUTTONS) as (keyof typeof BUTTONS)[]).map(
    (button) => [`[${button}]`, BUTTONS[button], { button }] as const,
  ),
  ...BREAK_GLASS_BUTTONS.map(
    ([button, words, row]) =>
      [`[${button}] on a plan that excludes a dead member, reason: ${words}`, row, { button, words }] as const,
  ),
  ...INCIDENT_BUTTONS.map(
    (button) => [`[incident ${button}]`, INCIDENT_ROWS[button], { incidentButton: button }] as const,
  ),
];

/**
 * The outcomes that are written to the timeline when an approval or rejection is refused. Attempts on a run that is
 * hidden from the user are not recorded.
 */
const RECORDED_REFUSALS = new Set(['n', 'o', 'c', 'w', 'e', 'g']);
const DECISIONS: ReadonlySet<PolicyAction | null> = new Set(['approve', 'break-glass']);

/**
 * The short suite runs all rows under the default policy, and the first row that each other policy changes. The long
 * suite runs the rest.
 */
function rowsUnder(policy: PolicyName): typeof rows {
  const changed = rows.filter(([, row]) => expectedOutcomes(row, policy) !== row.defaults);
  const short = policy === 'defaults' ? rows : changed.slice(0, 1);
  return rows.filter((row) => short.includes(row) !== IS_LONG_SUITE);
}

describe.each(policies.filter((policy) => rowsUnder(policy).length > 0))('under the %s policy', (policy) => {
  test.each(rowsUnder(policy))('%s', async (_name, row, body) => {
    const letters: string[] = [];
    for (const name of people) {
      const result = await attempt({
        options: POLICIES[policy],
        requester: PEOPLE.requester,
        person: PEOPLE[name],
        stage: row.stage,
        body,
      });
      letters.push(result.letter);
      const allowed = result.letter === 'y' || result.letter === 'p';
      if (result.letter === 'y') expect(result.effect, name).toBe(row.effect);
      if (!allowed) expect(result.effect, name).toBe('nothing');
      const isRecorded = DECISIONS.has(row.asks) && RECORDED_REFUSALS.has(result.letter) && result.reachedRun;
      expect(result.recordedRefusals, name).toBe(isRecorded ? 1 : 0);
    }
    expect(letters.join(''), people.join(' ')).toBe(expectedOutcomes(row, policy));
  });
});

describe('the authorization matrix', () => {
  test('covers every command and no unknown command', () => {
    const named = new Set(Object.keys(LINES).map((line) => line.split(' ')[0]));
    expect(named).toEqual(new Set(COMMANDS.map(({ name }) => name)));
  });

  test('tests each command against the role that its definition declares', () => {
    for (const { name, role } of COMMANDS) {
      const commandRows = Object.entries(LINES).filter(([line]) => line.split(' ')[0] === name);
      expect(
        commandRows.map(([, { asks }]) => asks),
        name,
      ).toContain(role);
    }
  });

  test('has an outcome for every user under every policy', () => {
    for (const [name, row] of rows) {
      for (const policy of policies)
        expect(expectedOutcomes(row, policy), `${name}, ${policy}`).toHaveLength(people.length);
    }
  });

  test('varies every authorization setting and covers every permission', () => {
    const varied = new Set(Object.values(POLICIES_BY_SETTING).flat());
    expect(new Set([...varied, 'defaults'])).toEqual(new Set(policies));
    expect(new Set(rows.map(([, { asks }]) => asks))).toEqual(
      new Set<PolicyAction | null>(['view', 'operate', 'intervene', 'approve', 'break-glass', null]),
    );
  });
});
