/**
 * Runs the script from `lockstep member-setup` in a copy of this machine, with its real useradd, sudo, PAM and sshd.
 *
 * @covers src/cli/member-setup src/lxd/member/core
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { formatCallWords } from '../../../src/lxd/call.ts';
import { buildProbeCall } from '../../../src/lxd/probe-calls.ts';
import { CLI, ensureBuilt } from '../../support/runner/build.ts';
import { type IsolatedSystem, startIsolatedSystem } from '../../support/installation/own-system.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const KEYS_FILE = '/var/lib/lockstep-member/.ssh/authorized_keys';
const POLICY_FILE = '/etc/lockstep/member.conf';
const VERSION_CALL = 'lockstep-member version';
/** Lists everything that the script may touch, with inode numbers, so that a rewritten file counts as a change. */
const LIST_STATE = `cat /etc/passwd /etc/group /etc/shadow
find /etc/lockstep /etc/sudoers.d /usr/local/bin /var/lib/lockstep-member* -type f -printf '%p %i %m %u\\n' -o -print 2>/dev/null | sort || :`;

const directory = makeTemporaryDirectory();
let system: IsolatedSystem;
let cleanState: string;

function runShell(text: string, input?: string): string {
  const { code, said } = system.exec(text, input);
  expect(code, `${text}\n${said}`).toBe(0);
  return said;
}

/** Prints the script for a cluster with this access mode, whose key is `first`. */
function printScript(access: string, ...args: readonly string[]): string {
  const ssh = `{access: ${access}, user: lockstep-member, key: first, knownHosts: known_hosts}`;
  writeFileSync(join(directory.path, 'clusters.yaml'), `clusters: {prod: {members: [m1], ssh: ${ssh}}}`, {
    mode: 0o600,
  });
  const options = { cwd: directory.path, env: {}, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [CLI, 'member-setup', 'prod', ...args], options);
  expect(status, stderr).toBe(0);
  return stdout;
}

function setUp(access: string, ...args: readonly string[]): readonly string[] {
  return runShell('sh', printScript(access, ...args))
    .trimEnd()
    .split('\n');
}

/** The copy has its own network, so this reaches only its own sshd. */
function logIn(command: string, key = 'first', options = ''): ReturnType<IsolatedSystem['exec']> {
  const client = '-F none -o BatchMode=yes -o StrictHostKeyChecking=accept-new -o LogLevel=ERROR';
  return system.exec(`ssh ${client} ${options} -o User=lockstep-member -i ${key} 127.0.0.1 '${command}'`);
}

function configureSshd(text: string): void {
  runShell('cat > /etc/ssh/sshd_config; systemctl reset-failed; systemctl restart ssh', `${text}\n`);
}

const readAllowed = (): readonly string[] => runShell(`sed -n 's/^allow //p' ${POLICY_FILE}`).split('\n').slice(0, -1);
const listWarnings = (lines: readonly string[]): readonly string[] => [
  ...new Set(lines.flatMap((line) => /^warning \[(.*?)\]/.exec(line)?.slice(1) ?? [])),
];

beforeAll(async () => {
  ensureBuilt();
  system = await startIsolatedSystem();
  runShell('ssh-keygen -A; rm -f /run/nologin; systemctl start systemd-user-sessions');
  for (const key of ['first', 'second', 'third', 'ca']) {
    runShell(`ssh-keygen -q -t ed25519 -N '' -f ${key}`);
    for (const file of [key, `${key}.pub`])
      writeFileSync(join(directory.path, file), readFileSync(system.hostPath(`/root/${file}`)), { mode: 0o600 });
  }
  cleanState = runShell(LIST_STATE);
});

beforeEach(() => {
  setUp('read-only', '--remove');
  runShell('rm -rf /etc/lockstep first-cert.pub');
  configureSshd('UsePAM yes');
});

afterAll(async () => {
  await system.close();
  directory.remove();
});

