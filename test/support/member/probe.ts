/** Runs the probe against a `FakeMemberRoot`, and reads the constants of its shell files. */
import { execFileSync } from 'node:child_process';
import type { MemberFacts } from '../../../src/domain/observation/observation.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { parseMember } from '../../../src/lxd/parse/member.ts';
import { buildProbeCall } from '../../../src/lxd/probe-calls.ts';
import { buildCallScript } from '../../../src/lxd/program.ts';
import type { FakeMemberRoot } from './member-root.ts';

export const PROBE_CALL = buildProbeCall({ nonce: 'nonce' });

/** Parses the output of `PROBE_CALL`. */
export function parseProbeOutput(stdout: Uint8Array): MemberFacts {
  const frame = parseFrame(stdout, 'nonce');
  if (!frame.ok) throw new Error(frame.error.text);
  const context = { knownBinaries: new Map(), releases: releaseTable, patterns: logPatterns };
  return parseMember(frame.value, { sentAt: 0, receivedAt: 1000, ...context }).facts;
}

export function probe(root: FakeMemberRoot): MemberFacts {
  return parseProbeOutput(root.call(PROBE_CALL).stdout);
}

/** Returns a constant as the shell expands it. The command itself is not run. */
export function readShellConstant(name: string, call = PROBE_CALL): string {
  const definitions = buildCallScript(call).replace(/main "\$@"\n$/, '');
  return execFileSync('sh', ['-c', `${definitions}printf %s "$${name}"`], { encoding: 'utf8' });
}

const shellOutputs = new Map<string, string>();

/** Runs `script` with the functions of a member command defined. It must not depend on any file, because it is cached. */
export function evaluateShell(command: string, script: string): string {
  if (!shellOutputs.has(script)) {
    const definitions = buildCallScript({ command, args: {} }).replace(/main "\$@"\n$/, '');
    shellOutputs.set(script, execFileSync('sh', { input: definitions + script, encoding: 'utf8' }));
  }
  return shellOutputs.get(script);
}
