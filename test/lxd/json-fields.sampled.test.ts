/** The member program reads JSON by path, so unknown fields and the order of the fields never change a result. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import { propertyRuns } from '../support/runner/sampling.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const MEMBER_DIR = fileURLToPath(new URL('../../src/lxd/member/', import.meta.url));
const members = createStepMembers();
afterEach(() => members.dispose());

const awkward = fc.string({ unit: fc.constantFrom(...'"\\{}[],:/* \nü€a0'.split('')) });
const anyValue = fc.oneof(awkward, fc.jsonValue({ maxDepth: 3 }), fc.dictionary(awkward, awkward));
const anyIndent = fc.constantFrom('', '\t');

const INSTALLED_AWKS = ['awk', 'mawk', 'gawk --posix', 'original-awk', 'busybox awk'].filter(
  (awk) => spawnSync('sh', ['-c', `${awk} 'BEGIN {}'`]).status === 0,
);

describe.each(INSTALLED_AWKS)('select_json with %s', (awk) => {
  function select(input: string, ...args: string[]) {
    const script = `export LC_ALL=C; awk() { command ${awk} "$@"; }; . lib/json.sh; select_json "$@"`;
    const { status, stdout } = spawnSync('sh', ['-c', script, 'sh', ...args], { cwd: MEMBER_DIR, input });
    return { status, lines: stdout.toString().split('\n').slice(0, -1) };
  }

  test('agrees with JSON.stringify', () => {
    const item = fc.record({ a: anyValue, other: anyValue, b: fc.record({ c: anyValue }) }, { requiredKeys: [] });
    const property = fc.property(anyValue, fc.array(item), anyIndent, (other, list, indent) => {
      const text = JSON.stringify({ other, list, last: other }, null, indent);
      expect(select(text, 'list/*', 'b/c', 'a')).toEqual({
        status: 0,
        lines: list.map(({ a, b }) => JSON.stringify({ c: b?.c, a })),
      });
      expect(select(text, 'last').lines).toEqual([JSON.stringify(other).replace(/^"(.*)"$/s, '$1')]);
    });
    fc.assert(property, { numRuns: propertyRuns(200) });
  });

  test('fails for a missing path and for every incomplete object, and prints no partial value', () => {
    const text = '{"a":["x\\"}",12]}';
    expect(select(`Warning: "x"\n${text} "y"`, 'a/1')).toEqual({ status: 0, lines: ['12'] });
    expect(select(text, 'b/*').status).toBe(1);
    for (let length = 0; length < text.length; length += 1) {
      const { status, lines } = select(text.slice(0, length), 'a/*');
      expect({ status, lines }).toEqual({ status: 1, lines: ['x\\"}', '12'].slice(0, lines.length) });
    }
  });
});

const ID = '0f8fad5b-d9cb-469f-a165-70867728950e';
const SERVER = {
  api_extensions: ['cluster_healing', 'operations_get_query_all_projects'],
  config: { 'cluster.healing_threshold': '30', 'maas.api.key': 'SECRET' },
  environment: { server_name: 'm1', server_clustered: true, certificate_fingerprint: 'a'.repeat(64) },
};
const OPERATION = {
  id: ID,
  class: 'task',
  description: 'Evacuating cluster member',
  status: 'Running',
  status_code: 103,
  resources: new Map([['instances', ['/1.0/instances/web1']]]),
  metadata: { token: 'SECRET' },
  may_cancel: false,
  err: '',
  child_count: 0,
  location: 'm1',
};
/** What a reader would pick up from an unknown field if it searched the text. */
const DECOYS = [
  { ...OPERATION, id: ID.replace('0', '1'), err: 'SECRET', location: 'SECRET' },
  { server_name: 'SECRET', certificate_fingerprint: 'b'.repeat(64), 'cluster.healing_threshold': '5' },
  { type: 'error', error: 'SECRET', status_code: 102, rows: [[7], ['state:0'], ['raft:decoy:1']] },
  ['Offline', 'Unavailable', 'resolved'].map((status) => ({ status })),
  ['/1.0/projects/SECRET', '/1.0/networks/SECRET', ...SERVER.api_extensions],
];

