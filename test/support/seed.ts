/**
 * Runs before each file. Properties get the same values each time, so that one commit has one verdict on every machine;
 * `npm run test:properties` searches with new ones. A failure prints its seed, which `PROPERTY_SEED` takes.
 */
import { configureGlobal } from 'fast-check';

const seed = process.env['PROPERTY_SEED'] ?? '1';

if (seed !== 'new') configureGlobal({ seed: Number(seed) });
