/** The stored result of comparing a host's instances with how they were before a run changed the host. */

/** `IPv4` and `IPv6` are addresses, and `connectivity` is the way to another member. */
export const CAPABILITIES = ['IPv4', 'IPv6', 'connectivity', 'ports'] as const;

export type Capability = (typeof CAPABILITIES)[number];

/** What one instance had before, and has no longer. */
export interface InstanceLoss {
  /** `NAME` in the default project, and otherwise `PROJECT/NAME`. */
  readonly label: string;
  readonly lacks: readonly Capability[];
  /** One earlier address of each family that it lacks. */
  readonly addresses: readonly string[];
  /** The first few, such as `22/tcp`. */
  readonly ports: readonly string[];
}

export const UNJUDGED_REASONS = [
  /** Nothing is judged: it was stopped, restarted, moved, deleted or given other network devices. */
  'changed',
  /** Nothing is judged: it could not be read before the change, or after it. */
  'unread-before',
  'unread',
  /** Nothing is judged: it is a virtual machine whose agent did not run. */
  'no-agent',
  /** Only its addresses are judged. */
  'virtual-machine',
  /** Only its ports are judged. */
  'no-address',
  /** Its connectivity is not judged: it had none, or could not be tested before the change, or after it. */
  'isolated',
  'untested',
  'no-peer',
] as const;

export type UnjudgedReason = (typeof UNJUDGED_REASONS)[number];

export interface HostComparison {
  /** The number of instances that ran before and after, and how many of them lack something. */
  readonly compared: number;
  readonly lacking: number;
  /** The first few, beginning with those that show the fault. */
  readonly losses: readonly InstanceLoss[];
  /** Set if the host is at fault: of the instances that `had` the capability, so many are `lacking` it. */
  readonly fault: { readonly capability: Capability; readonly lacking: number; readonly had: number } | null;
  readonly unjudged: readonly {
    readonly reason: UnjudgedReason;
    /** The first few. */
    readonly names: readonly string[];
    readonly count: number;
  }[];
}
