/** What the judge needs of a cluster with Lockstep beside it. Times are epoch ms on the testbed's clock. */
import type { JsonOutput } from '../../../src/json/data.ts';
import type { CutLink, MemberFault } from './story.ts';

export const PROBE_INTERVAL_S = 10;

/** One attempt to write to the cluster database through a member's API. Each member gets about one per second. */
export interface WriteAttempt {
  readonly member: string;
  /** When it ended. */
  readonly at: number;
  readonly isOk: boolean;
  /** Changes with every start of the daemon. Null while there is none. */
  readonly daemon: string | null;
}

export interface Testbed {
  readonly cluster: string;
  /** The members' channel has a newer release, so `upgrade` has something to plan. */
  readonly hasUpdate?: boolean;
  /** Oldest first. */
  readonly writes: readonly WriteAttempt[];
  now(): number;
  wait(seconds: number): Promise<void>;
  /** Lists the leader, then the other voters, then the rest. */
  listMembersByRole(): Promise<readonly string[]>;
  /** Returns the names and processes of the member's instances, as text to compare. */
  readInstancePids(member: string): Promise<string>;
  /** Replaces all cuts. */
  setCuts(links: readonly CutLink[]): Promise<void>;
  /** A `stopped` daemon gets SIGTERM, so it hands over its role and leaves the instances running. */
  inject(fault: MemberFault): Promise<void>;
  repair(fault: MemberFault): Promise<void>;
  /** Runs a command of Lockstep's advice on the member. */
  runAdvice(member: string, command: string): Promise<void>;
  /** Types a command, and returns the first answer of this kind, or the refusal or error. */
  ask(person: string, line: string, kind: JsonOutput['kind']): Promise<JsonOutput>;
  /** Returns the incident's report as Markdown. */
  readReport(incident: string, format: 'md' | 'svg'): Promise<string>;
}
