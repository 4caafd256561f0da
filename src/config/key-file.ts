/**
 * The private key of a cluster, looked at before anything connects: there, readable by us alone, a private key, without a
 * passphrase that nobody could type. Reads the beginning of the file's text and keeps none of it.
 */
import type { Advice } from '../messages/advice.ts';
import { FILE_FAULTS } from '../messages/configuration/files.ts';
import type { ConfigFiles } from './files.ts';

export function findKeyProblem(files: ConfigFiles, path: string): Advice | undefined {
  const facts = files.look(path);
  if (facts.kind === 'missing') return FILE_FAULTS.noKey(path);
  if (facts.kind === 'other') return FILE_FAULTS.keyUnreadable(path, facts.reason);
  if (!facts.readable) return FILE_FAULTS.keyNotOurs(path);
  // Kubernetes hands a secret over as root's file that the pod's group may read.
  if ((facts.mode & (facts.own ? 0o077 : 0o007)) !== 0) return FILE_FAULTS.keyOpen(path, facts.mode);
  const read = files.read(path);
  return read.kind === 'text' ? findContentProblem(path, read.text) : undefined;
}

function findContentProblem(path: string, text: string): Advice | undefined {
  if (/^(?:ssh-|ecdsa-|sk-)/.test(text)) return FILE_FAULTS.keyPublic(path);
  if (!/^-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/m.test(text) && !text.startsWith('PuTTY-User-Key-File')) {
    return FILE_FAULTS.keyNone(path);
  }
  return isEncrypted(text) ? FILE_FAULTS.keyLocked(path) : undefined;
}

/** PEM says so in a header; OpenSSH's own format names its cipher first (PROTOCOL.key of OpenSSH). */
function isEncrypted(text: string): boolean {
  if (/^Proc-Type: 4,ENCRYPTED/m.test(text) || text.includes('BEGIN ENCRYPTED PRIVATE KEY')) return true;
  const body = /-----BEGIN OPENSSH PRIVATE KEY-----([A-Za-z0-9+/=\s]+)/.exec(text)?.[1];
  if (body === undefined) return /^Encryption: (?!none)/m.test(text);
  const bytes = Buffer.from(body, 'base64');
  const magic = 'openssh-key-v1\0';
  if (bytes.length < magic.length + 8 || bytes.toString('latin1', 0, magic.length) !== magic) return false;
  const length = bytes.readUInt32BE(magic.length);
  return bytes.toString('latin1', magic.length + 4, magic.length + 4 + length) !== 'none';
}
