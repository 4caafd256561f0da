/** Tests the probe on a member that has only the required commands, or lacks some of them. */
import { afterEach, describe, expect, test } from 'vitest';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { MEMBER_COMMANDS } from '../../src/lxd/member-commands.ts';
import { buildLxdBinary } from '../../src/simulator/binary.ts';
import { createOnlineMember, type FakeMemberRoot } from '../support/member/member-root.ts';
import { PROBE_CALL, parseProbeOutput, probe } from '../support/member/probe.ts';

const NAMES = releaseTable.extensionNames('5.21.2');
const BINARY = buildLxdBinary({ names: NAMES, globalSchema: 73, localSchema: 43, version: '5.21.2' });
const roots: FakeMemberRoot[] = [];

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

function createMember(): FakeMemberRoot {
  const root = createOnlineMember({ current: BINARY, kept: BINARY });
  roots.push(root);
  return root;
}

describe('commands on a member', () => {
  const REQUIRED = MEMBER_COMMANDS.filter(({ isNeeded }) => isNeeded).map(({ name }) => name);

  test('needs only the commands that are listed as required', () => {
    const root = createMember();
    root.remove('bin/logger');
    root.keepOnly(REQUIRED);
    const facts = probe(root);
    expect(facts.failedParts).toEqual([]);
    expect(facts).toMatchObject({ install: 'snap', ready: 'ready', lacks: ['sqlite3', 'logger', 'openssl'] });
  });

  test("queries the local daemon with lxc if curl is missing, regardless of root's default remote", () => {
    const root = createMember();
    root.remove('bin/curl');
    root.keepOnly([...REQUIRED, 'sqlite3']);
    const server = (name: string) =>
      JSON.stringify({ metadata: { api_extensions: ['a'], environment: { server_name: name } } });
    root.answer(
      'lxc.query.sh',
      `case $3 in local:/1.0) echo '${server('m1')}' ;; /*) echo '${server('other')}' ;; esac\n`,
    );
    expect(probe(root).api).toMatchObject({ serverName: 'm1' });
  });

  test('waits for the LXD CLI, which starts slowly on a busy host', () => {
    const root = createMember();
    root.remove('bin/curl');
    root.keepOnly([...REQUIRED, 'sqlite3']);
    root.answer('lxd.waitready.sh', 'sleep 3.5\n');
    expect(probe(root).ready).toBe('ready');
  });

  test('reports missing commands', () => {
    const root = createMember();
    root.keepOnly([...REQUIRED, 'sqlite3'].filter((name) => name !== 'flock' && name !== 'tar'));
    expect(probe(root).lacks).toEqual(['tar', 'flock', 'openssl']);
  });
});

describe('a ready daemon whose database does not respond gets no SQL, which it would never cancel', () => {
  const UNRESPONSIVE = expect.arrayContaining([expect.objectContaining({ part: 'global' })]);

  test('with curl', () => {
    const root = createMember();
    root.answer('curl.database.code', '000');
    const { stdout } = root.call(PROBE_CALL);
    expect(stdout.toString()).toContain('ready 200\napi 200\nlocal 200\ndatabase 000\n\n');
    expect(parseProbeOutput(stdout)).toMatchObject({ ready: 'ready', failedParts: UNRESPONSIVE });
  });

  test('with the CLI', () => {
    const root = createMember();
    root.remove('bin/curl');
    root.keepOnly(MEMBER_COMMANDS.map(({ name }) => name).filter((name) => name !== 'curl'));
    root.answer('lxc.query.sh', 'case $3 in */images/aliases/*) exit 124 ;; esac\n');
    expect(probe(root)).toMatchObject({ ready: 'ready', failedParts: UNRESPONSIVE });
    expect(
      root
        .calls()
        .filter((call) => call.startsWith('lxd sql'))
        .map((call) => call.split(' ')[2]),
    ).toEqual(['local']);
  });
});

describe("LXD's server configuration", () => {
  const SERVER = {
    config: {
      'cluster.https_address': '10.0.0.1:8443',
      'maas.api.key': 'SECRET',
      'user.note': '"server_name": "SECRET", "api_extensions": ["SECRET"]',
    },
    api_extensions: ['a', 'b'],
    environment: { server_clustered: true, server_name: 'm1', server_version: '5.21.2' },
  };

  function createMemberWith(client: string, response: string): FakeMemberRoot {
    const root = createMember();
    root.answer('curl.api', response);

    root.answer('lxc.query.sh', 'case $3 in local:/1.0) cat "$LOCKSTEP_ROOT/answers/curl.api" ;; esac\n');
    if (client === 'lxc') root.remove('bin/curl');
    root.keepOnly(MEMBER_COMMANDS.map(({ name }) => name).filter((name) => name !== 'curl'));
    return root;
  }

  test.each([
    ['curl', JSON.stringify({ metadata: SERVER })],
    ['lxc', JSON.stringify({ metadata: SERVER }, null, '\t')],
  ])('stays on the member, apart from the cluster address (%s)', (client, response) => {
    const { stdout } = createMemberWith(client, response).call(PROBE_CALL);
    expect(stdout.toString()).not.toContain('SECRET');
    expect(parseProbeOutput(stdout).api).toEqual({
      version: '5.21.2',
      extensions: ['a', 'b'],
      serverName: 'm1',
      clustered: true,
      clusterAddress: '10.0.0.1:8443',
    });
  });

  test('is not quoted in the error for a truncated response', () => {
    const { stdout } = createMemberWith('curl', JSON.stringify({ metadata: SERVER }).slice(0, 90)).call(PROBE_CALL);
    expect(stdout.toString()).not.toContain('SECRET');
    expect(parseProbeOutput(stdout)).toMatchObject({ api: null, failedParts: [{ part: 'api', reason: 'unparsable' }] });
  });
});
