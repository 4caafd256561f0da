/** `lockstep-member` as the previous release has installed it. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

export const PREVIOUS_RELEASE = '0.5.0';

const FILE = new URL(`../../fixtures/lockstep-member-${PREVIOUS_RELEASE}.gz`, import.meta.url);

export const PREVIOUS_PROGRAM = gunzipSync(readFileSync(FILE)).toString();
export const PREVIOUS_CODE = /^CODE_HASH=(.*)$/m.exec(PREVIOUS_PROGRAM)[1];

/** Returns the previous program with the root directory and PATH of `installed`, as a simulated member needs them. */
export function replaceWithPrevious(installed: string): string {
  const paths = /^PROGRAM=.*\nLOCKSTEP_ROOT=.*$/m;
  return PREVIOUS_PROGRAM.replace(paths, () => paths.exec(installed)[0]);
}
