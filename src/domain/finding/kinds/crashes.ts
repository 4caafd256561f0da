/** The kinds of findings about crashes and recurring errors of a daemon that is running. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { RISK, SUSPECT_RISK } from '../problem-traits.ts';

export interface CrashesParams {
  /** `said`, `frame` and `pattern` are those of the last crash. The first two are untrusted member output. */
  'daemon-crashed': {
    readonly count: number;
    readonly withinMs: number;
    readonly agoMs: number;
    readonly said: string;
    readonly frame: string | null;
    readonly pattern: string;
  };
  /** `others` are the online members that do not log it. `said` is untrusted member output. */
  'error-recurring': {
    readonly said: string;
    readonly count: number;
    readonly forMs: number;
    readonly others: readonly MemberName[];
    /** `name` is the process name. */
    readonly instances: readonly { readonly member: MemberName; readonly name: string }[];
    readonly images: readonly string[];
    /** What shows that the error does harm. Without anything, the finding is a note. */
    readonly support: 'peer' | 'starts' | null;
  };
}

export const CRASHES_KINDS: KindTable<CrashesParams> = {
  'daemon-crashed': {
    check: null,
    role: 'advisory',
    startHazard: null,
    problem: SUSPECT_RISK,
    findSubject: ({ frame, pattern }) => frame ?? pattern,
    measureExtent: ({ count }) => count,
  },
  'error-recurring': {
    check: null,
    role: 'advisory',
    startHazard: null,
    watch: 'note',
    problem: RISK,
  },
};
