/** Runs `npm ci` offline and without build tools, with Lockstep's scripts, stub packages and a lockfile written by npm. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

const ROOT = new URL('../../../', import.meta.url);

let project: TemporaryDirectory;
const inProject = (...parts: string[]) => join(project.path, ...parts);
const listInstalled = () => readdirSync(inProject('node_modules')).filter((name) => !name.startsWith('.'));

beforeAll(() => {
  project = makeTemporaryDirectory();
  mkdirSync(inProject('bin'));
  symlinkSync(process.execPath, inProject('bin/node'));
  for (const name of ['npm', 'sh']) {
    symlinkSync(execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim(), inProject('bin', name));
  }
  cpSync(new URL('deploy/npm', ROOT), inProject('deploy/npm'), { recursive: true });
  writeFileSync(inProject('deploy/npm/prepare.js'), '');
  const manifest = {
    type: 'module',
    scripts: JSON.parse(readFileSync(new URL('package.json', ROOT), 'utf8')).scripts,
    dependencies: packStub('library', 'index.js'),
    devDependencies: packStub('linter', 'index.js'),
    optionalDependencies: packStub('better-sqlite3', 'binding.gyp'),
  };
  writeFileSync(inProject('package.json'), JSON.stringify(manifest));
  runNpm('24.15.0', ['install', '--package-lock-only', '--ignore-scripts']);
});
afterAll(() => project.remove());

function packStub(name: string, file: string): Record<string, string> {
  mkdirSync(inProject(name));
  writeFileSync(inProject(name, 'package.json'), JSON.stringify({ name, version: '1.0.0', gypfile: false }));
  writeFileSync(inProject(name, file), '');
  execFileSync('tar', ['-czf', `${name}.tgz`, name], { cwd: project.path });
  return { [name]: `file:${name}.tgz` };
}

/** The install scripts see `nodeVersion`, whichever Node.js runs the tests. */
function runNpm(nodeVersion: string, argv: readonly string[]): void {
  const preload = inProject('version.cjs');
  writeFileSync(preload, `Object.defineProperty(process.versions, 'node', { value: '${nodeVersion}' });`);
  const env = {
    PATH: inProject('bin'),
    HOME: project.path,
    npm_config_offline: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    npm_config_node_options: `--require "${preload}"`,
  };
  execFileSync('npm', argv, { cwd: project.path, env, stdio: 'pipe' });
}

test('npm ci installs the driver and leaves the lockfile unchanged', () => {
  const lockfile = readFileSync(inProject('package-lock.json'), 'utf8');
  runNpm('22.0.0', ['ci']);
  expect(listInstalled()).toEqual(['better-sqlite3', 'library', 'linter']);
  expect(readFileSync(inProject('package-lock.json'), 'utf8')).toBe(lockfile);
});

test('npm ci --omit=dev installs the driver and no development dependency', () => {
  runNpm('24.15.0', ['ci', '--omit=dev']);
  expect(listInstalled()).toEqual(['better-sqlite3', 'library']);
});
