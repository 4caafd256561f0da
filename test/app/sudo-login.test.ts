/** One person behind sudo can have several console names, and must not count twice by accident. */
import { afterEach, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { chooseDefaultName, CONSOLE_ADDRESS, toPerson } from '../../src/adapters/console/session.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, type World } from './world.ts';

let world: World | undefined;
afterEach(async () => {
  await world?.close();
  world = undefined;
});

const roles = {
  viewers: ['*'],
  operators: ['console:alice', 'console:lockstep'],
  approvers: ['console:bob', 'console:root'],
};

test.each([
  ['alice', 'alice'],
  ['bob', 'bob'],
  ['dana', 'root'],
  [undefined, 'root'],
])('with SUDO_USER=%s, the default name is %s', (sudoUser, name) => {
  expect(chooseDefaultName('root', sudoUser, [{ ...aCluster(), roles }])).toBe(name);
});

const given = (name: string, sudoUser: string) => toPerson(name, { osUser: 'root', sudoUser });
const unnamed = (osUser: string, sudoUser: string) => toPerson(osUser, { osUser, sudoUser, hasDefaultName: true });

test.each([
  { what: 'sudo after --as', people: [given('alice', 'dana'), unnamed('root', 'dana')], starts: false },
  { what: 'sudo after sudo -u', people: [unnamed('lockstep', 'dana'), unnamed('root', 'dana')], starts: false },
  { what: 'another login', people: [given('alice', 'dana'), unnamed('root', 'ana')], starts: true },
  { what: 'two names on a shared login', people: [given('alice', 'ops'), given('bob', 'ops')], starts: true },
  {
    what: 'allowRequester',
    people: [given('alice', 'dana'), unnamed('root', 'dana')],
    allowRequester: true,
    starts: true,
  },
  {
    what: 'two approvals by one login',
    people: [given('alice', 'al'), given('bob', 'dana'), unnamed('root', 'dana')],
    starts: false,
  },
  {
    what: 'two approvals by two logins',
    people: [given('alice', 'al'), given('bob', 'dana'), unnamed('root', 'eve')],
    starts: true,
  },
])('$what: the run starts: $starts', async ({ people, allowRequester = false, starts }) => {
  const approvals = { ...aCluster().approvals, required: people.length - 1, allowRequester };
  world = createWorld({ observation: downgradedAll(), clusters: [{ ...aCluster(), roles, approvals }] });
  const handle = createInbound(world.deps, COMMANDS);
  for (const [at, person] of people.entries()) {
    const body = { kind: 'line', text: at === 0 ? 'recover prod' : 'approve' } as const;
    await handle({
      deliveryId: `d${at}`,
      person,
      address: CONSOLE_ADDRESS,
      body,
      detached: new AbortController().signal,
    });
  }
  const [run] = await world.store.listRuns({});
  expect([run?.state, run?.approvals.length]).toEqual(
    starts ? ['approved', people.length - 1] : ['awaiting-approval', people.length - 2],
  );
});