/** Shuffles the fields of every object and adds unknown ones. A Map stands for an object whose keys are data. */
function vary(value: unknown): fc.Arbitrary<unknown> {
  if (Array.isArray(value)) return fc.tuple(...value.map(vary));
  if (typeof value !== 'object' || value === null) return fc.constant(value);
  const known = (value instanceof Map ? [...value] : Object.entries(value)).map(([key, one]) =>
    vary(one).map((varied) => [key, varied]),
  );
  const name = awkward.map((text) => `new_${text}`);
  const field = fc.tuple(name, fc.oneof(anyValue, fc.constant(DECOYS)));
  return fc
    .tuple(fc.tuple(...known), fc.array(field, { maxLength: value instanceof Map ? 0 : 3 }))
    .map((lists) => lists.flat())
    .chain((fields) => fc.shuffledSubarray(fields, { minLength: fields.length }))
    .map((fields) => Object.fromEntries(fields));
}

const sync = (metadata: unknown) => ({ type: 'sync', status: 'Success', status_code: 200, error: '', metadata });
const sql = (...rows: unknown[][]) => sync({ Results: [{ type: 'select', columns: ['entry'], rows }] });
const FAILURE = { type: 'error', error: 'No leader', metadata: null };
const OPERATIONS = sync(new Map([['running', [OPERATION]]]));
const PROJECTS = sync(['/1.0/projects/default']);
const RUNNING = `{"id":"${ID}","class":"task","description":"Evacuating cluster member","status_code":103,"location":"m1"}`;
const RUNNING_WITH_INSTANCE = RUNNING.replace('}', ',"instances":["/1.0/instances/web1"]}');

/** Answers from the file that is named after the last part of the URL's path. */
const FAKE_CURL = `#!/bin/sh
for url; do :; done
url=\${url%%\\?*}
case $url in */ready) printf 200 ;; *) cat "$LOCKSTEP_ROOT/answers/\${url##*/}" ;; esac
`;

