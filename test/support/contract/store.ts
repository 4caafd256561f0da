/**
 * The contract test suite that every implementation of the `Store` port must pass. Each test gets its own empty store,
 * and the fixture's `dispose` closes that store and removes its files.
 */
import { afterEach, beforeEach, describe } from 'vitest';
import type { Store } from '../../../src/ports/store.ts';
import { cardContract } from './store-cards.ts';
import { decisionContract } from './store-decisions.ts';
import { incidentContract } from './store-incidents.ts';
import { runContract } from './store-runs.ts';
import { timelineContract } from './store-timeline.ts';

export interface StoreFixture {
  readonly store: Store;
  dispose(): Promise<void>;
}

export function storeContract(name: string, makeStore: () => Promise<StoreFixture>): void {
  describe(`${name} satisfies the store contract`, () => {
    let fixture: StoreFixture;
    beforeEach(async () => {
      fixture = await makeStore();
    });
    afterEach(async () => {
      await fixture.dispose();
    });
    const get = (): Store => fixture.store;
    describe('runs', () => runContract(get));
    describe('decisions', () => decisionContract(get));
    describe('cards', () => cardContract(get));
    describe('incidents', () => incidentContract(get));
    describe('timeline and metadata', () => timelineContract(get));
  });
}
