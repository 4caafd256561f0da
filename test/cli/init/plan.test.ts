/** The clusters.yaml that `lockstep init` plans, for a new file and for an existing one. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseInitOptions } from '../../../src/cli/init/options.ts';
import { planConfig } from '../../../src/cli/init/plan.ts';
import { askQuestions } from '../../../src/cli/init/questions.ts';
import { buildTarget } from '../../../src/cli/init/target.ts';
import { parseChannel, parseTeam, parseTeamMember } from '../../../src/cli/init/team.ts';
import { goodYaml, PRIVATE_KEY, requireConfig } from '../../config/support.ts';

const FILES = Object.fromEntries(
  ['prod', 'staging'].flatMap((name) => [
    [`/etc/lockstep/${name}.key`, { text: PRIVATE_KEY }],
    [`/etc/lockstep/${name}.known_hosts`, { text: '' }],
  ]),
);
const HOSTS = { m1: '10.0.0.1', m2: '10.0.0.2' };
const TEAM = ['--channel', 'C01OPS', '--person', 'ada=U01ADA,console:ada', '--person', 'Ben Okoro 223344556677889900'];

const loadClusters = (yaml: string) => requireConfig({ yaml, files: FILES }).clusters;

function findTarget(yaml: string | null, args: readonly string[]) {
  const options = parseInitOptions(args).value;
  const existing = yaml === null ? null : { text: yaml, clusters: loadClusters(yaml) };
  const file = { path: join(tmpdir(), 'clusters.yaml'), serviceOwner: null, existing };
  const configured = existing?.clusters.find(({ name }) => name === options.name) ?? null;
  return { options, file, target: buildTarget(file, options, configured).value };
}

function plan(
  yaml: string | null,
  args: readonly string[],
  hosts: object = HOSTS,
  setUp = Object.keys(hosts),
  schedule = null,
) {
  const { options, file, target } = findTarget(yaml, args);
  const members = Object.entries(hosts).map(([name, hostName]) => ({
    name,
    route: { destination: { host: hostName, jumps: [] }, hostName, port: 22, proxy: null, hasKeyAlias: false },
  }));
  const parsed = parseTeam(options, target.knownPeople);
  if (!parsed.ok) return parsed;
  const team = parsed.value;
  return planConfig(
    {
      file,
      target,
      members,
      team,
      schedule,
      access: target.access,
      client: 'node-ssh',
      adminSshConfig: null,
      jump: null,
    },
    setUp,
  );
}

const FIRST = plan(null, ['--name', 'prod', ...TEAM]).value.text;

test('a new file has the channel, the people and their roles, and is read-only by default', () => {
  const everyone = ['slack:U01ADA', 'console:ada', 'discord:223344556677889900'];
  expect(loadClusters(FIRST)).toMatchObject([
    {
      name: 'prod',
      members: [{ name: 'm1', host: '10.0.0.1' }, { name: 'm2' }],
      ssh: { access: 'read-only', keyPath: '/etc/lockstep/prod.key' },
      channels: { slack: 'C01OPS' },
      roles: { operators: everyone, approvers: everyone },
      people: [['slack:U01ADA', 'console:ada'], ['discord:223344556677889900']],
    },
  ]);
});

test('the same options again change nothing, and another access changes one line', () => {
  expect(plan(FIRST, ['--name', 'prod', ...TEAM]).value).toEqual({ text: FIRST, diff: [] });
  expect(plan(FIRST, ['--name', 'prod', '--allow', 'maintain']).value.diff).toEqual([
    '-       access: read-only',
    '+       access: restricted',
  ]);
});

test('a second cluster gets its own key and only the people who are named', () => {
  const { text, diff } = plan(FIRST, ['--name', 'staging', '--person', 'ada'], { s1: '10.0.1.1' }).value;
  expect(diff.filter((line) => !line.startsWith('+'))).toEqual([]);
  expect(loadClusters(text)).toMatchObject([
    loadClusters(FIRST)[0],
    { ssh: { keyPath: '/etc/lockstep/staging.key' }, roles: { operators: ['slack:U01ADA', 'console:ada'] } },
  ]);
});

test('adds a member only once it is set up, and renames one that has kept its host', () => {
  const listNames = (hosts: object, setUp?: string[]) =>
    loadClusters(plan(FIRST, ['--name', 'prod'], hosts, setUp).value.text)[0].members.map(({ name }) => name);
  expect(listNames({ ...HOSTS, m3: '10.0.0.3', m4: '10.0.0.4' }, ['m1', 'm4'])).toEqual(['m1', 'm2', 'm4']);
  expect(listNames({ m1: HOSTS.m1, renamed: HOSTS.m2 })).toEqual(['m1', 'renamed']);
});

test('leaves shell access only when all members are set up, and keeps the user of the jump host', () => {
  const shell = goodYaml({ 10: '      sudo: true\n      jump: bastion' });
  const args = ['--name', 'prod', '--allow', 'repair'];
  expect(plan(shell, args, HOSTS, ['m1']).value.diff).toEqual([]);
  expect(loadClusters(plan(shell, args).value.text)).toMatchObject([
    { ssh: { access: 'restricted', user: 'lockstep-member', sudo: false, jump: 'ubuntu@bastion' } },
  ]);
});

test.each([
  ["another person's account", FIRST, 'cleo U01ADA', 'listed for both "ada" and "cleo"'],
  ['another spelling of a name', FIRST, 'Ada console:lovelace', 'differ only in case'],
  ['a name with other punctuation', FIRST, 'ben.okoro console:ben', 'differ only in case'],
  ['a comment that is not UTF-8', `# Z\ufffdrich\n${FIRST}`, 'cleo U01CLEO', 'UTF-8'],
])('refuses %s', (_name, yaml, person, cause) => {
  expect(plan(yaml, ['--name', 'prod', '--person', person]).error.text).toContain(cause);
});

describe('adding an account', () => {
  const withRoles = (text: string) => FIRST.replace(/ {4}roles:\n(?: {6}.*\n)+/, `    roles: ${text}\n`);
  const addPerson = (yaml: string, person: string) =>
    loadClusters(plan(yaml, ['--name', 'prod', '--person', person]).value.text)[0];

  test.each([
    ['an operator', '{operators: [ada]}', 'ada 4242424242', ['slack:U01ADA', 'console:ada', 'discord:4242424242']],
    ['a person without a role', '{operators: [console:dan]}', 'ada 4242424242', ['console:dan']],
    ['an operator who has no name yet', '{operators: [slack:U01DAN]}', 'dan U01DAN console:dan', ['slack:U01DAN']],
  ])('gives %s no role', (_name, roles, person, operators) => {
    const cluster = addPerson(withRoles(roles), person);
    expect(cluster.roles).toEqual({ operators, approvers: [] });
    expect(cluster.people).not.toEqual(loadClusters(FIRST)[0].people);
  });

  test('differs from naming the person, which gives both roles', () => {
    expect(addPerson(withRoles('{operators: [ada]}'), 'ada').roles.approvers).toEqual(['slack:U01ADA', 'console:ada']);
  });
});

describe('the questions', () => {
  async function answer(yaml: string | null, args: readonly string[], typed: string[]) {
    const { options, target } = findTarget(yaml, args);
    const prompts: string[] = [];
    const ask = async (prompt: string) => {
      prompts.push(prompt.split(' ')[0]);
      return typed.shift() ?? '';
    };
    const given = { team: parseTeam(options, target.knownPeople).value, access: options.access };
    return { ...(await askQuestions({ isInteractive: true, print() {}, ask }, given, options, target)), prompts };
  }

  test('are repeated after a wrong answer', async () => {
    expect(await answer(null, [], ['#ops', ' C01OPS ', 'ada', 'ada U01ADA', '', '3', 'Repair'])).toMatchObject({
      team: { channels: [{ id: 'C01OPS' }], members: [{ name: 'ada', accounts: ['slack:U01ADA'] }] },
      access: { access: 'restricted', groups: ['service', 'database'] },
    });
  });

  test('include the update schedule with maintain, until the cluster has one', async () => {
    const args = ['--name', 'prod', '--allow', 'maintain'];
    const { schedule } = await answer(FIRST, args, ['Tuesday', 'second Tuesday 02:00', 'Berlin', 'Europe/Berlin']);
    const { text } = plan(FIRST, args, HOSTS, undefined, schedule).value;
    expect(loadClusters(text)[0].updateSchedule).toEqual({
      week: 2,
      day: 'tue',
      time: '02:00',
      timezone: 'Europe/Berlin',
      options: { security: true },
    });
    expect((await answer(text, args, [])).prompts).toEqual([]);
    expect(await answer(FIRST, args, [''])).toMatchObject({ schedule: null, prompts: ['Update'] });
  });

  test.each([
    [null, [], ['Channel', 'Person', 'Access']],
    [null, ['--yes'], []],
    [null, [...TEAM, '--allow', 'watch'], []],
    [FIRST, ['--name', 'prod'], ['Access']],
  ])('ask only for what is open (%#)', async (yaml, args, prompts) => {
    const answers = await answer(yaml, args, []);
    expect(answers.prompts).toEqual(prompts);
    expect(answers.access.groups ?? []).toEqual([]);
  });

  test.each([
    ['https://example.slack.com/archives/C01OPS', { platform: 'slack', id: 'C01OPS' }],
    ['https://discord.com/channels/1/112233445566778899/', { platform: 'discord', id: '112233445566778899' }],
    ['discord:112233', { platform: 'discord', id: '112233' }],
    ['general', undefined],
  ])('read the channel %s', (typed, channel) => {
    expect(parseChannel(typed).value).toEqual(channel);
  });

  test.each([
    ['UTE U01UTE', { name: 'UTE', accounts: ['slack:U01UTE'] }],
    ['slack:group:S01ONCALL', { name: 'slack:group:S01ONCALL', accounts: [] }],
    ['console:root', { name: 'console:root', accounts: [] }],
    ['ada console:root', undefined],
    ['ada U01ADA console:lockstep', undefined],
    ['ada U01ADA ada', undefined],
    ['ada U01ADA *', undefined],
    ['ada slack:group:S01ONCALL', undefined],
    ['U01ADA', undefined],
  ])('read the person %s', (typed, member) => {
    expect(parseTeamMember(typed, []).value).toEqual(member);
  });
});

test('another spelling of a known name is refused at once, so that the question can be asked again', () => {
  expect(parseTeamMember('Ada U01ADA2', ['ada']).error?.next).toContain('under "ada"');
});
