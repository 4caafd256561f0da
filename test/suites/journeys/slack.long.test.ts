/** @covers commands src/app src/chat src/advice src/planner src/procedures src/adapters/slack */
import { test } from 'vitest';
import { listJourneys } from './journeys.ts';
import { runJourney } from './team.ts';

for (const journey of listJourneys('Slack')) test(journey.name, () => runJourney('Slack', journey));
