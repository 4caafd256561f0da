/** Reads on real members what host updates have changed. */
import type { Machines } from '../../tools/lab/machines.ts';
import { runOnAll } from '../../tools/lab/updates/mirror.ts';

/** Independent of Lockstep's own check: it looks at every process that is not in a container. */
const LIST_OUTDATED = String.raw`for process in /proc/[0-9]*; do
    [ "$(readlink $process/ns/pid)" = "$(readlink /proc/1/ns/pid)" ] || continue
    if grep -qsE ' r.x. .* /(usr|lib)/.* \(deleted\)$' $process/maps; then cat $process/comm; fi
  done`;

export function readBootIds(lab: Machines): Promise<readonly string[]> {
  return runOnAll(lab, 'cat /proc/sys/kernel/random/boot_id');
}

export async function listRebooted(lab: Machines, earlierBootIds: readonly string[]): Promise<readonly string[]> {
  const bootIds = await readBootIds(lab);
  return lab.members.map(({ name }) => name).filter((_, index) => bootIds[index] !== earlierBootIds[index]);
}

/** Returns for each member a line with the name, version and status of every package. */
export function readVersions(lab: Machines): Promise<readonly string[]> {
  return runOnAll(lab, "dpkg-query -W -f '${Package} ${Version} ${db:Status-Status}\\n'");
}

/** Returns for each member the names of the processes that run a replaced program or library. */
export function listOutdatedProcesses(lab: Machines): Promise<readonly string[]> {
  return runOnAll(lab, LIST_OUTDATED);
}
