/** The checks of `npm run upstream`. Each throws if Lockstep and the daemon disagree. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseDocument } from 'yaml';
import { getDaemonRules } from '../../../src/domain/observation/daemon-rules.ts';
import { listMissingMessages, parseEvacuationModes } from './assumptions.ts';
import { CONTAINER, createCluster, type Host, MEMBER, queryApi, readDaemonText, readPids } from './host.ts';

const CLI = fileURLToPath(new URL('../../../dist/src/cli.js', import.meta.url));
const CLUSTER = 'upstream';
const COMMAND_TIMEOUT_MS = 600_000;

interface Trial extends Host {
  /** Holds Lockstep's configuration, key and data. */
  readonly directory: string;
}

interface Check {
  readonly name: string;
  /** The later checks cannot run if this one fails. */
  readonly isPrerequisite?: true;
  /** Returns a reason if the check does not apply to this daemon. */
  run(trial: Trial): string | void;
}

export const CHECKS: readonly Check[] = [
  { name: 'a cluster of one', isPrerequisite: true, run: createCluster },
  { name: 'log patterns', run: checkLogPatterns },
  { name: 'evacuation modes', run: checkEvacuationModes },
  { name: 'init', isPrerequisite: true, run: checkInit },
  { name: 'doctor', run: checkDoctor },
  { name: 'status', run: checkStatus },
  { name: 'lists', run: checkLists },
  { name: 'ok-to-stop', run: checkOkToStop },
  { name: 'restart', run: checkRestart },
  { name: 'status after the restart', run: checkStatus },
];

/** The caller's own settings are left out, because they could name a real configuration or a chat token. */
function runLockstep({ directory }: Trial, args: readonly string[], { input = '', exitCodes = [0] } = {}): string {
  const { PATH, HOME, SSH_AUTH_SOCK } = process.env;
  const own = { LOCKSTEP_CONFIG: join(directory, 'clusters.yaml'), LOCKSTEP_DATA: join(directory, 'data') };
  const { status, stdout, stderr } = spawnSync(process.execPath, [CLI, ...args], {
    cwd: directory,
    env: { PATH, HOME, SSH_AUTH_SOCK, XDG_CACHE_HOME: directory, ...own },
    input,
    encoding: 'utf8',
    timeout: COMMAND_TIMEOUT_MS,
  });
  assert.ok(exitCodes.includes(status), `lockstep ${args.join(' ')} exited with code ${status}:\n${stdout}${stderr}`);
  return stdout;
}

function readResult(trial: Trial, [command, ...args]: readonly string[], exitCodes = [0]) {
  return JSON.parse(runLockstep(trial, [command, CLUSTER, ...args, '--json'], { exitCodes })).results[0];
}

/** The trial has no chat, so its alerts reach nobody. */
function checkDoctor(trial: Trial): void {
  const { checks } = JSON.parse(runLockstep(trial, ['doctor', '--json'], { exitCodes: [1] }));
  assert.deepEqual(
    checks.filter(({ id, state }) => state === 'fail' && id !== 'alerts'),
    [],
  );
}

function checkLogPatterns(trial: Trial): void {
  const missing = listMissingMessages(readDaemonText(trial), trial.pkg.product);
  const list = missing.join(', ');
  assert.ok(missing.length === 0, `The daemon lacks the words of ${list}. See src/lxd/data/log-patterns.json.`);
}

function checkEvacuationModes(trial: Trial): string | void {
  if (!queryApi(trial, '/1.0').api_extensions.includes('metadata_configuration')) {
    return 'this version does not describe its options';
  }
  const modes = parseEvacuationModes(queryApi(trial, '/1.0/metadata/configuration'));
  assert.ok(modes.includes('auto'), "The daemon's description of cluster.evacuate has no list of modes.");
  const known = getDaemonRules(trial.pkg, trial.version, null).modes;
  const unknown = modes.filter((mode) => !known.includes(mode)).join(', ');
  assert.ok(unknown === '', `Lockstep does not know ${unknown}. See src/domain/observation/daemon-rules.ts.`);
}

function checkInit(trial: Trial): void {
  runLockstep(trial, ['init', trial.destination, '--name', CLUSTER, '--access', 'restricted', '--yes']);
  const path = join(trial.directory, 'clusters.yaml');
  const config = parseDocument(readFileSync(path, 'utf8'));
  config.setIn(['clusters', CLUSTER, 'roles'], { operators: ['*'], approvers: ['*'] });
  config.setIn(['clusters', CLUSTER, 'approvals'], { allowRequester: true });
  writeFileSync(path, String(config));
}

function checkStatus(trial: Trial): void {
  const { findings, members } = readResult(trial, ['status'], [0, 1, 2, 3]);
  const problems = findings.filter(({ severity }) => severity !== 'info').map(({ title }) => title);
  assert.deepEqual(problems, []);
  const count = queryApi(trial, '/1.0').api_extensions.length;
  assert.deepEqual(
    members.map(({ daemon, extensions, row }) => ({ daemon, measured: extensions, recorded: row?.apiExtensions })),
    [{ daemon: 'serving', measured: count, recorded: count }],
  );
}

function checkLists(trial: Trial): void {
  const { members } = readResult(trial, ['members']);
  assert.deepEqual(
    members.map(({ name }) => name),
    [MEMBER],
  );
  const { instances } = readResult(trial, ['instances']);
  assert.deepEqual(
    instances.map(({ name, state }) => `${name} ${state}`),
    [`${CONTAINER} running`],
  );
  const open = queryApi(trial, '/1.0/warnings?recursion=1').filter(({ status }) => status === 'new');
  assert.equal(readResult(trial, ['warnings']).warnings.length, open.length, 'The numbers of warnings differ.');
  assert.ok(Array.isArray(readResult(trial, ['operations']).operations), 'The operations were not read.');
  assert.ok(readResult(trial, ['logs', MEMBER]).lines.length > 0, 'The log is empty.');
}

/** The only voter is never safe to stop, but every check must have an answer. */
function checkOkToStop(trial: Trial): void {
  const { reasons, instances } = readResult(trial, ['ok-to-stop', MEMBER], [2]);
  const codes = reasons.map(({ code }) => code);
  assert.ok(codes.includes('only-voter') && !codes.includes('unknown'), reasons.map(({ text }) => text).join('\n'));
  assert.deepEqual(
    instances.filter(({ fate }) => fate !== 'unknown').map(({ name }) => name),
    [CONTAINER],
  );
}

function checkRestart(trial: Trial): void {
  const before = readPids(trial);
  const input = `restart ${CLUSTER}\napprove\n`;
  const output = runLockstep(trial, ['console', '--config', 'clusters.yaml'], { input });
  const after = readPids(trial);
  assert.notEqual(after.daemon, before.daemon, `The daemon was not restarted:\n${output}`);
  assert.equal(after.container, before.container, 'The container did not keep running.');
  assert.equal(readResult(trial, ['runs']).runs[0].state, 'succeeded', output);
}
