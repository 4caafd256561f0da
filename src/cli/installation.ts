/**
 * Where this Lockstep stands. Messages name its example files as the repository does; on the command line they get the place where a
 * person finds them, and commands the form that works there.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Installation {
  readonly folder: string;
  readonly version: string;
}

/** From `dist/src/cli/` as from `src/cli/`: the nearest package.json upwards that names Lockstep. */
export function findInstallation(from = dirname(fileURLToPath(import.meta.url))): Installation | null {
  const path = join(from, 'package.json');
  if (existsSync(path)) {
    const value: unknown = JSON.parse(readFileSync(path, 'utf8'));
    if (isLockstep(value)) return { folder: from, version: value.version };
  }
  const up = dirname(from);
  return up === from ? null : findInstallation(up);
}

function isLockstep(value: unknown): value is { readonly name: 'lockstep'; readonly version: string } {
  if (typeof value !== 'object' || value === null || !('name' in value) || !('version' in value)) return false;
  return value.name === 'lockstep' && typeof value.version === 'string';
}

const SHIPPED = /(?<![\w/.])(?:deploy\/[\w-]+(?:\.[\w-]+)*|\.env\.example)/g;

/** In the folder of the installation itself the short name is the right one. */
export function placeFiles(text: string, cwd = process.cwd(), folder = findInstallation()?.folder): string {
  if (folder === undefined || folder === cwd) return text;
  return text.replace(SHIPPED, (name) => (existsSync(join(folder, name)) ? join(folder, name) : name));
}

/** `lockstep` is found where it was installed for everybody; a project has it for npx, and a checkout as a script. */
export function commandLine(args: string, cwd = process.cwd(), folder = findInstallation()?.folder): string {
  if (folder === cwd) return `npm run --silent ${args.replace(' ', ' -- ')}`;
  const isInProject = folder !== undefined && relative(cwd, folder) === join('node_modules', 'lockstep');
  return `${isInProject ? 'npx ' : ''}lockstep ${args}`;
}
