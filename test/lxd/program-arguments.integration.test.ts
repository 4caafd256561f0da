/**
 * No argument value changes what `lockstep-member` executes. The tests call the installed program as root, past the
 * forced command's character filter, as the Lockstep user could if it ever got a shell.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import fc from 'fast-check';
import { afterEach, expect, test } from 'vitest';
import { STEP_GROUPS } from '../../src/domain/plan/step-groups.ts';
import { getCodeHash, listProgramCommands, PROGRAM_PATH } from '../../src/lxd/program.ts';
import { installProgram } from '../support/member/installed-program.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const RUNS = Number(process.env['PROPERTY_RUNS'] ?? 300);
const NUMBERS = /^[1-9]\d*(?:,[1-9]\d*)*$/;
const RUN_IDS = /^r[0-9a-z]{6}(?:,r[0-9a-z]{6})*$/;
const OWNERS = /^[A-Za-z0-9][A-Za-z0-9.-]*:r[0-9a-z]{6}(?:,[A-Za-z0-9][A-Za-z0-9.-]*:r[0-9a-z]{6})*$/;
const HASH = /^[0-9a-f]{64}$/;
const PACKAGE_NAMES = /^[a-z0-9][a-z0-9+.-]*(?:,[a-z0-9][a-z0-9+.-]*)*$/;
const YES = ['yes', /^yes$/] as const;

/** For each key, a valid value and a pattern that every accepted value must match. */
const ARGUMENTS: Record<string, readonly [string, RegExp]> = {
  action: ['stop', /^(?:restart|stop)$/],
  approver: ['ada', /^[\w@.:+,-]+$/],
  binaries: ['30131:1:2:3', /^(?:running|[0-9x:,])+$/],
  boot: ['0f0e0d0c-0000-4000-8000-000000000001', /^[0-9a-f-]{36}$/],
  address: ['10.0.0.3:8443', /^(?:%5B[0-9A-Fa-f:.]+%5D|[A-Za-z0-9][A-Za-z0-9.-]*):\d+$/],
  backups: ['4,7', /^[1-9]\d*(?:,[1-9]\d*)*$/],
  instances: ['4,7', /^[1-9]\d*(?:,[1-9]\d*)*$/],
  'name-hex': ['6D33', /^[0-9A-F]+$/],
  node: ['3', /^[1-9]\d*$/],
  records: ['a'.repeat(64), HASH],
  start: ['4,7', /^[1-9]\d*(?:,[1-9]\d*)*$/],
  by: ['ada', /^[\w@.:+-]+$/],
  channel: ['5.21/edge', /^[a-z0-9][a-z0-9./-]*$/],
  chunk: ['0', /^(?:0|[1-9]\d*)$/],
  file: ['database', /^(?:certificate|database)$/],
  from: ['m1', /^[\w@.:+-]+$/],
  code: [getCodeHash(), HASH],
  consistent: YES,
  databases: ['nb,sb', /^[ns]b(?:,[ns]b)?$/],
  healing: ['30', NUMBERS],
  held: ['yes', /^(?:yes|no)$/],
  installation: ['ops', /^[A-Za-z0-9][A-Za-z0-9.-]*$/],
  'if-moved': YES,
  'services-only': YES,
  'in-service': YES,
  keep: ['r123abc,r456def', /^r[0-9a-z]{6}(?:,r[0-9a-z]{6})*$/],
  'keep-store-blocked': YES,
  kill: YES,
  leaderless: YES,
  lifetime: ['600', NUMBERS],
  limit: ['600', NUMBERS],
  name: ['before-stop', /^(?:before-stop|after-start)$/],
  only: ['openssh,libstdc++6', PACKAGE_NAMES],
  except: ['linux', PACKAGE_NAMES],
  'unless-reboot': YES,
  security: YES,
  lines: ['200', NUMBERS],
  lock: ['ops:r123abc', OWNERS],
  'may-raise': YES,
  member: ['m1', /^(?:[\w.-]|%[0-9A-Fa-f]{2})+$/],
  mode: ['cleanup', /^(?:check|cleanup)$/],
  nonce: ['n1', /^[\w-]+$/],
  old: ['402', NUMBERS],
  pools: ['local,fast', /^[\w+:@=-][\w.+:@=-]*(?:,[\w+:@=-][\w.+:@=-]*)*$/],
  fingerprint: ['a'.repeat(64), HASH],
  origin: ['current', /^(?:generated|supplied|current)$/],
  previous: ['none', /^(?:none|[0-9a-f]{64})$/],
  leader: YES,
  'per-project': YES,
  preempts: ['other:r456def', OWNERS],
  renew: YES,
  replace: YES,
  also: ['microceph,microovn', /^micro(?:ceph|ovn|cloud)(?:,micro(?:ceph|ovn|cloud)){0,2}$/],
  replaces: ['r456def', RUN_IDS],
  revision: ['33000', /^x?[1-9]\d*$/],
  rows: ['1,2', NUMBERS],
  run: ['r123abc', RUN_IDS],
  files: ['r456def', RUN_IDS],
  runs: ['r123abc', RUN_IDS],
  schema: ['73', NUMBERS],
  seconds: ['1', NUMBERS],
  settles: YES,
  stop: ['local', /^(?:all|local)$/],
  sha256: ['a'.repeat(64), HASH],
  since: ['3600', NUMBERS],
  source: ['live', /^(?:live|disk)$/],
  strategy: ['sql-live', /^[a-z][a-z-]*$/],
  target: ['387', NUMBERS],
  threshold: ['30', NUMBERS],
  timed: YES,
  timeout: ['60', NUMBERS],
  trust: ['a'.repeat(64), /^[0-9a-f]{64}(?:,[0-9a-f]{64})*$/],
  host: ['fenced', /^(?:fenced|rejecting)$/],
  ttl: ['600', NUMBERS],
  updates: ['387:73:1,2:402', /^[\d:,/]+$/],
  wait: ['1', NUMBERS],
};

