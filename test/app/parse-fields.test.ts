/**
 * Parsing commands that a chat platform delivers as separate fields. Each value is either accepted for its own
 * parameter or refused, and free text is preserved as typed.
 */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { parseFields, type Fields } from '../../src/app/parser/parse-fields.ts';
import { isVersionParam, type Command, type Param } from '../../src/app/parser/command-definition.ts';
import { isMemberParam } from '../../src/app/parser/member-arguments.ts';
import { assertNever } from '../../src/domain/common/assert-never.ts';

function read(command: string, fields: Fields, commands = COMMANDS) {
  return parseFields(command, fields, commands, ['prod', 'lab'], {
    listMembers: (name) => (name === 'prod' ? ['m1'] : []),
  });
}

function arbitraryValue({ type }: Param): fc.Arbitrary<string | number | boolean> {
  switch (type.kind) {
    case 'flag':
      return fc.boolean();
    case 'int':
      return fc.integer({ min: type.min, max: type.max });
    case 'enum':
      return fc.constantFrom(...type.values);
    case 'cluster':
      return fc.constant('prod');
    case 'member':
    case 'members':
      return fc.constant('m1');
    case 'run':
      return fc.constant('r4k2x9a');
    case 'command':
      return fc.constant('status');
    case 'duration':
      return fc.constant(60_000);
    case 'moment':
      return fc.constantFrom('tue 02:00', ...type.or);
    case 'incident':
      return fc.constant('i4k2x9a');
    case 'text':
      if (isVersionParam(type)) return fc.constant('5.21.2');
      return fc.string({ unit: 'grapheme', minLength: 1 }).filter((text) => text.trim() !== '');
    default:
      return assertNever(type);
  }
}

const anyFields: fc.Arbitrary<readonly [Command, Fields]> = fc.constantFrom(...COMMANDS).chain((command) => {
  const fields = Object.entries(command.params).map(
    ([name, param]) => [name, param.required ? arbitraryValue(param) : fc.option(arbitraryValue(param))] as const,
  );
  return fc
    .record(Object.fromEntries(fields))
    .map((all) => [command, Object.fromEntries(Object.entries(all).filter(([, value]) => value !== null)) as Fields]);
});

describe('command fields', () => {
  test('are parsed to the same values, character for character', () => {
    fc.assert(
      fc.property(anyFields, ([command, fields]) => {
        const asWritten = Object.entries(fields).map(([name, value]) => [name, value === 60_000 ? '1 min' : value]);
        const defaults = Object.entries(command.params).map(([name, { type }]) => [
          name,
          type.kind === 'flag' ? false : null,
        ]);
        const implied = Object.entries(command.params).flatMap(([name, param]) =>
          isMemberParam(param) && name in fields
            ? [
                ['cluster', 'prod'],
                [name, param.type.kind === 'members' ? ['m1'] : 'm1'],
              ]
            : [],
        );
        // Combinations of values, such as an option without effect, are tested with their commands.
        const params = Object.entries(command.params).map(
          ([name, param]) => [name, { ...param, only: undefined }] as const,
        );
        const unchecked = { ...command, params: Object.fromEntries(params), validate: () => null };
        expect(read(command.name, Object.fromEntries(asWritten) as Fields, [unchecked, ...COMMANDS])).toMatchObject({
          ok: true,
          value: {
            values: {
              ...(Object.fromEntries(defaults) as Fields),
              ...fields,
              ...(Object.fromEntries(implied) as Fields),
            },
          },
        });
      }),
      { numRuns: 500 },
    );
  });

  test.each([
    [{ run: 'r4k2x9a.' }, 'r4k2x9a'],
    [{ run: ' "r4k2x9a " ' }, 'r4k2x9a'],
    [{ run: '#R4K2X9A' }, 'r4k2x9a'],
  ])('ignore punctuation around an id: %j', (fields, run) => {
    expect(read('reject', fields)).toMatchObject({ ok: true, value: { values: { run, why: null } } });
  });

  test.each<[string, Fields, string]>([
    ['reject', { run: 'the first one', why: 'late' }, 'bad-argument'],
    ['reject', { run: 'r4k2x9a wrong cluster' }, 'bad-argument'],
    ['incident', { act: 'resolve', incident: 'fixed' }, 'bad-argument'],
    ['incident', { act: 'open', cluster: 'prdo' }, 'unknown-cluster'],
    ['status', { cluster: 'prod; reboot' }, 'unknown-cluster'],
    ['recover', { reason: 'late' }, 'missing-argument'],
    ['incident', { act: 'show', severity: 'critical' }, 'bad-argument'],
    ['incident', { act: 'severity' }, 'missing-argument'],
    ['watch', { act: 'off', until: '2h' }, 'bad-argument'],
    ['upgrade', { cluster: 'm1' }, 'unknown-cluster'],
    ['gone', {}, 'unknown-command'],
  ])('refuse an invalid value instead of reading it as free text: %s %j', (command, fields, code) => {
    expect(read(command, fields)).toMatchObject({ ok: false, error: { code } });
  });
});
