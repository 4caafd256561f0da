import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

/** What takes root and Debian, but no LXD: the package, installed and started in a copy of this machine. */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: ['test/**/*.root.test.ts'],
    testTimeout: 900_000,
    hookTimeout: 900_000,
  },
});
