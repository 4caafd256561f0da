/** Tests the chart that `timeline` attaches and the files that `timeline --format` exports. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { createImageRenderer } from '../../src/adapters/image/resvg.ts';
import { err } from '../../src/domain/common/result.ts';
import type { ImageRenderer } from '../../src/ports/image.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only, type Line, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

async function setUp(renderer: ImageRenderer = createImageRenderer()): Promise<void> {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()], imageRenderer: renderer });
  await world.type('alice', 'status prod', 'incident open prod "no member answers"', 'incident note prod "=1+1 | <b>"');
}

function messagesAsJson(lines: readonly Line[]): string {
  return JSON.stringify(lines.map(({ message }) => message));
}

describe('the timeline reply', () => {
  test.each(['prod', 'i'])('for %s includes a chart, which the console saves as a file', async (about) => {
    await setUp();
    const lines = await world.type('alice', `timeline ${about}`);
    expect(only(lines, 'timeline').entries.length).toBeGreaterThanOrEqual(2);
    const [name = ''] = readdirSync(world.exports);
    expect(name).toMatch(/^timeline-.*\.png$/);
    expect(readFileSync(join(world.exports, name)).subarray(1, 4).toString()).toBe('PNG');
    expect(statSync(join(world.exports, name)).mode & 0o777).toBe(0o600);
    expect(messagesAsJson(lines)).toContain(`Saved to ${join(world.exports, name)}`);
    expect(messagesAsJson(lines)).toContain('"kind":"image"');
  });

  test('for all clusters has no chart, because the clusters are unrelated', async () => {
    await setUp();
    expect(messagesAsJson(await world.type('alice', 'timeline'))).not.toContain('"kind":"image"');
  });

  test('is sent without a chart if the chart cannot be rendered', async () => {
    await setUp({ png: () => Promise.resolve(err('no library for this machine')) });
    const lines = await world.type('alice', 'timeline prod');
    expect(only(lines, 'timeline').entries.length).toBeGreaterThan(2);
    expect(messagesAsJson(lines)).not.toContain('"kind":"image"');
  });
});

describe('a timeline export', () => {
  test.each([
    ['md', '# Report for cluster prod'],
    ['json', '"format": "lockstep-timeline"'],
    ['csv', 'sequence,happened_at'],
    ['html', '<!doctype html>'],
    ['svg', '<svg xmlns'],
    ['png', 'PNG'],
  ])('writes a %s file and reports the number of entries', async (format, header) => {
    await setUp();
    const lines = await world.type('alice', `timeline prod --format ${format}`);
    const count = only(lines, 'timeline').entries.length;
    const [name = ''] = readdirSync(world.exports);
    expect(name.endsWith(`.${format}`)).toBe(true);
    expect(readFileSync(join(world.exports, name), 'latin1').slice(0, 100)).toContain(header);
    expect(messagesAsJson(lines)).toContain(`${count} entries`);
  });

  test('lists the supported formats if the format is unknown', async () => {
    await setUp();
    expect(only(await world.type('alice', 'timeline prod --format pdf'), 'problem').text).toContain('md, json, csv');
  });

  test('suggests SVG if the PNG cannot be rendered', async () => {
    await setUp({ png: () => Promise.resolve(err('no library for this machine')) });
    const problem = only(await world.type('alice', 'timeline prod --format png'), 'problem');
    expect(problem).toMatchObject({ next: 'timeline prod --format svg' });
    expect(problem.text).toContain('no library for this machine');
  });

  test('reports a write error and still replies with the timeline', async () => {
    await setUp();
    writeFileSync(world.exports, 'a file where the folder should be');
    const lines = await world.type('alice', 'timeline prod --format md');
    expect(only(lines, 'timeline').entries.length).toBeGreaterThan(2);
    expect(messagesAsJson(lines)).toMatch(/Could not write .*\((?:EEXIST|ENOTDIR)\)/);
  });
});
