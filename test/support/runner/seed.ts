/**
 * Runs before each test file and fixes the seed of the property tests, so that a commit gets the same result on every
 * machine. `PROPERTY_SEED=new` draws new seeds instead. A failure prints its seed, which the variable also takes.
 */
import { configureGlobal } from 'fast-check';

const seed = process.env['PROPERTY_SEED'] ?? '1';

if (seed !== 'new') configureGlobal({ seed: Number(seed) });
