/** What a probe reads about a host's next boot. */

export interface InstalledKernel {
  readonly version: string;
  readonly installedAt: number;
  /** Absent on a host without dpkg, where the file has other names. */
  readonly initrd?: 'present' | 'empty' | 'missing';
  /** Absent unless ZFS is loaded and the kernel's list of modules was read. */
  readonly hasZfs?: boolean;
  /** The version of its ZFS module, such as `2.3.1-1ubuntu2`. It is read only for the snap. */
  readonly zfsVersion?: string;
}

export interface Kernels {
  readonly running: string;
  readonly installed: readonly InstalledKernel[];
  /** Set if the current boot has used an initrd, on a host that generates them in `/boot`. */
  readonly isBootedWithInitrd?: true;
}

/** A host runs an older kernel than its newest one. */
export interface UnusedKernel {
  readonly running: string;
  readonly installed: string;
}

export interface SnapZfsTools {
  /** The ZFS module versions for which the installed snap ships tools, such as `2.2`. */
  readonly tools: readonly string[];
  /** Whether `zfs.external` is set, with which the snap uses the host's tools. */
  readonly isExternal: boolean;
  readonly supportsExternal: boolean;
}

/** The packages that dpkg has begun to install or remove, or whose triggers have not run. */
export interface UnfinishedPackages {
  /** dpkg cannot configure a half-installed package, whose files are incomplete. */
  readonly packages: readonly { readonly name: string; readonly isHalfInstalled: boolean }[];
  /** Whether apt or dpkg is still working on them. */
  readonly isBusy: boolean;
}
