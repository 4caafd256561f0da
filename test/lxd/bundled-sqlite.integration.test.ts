/**
 * Tests reading the database on a host without sqlite3. The LXD snap bundles sqlite3, and its base snap provides the
 * dynamic loader needed to run it outside the snap.
 */
import { afterEach, describe, expect, test } from 'vitest';
import { MEMBER_COMMANDS } from '../../src/lxd/member-commands.ts';
import { LXD_DATABASE_DIR, createOnlineMember, type FakeMemberRoot } from '../support/member/member-root.ts';
import { probe } from '../support/member/probe.ts';

const ROWS = 'id,name,address,schema,api_extensions,heartbeat,state\r\n1,m1,10.0.0.1:8443,73,402,,0\r\n';
/** A fake sqlite3 that writes the fixture rows to the file named by its `.output` command. */
const SQLITE = `#!/bin/sh
while read -r word to; do [ "$word" = .output ] && case $to in */disk-nodes) cat "$LOCKSTEP_ROOT/rows" >"$to" ;; esac; done
exit 0
`;
/** A fake ld.so that records the library path and then runs the program. */
const LOADER = `#!/bin/sh
[ "$1" = --library-path ] || exit 64
echo "$2" >>"$LOCKSTEP_ROOT/libraries"
shift 2
exec "$@"
`;

const roots: FakeMemberRoot[] = [];

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

/** Creates a crash-looping member whose host has no sqlite3. */
function createMember(): FakeMemberRoot {
  const root = createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
  roots.push(root);
  root.keepOnly(MEMBER_COMMANDS.map(({ name }) => name).filter((name) => name !== 'sqlite3'));
  root.answer('systemctl.show', 'ActiveState=activating\nSubState=auto-restart\nNRestarts=3\n');
  root.put(`${LXD_DATABASE_DIR}/global/db.bin`, 'full');
  root.standIn('sleep', '#!/bin/sh\n');
  root.put('rows', ROWS);
  return root;
}

describe('sqlite3 bundled in the LXD snap', () => {
  test.each([
    ['core22', 'x86_64-linux-gnu', 'ld-linux-x86-64.so.2'],
    ['core24', 'aarch64-linux-gnu', 'ld-linux-aarch64.so.1'],
    ['core20', 's390x-linux-gnu', 'ld64.so.1'],
  ])('reads the tables through the loader of %s for %s', (base, machine, loader) => {
    const root = createMember();
    root.put('snap/lxd/30131/meta/snap.yaml', `name: lxd\nbase: ${base}\napps:\n  lxc:\n    command: commands/lxc\n`);
    root.put('snap/lxd/30131/bin/sqlite3', SQLITE, 0o755);
    root.put(`snap/${base}/current/usr/lib/${machine}/${loader}`, LOADER, 0o755);
    const facts = probe(root);
    expect(facts.nodes).toMatchObject({ source: 'disk', rows: [{ id: 1, apiExtensions: 402 }] });
    expect(facts.lacks).toEqual([]);
    const [libraryPath = ''] = root.read('libraries').split('\n');
    expect(libraryPath.split(':').map((directory) => directory.slice(root.path.length))).toEqual([
      '/snap/lxd/current/lib',
      `/snap/lxd/current/lib/${machine}`,
      `/snap/${base}/current/usr/lib/${machine}`,
    ]);
  });

  test('reports sqlite3 as missing if the base snap is absent', () => {
    const root = createMember();
    root.put('snap/lxd/30131/meta/snap.yaml', 'name: lxd\nbase: core22\n');
    root.put('snap/lxd/30131/bin/sqlite3', SQLITE, 0o755);
    const facts = probe(root);
    expect(facts.nodes).toBeNull();
    expect(facts.lacks).toEqual(['sqlite3']);
  });

  test('is not used if the host has sqlite3', () => {
    const root = createMember();
    root.standIn('sqlite3', SQLITE);
    expect(probe(root).nodes).toMatchObject({ source: 'disk' });
    expect(root.has('libraries')).toBe(false);
  });
});
