import { test } from 'vitest';
import { JOURNEYS } from './journeys.ts';
import { runJourney } from './team.ts';

for (const journey of JOURNEYS) test(journey.name, () => runJourney('console', journey));
