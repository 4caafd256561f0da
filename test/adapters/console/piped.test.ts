/** Tests line splitting of standard input, tab completion, and the input that the console session handles itself. */
import { Readable } from 'node:stream';
import { afterEach, describe, expect, test } from 'vitest';
import { readInputLines } from '../../../src/adapters/console/piped.ts';
import { complete } from '../../../src/adapters/console/complete.ts';
import { COMMANDS } from '../../../commands/index.ts';
import { createWorld, only, type World } from '../../app/world.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { downgradedAll } from '../../support/decisions/planning.ts';

async function split(...chunks: readonly (string | Buffer)[]): Promise<readonly string[]> {
  const lines: string[] = [];
  for await (const line of readInputLines(Readable.from(chunks.map((chunk) => Buffer.from(chunk))))) lines.push(line);
  return lines;
}

describe('reading lines from a pipe', () => {
  test.each([
    [['a\nb\n'], ['a', 'b']],
    [['a\r\nb'], ['a', 'b']],
    [
      ['a', 'b', '\n', 'c'],
      ['ab', 'c'],
    ],
    [['\n\n'], ['', '']],
    [[''], []],
  ])('splits the chunks %j into lines', async (chunks, lines) => {
    expect(await split(...chunks)).toEqual(lines);
  });

  test('reassembles a multibyte character that is split across two chunks', async () => {
    const bytes = Buffer.from('ü\n');
    expect(await split(bytes.subarray(0, 1), bytes.subarray(1))).toEqual(['ü']);
  });

  test('truncates an endless line instead of buffering all of it', async () => {
    const [line] = await split(...Array.from({ length: 100 }, () => 'x'.repeat(10_000)));
    expect(line?.length).toBeLessThan(100_000);
  });
});

describe('tab completion', () => {
  const source = { commands: COMMANDS, clusters: ['prod', 'lab'] };
  test.each([
    ['st', ['status ']],
    ['/lxd rec', ['recover ', 'recover-quorum ']],
    ['status p', ['prod ']],
    ['recover prod --st', ['--strategy ']],
    ['recover prod --strategy patch', ['patch-in-place ']],
    [
      'recover prod --dry-run --',
      ['--strategy ', '--to ', '--of ', '--instances ', '--at ', '--reason ', '--take-over '],
    ],
    ['help wa', ['warnings ', 'wait ', 'watch ']],
    ['nonsense x', []],
  ])('completes %j', (line, expected) => {
    expect(complete(line, source)[0]).toEqual(expected);
  });
});

describe('a console session', () => {
  let world: World;
  afterEach(() => world.close());

  test('rejects an invalid user name and keeps the current user', async () => {
    world = createWorld({ observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }) });
    const lines = await world.type('alice', '/as', '/as ../x', '/as a b');
    expect(lines.map((line) => line.data?.kind)).toEqual(['problem', 'problem', 'problem']);
    expect(world.session.name).toBe('alice');
  });

  test('applies a button number to the most recent card that has buttons', async () => {
    world = createWorld({ observation: downgradedAll() });
    await world.type('alice', 'recover prod', 'help');
    const lines = await world.type('bob', '4', '2');
    expect(only(lines, 'problem').text).toContain('no button 4');
    expect(only(lines, 'run').state).toBe('rejected');
  });

  test.each(['0', '-1', '+2', '007', '99999999999999999999'])('rejects %s as a button number', async (input) => {
    world = createWorld({ observation: downgradedAll() });
    await world.type('alice', 'recover prod');
    expect(only(await world.type('bob', input), 'problem')).toMatchObject({ code: 'bad-argument' });
  });

  test('prints only the changes to a run in text mode', async () => {
    const printed: string[] = [];
    world = createWorld({ observation: downgradedAll(), text: (text) => printed.push(text) });
    await world.type('alice', 'recover prod');
    const before = printed.length;
    await world.type('bob', 'approve');
    expect(printed.slice(before)).toEqual(['┊   bob approved the plan to recover the cluster']);
    expect(
      printed
        .slice(0, before)
        .join('\n')
        .match(/Downtime/g),
    ).toHaveLength(1);
    expect(printed.slice(before).join('\n')).not.toContain('Downtime');
  });
});
