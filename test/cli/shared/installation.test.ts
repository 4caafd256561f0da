/** Messages must refer to files and commands in a form that works for the way Lockstep was installed. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { formatCliCommand, findInstallation, expandBundledPaths } from '../../../src/cli/shared/installation.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

let project: TemporaryDirectory;
let folder: string;
beforeEach(() => {
  project = makeTemporaryDirectory();
  folder = join(project.path, 'node_modules', 'lockstep');
  mkdirSync(join(folder, 'deploy'), { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{"name": "lockstep", "version": "1.2.3"}');
  for (const name of ['deploy/clusters.example.yaml', '.env.example']) writeFileSync(join(folder, name), '');
});
afterEach(() => project.remove());

test('the installation is found from any of its subdirectories, skipping other packages', () => {
  mkdirSync(join(folder, 'dist', 'src'), { recursive: true });
  writeFileSync(join(folder, 'dist', 'package.json'), '{"name": "other", "version": "9.9.9"}');
  expect(findInstallation(join(folder, 'dist', 'src'))).toEqual({ folder, version: '1.2.3' });
  expect(findInstallation(project.path)).toBeNull();
});

test('an example file is shown with its full path, unless the working directory is the installation', () => {
  const text = 'Copy deploy/clusters.example.yaml there, as in deploy/clusters.example.yaml. Copy .env.example to it.';
  const full = join(folder, 'deploy/clusters.example.yaml');
  expect(expandBundledPaths(text, '/', folder)).toBe(
    `Copy ${full} there, as in ${full}. Copy ${join(folder, '.env.example')} to it.`,
  );
  expect(expandBundledPaths(text, folder, folder)).toBe(text);
});

test('user paths and files that are not shipped are left unchanged', () => {
  const text = 'See /srv/deploy/clusters.example.yaml, my.env.example and deploy/mine.yaml.';
  expect(expandBundledPaths(text, '/', folder)).toBe(text);
});

test('in a checkout, a command without an npm script is suggested with npx', () => {
  expect(formatCliCommand('explain prod', folder, folder)).toBe('npx lockstep explain prod');
});

test.each([
  ['globally', '/', 'lockstep console --config clusters.yaml'],
  ['in a project', 'project', 'npx lockstep console --config clusters.yaml'],
  ['in a checkout', 'folder', 'npm run --silent console -- --config clusters.yaml'],
])('a suggested command works if Lockstep is installed %s', (_where, location, line) => {
  const cwd = location === 'project' ? project.path : location === 'folder' ? folder : location;
  expect(formatCliCommand('console --config clusters.yaml', cwd, folder)).toBe(line);
});
