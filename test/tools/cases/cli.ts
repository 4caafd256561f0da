/** Entry point of `npm run --silent case -- FILE…`. Prints one JSON line per file, and exits with 2 if it refuses one. */
import { readFileSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { MAX_SAVED_ANSWERS_MIB } from '../../../src/probe/saved-answers.ts';
import { replay } from './replay.ts';
import { toTerminalSafeJson } from '../../../src/adapters/console/json-lines.ts';
import { toVisibleLine } from '../../../src/chat/visible.ts';

function readCase(file: string): Buffer {
  // npm runs a script in the package's root.
  const path = resolve(process.env['INIT_CWD'] ?? '.', file);
  const stats = statSync(path);
  if (!stats.isFile()) throw new Error('It is not a regular file.');
  if (stats.size > MAX_SAVED_ANSWERS_MIB * 2 ** 20) {
    throw new Error(`It is larger than ${MAX_SAVED_ANSWERS_MIB} MiB, which Lockstep never writes.`);
  }
  return readFileSync(path);
}

const files = process.argv.slice(2);
if (files.length === 0) {
  console.error('Usage: npm run --silent case -- FILE…');
  process.exitCode = 2;
}
for (const file of files) {
  try {
    console.log(toTerminalSafeJson(replay(basename(file).replace(/\.(json|frame)$/, ''), readCase(file))));
  } catch (error) {
    console.error(toVisibleLine(`Cannot replay ${file}. ${error.message}`));
    process.exitCode = 2;
  }
}
