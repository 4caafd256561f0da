/** What a known line of a failed start means, and what to do, where versions have nothing to do with it. */
import type { Line } from '../../domain/message-params/daemon.ts';

interface Failure {
  /** A clause after "Every start of LXD fails on m1:". */
  readonly why: string;
  /** What a person does on the host; ends before "then". */
  readonly act: string;
}

const KEEP_A_COPY = 'Before anything else copy /var/snap/lxd/common/lxd/database on that member';

const FAILURES: Readonly<Record<string, Failure>> = {
  patch_sql_failed: {
    why: 'a patch file in its database directory holds SQL that fails',
    act: 'Correct the file that the line names, or move it away',
  },
  patch_apply_failed: {
    why: 'one of its own built-in updates fails',
    act: `${KEEP_A_COPY}. Put right what the line names`,
  },
  local_buckets: {
    why: 'this release refuses storage buckets on local storage',
    act: 'Go back to the release before, and move the buckets',
  },
  upgrade_path: {
    why: 'its database is too old for this release',
    act: 'Install LXD 4.0 first, and go up from there',
  },
  recovery_patch_conflict: {
    why: 'a patch file and a recovery tarball lie side by side',
    act: 'Keep the one that belongs to the recovery that was begun last',
  },
  schema_update_failed: {
    why:
      'the conversion of the database to its own schema fails, and is rolled back each time. ' +
      'Data that the conversion does not expect does that',
    act: `${KEEP_A_COPY}. Look the message up among LXD's issues, where such data has a known correction`,
  },
  tool_missing: {
    why:
      'a program that its storage needs is missing, or does not fit the kernel that runs. ' +
      'With ZFS the version of the tools must fit that of the kernel module',
    act: 'Make storage tool and kernel fit: look at `zfs version` and `uname -r`, update or reboot the host',
  },
  bind_failed: {
    why: 'it can’t listen on its own address: the network was not up yet, the address has gone, or something else listens there',
    act: 'See that the host has that address (ip address) and that nothing else listens there (ss -ltnp)',
  },
  aborted: {
    why: 'the process ends itself, because it meets a state that it takes for impossible. Its database engine does that on files that it can’t read as they are',
    act: `${KEEP_A_COPY}. Take no other member to this release. Look the message up among LXD's issues`,
  },
  confined: {
    why: 'snapd’s launcher fails before it runs LXD itself. After a refresh an AppArmor profile or a mount namespace is missing or outdated',
    act: 'Load the profiles again and restart snapd: sudo systemctl restart snapd.apparmor.service snapd.service. If it stays so, reboot the host',
  },
  base_missing: {
    why: 'the base snap that LXD runs on is not there, so LXD itself is never run',
    act: 'Install the base that the line names, with sudo snap install',
  },
  already_running: {
    why: 'another LXD answers there already: an old process that did not end, or the LXD of another package',
    act: 'Look which one it is (ps -C lxd -o pid,lstart,args). Its instances may be running, so end nothing before you know',
  },
  out_of_memory: {
    why: 'the host has no memory left, and its kernel ends the process',
    act: 'See what takes the memory (free -h, systemd-cgtop), and make room',
  },
  illegal_instruction: {
    why: 'this build uses an instruction that the processor of that host does not have',
    act: 'Compare the processor with that of the other members (lscpu). Take no member with the same one to this release',
  },
  not_spawned: {
    why: 'systemd can’t run snapd’s launcher, so LXD itself is never reached',
    act: 'See that snapd is installed there and whole (snap version)',
  },
  database_locked: {
    why: 'somebody else was writing to its database. Of members that start together one can lose that race, and its next start gets through',
    act: 'Look again in a minute. If it stays so, see who has the database open (sudo lsof +D /var/snap/lxd/common/lxd/database)',
  },
  engine_error: {
    why: 'its database engine gives the transaction up. Versions are not compared at all at that point',
    act: 'Look at the disk and at the leader of the database: a leader that restarts does this once, a damaged file each time',
  },
  no_space: {
    why: 'the disk is full',
    act: 'Free space where /var/snap/lxd/common lies',
  },
};

const UNKNOWN: Failure = {
  why: 'the line above is the innermost error of its newest start. Lockstep does not know it, and it says nothing of versions',
  act: 'Put right what that line names',
};

/** Only ZFS has to fit the kernel. */
const OTHER_TOOL: Failure = {
  why: 'a program that its storage needs is missing',
  act: 'Install the package that has it on that host',
};

export function failureWords({ pattern, tool }: Line): Failure {
  return tool === null || /^z(?:pool|fs)$/.test(tool) ? (FAILURES[pattern] ?? UNKNOWN) : OTHER_TOOL;
}
