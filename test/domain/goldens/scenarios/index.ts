/** All scenarios that have a golden file. */
import type { Scenario } from '../../../support/decisions/golden.ts';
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
].map(withOwnInstances);

/** Scenarios give several members the same list of instances. Equal names would be second copies. */
function withOwnInstances(scenario: Scenario): Scenario {
  const seen = new Set<string>();
  const members = scenario.observation.members.map((one) => {
    const running = one.facts?.instances?.running.map((instance) => {
      const name = seen.has(instance.name) ? `${instance.name}-${one.member}` : instance.name;
      seen.add(name);
      return { ...instance, name };
    });
    return running === undefined ? one : { ...one, facts: { ...one.facts, instances: { running } } };
  });
  return { ...scenario, observation: { ...scenario.observation, members } };
}
