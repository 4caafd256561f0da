import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeFiles } from '../../src/config/files.ts';
import { findKeyProblem } from '../../src/config/key-file.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/system/temporary-directory.ts';
import { loadErrors, goodYaml, load, PRIVATE_KEY } from './support.ts';

describe('SSH key files on a real file system', () => {
  let folder: TemporaryDirectory;
  beforeEach(() => {
    folder = makeTemporaryDirectory();
  });
  afterEach(() => folder.remove());

  const keyError = (name: string) => findKeyProblem(nodeFiles, join(folder.path, name))?.text;
  const generate = (name: string, passphrase: string, ...extraArgs: readonly string[]): void => {
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', passphrase, '-f', join(folder.path, name), ...extraArgs]);
  };

  test('a key without a passphrase is accepted', () => {
    generate('good', '');
    expect(keyError('good')).toBeUndefined();
  });

  test('a key with a passphrase is refused in both OpenSSH and PEM format', () => {
    generate('openssh', 'secret');
    execFileSync('ssh-keygen', [
      '-q',
      '-t',
      'rsa',
      '-b',
      '2048',
      '-m',
      'PEM',
      '-N',
      'secret',
      '-f',
      join(folder.path, 'pem'),
    ]);
    expect(keyError('openssh')).toContain('protected by a passphrase');
    expect(keyError('pem')).toContain('protected by a passphrase');
  });

  test('a public key is refused', () => {
    generate('half', '');
    chmodSync(join(folder.path, 'half.pub'), 0o600);
    expect(keyError('half.pub')).toContain('is a public key');
  });

  test('a key that other users can read is refused, and the error shows its mode', () => {
    generate('open', '');
    chmodSync(join(folder.path, 'open'), 0o640);
    expect(keyError('open')).toContain('(mode 0640)');
  });

  test('a missing file, a directory and a file that is not a key are refused', () => {
    mkdirSync(join(folder.path, 'folder'));
    writeFileSync(join(folder.path, 'text'), 'hello\n', { mode: 0o600 });
    expect(keyError('none')).toContain('does not exist');
    expect(keyError('folder')).toContain('not a regular file');
    expect(keyError('text')).toContain('does not contain a private key');
  });
});

describe('files referenced by clusters.yaml', () => {
  test('a key that is missing, readable by others or unreadable is an error at its line', () => {
    const yaml = goodYaml();
    const errorsFor = (file: { text: string; mode?: number; readable?: boolean; own?: boolean }) =>
      loadErrors({ yaml, files: { '/home/op/.ssh/lockstep': file } });
    expect(loadErrors({ yaml: goodYaml({ 8: '      key: /none' }) })).toEqual([
      '8 clusters.prod.ssh.key: The key file /none does not exist.',
    ]);
    expect(errorsFor({ text: PRIVATE_KEY, mode: 0o644 })[0]).toContain(
      '8 clusters.prod.ssh.key: The key file /home/op/.ssh/lockstep is readable by other users',
    );
    expect(errorsFor({ text: PRIVATE_KEY, mode: 0o640 })).toHaveLength(1);
    expect(errorsFor({ text: PRIVATE_KEY, readable: false })[0]).toContain('permission denied');
  });

  test('a key owned by another user may be group-readable, as in OpenSSH', () => {
    const yaml = goodYaml();
    const errorsFor = (mode: number) =>
      loadErrors({ yaml, files: { '/home/op/.ssh/lockstep': { text: PRIVATE_KEY, mode, own: false } } });
    expect(errorsFor(0o440)).toEqual([]);
    expect(errorsFor(0o444)[0]).toContain('is readable by other users');
  });

  test('a missing known_hosts file causes a warning that suggests lockstep trust', () => {
    const result = load({ yaml: goodYaml({ 9: '      knownHosts: /none' }) });
    expect(result.ok ? result.value.warnings : []).toMatchObject([
      { line: 9, next: expect.stringContaining('lockstep trust <cluster>') },
    ]);
  });

  test('an unreadable known_hosts file is an error', () => {
    const files = { '/home/op/.ssh/known_hosts': { text: '', readable: false } };
    expect(loadErrors({ yaml: goodYaml(), files })[0]).toContain('9 clusters.prod.ssh.knownHosts: ');
  });
});
