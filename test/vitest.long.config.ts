import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

/**
 * What takes whole recoveries to show, on rehearsal clusters, without root: two installations, two platforms, every repair to its end;
 * and the files that have tests which only this suite registers (`test/support/long.ts`).
 */
export default defineConfig({
  root: fileURLToPath(new URL('..', import.meta.url)),
  test: {
    include: [
      'test/**/*.long.test.ts',
      'test/adapters/ssh/{known-hosts,sshd}.test.ts',
      'test/app/named.test.ts',
      'test/cli/audit.test.ts',
      'test/e2e/console.test.ts',
      'test/lxd/{probe-script,refresh,shell,steps-on-services}.test.ts',
    ],
    setupFiles: ['test/support/seed.ts'],
    env: { SUITE: 'long' },
    // Each file has one cluster at a time, which keeps a core busy.
    maxWorkers: availableParallelism(),
    // For what hangs: the slowest recovery takes half a minute on an idle machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
