/** What the stand-ins for the member program get, and what they answer. */
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import type { MemberDisk, World } from '../../src/simulator/model/world.ts';

export interface Call {
  readonly world: World;
  readonly member: SimulatedMember;
  readonly disk: MemberDisk;
  readonly args: Readonly<Record<string, string>>;
  /** The run's directory. */
  readonly directory: string;
  /** Waits until the condition holds, for at most this many seconds. */
  readonly until: (condition: () => boolean, seconds: number) => Promise<boolean>;
}

/** The end of a result line, such as `refused reason=serving`, with or without the lines before it. */
export type Answer = string | { readonly outcome: string; readonly output: string };

export const POLL_WAIT_S = 10;

/** Mirrors `still_pending`. */
export function stillPending({ args }: Call, reason: string): string {
  return `${args.mode === 'check' ? 'unknown' : 'waiting'} reason=${reason}`;
}
