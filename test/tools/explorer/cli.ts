/** `npm run explore -- [alerts] FIRST [LAST]` plays the stories with these seeds. A single story is printed. */
import { createAlertStory, exploreAlerts } from './alerts.ts';
import { explainViolation, explore } from './explore.ts';
import { createStory } from './story.ts';

const PROGRESS_EVERY = 500;

const isAboutAlerts = process.argv[2] === 'alerts';
const [first, last = first] = process.argv.slice(isAboutAlerts ? 3 : 2).map(Number);
if (!Number.isInteger(first) || !(last >= first)) {
  console.error('Usage: npm run explore -- [alerts] FIRST_SEED [LAST_SEED]');
  process.exit(2);
}
const reached: Record<string, number> = {};
const violations: Record<string, number[]> = {};
for (let seed = first; seed <= last; seed += 1) {
  const story = createStory(seed);
  const {
    violation,
    transcript,
    reached: states,
  } = await (isAboutAlerts ? exploreAlerts(createAlertStory(seed)) : explore(story));
  for (const state of states) reached[state] = (reached[state] ?? 0) + 1;
  if (violation === null && first === last) console.log(transcript.join('\n'));
  const isFirstOfKind = violation !== null && (violations[violation] ??= []).push(seed) === 1;
  if (isFirstOfKind)
    console.log(`${isAboutAlerts ? transcript.join('\n') : await explainViolation(story, violation)}\n`);
  if ((seed - first + 1) % PROGRESS_EVERY === 0) console.log(`${seed - first + 1} stories played`);
}
for (const state of Object.keys(reached).sort()) console.log(`${String(reached[state]).padStart(6)} ${state}`);
for (const [violation, seeds] of Object.entries(violations)) console.log(`FAIL ${violation}: seeds ${seeds.join(' ')}`);
const failed = Object.values(violations).flat().length;
console.log(`tests: ${last - first + 1 - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
