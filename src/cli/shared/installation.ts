/**
 * Locates this Lockstep installation and reads its version. Messages refer to example files by their repository path,
 * so the CLI rewrites those paths, and suggested commands, to the form that works in this installation.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { wasRunWithSudo } from '../../config/caller.ts';
import { isRecord } from '../../domain/common/json.ts';

export interface Installation {
  readonly folder: string;
  readonly version: string;
}

/** Searches upward for Lockstep's package.json, which works from both `dist/src` and `src`. */
export function findInstallation(from = dirname(fileURLToPath(import.meta.url))): Installation | null {
  const path = join(from, 'package.json');
  if (existsSync(path)) {
    const value: unknown = JSON.parse(readFileSync(path, 'utf8'));
    const { name, version } = isRecord(value) ? value : {};
    if (name === 'lockstep' && typeof version === 'string') return { folder: from, version };
  }
  const parent = dirname(from);
  return parent === from ? null : findInstallation(parent);
}

const BUNDLED_FILE = /(?<![\w/.])(?:deploy\/[\w-]+(?:\.[\w-]+)*|\.env\.example)/g;

/**
 * Expands the paths of bundled files in `text` to absolute paths, unless the working directory is the installation
 * folder.
 */
export function expandBundledPaths(text: string, cwd = process.cwd(), folder = findInstallation()?.folder): string {
  if (folder === undefined || folder === cwd) return text;
  return text.replace(BUNDLED_FILE, (name) => (existsSync(join(folder, name)) ? join(folder, name) : name));
}

/** Matches the commands that have an npm script of the same name. */
const NPM_SCRIPT = /^(?:start|console|demo)(?: |$)/;
const RUNS_AS_USER = /^(?:init|update-program|service-setup)(?: |$)/;

/**
 * Formats a command for this installation: `npm run` or `npx lockstep` in a checkout, `npx lockstep` in a project that
 * depends on it, and otherwise `lockstep`. After a command with sudo, the next one needs it too.
 */
export function formatCliCommand(args: string, cwd = process.cwd(), folder = findInstallation()?.folder): string {
  if (folder === cwd && NPM_SCRIPT.test(args)) return `npm run --silent ${args.replace(' ', ' -- ')}`;
  const isInProject = folder !== undefined && ['', join('node_modules', 'lockstep')].includes(relative(cwd, folder));
  const needsSudo = wasRunWithSudo() && !RUNS_AS_USER.test(args);
  return `${needsSudo ? 'sudo ' : ''}${isInProject ? 'npx ' : ''}lockstep ${args}`;
}

export function readVersion(): string {
  return findInstallation()?.version ?? '0.0.0';
}
