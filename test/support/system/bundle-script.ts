/**
 * Bundles a test helper program into a single JavaScript file, because each start under a TypeScript loader takes a
 * second.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { buildSync } from 'esbuild';
import { ROOT } from '../runner/build.ts';

const CACHE_DIR = join(ROOT, 'node_modules/.cache/lockstep-tests');
const bundledScripts = new Set<string>();

export function bundleScript(script: string): string {
  const path = join(CACHE_DIR, `${basename(script, '.ts')}.mjs`);
  if (bundledScripts.has(script)) return path;
  const { outputFiles } = buildSync({
    entryPoints: [script],
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    write: false,
  });
  mkdirSync(CACHE_DIR, { recursive: true });
  // Write and rename atomically, because another worker may be starting the same program.
  writeFileSync(`${path}.${process.pid}`, outputFiles[0].contents);
  renameSync(`${path}.${process.pid}`, path);
  bundledScripts.add(script);
  return path;
}
