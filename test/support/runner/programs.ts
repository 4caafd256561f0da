/**
 * Host programs that some tests require. If a program is missing, its tests are skipped and the suite's summary says
 * so.
 */
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Maps each program to the Debian package that provides it. */
const PROGRAMS = {
  'systemd-analyze': 'systemd',
  promtool: 'prometheus',
  zsh: 'zsh',
  fish: 'fish',
  strace: 'strace',
  curl: 'curl',
  'apt-get': 'apt',
  groff: 'groff-base',
} as const;

export function hasProgram(name: keyof typeof PROGRAMS): boolean {
  return (process.env['PATH'] ?? '').split(delimiter).some((folder) => {
    try {
      accessSync(join(folder, name), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

export function formatMissingPrograms(): readonly string[] {
  return (Object.keys(PROGRAMS) as (keyof typeof PROGRAMS)[])
    .filter((name) => !hasProgram(name))
    .map((name) => `Skipped: the checks that need ${name} (Debian package ${PROGRAMS[name]}).`);
}