test.each(['yes', 'no'])('with UsePAM %s, the key runs the program as root and nothing else', (usePam) => {
  configureSshd(`UsePAM ${usePam}`);
  const lines = setUp('read-only');
  expect(lines.slice(-2)).toEqual(['access: read-only', 'changed']);
  expect(listWarnings(lines)).toEqual([]);
  expect(logIn(VERSION_CALL).said).toContain('status=done');
  expect(logIn('id').code).toBe(64);
  expect(system.exec('runuser -u lockstep-member -- sudo -n id').code).toBe(1);
  expect(runShell('cd /; runuser -u lockstep-member -- find /var/lib/lockstep-member -writable')).toBe('');
});

test('works where sudo requires a terminal', () => {
  runShell('echo "Defaults requiretty" > /etc/sudoers.d/tty');
  setUp('read-only');
  const { said } = logIn(VERSION_CALL);
  runShell('rm /etc/sudoers.d/tty');
  expect(said).toContain('status=done');
});

test('a second run changes nothing, and --remove restores the original state', () => {
  setUp('restricted');
  const installed = runShell(LIST_STATE);
  expect(setUp('restricted')).toEqual(['access: restricted (service, database)', 'unchanged']);
  expect(runShell(LIST_STATE)).toBe(installed);
  runShell('mkdir -p /var/snap/lxd/common/lockstep/r000001');
  expect(setUp('restricted', '--remove').at(-1)).toBe('changed');
  expect(runShell(LIST_STATE)).toBe(cleanState);
  expect(setUp('restricted', '--remove').at(-1)).toBe('unchanged');
  runShell('test -d /var/snap/lxd/common/lockstep/r000001');
});

test('--remove works while Lockstep is connected', () => {
  setUp('read-only');
  const shared = '-o ControlPath=/run/shared';
  logIn(VERSION_CALL, 'first', `${shared} -o ControlMaster=yes -o ControlPersist=600`);
  setUp('read-only', '--remove');
  expect(logIn(VERSION_CALL, 'first', shared).said).not.toContain('status=done');
  system.exec(`ssh ${shared} -O exit 127.0.0.1`);
  expect(runShell(LIST_STATE)).toBe(cleanState);
});

test('an update repairs the files and keeps the policy, unless an option replaces it', () => {
  setUp('restricted', '--allow', 'database');
  runShell(`echo outdated > /usr/local/bin/lockstep-member; chown lockstep-member ${KEYS_FILE}`);
  expect(setUp('restricted').slice(0, 2)).toEqual(['wrote /usr/local/bin/lockstep-member', `wrote ${KEYS_FILE}`]);
  expect(readAllowed()).toEqual(['database']);
  setUp('restricted', '--allow', 'all');
  expect(readAllowed()).toEqual(['database', 'service', 'instances', 'snap', 'packages', 'reboot', 'disaster']);
  setUp('restricted', '--access', 'read-only');
  expect(readAllowed()).toEqual([]);
  expect(listWarnings(setUp('restricted'))).toEqual(['policy-kept']);
});

test('a change of the groups keeps the comments, unless others can write to the file', () => {
  setUp('read-only');
  const edited = '# Ticket 7\\r\\nallow snap # until May\\r\\n\\r\\n  allow service\\t# Ben\\r\\n#allow reboot';
  runShell(`printf '${edited}' > ${POLICY_FILE}`);
  expect(setUp('restricted', '--allow', 'service,reboot')).toContain('access: restricted (service, reboot)');
  expect(runShell(`cat ${POLICY_FILE}`)).toBe(
    '# Ticket 7\r\n\r\n  allow service\t# Ben\r\n#allow reboot\nallow reboot\n',
  );
  expect(setUp('restricted', '--allow', 'service,reboot').at(-1)).toBe('unchanged');

  runShell(`chmod o+w ${POLICY_FILE}`);
  setUp('restricted', '--allow', 'service');
  expect(runShell(`cat ${POLICY_FILE}`)).not.toContain('Ticket');
  expect(readAllowed()).toEqual(['service']);
});

