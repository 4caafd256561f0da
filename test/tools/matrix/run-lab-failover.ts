/**
 * Runs the failover scenarios on real daemons and verifies the result on the members. Every member must be
 * online with a recorded API extension count that matches its binary, no instance may be affected, and no file may
 * remain that takes effect later.
 */
import type { Lab } from '../lab/lab.ts';
import { DATABASE, REVISIONS } from '../lab/machines.ts';
import { allDaemonsReady, readNodeRows } from '../lab/state.ts';
import { readImpact, readWorkloadPids } from '../../support/lab/cluster.ts';
import type { FailoverScenario } from './failover-scenarios.ts';
import type { ProxiedLab } from './proxied-lab.ts';

const LOCKSTEP_DIR = '/var/snap/lxd/common/lockstep';
/** The scenario puts all members on this revision, and the recovery does not change it. */
const { extensions: EXTENSIONS } = REVISIONS['501'];

/** Returns the problems that were found. */
export async function runFailoverScenario(world: ProxiedLab, scenario: FailoverScenario): Promise<readonly string[]> {
  const { lab, config } = world;
  world.renew();
  await lab.scenario('downgraded-all');
  const before = await readWorkloadPids(lab);
  const wrong = [
    ...(await scenario.play({ cluster: 'lab', config, dir: world.data })),
    ...(await findClusterProblems(lab)),
  ];
  if (JSON.stringify(await readWorkloadPids(lab)) !== JSON.stringify(before))
    wrong.push('an instance or LXCFS was stopped');
  return [...wrong, ...(await readImpact(lab))];
}

async function findClusterProblems(lab: Lab): Promise<readonly string[]> {
  const names = lab.members.map(({ name }) => name);
  if (!(await allDaemonsReady(lab, names))) return ['a member is not online'];
  const wrongRows = (await readNodeRows(lab, 'm1')).filter(({ extensions }) => extensions !== EXTENSIONS);
  const leftovers = names.map(async (name) => {
    const { stdout } = await lab.sh(
      name,
      `ls -d ${DATABASE}/patch.* ${DATABASE}/.lockstep* ${LOCKSTEP_DIR}/marker ${LOCKSTEP_DIR}/hold ${LOCKSTEP_DIR}/terminated ${LOCKSTEP_DIR}/standing 2>/dev/null`,
    );
    return stdout.split('\n').flatMap((path) => (path === '' ? [] : [`${path} is left on ${name}`]));
  });
  return [
    ...wrongRows.map(({ name }) => `the recorded API extension count of ${name} is wrong`),
    ...(await Promise.all(leftovers)).flat(),
  ];
}
