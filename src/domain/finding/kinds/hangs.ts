/** The kinds of findings about a daemon whose process exists but does not answer. */
import type { KindTable } from '../kind-definition.ts';
import { DAEMON_FAULT } from '../problem-traits.ts';
import type { NoParams } from '../shared-params.ts';

export interface HangsParams {
  'daemon-hung': {
    /** `suspended`: stopped by a signal. `uninterruptible`: blocked in the kernel. */
    readonly of: 'suspended' | 'uninterruptible' | 'unresponsive';
    readonly pid: number;
    /** The age of its last heartbeat, if the cluster considers it offline. */
    readonly silentMs: number | null;
  };
  /** `hasExited`: only the snap's stop script is left. */
  'daemon-stopping': { readonly forMs: number | null; readonly isStuck: boolean; readonly hasExited: boolean };
  'socket-missing': NoParams;
}

export const HANGS_KINDS: KindTable<HangsParams> = {
  'daemon-hung': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    problem: { ...DAEMON_FAULT, blocksRequests: true },
    findRunEffect: ({ of }) => (of === 'suspended' ? null : 'daemon'),
  },
  'daemon-stopping': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
    problem: { ...DAEMON_FAULT, blocksRequests: true },
  },
  'socket-missing': {
    check: 'daemon',
    role: 'root-cause',
    startHazard: null,
    rolling: true,
    problem: { ...DAEMON_FAULT, blocksRequests: true },
  },
};
