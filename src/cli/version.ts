/** The version of this installation, out of its package.json. */
import { findInstallation } from './installation.ts';

export function readVersion(): string {
  return findInstallation()?.version ?? '0.0.0';
}