/** The file, a script that calls its reader, the responses by name, and what the script must print. */
const READERS: [string, string, Record<string, unknown>, string][] = [
  [
    'probe/daemon.sh',
    'filter_api_response; cat api api-fields',
    { api: sync(SERVER) },
    JSON.stringify({ api_extensions: SERVER.api_extensions, ...SERVER.environment }),
  ],
  ['probe/connectivity.sh', 'lists_offline_member; echo $?', { members: sync([{ status: 'Online' }]) }, '1'],
  ['probe/connectivity.sh', 'lists_offline_member && echo yes', { members: sync([{ status: 'Offline' }]) }, 'yes'],
  [
    'probe/connectivity.sh',
    'test_connection() { echo "$1 $2"; }; : >connectivity; collect_connectivity; sort connectivity',
    { local: sql([1, 'm2:8443'], ['cluster.https_address', 'm1:8443']) },
    'own m1:8443\npeer m2:8443',
  ],
  [
    'probe/workload.sh',
    'read_server_name; print_operation_lists',
    { '1.0': sync(SERVER), operations: OPERATIONS },
    RUNNING_WITH_INSTANCE,
  ],
  [
    'lib/readiness.sh',
    'echo 7.50 1.00 >"$PROC/uptime"; print_readiness_values',
    { operations: sync(new Map([['running', [{ ...OPERATION, description: 'Restarting instance' }]]])) },
    'ready-at=7.50 requested=web1',
  ],
  [
    'probe/workload.sh',
    'parts_dir=..; read_server_name; print_operation_lists; cat ../projects',
    { '1.0': sync({ ...SERVER, api_extensions: [] }), projects: PROJECTS, operations: OPERATIONS },
    `${RUNNING_WITH_INSTANCE}\n/1.0/projects/default`,
  ],
  [
    'commands/list-operations.sh',
    'parts_dir=..; print_operations_by_project',
    { projects: PROJECTS, operations: OPERATIONS },
    RUNNING.replace(
      '"status_code":103',
      '"status":"Running","resources":{"instances":["/1.0/instances/web1"]},"may_cancel":false,"err":""',
    ),
  ],
  [
    'commands/list-warnings.sh',
    'listing_source=live; collect_warning_records; cat records',
    { warnings: sync(['new', 'resolved'].map((status) => ({ uuid: ID, status }))) },
    `{"status":"new","uuid":"${ID}"}`,
  ],
  ['lib/listing.sh', 'fetch_selection /1.0 metadata || cat error', { '1.0': FAILURE }, '"error":"No leader"'],
  [
    'probe/pools.sh',
    'pool_name=fast pool_device=; print_reported_space',
    { resources: sync({ inodes: { total: 0, used: 0 }, space: { total: 100, used: 95 } }) },
    'fast api {"total":100,"used":95}',
  ],
  [
    'probe/statuses.sh',
    "echo '7/cmdline:[lxc monitor] /var/lib/lxd/containers web1' >process-lines; print_statuses",
    { web1: sync({ name: 'web1', project: 'default', status_code: 110, config: { 'user.key': 'SECRET' } }) },
    '{"name":"web1","project":"default","status_code":110}',
  ],
  [
    'commands/measure-volumes.sh',
    'print_own_pools',
    { '1.0': sync(SERVER), sql: sql(['zfs local tank']) },
    'zfs local tank',
  ],
  ['lib/sql.sh', 'count_rows nodes 1 && echo $row_count', { sql: sql([3]) }, '3'],
  ['lib/dead-member.sh', 'print_raft_addresses', { sql: sql(['raft:m1:8443']) }, 'raft:m1:8443'],
  ['lib/server-info.sh', 'read_name_from "$(cat api)" && echo $server_name', { api: sync(SERVER) }, 'm1'],
  ['lib/maintenance.sh', 'call_lxd_api 9 GET /1.0 || echo $lxd_error', { '1.0': FAILURE }, 'No leader'],
  [
    'lib/maintenance.sh',
    'read_own_member && echo $is_evacuated',
    { '1.0': sync(SERVER), sql: sql(['state:2']) },
    'yes',
  ],
  [
    'lib/maintenance.sh',
    'instance_path=/web1 instance_query=; read_instance_status && echo $instance_status',
    { web1: sync({ status_code: 103 }) },
    'running',
  ],
  [
    'lib/instance-readings.sh',
    "instance_path=/vm1 instance_query= instance_key=vm1; print_instance_reading | sed 's/^config vm1 [0-9]*/config/'",
    {
      vm1: sync({
        status_code: 103,
        type: 'virtual-machine',
        config: { 'volatile.uuid': ID },
        expanded_devices: new Map(),
      }),
      state: sync({
        pid: 7,
        processes: 3,
        network: new Map([['eth0', { hwaddr: 'aa', host_name: 'tap0', addresses: [] }]]),
      }),
    },
    [
      `config {"status_code":103,"type":"virtual-machine","volatile.uuid":"${ID}"}`,
      'interface vm1 {"hwaddr":"aa","host_name":"tap0","addresses":[]}',
      'state vm1 {"pid":7,"processes":3}',
    ].join('\n'),
  ],
  [
    'steps/reload.sh',
    'require_leader && echo leads',
    { '1.0': sync(SERVER), sql: sql(['state:0']), '%6D%31': sync({ roles: ['database', 'database-leader'] }) },
    'leads',
  ],
  [
    'lib/member-state.sh',
    'read_state_operations && echo "$state_operations"',
    { operations: OPERATIONS },
    '{"description":"Evacuating cluster member","status":"Running"}',
  ],
  [
    'lib/member-state.sh',
    'run_lxd_operation POST /state {} || echo $operation_id $lxd_error',
    { state: sync(OPERATION), wait: sync({ ...OPERATION, err: 'No space' }) },
    `${ID} No space`,
  ],
  [
    'lib/concurrent-work.sh',
    'list_instance_operations && echo "$instance_operations"',
    { operations: sync(new Map([['running', [{ ...OPERATION, description: 'Starting instance' }]]])) },
    ID,
  ],
  [
    'lib/concurrent-work.sh',
    'instance_key=web1 instance_path=/web1 instance_query=; read_instance_status && is_instance_ephemeral && print_instance_start',
    { web1: sync({ status_code: 103, ephemeral: true, last_used_at: '2027-01-04T15:00:00Z' }) },
    'web1@2027-01-04T15:00:00Z',
  ],
  [
    'lib/stray-processes.sh',
    'list_moving_labels default && echo "$moving_labels"',
    {
      operations: sync(
        new Map([
          [
            'running',
            [{ ...OPERATION, description: 'Migrating instance', resources: { instances: ['/1.0/instances/web1'] } }],
          ],
        ]),
      ),
    },
    'web1',
  ],
  [
    'lib/maintenance.sh',
    'instance_path=/web1 instance_query=; set_instance_config user.key value && printf %s "$instance_description"',
    { web1: sync({ description: 'The "shop"', config: { description: 'other' } }) },
    'The \\"shop\\"',
  ],
  [
    'lib/loaded-certificate.sh',
    'read_loaded_fingerprint && echo $loaded_fingerprint',
    { '1.0': sync(SERVER) },
    'a'.repeat(64),
  ],
  [
    'lib/healing.sh',
    'threshold_from=30 threshold_to=0; read_healing_threshold && echo $threshold_copy $supports_healing',
    { '1.0': sync(SERVER), sql: sql([1]) },
    'from yes',
  ],
  [
    'lib/resources.sh',
    'find_unavailable_resources m1 && echo $unavailable',
    {
      'storage-pools': sync(['/1.0/storage-pools/local']),
      networks: sync(['/1.0/networks/br0', '/1.0/networks/eth0']),
      eth0: sync({ status: '', managed: false }),
      local: sync({ status: 'Created' }),
      br0: sync({ status: 'Unavailable' }),
    },
    ',network:br0,',
  ],
  [
    'lib/saved-settings.sh',
    'SNAPD_API_SOCKET=lxd; print_tracking_details',
    { lxd: { result: { 'tracking-channel': '5.21/stable/fix', 'cohort-key': '+' } } },
    'tracking: 5.21/stable/fix\ncohort: +',
  ],
  [
    'lib/ceph.sh',
    'ceph_nodes=$(cat nodes) ceph_host=m1.example; print_ceph_ids osd',
    { nodes: { mon: { m1: ['a'] }, osd: { m2: [2], m1: [0, 1] } } },
    '0 1',
  ],
  [
    'steps/await-ceph.sh',
    'read_ceph_daemons() { ceph_osds= ceph_monitors=a; }; call_ceph() { cat $1; }; : >pg; has_ceph_recovered; echo $ceph_problem',
    { quorum_status: { quorum_names: ['a', 'b'] } },
    'ceph-not-clean',
  ],
  [
    'probe/services.sh',
    'for name in m1 m2; do echo "{\\"server_name\\":\\"$name\\"}" >api-fields; is_database_leader && echo $name; done',
    {
      members: {
        metadata: [
          { server_name: 'm1', roles: ['database'] },
          { server_name: 'm2', roles: ['database-leader'] },
        ],
      },
    },
    'm2',
  ],
];

test.each(READERS)('%s ignores unknown and reordered fields: %s', (file, script, responses, expected) => {
  const root = members.serving();
  root.standIn('curl', FAKE_CURL);
  const prelude = `cd '${MEMBER_DIR}'; . core/environment.sh; . ${file}; cd "$ROOT/answers"; parts_dir=.`;
  const property = fc.property(fc.tuple(...Object.values(responses).map(vary)), anyIndent, (varied, indent) => {
    Object.keys(responses).forEach((name, index) => root.answer(name, JSON.stringify(varied[index], null, indent)));
    const { stdout, stderr } = root.run(`${prelude}; ${script}`);
    expect(`${stdout.toString()}${stderr}`.trim()).toBe(expected);
  });
  fc.assert(property, { numRuns: propertyRuns(80) });
});

test('every file that reads JSON is tested above', () => {
  const readers = readdirSync(MEMBER_DIR, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sh') && name !== 'lib/json.sh')
    .filter((name) => /select_json|fetch_selection/.test(readFileSync(`${MEMBER_DIR}${name}`, 'utf8')));
  expect(new Set(readers)).toEqual(new Set(READERS.map(([file]) => file)));
});
