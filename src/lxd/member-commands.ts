/**
 * The commands that the member program calls, each with the Debian or Ubuntu package that provides it. The probe
 * reports which of them are missing, and a test compares this list with the program. `snap`, `lxd`, `lxc` and the tools that install
 * Debian packages are omitted because the packaging is checked separately, `find` and `chown` because only `update-hosts` needs them and every Debian system has them, `nsenter` because it is installed with `flock`, `unsquashfs` because it is installed with snapd, `ss` because it
 * is installed with the `ip` that OVN networks need, `zpool`, `zfs`, `lvs`, `dmsetup` and `modinfo` because the daemon has them wherever a pool needs them, `sshd` because it is called only where it runs, and `sudo` because the probe cannot start without it where it is needed.
 */
export interface MemberCommand {
  readonly name: string;
  readonly package: string;
  /** False if the command is optional: the scripts work without it, with reduced functionality. */
  readonly isNeeded: boolean;
}

const requiredCommands = (packageName: string, names: string): readonly MemberCommand[] =>
  names.split(' ').map((name) => ({ name, package: packageName, isNeeded: true }));

export const MEMBER_COMMANDS: readonly MemberCommand[] = [
  ...requiredCommands(
    'coreutils',
    'base64 cat chgrp chmod cksum cp cut date dd du env head id ln ls mkdir mktemp mv od paste readlink rm sha256sum sleep sort stat sync tail timeout tr uname wc',
  ),
  ...requiredCommands('dash', 'sh'),
  ...requiredCommands('grep', 'grep'),
  ...requiredCommands('sed', 'sed'),
  ...requiredCommands('mawk', 'awk'),
  ...requiredCommands('systemd', 'journalctl systemctl'),
  ...requiredCommands('tar', 'tar'),
  ...requiredCommands('util-linux', 'flock'),
  { name: 'curl', package: 'curl', isNeeded: false },
  { name: 'sqlite3', package: 'sqlite3', isNeeded: false },
  { name: 'logger', package: 'bsdutils', isNeeded: false },
  { name: 'openssl', package: 'openssl', isNeeded: false },
];
