/** Reads this installation's version from its package.json. */
import { findInstallation } from './installation.ts';

export function readVersion(): string {
  return findInstallation()?.version ?? '0.0.0';
}
