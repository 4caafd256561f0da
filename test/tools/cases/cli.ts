/**
 * Entry point of `npm run --silent case -- FILE…`. Prints one JSON line per file: `{case, expected, findings,
 * planned}`.
 */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { replay } from './replay.ts';

const files = process.argv.slice(2);
if (files.length === 0) {
  process.stderr.write('Usage: npm run --silent case -- FILE…\n');
  process.exitCode = 2;
}
for (const file of files) {
  process.stdout.write(
    `${JSON.stringify(replay(basename(file).replace(/\.(json|frame)$/, ''), readFileSync(file)))}\n`,
  );
}
