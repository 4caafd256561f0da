/** `npm run partitions` judges Lockstep on real members. `npm run explore -- partitions` does so on simulated ones. */
import { parseArgs } from 'node:util';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { CLI, ensureBuilt } from '../../support/runner/build.ts';
import { startLab } from '../lab/lab.ts';
import { judge } from './judge.ts';
import { startLabTestbed } from './lab-testbed.ts';
import { createStory, REGRESSIONS } from './story.ts';

const USAGE = `Usage: npm run partitions -- [--packaging snap|incus|lxd] [--members 3|5] [--cli FILE] STORY...

A story is a seed, r1 to r${REGRESSIONS.length} for a regression, or a range such as 100-110 or r1-${REGRESSIONS.length}. Each takes about two minutes.
--cli is the cli.js of another build of Lockstep. Requires root.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    packaging: { type: 'string', default: 'snap' },
    members: { type: 'string', default: '3' },
    cli: { type: 'string' },
  },
});
const size = Number(values.members);
const pkg = LAB_PACKAGINGS[values.packaging];
const stories = positionals.flatMap((text) => {
  const [, isRegression, first, last = first] = /^(r?)(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (first === undefined) return [undefined];
  const numbers = Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => Number(first) + index);
  return numbers.map((number) => (isRegression ? REGRESSIONS[number - 1] : createStory(number, size)));
});
if (stories.length === 0 || stories.includes(undefined) || pkg === undefined || ![3, 5].includes(size)) {
  console.error(USAGE);
  process.exit(2);
}

if (values.cli === undefined) ensureBuilt();
const lab = await startLab({ kind: 'real', packaging: values.packaging, members: size });
const failures: string[] = [];
try {
  for (const story of stories) {
    const bed = await startLabTestbed(lab, pkg, values.cli ?? CLI);
    try {
      const { violations } = await judge(bed, story, console.log);
      if (violations.length > 0) failures.push(`FAIL ${story.name}: ${violations.join(', ')}`);
    } catch (error) {
      console.log(error);
      failures.push(`FAIL ${story.name}: it could not be played to the end`);
    } finally {
      await bed.close();
    }
    console.log();
    if (story !== stories.at(-1)) await lab.reset();
  }
} finally {
  await lab.down();
}
console.log([...failures, `tests: ${stories.length - failures.length} passed, ${failures.length} failed`].join('\n'));
process.exitCode = failures.length === 0 ? 0 : 1;
