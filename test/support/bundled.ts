/** A program of the tests as one file of JavaScript: under a loader of TypeScript, each of its starts takes a second. */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { buildSync } from 'esbuild';
import { ROOT } from './build.ts';

const FOLDER = join(ROOT, 'node_modules/.cache/lockstep-tests');
const made = new Set<string>();

export function bundled(script: string): string {
  const path = join(FOLDER, `${basename(script, '.ts')}.mjs`);
  if (made.has(script)) return path;
  const { outputFiles } = buildSync({
    entryPoints: [script],
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    write: false,
  });
  mkdirSync(FOLDER, { recursive: true });
  // Another worker may be starting the same program just now.
  writeFileSync(`${path}.${process.pid}`, outputFiles[0].contents);
  renameSync(`${path}.${process.pid}`, path);
  made.add(script);
  return path;
}
