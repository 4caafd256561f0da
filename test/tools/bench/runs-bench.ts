/** Times every kind of run with several numbers of members, each in a process of its own. See `runs/measure.ts`. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { RUN_TYPES } from '../../../src/domain/common/operation-names.ts';

const SIZES = '3,16,50';
const LIMITS = { hostMs: 1000, stallMs: 200, mb: 250 };
const COLUMNS = ['steps', 'entries', 'planMs', 'runMs', 'hostMs', 'reportMs', 'stallMs', 'mb'];

/** Lets the bundled modules find the files next to their sources. */
const KEEP_LOCATIONS: Plugin = {
  name: 'keep-locations',
  setup: (bundler) =>
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      loader: 'ts',
      contents: readFileSync(path, 'utf8')
        .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path)))
        .replaceAll('import.meta.dirname', JSON.stringify(dirname(path))),
    })),
};

/** Under tsx, the code is slower and takes more memory than in a build. */
async function bundleMeasurement(directory: string): Promise<string> {
  const outfile = join(directory, 'measure.mjs');
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(directory, 'node_modules'));
  const entryPoints = [join(import.meta.dirname, 'runs/measure.ts')];
  const target = { platform: 'node', format: 'esm', packages: 'external' } as const;
  await build({ ...target, entryPoints, outfile, bundle: true, plugins: [KEEP_LOCATIONS] });
  return outfile;
}

function printRow(name: string, cells: readonly string[], remark: string): void {
  process.stdout.write(`${name.padEnd(18)}${cells.map((cell) => cell.padStart(9)).join('')}   ${remark}\n`);
}

export async function benchRuns({ only = '', sizes = SIZES }): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), 'lockstep-bench-'));
  try {
    const program = await bundleMeasurement(directory);
    let isMet = true;
    printRow('', ['members', ...COLUMNS], `at most: ${Object.entries(LIMITS).flat().join(' ')}`);
    for (const type of RUN_TYPES.filter((name) => new RegExp(only).test(name))) {
      for (const size of sizes.split(',')) {
        const output = execFileSync(process.execPath, [program, type, size], { encoding: 'utf8' });
        const { figures, faults } = JSON.parse(output);
        const missed = [...Object.keys(LIMITS).filter((name) => figures[name] > LIMITS[name]), ...faults];
        const cells = COLUMNS.map((name) => figures[name]?.toFixed(0) ?? '-');
        printRow(type, [size, ...cells], missed.length === 0 ? '' : `MISSED: ${missed.join(', ')}`);
        isMet &&= missed.length === 0;
      }
    }
    return isMet;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
