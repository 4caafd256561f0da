/** Why a text is no span of time and no moment, as values. `src/messages/spans.ts` has the words. */
export type SpanFault =
  | { readonly of: 'no-span' | 'empty' | 'no-fixed-length' }
  /** `2:10`: the time of day that it could be. */
  | { readonly of: 'time-of-day'; readonly hours: number; readonly minutes: string }
  | { readonly of: 'no-unit'; readonly count: string }
  /** `1.500`: three digits behind the mark may be thousands. */
  | { readonly of: 'thousands'; readonly whole: string; readonly decimals: string };

export type MomentFault =
  | SpanFault
  | { readonly of: 'no-moment' | 'neither' | 'dotted-time' | 'twelve-hours' | 'zone-name' | 'no-time' | 'no-such-day' }
  | { readonly of: 'in-the-past' | 'no-such-offset' | 'remark' | 'other-weekday' | 'not-at-night' }
  /** `12/11/2026`: both readings, as `2026-12-11`. */
  | { readonly of: 'two-days'; readonly one: string; readonly other: string };
