/** Runs the member command `maintenance-facts` in a real shell against a `FakeMemberRoot`. */
import type { MaintenanceFacts } from '../../../src/domain/observation/maintenance-facts.ts';
import { buildCall } from '../../../src/lxd/call.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { parseMaintenanceFacts } from '../../../src/lxd/parse/maintenance.ts';
import type { FakeMemberRoot } from './member-root.ts';

export const MAINTENANCE_CALL = buildCall('maintenance-facts', { nonce: 'nonce' });

export function readMaintenanceFacts(root: FakeMemberRoot): MaintenanceFacts {
  const { stdout, stderr } = root.call(MAINTENANCE_CALL);
  const frame = parseFrame(stdout, 'nonce');
  if (!frame.ok) throw new Error(`${frame.error.text} ${stderr}`);
  return parseMaintenanceFacts(frame.value.parts);
}
