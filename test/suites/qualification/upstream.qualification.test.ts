/**
 * Runs `npm run upstream` against newly installed daemons, including the newest Incus that Debian packages.
 *
 * @covers src/domain/observation/daemon-rules.ts src/lxd/data
 */
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { cleanUpTest } from '../../support/lab/cluster.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { createWorkstation, listSetUpMembers } from '../../support/lab/workstation.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';

const SCRIPT = fileURLToPath(new URL('../../tools/upstream/cli.ts', import.meta.url));
const TSX = fileURLToPath(new URL('../../../node_modules/.bin/tsx', import.meta.url));

afterEach(cleanUpTest);

describe.each(['incus-next', 'signed', 'lxd'] as const)('%s', (packaging) => {
  const { client } = LAB_PACKAGINGS[packaging];
  let lab: Lab;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging, members: 1, isBare: true });
  });
  afterAll(() => lab?.down());

  test('refuses a host with an instance or a cluster, and passes on a new one', async () => {
    const workstation = await createWorkstation(lab);
    workstation.trustMembers();
    const runScript = () => workstation.run(`'${TSX}' '${SCRIPT}' admin@m1`);

    await lab.must(
      'm1',
      `set -e; ${client} storage create own dir; ${client} project create other
      ${client} init --empty precious --storage own --project other --config security.privileged=true`,
    );
    expect(await runScript()).toEqual({ code: 2, output: expect.stringContaining('has instances') });
    expect(await listSetUpMembers(lab)).toEqual([]);
    expect(await lab.must('m1', `${client} config get core.https_address`)).toBe('');
    await lab.must('m1', `${client} delete precious --project other`);

    const { code, output } = await runScript();
    expect(code, output).toBe(0);
    expect(await lab.instances('m1')).toEqual(['lockstep-check']);

    expect(await runScript()).toEqual({ code: 2, output: expect.stringContaining('member of a cluster') });
  });
});
