/** A period in which monitoring sends no alerts or reminders. Times are epoch ms. */
export interface Mute {
  /** Null if it is in effect. */
  readonly from: number | null;
  readonly until: number;
  readonly by: string | null;
  readonly reason: string | null;
}
