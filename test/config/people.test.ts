import { expect, test } from 'vitest';
import { goodYaml, load, loadErrors, requireConfig } from './support.ts';

const PEOPLE = 'people:\n  alice: [slack:U01ALICE, console:alice]\n  Bob Lee: [discord:77]\n  carol: [console:carol]\n';
const withPeople = (lines: Record<number, string>) => ({ yaml: `${goodYaml(lines)}${PEOPLE}` });

test('a name stands for all identities of that person', () => {
  const { clusters } = requireConfig(
    withPeople({
      12: '      operators: [alice, console:alice]',
      13: '      approvers: [Bob Lee, slack:group:S01ONCALL]',
      15: '      breakGlass: [carol]',
      16: '    notify: [alice, Bob Lee]',
    }),
  );
  expect(clusters[0]).toMatchObject({
    roles: { operators: ['slack:U01ALICE', 'console:alice'], approvers: ['discord:77', 'slack:group:S01ONCALL'] },
    approvals: { breakGlass: ['console:carol'] },
    notify: ['slack:U01ALICE', 'discord:77'],
  });
});

test('a name counts as one approver', () => {
  expect(loadErrors(withPeople({ 13: '      approvers: [alice]', 15: '      required: 2' }))).toEqual([
    '15 clusters.prod.approvals.required: 2 approvals are required, but only 1 approver is configured.',
  ]);
});

test('a misspelled name gets a suggestion', () => {
  expect(load(withPeople({ 13: '      approvers: [alcie]' })).error).toMatchObject([
    { line: 13, next: 'Did you mean alice from people?' },
  ]);
});

test('a person without a chat identity cannot be notified', () => {
  expect(loadErrors(withPeople({ 16: '    notify: [carol]' }))).toEqual([
    '16 clusters.prod.notify[0]: "carol" cannot be mentioned in chat.',
  ]);
});
