/**
 * With default approval settings, no run starts unless two people took part, whatever accounts they use and whatever
 * `people` says about them. Two people can always start it, in each of the ways that a refusal names.
 */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { CONSOLE_ADDRESS, toPerson } from '../../src/adapters/console/session.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { addTeam } from '../../src/cli/init/config-edits.ts';
import { editConfig } from '../../src/cli/init/config-file.ts';
import { parseTeam } from '../../src/cli/init/team.ts';
import { listPeopleNames } from '../../src/config/people.ts';
import { getPlatform, type Person } from '../../src/domain/common/person.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { evaluateApprovals } from '../../src/domain/policy/approval-validity.ts';
import { goodYaml, loadErrors, requireConfig } from '../config/support.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { aCluster, aPerson, type ClusterOptions } from '../support/observation/cluster.ts';
import { createWorld, type World } from './world.ts';

const ROOT = 'console:root';
const ACCOUNTS = {
  ada: ['slack:UADA', 'discord:1', 'console:ada'],
  ben: ['slack:UBEN', 'discord:2', 'console:ben'],
  cleo: ['slack:UCLEO', 'discord:3', 'console:cleo'],
};
type Human = keyof typeof ACCOUNTS;
const EVERYONE = [...Object.values(ACCOUNTS).flat(), ROOT];

/** Each person can also act as root. */
const listActors = (...humans: readonly Human[]) =>
  humans.flatMap((human) => [...ACCOUNTS[human], ROOT].map((account) => ({ human, account })));
const listSubsets = (items: readonly string[]): string[][] =>
  items.reduce<string[][]>((subsets, item) => subsets.flatMap((subset) => [subset, [...subset, item]]), [[]]);
const toPeople = (...entries: readonly string[][]) => entries.filter((entry) => entry.length > 0);

function buildCluster({ approvals, people }: ClusterOptions) {
  return aCluster({ roles: { operators: EVERYONE, approvers: EVERYONE }, approvals, people });
}

/** Counts the approvals that count for any three accounts, and lists the cases in which one is not by a further person. */
function tryEveryApproval(cluster: ClusterConfig, actors: ReturnType<typeof listActors>) {
  const plan = { strategy: 'patch-in-place' } as never;
  const toApproval = ({ account }: { account: string }) => ({
    record: { by: account, describedAs: account, at: 0, decision: 'approve', reason: null } as const,
    person: aPerson(account),
  });
  const wrong: string[] = [];
  let accepted = 0;
  for (const requester of actors)
    for (const approvers of actors.flatMap((first) => actors.map((second) => [first, second]))) {
      const run = { plan, requestedBy: requester.account };
      const { length } = evaluateApprovals(cluster, run, approvers.map(toApproval)).counting;
      const others = new Set(approvers.map(({ human }) => human).filter((human) => human !== requester.human));
      if (length > others.size) wrong.push(JSON.stringify({ people: cluster.people, requester, approvers }));
      accepted += length;
    }
  return { wrong, accepted };
}

function expectOnlyFurtherPeople(results: readonly ReturnType<typeof tryEveryApproval>[]): void {
  expect(results.flatMap(({ wrong }) => wrong).slice(0, 3)).toEqual([]);
  expect(results.some(({ accepted }) => accepted > 0)).toBe(true);
}

test('for every link and every three accounts, each approval that counts is by a further person', () => {
  const files = listSubsets(ACCOUNTS.ada).flatMap((ada) => listSubsets(ACCOUNTS.ben).map((ben) => toPeople(ada, ben)));
  expectOnlyFurtherPeople(files.map((people) => tryEveryApproval(buildCluster({ people }), listActors('ada', 'ben'))));
});

