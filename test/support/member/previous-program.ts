/** `lockstep-member` as earlier releases have installed it. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

export function readReleasedProgram(release: string): string {
  return gunzipSync(readFileSync(new URL(`../../fixtures/lockstep-member-${release}.gz`, import.meta.url))).toString();
}

export function readCodeHash(program: string): string {
  return /^CODE_HASH=(.*)$/m.exec(program)[1];
}

export const PREVIOUS_PROGRAM = readReleasedProgram('0.6.0');
export const PREVIOUS_CODE = readCodeHash(PREVIOUS_PROGRAM);

/** Returns an earlier program with the root directory and PATH of `installed`, as a simulated member needs them. */
export function replaceWithPrevious(installed: string, previous: string = PREVIOUS_PROGRAM): string {
  const paths = /^PROGRAM=.*\nLOCKSTEP_ROOT=.*$/m;
  return previous.replace(paths, () => paths.exec(installed)[0]);
}
