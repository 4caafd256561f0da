/** Looks ahead to a host's next boot: without the ZFS module in that kernel, none of its ZFS pools would load. */
import { toSingleLine } from '../../common/truncate.ts';
import type { MemberObservation } from '../../observation/observation.ts';
import { listNextKernels } from '../facts/kernels.ts';

export type ZfsOutlook =
  | { readonly kind: 'not-needed' | 'present' }
  /** `kernelWithoutZfs` is set if the module is known to be missing, but the pools could not be listed. */
  | { readonly kind: 'unknown'; readonly kernelWithoutZfs?: string }
  | {
      readonly kind: 'missing';
      readonly kernel: string;
      readonly isRunning: boolean;
      readonly pools: readonly string[];
    };

export function assessZfsAtBoot(observation: MemberObservation): ZfsOutlook {
  const { pools: all, kernels } = observation.facts ?? {};
  const pools = all?.filter(({ driver }) => driver === 'zfs').map(({ name }) => toSingleLine(name));
  if (pools?.length === 0) return { kind: 'not-needed' };
  const [next, ...others] = listNextKernels(observation);
  if (next?.hasZfs === undefined || others.some(({ hasZfs }) => hasZfs !== next.hasZfs)) return { kind: 'unknown' };
  if (next.hasZfs) return { kind: 'present' };
  if (pools === undefined) return { kind: 'unknown', kernelWithoutZfs: next.version };
  return { kind: 'missing', kernel: next.version, isRunning: next.version === kernels?.running, pools };
}
