/** Tests the status that the simulated API reports for a storage pool whose directory is missing. */
import { expect, test } from 'vitest';
import { sendApiRequest } from '../../src/simulator/tools/api.ts';
import { booted } from './cluster-setups.ts';
import { createContext } from './model-probe.ts';

test('a missing pool is unavailable on its member until the daemon has mounted it again', () => {
  const simulation = booted();
  const { faults } = simulation.member('m2');
  const readStatus = (query: string): string => {
    const request = { method: 'GET', path: `/1.0/storage-pools/local${query}`, body: '', root: true };
    const result = sendApiRequest(createContext(simulation.world, simulation.member('m1')), request)();
    return JSON.parse(result.body).metadata.status;
  };
  simulation.whileStopped('m2', () => {
    faults.poolMissing = true;
  });
  simulation.advanceSeconds(30);
  expect(['?target=m2', '?target=m1', ''].map(readStatus)).toEqual(['Unavailable', 'Created', 'Created']);

  faults.poolMissing = false;
  expect(readStatus('?target=m2')).toBe('Unavailable');
  simulation.advanceSeconds(90);
  expect(readStatus('?target=m2')).toBe('Created');
});
