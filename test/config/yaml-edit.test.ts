import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { createYaml, editYaml, type YamlEdit } from '../../src/config/yaml-edit.ts';

const set = (path: string, value: unknown): YamlEdit => ({ path: path.split('.'), update: () => value });
const add = (path: string, item: unknown): YamlEdit => ({
  path: path.split('.'),
  update: (items) => [...((items as unknown[] | null) ?? []), item],
});

test.each<[string, string, readonly YamlEdit[], string]>([
  ['a scalar before a comment', 'a:   x    # why\nb: y\n', [set('a', 'z')], 'a:   z    # why\nb: y\n'],
  [
    'a key after a comment',
    'a:\n  b: x  # why\n  # c: old\nd: y\n',
    [set('a.c', 'z')],
    'a:\n  b: x  # why\n  c: z\n  # c: old\nd: y\n',
  ],
  ['a flow map', 'a: { b: x }\n', [set('a.b', 'z'), set('a.c', ['w'])], 'a: { b: z, c: [w] }\n'],
  ['an empty list', 'a: []\n', [add('a', 'x'), add('a', 'z')], 'a: [x, z]\n'],
  ['a list with a trailing comma', 'a: [\n  x,\n]\n', [add('a', 'z')], 'a: [\n  x, z,\n]\n'],
  ['an empty value', 'a:\nb: x\n', [add('a', 'z')], 'a: [z]\nb: x\n'],
  ['a list that is not indented', 'a:\n- x\nb: w\n', [add('a', { c: 'z' })], 'a:\n- x\n- {c: z}\nb: w\n'],
  ['a file without a final newline', 'a:\n    b: x', [set('c', 'z'), set('a.d', 'w')], 'a:\n    b: x\n    d: w\nc: z'],
  ['a block scalar', 'a:\n  b: |\n    text\nc: x\n', [set('a.d', 'z')], 'a:\n  b: |\n    text\n  d: z\nc: x\n'],
  ['an alias', 'a: &s {b: x}\nc: *s\n', [set('c.b', 'z')], 'a: &s {b: x}\nc: {b: z}\n'],
  ['an anchor', 'a: &s {b: x}\nc: *s\n', [set('a.b', 'z')], 'a: &s {b: z}\nc: {b: x}\n'],
  ['a merged key', 'a: &s {b: [x]}\nc:\n  <<: *s\n', [add('c.b', 'z')], 'a: &s {b: [x]}\nc:\n  <<: *s\n  b: [x, z]\n'],
  [
    'a large ID',
    'a: &s {b: 112233445566778899}\nc: *s\n',
    [set('c.d', '1')],
    'a: &s {b: 112233445566778899}\nc: {b: 112233445566778899, d: "1"}\n',
  ],
])('changes %s and nothing else', (_name, before, edits, after) => {
  expect(editYaml(before, edits)?.text).toBe(after);
});

test('the diff of the example file has only the changed lines, with their comments', () => {
  const example = readFileSync(new URL('../../deploy/clusters.example.yaml', import.meta.url), 'utf8');
  const edits = [set('clusters.prod.ssh.access', 'read-only'), set('clusters.prod.backups.keep', 9n)];
  expect(editYaml(example, edits)?.diff).toEqual([
    expect.stringMatching(/^- {7}access: restricted {16}# read-only/),
    expect.stringMatching(/^\+ {7}access: read-only {16}# read-only/),
    expect.stringMatching(/^- {7}keep: 5 +# always/),
    expect.stringMatching(/^\+ {7}keep: 9 +# always/),
  ]);
  expect(editYaml(example, [set('clusters.prod.ssh.access', 'restricted')])).toEqual({ text: example, diff: [] });
});

test('any text stays text, in a new file and in every style of an existing one', () => {
  const tricky = fc.constantFrom(
    'null',
    'No',
    '1e3',
    '0x1f',
    '*a',
    'a}, {name: b',
    'a #b',
    '"',
    '\\',
    '!!js/x',
    '~',
    'fd00::',
  );
  const texts = fc.oneof(tricky, fc.string({ unit: 'grapheme', minLength: 1 }), fc.string({ minLength: 1 }));
  const styles = fc.record({
    indent: fc.integer({ min: 1, max: 6 }),
    indentSeq: fc.boolean(),
    collectionStyle: fc.constantFrom('block', 'flow'),
  });
  fc.assert(
    fc.property(texts, styles, (text, style) => {
      const edits = [set('a.name', text), add('a.list', { name: text }), set('b.c', [text])];
      const existing = stringify({ a: { name: 'old', list: [{ name: 'first' }] } }, style);
      expect(parse(editYaml(existing, edits).text)).toEqual({
        a: { name: text, list: [{ name: 'first' }, { name: text }] },
        b: { c: [text] },
      });
      expect(parse(createYaml('heading', edits).text)).toEqual({
        a: { name: text, list: [{ name: text }] },
        b: { c: [text] },
      });
    }),
  );
});
