/** What the build gives the commands that must start quickly. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as catalog from '../../src/cli/help/catalog.ts';
import { ROOT } from '../support/runner/build.ts';

const BUILT = join(ROOT, 'dist/src/cli');
/** esbuild names each module in a comment. */
const HEAVY_MODULE = /(?<=^\/\/ dist\/)(?:commands|src\/(?:advice|engine|planner|procedures|simulator))\/.*/gm;

test('the catalog loses nothing as JSON', () => {
  expect(JSON.parse(JSON.stringify(catalog))).toStrictEqual({ ...catalog });
});

test.for(['console/service', 'help/completion', 'help/help'])('%s has no handler or procedure', (name) => {
  const code = readFileSync(join(BUILT, `${name}-command.cjs`), 'utf8');
  expect(code).toContain('\n// dist/src/cli/help/catalog.js\n');
  expect(code.match(HEAVY_MODULE)).toBeNull();
});
