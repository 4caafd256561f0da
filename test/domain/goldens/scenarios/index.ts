/** All scenarios that have a golden file. */
import type { Scenario } from '../../../support/golden.ts';
import { HOST } from './host.ts';
import { MEMBERS } from './members.ts';
import { PLANS } from './plans.ts';
import { DEAD_ROW_REFUSALS } from './refusals-dead-row.ts';
import { REFUSALS } from './refusals.ts';
import { VERSIONS } from './versions.ts';
import { DOWNGRADES_AND_ROLLBACKS } from './downgrades-and-rollbacks.ts';

export const SCENARIOS: readonly Scenario[] = [
  ...VERSIONS,
  ...MEMBERS,
  ...HOST,
  ...PLANS,
  ...DOWNGRADES_AND_ROLLBACKS,
  ...REFUSALS,
  ...DEAD_ROW_REFUSALS,
];
