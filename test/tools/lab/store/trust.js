/**
 * Makes a private copy of `snap` or `snapd` use the lab's store and trust its root key instead of the built-in ones. Each
 * replacement has the length of the original, so nothing moves in the binary.
 *
 * usage: trust.js ROOT_KEY STORE_URL SOURCE TARGET
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { describeKey, formatContent, readKey } from './assertions.js';

const STORE_URL = /https:\/\/api\.snapcraft\.io\//g;
/** The headers and the body of the root key's assertion. snapd does not verify the signature that follows them. */
const ROOT_KEY =
  /type: account-key\nauthority-id: canonical\n(?:.+\n){1,3}name: root\n(?:.+\n)+\n(?:.+\n)+?.+(?=\n\n)/g;

function replaceOnce(image, pattern, buildReplacement) {
  const matches = [...image.toString('latin1').matchAll(pattern)];
  if (matches.length !== 1) throw new Error(`expected one match of ${pattern}, but found ${matches.length}`);
  const [{ 0: original, index }] = matches;
  const replacement = buildReplacement(original.length);
  if (replacement.length !== original.length) throw new Error(`the replacement must have ${original.length} bytes`);
  image.write(replacement, index, 'latin1');
}

function formatRootKey(key, length) {
  const format = (padding) => formatContent({ ...describeKey(key, 'canonical', 'root'), padding }, key, key.body);
  return format('x'.repeat(length - format('').length));
}

const [keyFile, url, source, target] = process.argv.slice(2);
const image = readFileSync(source);
replaceOnce(image, STORE_URL, () => url);
replaceOnce(image, ROOT_KEY, (length) => formatRootKey(readKey(keyFile), length));
writeFileSync(target, image, { mode: 0o755 });
