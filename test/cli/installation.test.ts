/** Files and commands are named as they exist where Lockstep was installed. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { formatCliCommand, findInstallation, expandBundledPaths } from '../../src/cli/installation.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';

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

test('the installation is found from any folder in it, past packages of others', () => {
  mkdirSync(join(folder, 'dist', 'src'), { recursive: true });
  writeFileSync(join(folder, 'dist', 'package.json'), '{"name": "other", "version": "9.9.9"}');
  expect(findInstallation(join(folder, 'dist', 'src'))).toEqual({ folder, version: '1.2.3' });
  expect(findInstallation(project.path)).toBeNull();
});

test('an example file is named by its full path, and as it is where it lies', () => {
  const text = 'Copy deploy/clusters.example.yaml there, as in deploy/clusters.example.yaml. Copy .env.example to it.';
  const full = join(folder, 'deploy/clusters.example.yaml');
  expect(expandBundledPaths(text, '/', folder)).toBe(
    `Copy ${full} there, as in ${full}. Copy ${join(folder, '.env.example')} to it.`,
  );
  expect(expandBundledPaths(text, folder, folder)).toBe(text);
});

test('paths of the person and files that are not shipped stay as they are', () => {
  const text = 'See /srv/deploy/clusters.example.yaml, my.env.example and deploy/mine.yaml.';
  expect(expandBundledPaths(text, '/', folder)).toBe(text);
});

test.each([
  ['for everybody', '/', 'lockstep console --config clusters.yaml'],
  ['in a project', 'project', 'npx lockstep console --config clusters.yaml'],
  ['in a checkout', 'folder', 'npm run --silent console -- --config clusters.yaml'],
])('a command is named as it works: installed %s', (_where, place, line) => {
  const cwd = place === 'project' ? project.path : place === 'folder' ? folder : place;
  expect(formatCliCommand('console --config clusters.yaml', cwd, folder)).toBe(line);
});