test("keeps another installation's key, and revokes it only with --public-key", () => {
  setUp('read-only', '--public-key', 'second.pub');
  setUp('read-only');
  expect([logIn(VERSION_CALL).code, logIn(VERSION_CALL, 'second').code]).toEqual([0, 0]);
  setUp('read-only', '--public-key', 'second.pub');
  expect([logIn(VERSION_CALL).code, logIn(VERSION_CALL, 'second').code]).toEqual([255, 0]);
});

describe('the step groups of a key', () => {
  const REPAIR = 'service,database';
  const MAINTAIN = 'service,instances,database,snap,packages,reboot';
  const PROBE = `lockstep-member ${formatCallWords(buildProbeCall({ nonce: 'abcdef0123456789' }))}`;
  const STEP = 'lockstep-member await-patch-consumed wait=1 timeout=30';
  const SHARED = '-o ControlPath=/run/shared';

  /** Sets up an installation that has its own configuration and key. */
  function install(key: string, groups: string, user = 'lockstep-member'): readonly string[] {
    const script = printScript('restricted', '--allow', groups || 'watch', '--user', user);
    return runShell('sh', script.replace(readKey('first'), readKey(key))).split('\n');
  }

  const readKey = (key: string): string => runShell(`cut -d ' ' -f 2 ${key}.pub`).trim();
  const connect = (key: string) => logIn(VERSION_CALL, key, `${SHARED} -o ControlMaster=yes -o ControlPersist=600`);
  const isConnected = (): boolean => system.exec(`sleep 0.3; ssh ${SHARED} -O check 127.0.0.1`).code === 0;

  /** Returns what the probe reports, after checking it against a step of the group `database`. */
  function readGroups(key: string, user = 'lockstep-member'): string {
    const groups = /^groups (.*)$/m.exec(logIn(PROBE, key, `-l ${user}`).said)?.[1] ?? 'no answer';
    expect(logIn(STEP, key, `-l ${user}`).said.includes('reason=not-allowed')).toBe(!groups.includes('database'));
    return groups.split(',').sort().join();
  }

  const expectGroups = (key: string, groups: string, user?: string): void =>
    expect(readGroups(key, user), key).toBe(groups.split(',').sort().join());

  function listKeys(...keys: readonly string[]): readonly string[] {
    writeFileSync(join(directory.path, 'keys.pub'), runShell(`cat ${keys.map((key) => `${key}.pub`).join(' ')}`));
    return ['--public-key', 'keys.pub'];
  }

  const pairs = [
    ['', MAINTAIN],
    [REPAIR, MAINTAIN],
    [REPAIR, 'disaster'],
  ];
  test.each([...pairs, ...pairs.map((pair) => pair.toReversed())])(
    'stay "%s" when another key gets "%s"',
    (first, second) => {
      install('first', first);
      install('second', second);
      expect(setUp(first === '' ? 'read-only' : 'restricted').at(-1)).toBe('unchanged');
      expectGroups('first', first);
      expectGroups('second', second);
    },
  );

  test.each([
    ['', MAINTAIN],
    [MAINTAIN, ''],
  ])('stay "%s" if its line has no limit, when another account gets "%s"', (first, second) => {
    install('first', first);
    runShell(`sed -i 's/ --allow=[a-z,]*//' ${KEYS_FILE}`);
    install('second', second, 'monitor');
    expectGroups('first', first);
    expectGroups('second', second, 'monitor');
    setUp('read-only', '--user', 'monitor', '--remove');
  });

  test('do not grow on a connection that was open before another key was set up', () => {
    install('first', 'service');
    connect('first');
    install('second', MAINTAIN);
    expect(logIn(STEP, 'first', SHARED).said).toContain('reason=not-allowed');
  });

  test('are none once a read-only configuration sets it up again', () => {
    setUp('restricted', ...listKeys('first', 'second'), '--allow', 'maintain');
    setUp('read-only');
    expectGroups('first', '');
    expectGroups('second', MAINTAIN);
  });

  test("are not another installation's, and survive a rotation", () => {
    install('second', 'disaster');
    setUp('restricted');
    expectGroups('first', REPAIR);
    setUp('restricted', ...listKeys('third', 'first', 'second'));
    expectGroups('third', REPAIR);
    expectGroups('second', 'disaster');
    setUp('restricted', ...listKeys('third'));
    expectGroups('third', REPAIR);
    expect(readAllowed()).toEqual(['service', 'database']);
  });

  test('follow an edit of the policy file, which for several keys can only take a group away', () => {
    install('first', 'service');
    runShell(`echo 'allow database' >> ${POLICY_FILE}`);
    expectGroups('first', REPAIR);
    install('second', '');
    runShell(`printf 'allow service\\nallow snap\\n' > ${POLICY_FILE}`);
    expectGroups('first', 'service');
    expectGroups('second', '');
  });

  test.each([
    ['ForceCommand', () => configureSshd('ForceCommand /usr/local/bin/lockstep-member --ssh')],
    ['an unprotected policy file', () => runShell(`chmod o+w ${POLICY_FILE}`)],
  ])('cannot be kept apart with %s, so the script changes nothing', (_name, prepare) => {
    install('second', '');
    prepare();
    const before = runShell(LIST_STATE);
    const { code, said } = system.exec('sh', printScript('restricted', '--allow', 'maintain'));
    expect({ code, said }).toEqual({ code: 1, said: expect.stringContaining('nothing was changed') });
    expect(runShell(LIST_STATE)).toBe(before);
  });

  test('an unchanged key keeps its connection', () => {
    setUp('restricted');
    connect('first');
    setUp('restricted', '--allow', 'maintain');
    expect(isConnected()).toBe(true);
  });

  test("a revoked key loses its connection, but its step and the administrator's login continue", () => {
    const admin = 'ssh -F none -o StrictHostKeyChecking=accept-new -i third root@127.0.0.1';
    runShell('install -D -m 600 third.pub .ssh/authorized_keys');
    setUp('restricted');
    connect('first');
    const patch = '/var/snap/lxd/common/lxd/database/patch.global.sql';
    runShell(`install -D /dev/null ${patch}`);
    const step = 'lockstep-member await-patch-consumed wait=60 timeout=70';
    system.execInBackground(`ssh -F none ${SHARED} lockstep-member@127.0.0.1 '${step}'`);
    const findStep = "grep -las 'timeout.-k.5.7[0]' /proc/[0-9]*/cmdline";
    const running = runShell(`for _ in $(seq 100); do ! ${findStep} || exit 0; sleep 0.1; done; exit 1`);

    const said = runShell(`${admin} sh`, printScript('restricted', '--public-key', 'second.pub'));
    expect(said).toContain('revoked keys: 1\naccess: restricted (service, database)\nchanged\n');
    expect(isConnected()).toBe(false);
    expect(logIn(VERSION_CALL, 'first', SHARED).code).toBe(255);
    expect(runShell(`${findStep} || :`)).toBe(running);
    runShell(`rm ${patch}`);
  });
});

