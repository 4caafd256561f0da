/** Which configuration and data a shell command uses, on hosts with and without a service. */
import { describe, expect, test } from 'vitest';
import { type LocationRequest, selectLocations } from '../../src/config/locations.ts';
import type { Host } from '../../src/config/system-service.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';
import { createFakeFiles } from './support.ts';

interface HostSpec {
  /** The UID of each path that the user can see. */
  readonly owners?: Readonly<Record<string, number>>;
  readonly files?: Parameters<typeof createFakeFiles>[0];
  readonly denied?: readonly string[];
  readonly unit?: string;
}

const CONFIG = '/etc/lockstep/clusters.yaml';
const ENV_FILE = '/etc/lockstep/env';
const DATA = '/var/lib/lockstep';
const EMPTY = { text: '' };
const SERVICE = {
  owners: { [DATA]: 990, '/etc/lockstep': 0, [CONFIG]: 0 },
  files: { [`${DATA}/lockstep.db`]: EMPTY, '/home/ada/clusters.yaml': EMPTY },
};
const withFiles = (files: HostSpec['files']): HostSpec => ({ ...SERVICE, files: { ...SERVICE.files, ...files } });
const WITHOUT_SUDO = { ...withFiles({ [ENV_FILE]: { text: '', readable: false } }), owners: { [DATA]: 990 } };
const CONTAINER = { owners: { '/etc/lockstep': 10_001, [CONFIG]: 10_001 } };
const NEVER_STARTED = { owners: { '/etc/lockstep': 0, [CONFIG]: 0 } };

function select({ owners = {}, files = {}, denied = [], unit = '' }: HostSpec, request: Partial<LocationRequest> = {}) {
  const host: Host = {
    files: createFakeFiles(files, {}),
    findOwner: (path) => (owners[path] === undefined ? null : { uid: owners[path], gid: owners[path] }),
    isDenied: (path) => denied.includes(path),
    listAccounts: () => [{ name: 'lockstep', uid: 990, gid: 990, home: '/home/lockstep' }],
    readUnitEnvironment: () => unit,
  };
  const result = selectLocations({ need: 'database', cwd: '/home/ada', env: { HOME: '/root' }, ...request }, host);
  if (!result.ok) return `${result.error.text} ${richTextToString(result.error.next)}`;
  return result.value.serviceOwner === null ? 'own' : result.value.sources;
}

describe("the user's own files", () => {
  test.each([
    ['without a service', {}],
    ['on a cluster member', { owners: { [DATA]: 0, '/etc/lockstep': 0 } }],
    ['after the Debian package was only installed', { owners: { '/etc/lockstep': 0 } }],
  ])('are used %s', (_name, host) => {
    for (const need of ['config', 'database', 'start'] as const) expect(select(host, { need })).toBe('own');
  });

  test.each([{ data: 'second' }, { env: { LOCKSTEP_DATA: '/second' } }, { need: 'own' as const }])(
    'are used beside a service with %j',
    (request) => {
      for (const host of [SERVICE, WITHOUT_SUDO, CONTAINER]) expect(select(host, request)).toBe('own');
    },
  );

  test('are used by a command without data if it names them', () => {
    expect(select(SERVICE, { need: 'config', config: 'clusters.yaml' })).toBe('own');
    expect(select(WITHOUT_SUDO, { need: 'config', config: 'clusters.yaml' })).toBe('own');
  });
});

describe("the service's files", () => {
  test("are the same for every login, with the service's home directory and tokens", () => {
    const ada = select(withFiles({ '/home/ada/.env': { text: 'LOCKSTEP_CONFIG=mine.yaml\nOTHER="a\nb"\n' } }));
    const ben = select(SERVICE, { cwd: '/home/ben', env: { HOME: '/home/ben', XDG_STATE_HOME: '/home/ben/state' } });
    expect(ada).toEqual(ben);
    expect(ada).toMatchObject({
      cwd: '/',
      clustersPath: CONFIG,
      dataDir: DATA,
      env: { HOME: '/home/lockstep', CREDENTIALS_DIRECTORY: '/etc/lockstep' },
    });
  });

  test.each([
    ['', 'LOCKSTEP_DATA=/srv/data\n', '/srv/data'],
    ['', 'LOCKSTEP_DATA=/old\r\n LOCKSTEP_DATA = "/srv/my data"\r\n', '/srv/my data'],
    ['', '#LOCKSTEP_DATA=/a\n;LOCKSTEP_DATA=/b\nexport LOCKSTEP_DATA=/c\n', DATA],
    ['', 'LOCKSTEP_DATA=~/data', '/home/lockstep/data'],
    ['A=b "LOCKSTEP_DATA=/srv/my data"\n', '', '/srv/my data'],
    ['LOCKSTEP_DATA=/unit\n', 'LOCKSTEP_DATA=/srv/data', '/srv/data'],
  ])('follow the unit %j and the environment file %j', (unit, text, dataDir) => {
    const host = { ...withFiles({ [ENV_FILE]: { text }, [`${dataDir}/lockstep.db`]: EMPTY }), unit };
    expect(select(host)).toMatchObject({ dataDir });
  });

  test('are used if their configuration is named', () => {
    expect(select(SERVICE, { cwd: '/etc', config: 'lockstep/clusters.yaml' })).toMatchObject({ dataDir: DATA });
  });

  test('can be restored before the first start', () => {
    expect(select(NEVER_STARTED, { need: 'directory' })).toMatchObject({ dataDir: DATA });
  });
});

test.each<[string, HostSpec, Partial<LocationRequest>, string]>([
  ['a user without sudo', WITHOUT_SUDO, {}, 'with sudo'],
  ['the same next to an old configuration', WITHOUT_SUDO, { need: 'config' }, 'with sudo'],
  ["a member of the service's group", { ...SERVICE, denied: [DATA] }, {}, 'with sudo'],
  ["the host of the service's container", CONTAINER, {}, 'docker exec'],
  ['the same after a move from systemd', { owners: { ...CONTAINER.owners, [DATA]: 990 } }, {}, 'docker exec'],
  ['a standby host', NEVER_STARTED, {}, 'another host'],
  ['another configuration', SERVICE, { config: 'clusters.yaml' }, '--data DIR'],
  ['the same in the environment', SERVICE, { env: { LOCKSTEP_CONFIG: 'clusters.yaml' } }, '--data DIR'],
  ['another directory in .env', withFiles({ '/home/ada/.env': { text: 'LOCKSTEP_DATA=/old' } }), {}, '/old'],
  ['a malformed .env', withFiles({ '/home/ada/.env': { text: 'LOCKSTEP_DATA="/old"/x' } }), {}, '.env:1: '],
  ['an invalid directory', withFiles({ [ENV_FILE]: { text: 'LOCKSTEP_DATA=$STATE/x' } }), {}, ENV_FILE],
  ['a second service', SERVICE, { need: 'start' }, 'systemctl start'],
])('%s gets an error, and no other database', (_name, host, request, expected) => {
  expect(select(host, request)).toContain(expected);
});
