/**
 * What can become of the installation itself, on real daemons: each of the matrix's lives, and afterwards what the members themselves say.
 * Nobody may be stranded: everybody serves with the row of its binary, no instance was touched, and nothing is left that acts later.
 */
import type { Lab } from '../lab/lab.ts';
import { DATABASE, REVISIONS } from '../lab/machines.ts';
import { allServing, rows } from '../lab/state.ts';
import { impactOf, livesOf, newDirectory } from '../lab/support/cluster.ts';
import type { Life } from '../matrix/lives.ts';
import { readTimelineTail } from '../support/timeline-tail.ts';
import type { FaultReport } from './run-case.ts';
import type { World } from './world.ts';

const NOTES = '/var/snap/lxd/common/lockstep';
/** The scenario puts everybody there, and the recovery leaves them there. */
const { extensions: EXTENSIONS } = REVISIONS['501'];

export async function runLife(world: World, life: Life): Promise<FaultReport> {
  const begun = Date.now();
  const { lab, config } = world;
  world.renew();
  await lab.scenario('downgraded-all');
  const before = await livesOf(lab);
  const dir = newDirectory();
  const wrong = [...(await life.play({ cluster: 'lab', config, dir })), ...(await stranded(lab))];
  if (JSON.stringify(await livesOf(lab)) !== JSON.stringify(before)) wrong.push('an instance or LXCFS was ended');
  wrong.push(...(await impactOf(lab)));
  const state = wrong.length === 0 ? 'in step' : 'wrong';
  return {
    name: life.name,
    states: [state],
    card: '',
    wrong,
    timeline: readTimelineTail(dir),
    tookMs: Date.now() - begun,
  };
}

async function stranded(lab: Lab): Promise<readonly string[]> {
  const names = lab.members.map(({ name }) => name);
  if (!(await allServing(lab, names))) return ['a member does not serve'];
  const counts = (await rows(lab, 'm1')).filter(({ extensions }) => extensions !== EXTENSIONS);
  const left = names.map(async (name) => {
    const { stdout } = await lab.sh(
      name,
      `ls -d ${DATABASE}/patch.* ${DATABASE}/.lockstep* ${NOTES}/marker ${NOTES}/hold ${NOTES}/terminated ${NOTES}/standing 2>/dev/null`,
    );
    return stdout.split('\n').flatMap((path) => (path === '' ? [] : [`${path} is left on ${name}`]));
  });
  return [...counts.map(({ name }) => `a row of ${name} is wrong`), ...(await Promise.all(left)).flat()];
}