test('that also holds for every file that a sequence of init commands can write', () => {
  const listTyped = (name: string, [slack, , login]: readonly string[]) =>
    ['', slack, login, ROOT].map((account) => `${name} ${account}`);
  const typed = [
    ...listTyped('ada', ACCOUNTS.ada),
    ...listTyped('Ada', ACCOUNTS.ada),
    ...listTyped('ben', ACCOUNTS.ben),
  ];
  const load = (yaml: string) => requireConfig({ yaml }).clusters[0];
  function init(text: string, person: string): string | undefined {
    const target = { name: 'prod', configured: load(text), knownPeople: listPeopleNames(text) };
    const team = parseTeam({ channels: [], people: [person] }, target.knownPeople);
    const file = { path: join(tmpdir(), 'clusters.yaml'), serviceOwner: null, existing: { text } };
    return team.ok ? editConfig(file, addTeam(target, team.value)).value?.text : undefined;
  }

  // A command with several accounts or people writes what a sequence of these does. Order does not matter to the rules.
  const describeFile = (text: string): string =>
    [...listPeopleNames(text), ...(load(text).people ?? []).map((one) => one.toSorted().join())].sort().join(' ');
  const files = new Map([['', goodYaml()]]);
  for (const text of files.values())
    for (const written of typed.flatMap((person) => init(text, person) ?? []))
      if (!files.has(describeFile(written))) files.set(describeFile(written), written);

  expect(files.size).toBe(28);
  const links = new Map([...files.values()].map(load).map(({ people }) => [JSON.stringify(people), people]));
  expectOnlyFurtherPeople(
    [...links.values()].map((people) => tryEveryApproval(buildCluster({ people }), listActors('ada', 'ben'))),
  );
});

test.each([
  ['{cron: [console:root], ada: [slack:U01ADA]}', []],
  ['{cron: [console:root, console:lockstep]}', []],
  ['{ada: [slack:U01ADA, console:root]}', [expect.stringContaining('Everyone with sudo')]],
  ['{ada: [console:ada, console:lockstep]}', [expect.stringContaining('Everyone with sudo')]],
  ['{ada: [slack:U01ADA], ADA: [console:ada]}', [expect.stringContaining('differ only in case')]],
])('a file that was written by hand with the people %s', (people, errors) => {
  expect(loadErrors({ yaml: `people: ${people}\n${goodYaml()}` })).toEqual(errors);
});

