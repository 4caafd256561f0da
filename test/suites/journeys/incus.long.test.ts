/**
 * The journeys on Debian's Incus. The front ends take turns, because the other files cover their differences.
 *
 * @covers commands src/app src/chat src/advice src/planner src/procedures src/*packaging*
 */
import { test } from 'vitest';
import { INCUS_JOURNEYS } from './journeys.ts';
import { runJourney } from './team.ts';

const FRONT_ENDS = ['console', 'Slack', 'Discord'] as const;

for (const [index, journey] of INCUS_JOURNEYS.entries()) {
  // A quorum recovery runs the simulated `incusd`, which is an x86-64 program.
  const cannotRun = journey.runs.includes('recover-quorum') && process.arch !== 'x64';
  test.skipIf(cannotRun)(journey.name, () => runJourney(FRONT_ENDS[index % FRONT_ENDS.length], journey, 'deb-incus'));
}
