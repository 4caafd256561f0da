/** Compares the replay of a file of `lockstep explain --save` with the live output of the same command. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { replay } from '../../tools/cases/replay.ts';

/** Leaves out the two sentences in which a shell and a chat spell a command differently. */
function withoutHints({ cluster, findings, checks, remediation }) {
  return {
    cluster,
    checks,
    findings: findings.map(({ next: _next, ...finding }) => finding),
    remediation: remediation.map(({ instructions: _instructions, ...step }) => step),
  };
}

export function expectSameReplay(path: string, live: { readonly results: readonly object[] }): void {
  expect(replay('saved', readFileSync(path)).results.map(withoutHints)).toEqual(live.results.map(withoutHints));
}