describe('through the commands', () => {
  let world: World;
  afterEach(() => world.close());

  function open(options: ClusterOptions = {}) {
    const clusters = [buildCluster(options)];
    const printed: string[] = [];
    world = createWorld({ observation: downgradedAll(), clusters, text: (text) => void printed.push(text) });
    const handle = createInbound(world.deps, COMMANDS);
    let deliveries = 0;
    return {
      link: (people: string[][]) => void (clusters[0] = buildCluster({ ...options, people })),
      /** Returns what Lockstep answered, on one line. */
      type: async (user: string | Person, text: string): Promise<string> => {
        const from = printed.length;
        const person = typeof user === 'string' ? aPerson(user) : user;
        const { signal: detached } = new AbortController();
        deliveries += 1;
        const body = { kind: 'line', text } as const;
        await handle({ deliveryId: `d${deliveries}`, person, address: CONSOLE_ADDRESS, body, detached });
        await world.session.settle(detached);
        return printed.slice(from).join(' ').replaceAll(/\s+/g, ' ');
      },
      findRunId: async () => world.store.findActiveRun(clusters[0].name)?.id,
    };
  }

  test('one person never starts a run, and two can follow either way that the refusal names', async () => {
    const links = fc.tuple(fc.subarray(ACCOUNTS.ada), fc.subarray(ACCOUNTS.ben));
    const [requesters, approvers] = [listActors('ada'), listActors('ada', 'ben')];
    const ways = fc.constantFrom('link', 'request again');
    const property = fc.asyncProperty(
      links,
      fc.constantFrom(...requesters),
      fc.constantFrom(...approvers),
      ways,
      async ([ada, ben], requester, approver, way) => {
        await world?.close();
        const { type, link, findRunId } = open({ people: toPeople(ada, ben) });
        await type(requester.account, 'recover prod');
        const run = await findRunId();
        const answer = await type(approver.account, `approve ${run}`);
        if (approver.human === 'ada') expect(world.started).toEqual([]);
        if (approver.human === 'ada' || world.started.length > 0) return;
        if (approver.account === ROOT) {
          expect(answer).toMatch(/under your own name|a person is their login/);
          return;
        }
        if (way === 'link') {
          expect(answer).toMatch(new RegExp(`"NAME: \\[[^\\]]*${requester.account}`));
          link(requester.account === ROOT ? [[ROOT], [approver.account]] : toPeople(ACCOUNTS.ada, ben));
        } else {
          expect(answer).toMatch(new RegExp(`abort ${run}.*recover prod`));
          await type(approver.account, `abort ${run}`);
          const here = ACCOUNTS.ada.find((account) => getPlatform(account) === getPlatform(approver.account));
          await type(here, 'recover prod');
        }
        await type(approver.account, `approve ${await findRunId()}`);
        expect(world.started).toHaveLength(1);
      },
    );
    await fc.assert(property, { numRuns: 60, seed: 1 });
  });

  test('the plan names the missing line before anyone tries, and only while it is missing', async () => {
    const { type, link } = open();
    const plan = await type('slack:UADA', 'recover prod');
    expect(plan).not.toContain('console:ben');
    expect(plan).toContain('Approvals from the shell and Discord count only once people');
    expect(plan).toContain('"NAME: [slack:UADA, console:LOGIN, discord:USER_ID]"');
    await type('slack:UADA', 'abort');
    link([ACCOUNTS.ada]);
    expect(await type('slack:UADA', 'recover prod')).not.toContain('people');
  });

  test('people who have no platform in common can both be listed', async () => {
    const { type, link } = open();
    await type('slack:UADA', 'recover prod');
    expect(await type('discord:2', 'approve')).toContain('"NAME: [slack:UADA]" for them and "NAME: [discord:2]" for');
    link([['slack:UADA'], ['discord:2']]);
    await type('discord:2', 'approve');
    expect(world.started).toHaveLength(1);
  });

  test('a second approval must be by a third person', async () => {
    const { type } = open({ approvals: { required: 2 }, people: [ACCOUNTS.ada] });
    await type('slack:UADA', 'recover prod');
    await type('slack:UBEN', 'approve');
    expect(await type('console:ben', 'approve')).toContain('from an earlier approver (slack:UBEN)');
    expect(world.started).toEqual([]);
    await type('slack:UCLEO', 'approve');
    expect(world.started).toHaveLength(1);
  });

  test('an approver who cannot be told from the requester can still reject, or break the glass', async () => {
    const { type, findRunId } = open({ approvals: { breakGlass: ['console:ben'] } });
    await type('slack:UADA', 'recover prod');
    await type('console:ben', 'reject');
    expect(await findRunId()).toBeUndefined();
    await type('slack:UADA', 'recover prod');
    await type('console:ben', `approve ${await findRunId()} --break-glass "the chat is down"`);
    expect(world.started).toHaveLength(1);
  });

  test('a shared login is told about allowRequester, which lets it approve', async () => {
    const refused = open();
    await refused.type('console:ada', 'recover prod');
    expect(await refused.type('console:ada', 'approve')).toContain('needs approvals.allowRequester');
    await world.close();
    const { type } = open({ approvals: { allowRequester: true } });
    await type(ROOT, 'recover prod');
    await type(ROOT, 'approve');
    expect(world.started).toHaveLength(1);
  });

  test("logins have root's roles under sudo, and stay themselves", async () => {
    const { type } = open();
    const sudo = (login: string) => toPerson({ login, osUser: 'root' });
    expect(await type(sudo('dana'), 'recover prod')).toContain('Requested by dana');
    expect(await type(sudo('dana'), 'approve')).toContain('You requested this run');
    await type(sudo('erin'), 'approve');
    expect(world.started).toHaveLength(1);
  });
});
