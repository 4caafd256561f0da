/** The network state of one instance, as the steps `record-instances` and `compare-instances` read it. */

export interface InterfaceAddress {
  /** The interface's MAC address, which outlasts a restart and a change of its name. */
  readonly hwaddr: string;
  readonly family: 'IPv4' | 'IPv6';
  readonly address: string;
}

/** A fact is null if it could not be read, or does not exist for a virtual machine. */
export interface RunningReading {
  readonly kind: 'running';
  /** `NAME` in the default project, and otherwise `PROJECT/NAME`. */
  readonly label: string;
  /** Changes if the instance is replaced by another of the same name, or gets other network devices. */
  readonly identity: string;
  readonly pid: number;
  readonly isVm: boolean;
  /** The global addresses. Null for a virtual machine without a running agent, for which the daemon shows old leases. */
  readonly addresses: readonly InterfaceAddress[] | null;
  /** Such as `22/tcp`. */
  readonly ports: readonly string[] | null;
  readonly reachesPeer: boolean | null;
}

/** An instance that is stopped or frozen has no reading. */
export type InstanceReading = RunningReading | { readonly kind: 'unread'; readonly label: string };
