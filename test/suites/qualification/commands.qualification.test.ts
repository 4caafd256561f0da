/**
 * Runs every shell command that Lockstep can print on real members, exactly as printed and in the state for which it is
 * advised. `commands/coverage.test.ts` checks that none is left out.
 *
 * @covers src/domain/observation/packaging.ts src/text/shell-commands.ts
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { CASES, listRunnable } from './commands/cases.ts';
import { type CommandCase, Session } from './commands/session.ts';
import { PACKAGINGS } from './commands/variants.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { cleanUpTest } from '../../support/lab/cluster.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';

describe.each([...PACKAGINGS, 'incus-7', 'zabbly'] as const)('%s', (packaging) => {
  function listExpected(one: CommandCase): readonly string[] {
    if (packaging !== 'incus-7' && packaging !== 'zabbly') return listRunnable(one, packaging);
    return one.alsoOn?.includes(packaging) === true ? listRunnable(one, 'incus') : [];
  }

  let lab: Lab;
  let isHealthy = true;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  for (const one of CASES.filter((each) => listExpected(each).length > 0)) {
    test(one.name, async () => {
      if (!isHealthy) await lab.reset();
      isHealthy = false;
      const session = new Session(lab, LAB_PACKAGINGS[packaging]);
      await session.noteWorkloads();
      await one.run(session);
      expect([...session.pasted].toSorted()).toEqual(listExpected(one).toSorted());
      if (one.needsReset === true) return;
      await session.waitUntilHealthy();
      isHealthy = true;
    });
  }
});
