/** An instance found in a member's process table: a container's monitor process or a virtual machine's QEMU process. */
export interface RunningInstance {
  readonly pid: number;
  readonly name: string;
  /**
   * The pid of the LXCFS process that provides the container's view of memory and load, or null if that process has
   * exited. Absent for virtual machines and if it could not be determined.
   */
  readonly lxcfs?: number | null;
}
