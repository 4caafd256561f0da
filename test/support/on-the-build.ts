/**
 * What a test imports from `src` is taken from the build, and loaded by Node.js itself: that is the code that users run, and translating
 * it once more costs a good part of a suite's time. Coverage is measured on the sources.
 */
import { dirname, resolve } from 'node:path';
import type { Plugin } from 'vitest/config';
import { builtOf } from './build.ts';

export function onTheBuild(): Plugin {
  const isMeasured = process.argv.some((word) => word.startsWith('--coverage'));
  return {
    name: 'on-the-build',
    enforce: 'pre',
    config: () => ({ test: { server: { deps: { external: [/\/dist\/(?:src|commands)\//] } } } }),
    resolveId: (name, from) =>
      isMeasured || from === undefined || !name.startsWith('.') ? null : builtOf(resolve(dirname(from), name)),
  };
}
