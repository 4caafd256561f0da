/** Adds the results of link tests to an observation. */
import type { ClusterObservation, ConnectionResult } from '../../../src/domain/observation/observation.ts';
import { memberAddressAt } from './observation-spec.ts';

/** `results` are by link, such as `m1>m2`. Any other link to a ready daemon works. Members that have results keep them. */
export function withTestedLinks(
  observation: ClusterObservation,
  results: Readonly<Record<string, ConnectionResult>> = {},
): ClusterObservation {
  const members = observation.members.map((from) => {
    if (from.facts === null || from.facts.connectivity !== undefined) return from;
    const peers = observation.members.flatMap(({ member: name, facts }, index) => {
      const usual = facts === null ? 'unknown' : facts.ready === 'ready' ? 'connected' : 'refused';
      const result = results[`${from.member}>${name}`] ?? usual;
      return name === from.member ? [] : [{ address: memberAddressAt(index), name, result }];
    });
    return { ...from, facts: { ...from.facts, connectivity: { ownAddress: 'present', peers } } };
  });
  return { ...observation, members };
}
