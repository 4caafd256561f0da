/** Puts the lab into the outage that follows a downgrade of all members. */
import type { Lab } from '../../lab/lab.ts';

const COMMON_DIR = '/var/snap/lxd/common';
/** The files of the previous recovery would be taken for those of the next, and the log would grow with every round. */
const CLEAN_UP = `rm -rf ${COMMON_DIR}/lockstep ${COMMON_DIR}/by-hand /var/backups/lockstep ${COMMON_DIR}/lxd/database/patch.global.sql
: >${COMMON_DIR}/lxd/logs/lxd.log`;
const RESTART = `echo reload >${COMMON_DIR}/state && kill -KILL "$(cat ${COMMON_DIR}/lxd.pid)"`;

/**
 * Undoes a recovery from the scenario `downgraded-all`: records the newer release's API extension count again, and
 * restarts the daemons. That takes a fraction of the time of a reset and another downgrade.
 */
export async function repeatOutage(lab: Lab): Promise<void> {
  const names = lab.members.map(({ name }) => name);
  await Promise.all(names.map((name) => lab.must(name, CLEAN_UP)));
  await lab.runSql('m1', 'UPDATE nodes SET api_extensions = 318');
  await Promise.all(names.map((name) => lab.must(name, RESTART)));
  const hasFailed = async (name: string): Promise<boolean> =>
    (await lab.sh(name, `grep -q 'version is behind' ${COMMON_DIR}/lxd/logs/lxd.log`)).code === 0;
  await lab.waitUntil('all members crash-loop', async () => (await Promise.all(names.map(hasFailed))).every(Boolean));
}
