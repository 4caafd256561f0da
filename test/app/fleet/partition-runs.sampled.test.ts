/**
 * No run goes on into a partition. For every procedure, each member is cut off after each stage in turn, and the run must
 * pause or lose no write, apart from the outage that its card has announced. The simulator is the judge.
 *
 * @covers src/engine/execution/gate.ts src/procedures
 */
import { expect, test } from 'vitest';
import { RUN_TYPES } from '../../../src/domain/common/operation-names.ts';
import { IS_LONG_SUITE } from '../../support/runner/sampling.ts';
import {
  cutOff,
  findNewestRun,
  getAllowedOutageS,
  measureOutageAfterFault,
  request,
  REQUESTS,
} from './procedure-requests.ts';

/** The short suite has one story for each procedure. */
const MEMBERS = IS_LONG_SUITE ? ['m1', 'm2', 'm3'] : ['m3'];
const CASES = RUN_TYPES.flatMap((type) => MEMBERS.map((member) => [type, member]));

/** The run skips the stages of a reboot that is not due. */
function listExpectedStages({ stages, operation }) {
  const isDue = (name) => operation.details.hosts.some((host) => host.member === name && host.expected === 'reboot');
  return stages.filter(({ ifRebootDue }) => ifRebootDue?.some(isDue) ?? true);
}

/** Returns the number of the plan's stages. By default, the cut begins halfway through them. */
async function expectNoLoss(type: string, member: string, index?: number): Promise<number> {
  const { team, isPlanned, text } = await request(REQUESTS[type], []);
  expect(isPlanned, text).toBe(true);
  const stages = listExpectedStages((await findNewestRun(team)).plan);
  const stage = stages[index ?? Math.floor((stages.length - 1) / 2)];
  const inject = (): void => cutOff(team.sites.prod, member);
  const outageS = await measureOutageAfterFault(team, stage, inject, REQUESTS[type].confirm);
  expect.soft(outageS, `after ${stage.steps[0].id}`).toBeLessThanOrEqual(getAllowedOutageS(text));
  return stages.length;
}

test.for(CASES)('%s loses no write unannounced if %s is cut off during its run', async ([type, member]) => {
  const stageCount = await expectNoLoss(type, member, IS_LONG_SUITE ? 0 : undefined);
  if (IS_LONG_SUITE) for (let index = 1; index < stageCount; index += 1) await expectNoLoss(type, member, index);
});
