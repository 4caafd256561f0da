export type DurationError =
  | { readonly of: 'no-span' | 'empty' | 'no-fixed-length' }
  /** The input, such as `2:10`, could be a time of day. */
  | { readonly of: 'time-of-day'; readonly hours: number; readonly minutes: string }
  | { readonly of: 'no-unit'; readonly count: string }
  /** The input, such as `1.500`, is ambiguous: the separator could be a decimal point or a thousands separator. */
  | { readonly of: 'thousands'; readonly whole: string; readonly decimals: string };

export type TimeError =
  | DurationError
  | { readonly of: 'no-moment' | 'neither' | 'dotted-time' | 'twelve-hours' | 'zone-name' | 'no-time' | 'no-such-day' }
  | { readonly of: 'in-the-past' | 'no-such-offset' | 'remark' | 'other-weekday' | 'not-at-night' }
  /** The date, such as `12/11/2026`, is ambiguous. `one` and `other` are the two readings as ISO dates. */
  | { readonly of: 'two-days'; readonly one: string; readonly other: string };
