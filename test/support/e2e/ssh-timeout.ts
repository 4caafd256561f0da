import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';

const SSH_TIMEOUT_LINE = /^ +timeout: .*\n/m;

/**
 * The simulator's configuration shortens the SSH timeout to 3 s, so that a silent member is reported quickly. All of its
 * members share one process, and on a busy machine their handshakes can take longer than that.
 */
export function restoreDefaultSshTimeout(config: string): void {
  const yaml = readFileSync(config, 'utf8');
  expect(yaml).toMatch(SSH_TIMEOUT_LINE);
  writeFileSync(config, yaml.replace(SSH_TIMEOUT_LINE, ''));
}
