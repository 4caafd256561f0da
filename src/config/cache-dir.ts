/** Locates the user's cache directory, as the XDG Base Directory specification defines it. */
import { statSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';

/**
 * Returns null if the user has no home directory of their own. Under `sudo -E`, for example, `HOME` is someone else's,
 * and root must neither trust nor create files there.
 */
export function findCacheDir(environment = process.env): string | null {
  const { XDG_CACHE_HOME: base = '', HOME: home = '' } = environment;
  if (isAbsolute(base)) return isOwn(base) ? join(base, 'lockstep') : null;
  return isAbsolute(home) && isOwn(home) ? join(home, '.cache', 'lockstep') : null;
}

function isOwn(path: string): boolean {
  try {
    return statSync(path).uid === process.getuid?.();
  } catch {
    return false;
  }
}
