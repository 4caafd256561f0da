/** Faults on one real member that make `update-hosts` pause there. Each returns a one-line description. */
import type { Machines } from '../machines.ts';

export const LOCK_HOLDER_UNIT = 'lab-apt';
export const BACKUP_FLAG = '/run/backup-running';

const STAGED_FILES = '/var/cache/lockstep-updates-*/archives/*.deb';

const BEFORE_STOP = `#!/bin/sh
echo "before-stop $*" >>/var/log/site-checks.log
[ -e ${BACKUP_FLAG} ] || exit 0
echo "A backup is running: ${BACKUP_FLAG} exists." >&2
exit 3
`;

export const MEMBER_FAULTS = {
  'held-lock': holdDpkgLock,
  'changed-file': changeStagedFile,
  'failing-check': installFailingCheck,
} as const;

export function isMemberFault(word: string): word is keyof typeof MEMBER_FAULTS {
  return Object.hasOwn(MEMBER_FAULTS, word);
}

/** As if an administrator had left apt at its prompt. */
async function holdDpkgLock(lab: Machines, member: string): Promise<string> {
  await lab.must(
    member,
    `systemd-run -q --collect -u ${LOCK_HOLDER_UNIT} sh -c 'sleep infinity | apt-get remove curl'`,
  );
  const isHeld = async () => (await lab.sh(member, 'lslocks -no PATH | grep -q /var/lib/dpkg/lock')).code === 0;
  await lab.waitUntil("apt holds dpkg's lock", isHeld);
  return `apt holds dpkg's lock on ${member} until you run there: systemctl stop ${LOCK_HOLDER_UNIT}`;
}

/** The file keeps its size, so apt alone would install it. */
async function changeStagedFile(lab: Machines, member: string): Promise<string> {
  const file = await lab.must(member, `ls ${STAGED_FILES} 2>/dev/null | head -n 1`);
  if (file === '') throw new Error(`${member} has no staged updates; request update-hosts first, and approve it later`);
  // These bytes are part of the time stamp in the archive's first header.
  await lab.must(member, `printf 99 | dd of='${file}' bs=1 seek=24 conv=notrunc status=none`);
  return `${file} on ${member} no longer has its hash`;
}

async function installFailingCheck(lab: Machines, member: string): Promise<string> {
  const path = '/etc/lockstep/checks/before-stop';
  await lab.runOnDisk(
    member,
    `set -e; touch ${BACKUP_FLAG}; install -D /dev/stdin ${path} <<'END'\n${BEFORE_STOP}END\n`,
  );
  return `${path} fails on ${member} until ${BACKUP_FLAG} is deleted`;
}
