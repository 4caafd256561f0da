/** An instance that runs on a member, as its process table shows it: a container's monitor, or the process of a virtual machine. */
export interface RunningInstance {
  readonly pid: number;
  readonly name: string;
  /**
   * Process id of the LXCFS that gives a container its own view of memory and load; null when that one has ended. Absent for a
   * virtual machine, and where it could not be told.
   */
  readonly lxcfs?: number | null;
}
