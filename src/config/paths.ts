/** Paths as people write them: `~` and `$HOME` are the home directory, a relative path belongs to a folder. Owns the default places. */
import { isAbsolute, join, resolve } from 'node:path';
import { err, ok, type Result } from '../domain/common/result.ts';
import type { PathFault } from '../messages/configuration/values.ts';

/** Another user's home is not looked up, and no other variable: a folder that is called `${DATA}` is nobody's wish. */
export function expandPath(path: string, base: string, home: string): Result<string, PathFault> {
  const text = path.replace(/^\$(?:HOME|\{HOME\})(?=\/|$)/, '~');
  if (text.includes('\0')) return err('nul');
  if (/\$(?:[{(]|[A-Za-z_]{2})|`|%\w+%|\{\{/.test(text)) return err('variable');
  if (/[\u201c-\u201f\u00ab\u00bb]/.test(text)) return err('quote');
  if (text === '~') return ok(home);
  if (text.startsWith('~/')) return ok(join(home, text.slice(2)));
  if (text.startsWith('~')) return err('other-home');
  return ok(resolve(base, text));
}

/** XDG base directory specification: a relative value is to be ignored. */
export function defaultDataDir(xdgStateHome: string | undefined, home: string): string {
  const base = xdgStateHome !== undefined && isAbsolute(xdgStateHome) ? xdgStateHome : join(home, '.local', 'state');
  return join(base, 'lockstep');
}
