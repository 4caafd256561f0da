/** The kinds of findings about broken network links between members. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT } from '../problem-traits.ts';
import type { DialErrorKind } from '../shared-params.ts';

export interface LinksParams {
  'peer-unreachable': {
    /** Whether the affected members cannot connect to `peers`, `peers` cannot connect to them, or both. */
    readonly direction: 'outbound' | 'inbound' | 'both';
    /** `cut-off`: the cluster works without the affected members. `none`: they still take part in it. */
    readonly effect: 'cut-off' | 'none' | 'no-leader' | 'daemon-down';
    readonly peers: readonly MemberName[];
    readonly trouble: DialErrorKind;
    /** The connection error on one line. Untrusted member output. */
    readonly said: string | null;
  };
}

export const LINKS_KINDS: KindTable<LinksParams> = {
  'peer-unreachable': {
    check: 'peers',
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    unhealthy: true,
    problem: { ...FAULT, causedBy: 'host' },
  },
};
