/** Runs the Dockerfile's database check on a copy of the build, without Docker. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { DRIVER } from '../../../src/adapters/sqlite/driver.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

let image: TemporaryDirectory;
beforeAll(() => {
  image = makeTemporaryDirectory();
  for (const path of ['package.json', 'dist/src']) {
    cpSync(join(ROOT, path), join(image.path, path), { recursive: true });
  }
});
afterEach(() => rmSync(join(image.path, 'node_modules'), { recursive: true, force: true }));
afterAll(() => image.remove());

function runCheck() {
  const dockerfile = readFileSync(join(ROOT, 'deploy/Dockerfile'), 'utf8');
  const afterLastCopy = dockerfile.slice(dockerfile.lastIndexOf('\nCOPY '));
  const [, command = '[]'] = /^RUN (\[.*\])$/m.exec(afterLastCopy) ?? [];
  const [program, ...argv] = JSON.parse(command.replaceAll('/opt/lockstep', image.path));
  expect(program).toBe('node');
  return spawnSync(process.execPath, argv, { cwd: '/', env: {}, encoding: 'utf8' });
}

test('the image builds with a working driver', () => {
  symlinkSync(join(ROOT, 'node_modules'), join(image.path, 'node_modules'));
  expect(runCheck()).toMatchObject({ status: 0, stderr: '' });
});

test('the image fails to build without a driver', () => {
  expect(runCheck()).toMatchObject({ status: 1, stderr: expect.stringContaining(`(${DRIVER}) is not installed`) });
});

test('the image fails to build with a driver that cannot open a database', () => {
  const driver = join(image.path, 'node_modules', DRIVER);
  mkdirSync(driver, { recursive: true });
  writeFileSync(join(driver, 'index.js'), 'module.exports = function () { throw new Error("no binary"); };');
  expect(runCheck()).toMatchObject({ status: 1, stderr: expect.stringContaining('no binary') });
});
