/** What a known line of a failed start means, and what to do, where versions have nothing to do with it. */
import type { FailureLine } from '../../domain/message-params/finding-params.ts';

interface StartupErrorText {
  /** A clause after "Every start of LXD fails on m1:". */
  readonly reason: string;
  /** What a person does on the host; ends before "then". */
  readonly action: string;
}

const BACK_UP_FIRST = 'Before anything else copy /var/snap/lxd/common/lxd/database on that member';

const STARTUP_ERRORS: Readonly<Record<string, StartupErrorText>> = {
  patch_sql_failed: {
    reason: 'a patch file in its database directory holds SQL that fails',
    action: 'Correct the file that the line names, or move it away',
  },
  patch_apply_failed: {
    reason: 'one of its own built-in updates fails',
    action: `${BACK_UP_FIRST}. Put right what the line names`,
  },
  local_buckets: {
    reason: 'this release refuses storage buckets on local storage',
    action: 'Go back to the release before, and move the buckets',
  },
  upgrade_path: {
    reason: 'its database is too old for this release',
    action: 'Install LXD 4.0 first, and go up from there',
  },
  recovery_patch_conflict: {
    reason: 'a patch file and a recovery tarball lie side by side',
    action: 'Keep the one that belongs to the recovery that was begun last',
  },
  schema_update_failed: {
    reason:
      'the conversion of the database to its own schema fails, and is rolled back each time. ' +
      'Data that the conversion does not expect does that',
    action: `${BACK_UP_FIRST}. Look the message up among LXD's issues, where such data has a known correction`,
  },
  tool_missing: {
    reason:
      'a program that its storage needs is missing, or does not fit the kernel that runs. ' +
      'With ZFS the version of the tools must fit that of the kernel module',
    action: 'Make storage tool and kernel fit: look at `zfs version` and `uname -r`, update or reboot the host',
  },
  bind_failed: {
    reason:
      'it can’t listen on its own address: the network was not up yet, the address has gone, or something else listens there',
    action: 'See that the host has that address (ip address) and that nothing else listens there (ss -ltnp)',
  },
  aborted: {
    reason:
      'the process ends itself, because it meets a state that it takes for impossible. Its database engine does that on files that it can’t read as they are',
    action: `${BACK_UP_FIRST}. Take no other member to this release. Look the message up among LXD's issues`,
  },
  confined: {
    reason:
      'snapd’s launcher fails before it runs LXD itself. After a refresh an AppArmor profile or a mount namespace is missing or outdated',
    action:
      'Load the profiles again and restart snapd: sudo systemctl restart snapd.apparmor.service snapd.service. If it stays so, reboot the host',
  },
  base_missing: {
    reason: 'the base snap that LXD runs on is not there, so LXD itself is never run',
    action: 'Install the base that the line names, with sudo snap install',
  },
  already_running: {
    reason: 'another LXD answers there already: an old process that did not end, or the LXD of another package',
    action:
      'Look which one it is (ps -C lxd -o pid,lstart,args). Its instances may be running, so end nothing before you know',
  },
  out_of_memory: {
    reason: 'the host has no memory left, and its kernel ends the process',
    action: 'See what takes the memory (free -h, systemd-cgtop), and make room',
  },
  illegal_instruction: {
    reason: 'this build uses an instruction that the processor of that host does not have',
    action:
      'Compare the processor with that of the other members (lscpu). Take no member with the same one to this release',
  },
  not_spawned: {
    reason: 'systemd can’t run snapd’s launcher, so LXD itself is never reached',
    action: 'See that snapd is installed there and whole (snap version)',
  },
  database_locked: {
    reason:
      'somebody else was writing to its database. Of members that start together one can lose that race, and its next start gets through',
    action:
      'Look again in a minute. If it stays so, see who has the database open (sudo lsof +D /var/snap/lxd/common/lxd/database)',
  },
  engine_error: {
    reason: 'its database engine gives the transaction up. Versions are not compared at all at that point',
    action:
      'Look at the disk and at the leader of the database: a leader that restarts does this once, a damaged file each time',
  },
  no_space: {
    reason: 'the disk is full',
    action: 'Free space where /var/snap/lxd/common lies',
  },
};

const UNKNOWN_ERROR: StartupErrorText = {
  reason:
    'the line above is the innermost error of its newest start. Lockstep does not know it, and it says nothing of versions',
  action: 'Put right what that line names',
};

/** Only ZFS has to fit the kernel. */
const MISSING_TOOL_ERROR: StartupErrorText = {
  reason: 'a program that its storage needs is missing',
  action: 'Install the package that has it on that host',
};

export function explainStartupError({ pattern, tool }: FailureLine): StartupErrorText {
  return tool === null || /^z(?:pool|fs)$/.test(tool) ? (STARTUP_ERRORS[pattern] ?? UNKNOWN_ERROR) : MISSING_TOOL_ERROR;
}