const SOURCE_DIR = new URL('../../src/lxd/member/', import.meta.url);
const SOURCE = readdirSync(SOURCE_DIR, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.sh'))
  .map((name) => readFileSync(new URL(name, SOURCE_DIR), 'utf8').replace(/^\s*#.*\n/gm, ''))
  .join('');

/** Reads the keys from the source, so that a new argument fails these tests until it is listed above. */
function listKeys(definition: string): string[] {
  const body = new RegExp(`^${definition}\\(\\) \\{\\n([^]*?)^\\}`, 'm').exec(SOURCE)[1];
  const shared = (body.match(/\bdefine_\w+/g) ?? []).flatMap(listKeys);
  return [...[...body.matchAll(/\b(?:required|optional) ([a-z0-9-]+) /g)].map(([, key]) => key), ...shared];
}

const listOwnKeys = (command: string) => listKeys(`define_${command.replaceAll('-', '_')}`);
const buildValidArguments = (command: string) =>
  Object.fromEntries(listOwnKeys(command).map((key) => [key, ARGUMENTS[key][0]]));

function createMember(groups: readonly string[]): FakeMemberRoot {
  const root = members.serving();
  installProgram(root, groups.map((group) => `allow ${group}\n`).join(''));
  return root;
}

function runAsRoot(root: FakeMemberRoot, command: string, args: Record<string, string>, shell = 'sh'): string {
  const words = Object.entries(args).map(([key, value]) => `${key}=${value}`);
  const options = { cwd: root.path, env: { PATH: '/usr/bin:/bin', FAKE_UID: '0' }, encoding: 'utf8' } as const;
  return spawnSync(shell, [root.at(PROGRAM_PATH), command, ...words], options).stdout;
}

const FRAGMENTS = [
  '$(:>canary)',
  '`:>canary`',
  ';:>canary;',
  'a[$(:>canary)]',
  "' OR 1=1 --",
  '"',
  '\\',
  '\n',
  ' ',
  '\t',
].concat([
  '*',
  '?',
  '~',
  '&',
  '|',
  '#',
  '../',
  '/',
  '-',
  '--help',
  '=',
  ',',
  ':',
  '%',
  '%s',
  '0',
  '+1',
  'é',
  ' wait=1',
]);

/** A valid value with something inserted at any position, or arbitrary text. */
function arbitraryValue(key: string) {
  const [valid] = ARGUMENTS[key];
  const insert = fc
    .tuple(fc.nat(valid.length), fc.constantFrom(...FRAGMENTS))
    .map(([at, fragment]) => `${valid.slice(0, at)}${fragment}${valid.slice(at)}`);
  return fc.oneof({ arbitrary: insert, weight: 4 }, fc.string());
}

test('the program never evaluates text or reads code at run time', () => {
  const withoutIncludes = SOURCE.replace(/^\. [a-z/-]+\.sh$/gm, '');
  expect(withoutIncludes.match(/\beval\b|(?:^|[;&|(]|\bthen|\bdo)\s*(?:\.|source) |\bxargs\b/gm)).toBeNull();
});

test.each(listProgramCommands())('the valid arguments of %s pass validation', (command) => {
  expect(runAsRoot(createMember([]), command, buildValidArguments(command))).not.toContain('reason=bad-argument');
});

test('a value outside its pattern is refused before anything is executed', () => {
  const root = createMember(STEP_GROUPS);
  const filesBefore = readdirSync(root.path, { recursive: true });
  const commonKeys = listKeys('parse_request');
  const slots = listProgramCommands().flatMap((command) => listOwnKeys(command).map((key) => ({ command, key })));
  const requests = fc
    .constantFrom(...slots, ...commonKeys.map((key) => ({ command: 'start', key })))
    .chain((slot) => arbitraryValue(slot.key).map((value) => ({ ...slot, value })))
    .filter(({ key, value }) => !ARGUMENTS[key][1].test(value));
  fc.assert(
    fc.property(requests, fc.constantFrom('sh', 'bash'), ({ command, key, value }, shell) => {
      const output = runAsRoot(root, command, { ...buildValidArguments(command), [key]: value }, shell);
      expect(output).toMatch(/^lockstep-begin\nlockstep-result [a-z-]+ status=refused reason=bad-argument\b.*\n$/);
      // The fake tools, the journal and the inserted commands would each have created a file.
      expect(readdirSync(root.path, { recursive: true })).toEqual(filesBefore);
    }),
    { numRuns: RUNS },
  );
});

test('an accepted name reaches the tools as one unchanged word and adds no command', () => {
  const prepare = (member: string, channel: string): readonly string[] => {
    const root = createMember(['snap']);
    root.put('var/lib/lockstep/upgrade/staged', 'revision=33000\n');
    root.put('var/lib/snapd/snaps/lxd_30131.snap', 'snap');
    root.standIn(
      'curl',
      '#!/bin/sh\necho "curl $*" >>"$LOCKSTEP_ROOT/calls"\ncase $* in *http_code*) printf 200 ;; *) echo \'{"metadata":["/1.0/networks/br0"]}\' ;; esac\n',
    );
    runAsRoot(root, 'prepare-upgrade', { revision: '33000', member, channel });
    return root.calls().map((line) => line.replaceAll(root.path, ''));
  };
  const expected = prepare('MEMBER', 'channel0');
  expect(expected).toContain('snap switch lxd --channel=channel0');
  expect(expected.join('\n')).toContain('?target=MEMBER');
  const names = fc.stringMatching(/^(?:--|\.\.|%2F|%0a|[\w.-]){1,8}$/);
  const channels = fc.stringMatching(/^[a-z](?:--|\/\.\.|[a-z0-9./-]){0,8}$/);
  fc.assert(
    fc.property(names, channels, (member, channel) => {
      const substituted = expected.map((line) => line.replace('channel0', channel).replace('MEMBER', member));
      expect(prepare(member, channel)).toEqual(substituted);
    }),
    { numRuns: Math.ceil(RUNS / 30) },
  );
});