test('the address restriction survives an update and a key rotation', () => {
  setUp('read-only', '--from', '10.0.0.0/8,fd00::/8');
  expect(setUp('read-only').at(-1)).toBe('unchanged');
  setUp('read-only', '--public-key', 'second.pub');
  expect(logIn(VERSION_CALL, 'second').code).toBe(255);
  for (const from of ['127.0.0.0/8', 'any']) {
    setUp('read-only', '--public-key', 'second.pub', '--from', from);
    expect(logIn(VERSION_CALL, 'second').code).toBe(0);
  }
  expect(runShell(`cat ${KEYS_FILE}`)).toMatch(/^restrict,command="[^\n]*\n$/);
});

test.each([[[]], [['--remove']]])('never touches an account that it did not create (%j)', (args) => {
  const before = runShell(LIST_STATE);
  const { code, said } = system.exec('sh', printScript('read-only', '--user', 'daemon', ...args));
  expect({ code, said }).toEqual({ code: 1, said: expect.stringContaining('--user lockstep-member') });
  expect(runShell(LIST_STATE)).toBe(before);
});

test('removing one account keeps what another one needs', () => {
  setUp('read-only');
  setUp('read-only', '--user', 'monitor');
  setUp('read-only', '--user', 'monitor', '--remove');
  expect(logIn(VERSION_CALL).code).toBe(0);
});

test("leaves the service's configuration directory as it is", () => {
  runShell('install -d -m 0750 -g daemon /etc/lockstep');
  expect(listWarnings(setUp('restricted'))).toEqual([]);
  setUp('restricted', '--remove');
  expect(runShell('stat -c "%a %U %G" /etc/lockstep')).toBe('750 root daemon\n');
  runShell('chown daemon /etc/lockstep');
  const lines = setUp('restricted');
  expect(listWarnings(lines)).toEqual(['policy-ignored']);
  expect(lines).toContain('access: read-only');
});

test('fails before it authorizes the key if sudo ignores the rule', () => {
  runShell('echo "lockstep-member ALL=(ALL) PASSWD: ALL" > /etc/sudoers.d/zzz');
  const { code, said } = system.exec('sh', printScript('read-only'));
  runShell(`rm /etc/sudoers.d/zzz; test ! -e ${KEYS_FILE}`);
  expect({ code, said }).toEqual({ code: 1, said: expect.stringContaining('a password is required') });
});

describe('sshd settings that lock the user out', () => {
  /** Returns the indented lines of the warnings, which are the ones to add to sshd_config. */
  const listAdvice = (lines: readonly string[]): string => lines.filter((line) => /^ +[A-Z]/.test(line)).join('\n');

  test.each([
    ['AllowUsers admin ops@10.*', 'not-allowed'],
    ['AllowGroups sudo', 'not-allowed'],
    ['AuthorizedKeysFile /etc/ssh/keys/%u', 'keys-file'],
    ['AuthenticationMethods publickey,password', 'key-not-enough'],
    ['PubkeyAuthentication no', 'key-not-enough'],
    ['ForceCommand /bin/false', 'force-command'],
  ])('%s is reported with lines that fix it', (setting, code) => {
    configureSshd(setting);
    const lines = setUp('read-only');
    expect(listWarnings(lines)).toEqual([code]);
    expect(logIn(VERSION_CALL).code).not.toBe(0);
    configureSshd(`${setting}\n${listAdvice(lines)}`);
    expect(listWarnings(setUp('read-only'))).toEqual([]);
    expect(logIn(VERSION_CALL).code).toBe(0);
  });

  test('DenyUsers is reported, and a matching AllowUsers pattern is not', () => {
    configureSshd('DenyUsers lock*\nAllowUsers admin *-member');
    expect(listWarnings(setUp('read-only'))).toEqual(['denied']);
  });

  test('a certificate gets only the forced command after the advice is followed', () => {
    const setting = 'TrustedUserCAKeys /root/ca.pub\nAuthorizedKeysFile none';
    configureSshd(setting);
    const lines = setUp('read-only');
    expect(listWarnings(lines)).toEqual(['certificates-only']);
    configureSshd(`${setting}\n${listAdvice(lines)}`);
    const sign = lines.find((line) => line.includes('ssh-keygen -s')) ?? '';
    runShell(sign.replace('CA_KEY', 'ca').replace('KEY.pub', 'first.pub'));
    expect(logIn(VERSION_CALL).said).toContain('status=done');
    expect(logIn('id').code).toBe(64);
  });
});
