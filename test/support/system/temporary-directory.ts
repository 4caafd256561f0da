/** A temporary directory for a single test. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface TemporaryDirectory {
  readonly path: string;
  remove(): void;
}

export function makeTemporaryDirectory(prefix = 'lockstep-test-'): TemporaryDirectory {
  const path = mkdtempSync(join(tmpdir(), prefix));
  return {
    path,
    remove() {
      // Restore write permission, which the test may have removed.
      chmodSync(path, 0o700);
      rmSync(path, { recursive: true, force: true });
    },
  };
}
