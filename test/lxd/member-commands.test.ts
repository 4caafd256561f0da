/**
 * Extracts the external commands from all member scripts and verifies that they match the list that `doctor` checks.
 */
import { expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/enums/step-kinds.ts';
import { compileStepCheck, compileStep } from '../../src/lxd/compile.ts';
import { MEMBER_COMMANDS } from '../../src/lxd/member-commands.ts';
import { compileProbe } from '../../src/lxd/probe/probe-script.ts';
import { buildPruneBackupsScript } from '../../src/lxd/shell/prune.ts';
import { buildStageScript, buildStagingProgressScript, buildUnstageScript } from '../../src/lxd/staging.ts';
import { BACKUP_STEP, PATCH, RUN } from '../support/step-members.ts';

/** One example of each step kind. The mapped type requires an entry for every new kind. */
const STEP_PARAMS: { readonly [K in StepParams['kind']]: Extract<StepParams, { kind: K }> } = {
  'hold-refreshes': { kind: 'hold-refreshes' },
  'release-hold': { kind: 'release-hold' },
  'back-up': BACKUP_STEP,
  'stop-serving': { kind: 'stop-serving', waitS: 60 },
  'stop-not-ready': { kind: 'stop-not-ready' },
  'stop-plain': { kind: 'stop-plain', waitS: 600 },
  'write-patch': { kind: 'write-patch', run: RUN, patch: PATCH },
  'await-patch-consumed': { kind: 'await-patch-consumed', waitS: 30 },
  'remove-patch': { kind: 'remove-patch', run: RUN },
  'run-sql': { kind: 'run-sql', run: RUN, statements: [PATCH] },
  'end-change': { kind: 'end-change', revision: '33110', waitS: 60 },
  'ask-snapd': { kind: 'ask-snapd', revision: '33110', waitS: 60 },
  refresh: { kind: 'refresh', revision: '33110', waitS: 600 },
  'check-refreshed': { kind: 'check-refreshed', revision: '33110' },
  start: { kind: 'start' },
  'await-ready': { kind: 'await-ready', waitS: 120 },
  'check-staged': { kind: 'check-staged', revision: '33110', sha256: 'a'.repeat(64), waitS: 60 },
  'prepare-upgrade': { kind: 'prepare-upgrade', revision: '33110' },
  'install-staged': { kind: 'install-staged', revision: '33110', waitS: 900 },
  'check-upgraded': { kind: 'check-upgraded', revision: '33110', waitS: 60 },
  'tidy-upgrade': { kind: 'tidy-upgrade', revision: '33110', waitS: 60 },
  'healing-off': { kind: 'healing-off', thresholdS: 60 },
  'healing-back': { kind: 'healing-back', thresholdS: 60 },
};
/** The scripts that Lockstep sends to members. */
const SCRIPTS: readonly string[] = [
  compileProbe({ nonce: 'n'.repeat(16) }),
  buildPruneBackupsScript([RUN]),
  buildStageScript({ revision: '33110' }),
  buildStagingProgressScript(),
  buildUnstageScript(),
  ...Object.values(STEP_PARAMS).flatMap((call) => [
    compileStep({ call, timeoutMs: 60_000 }),
    compileStepCheck({ call }),
  ]),
];

/**
 * Shell keywords and builtins that appear in command position. `until` is left out on purpose: a script that uses it
 * needs the extraction to be reviewed.
 */
const SHELL_BUILTIN =
  /^(?:\[|:|case|esac|if|then|elif|else|fi|for|do|done|while|break|continue|return|exit|echo|printf|read|set|shift|trap|umask|export|wait|command|cd|exec|in|true|false|kill|test)$/;
const COMMAND =
  /(?:^|[\n;&|(){]|\b(?:then|do|else|if|elif|while)\s)\s*(?:!\s+|[A-Za-z_]+=(?:"[^"$]*"|[^\s"$();]*)\s+)*((?:(?:run \S+ \S+|timeout (?:-k \S+ )?\S+|env) )*)(?!(?:then|do|else|if|elif|while)\b)([a-z][a-z0-9_-]*)(?=[\s;)"&|]|$)/g;

function listFunctions(script: string): readonly string[] {
  return [...script.matchAll(/^\s*([a-z_]+)\(\) /gm)].map(([, name = '']) => name);
}

/** Strips here-documents, quoted strings, arithmetic and `case` patterns, leaving only commands and their arguments. */
function stripNonCommands(script: string): string {
  return script
    .replace(/<<(?!'LOCKSTEP')'?([A-Z]+)'?( &)?\n[\s\S]*?\n\1\n/g, '\n')
    .replace(/'[^']*'/g, 'Q')
    .replace(/"([^"\n]*)"/g, (_, inner: string) => (inner.includes('$(') ? inner : 'Q'))
    .replace(/\$\(\((?:[^()]|\([^()]*\))*\)\)/g, 'N')
    .replace(/\$\{[^}]*\}/g, 'V')
    .replace(/(\bin|;;)(\s+)[^\s()]+(?: [^\s()]+)*\)/g, '$1$2');
}

function listCommands(script: string): readonly string[] {
  return [...stripNonCommands(script).matchAll(COMMAND)].flatMap(([, before = '', word = '']) => [
    ...(before.match(/\b(?:timeout|env)\b/g) ?? []),
    word,
  ]);
}

test('lists exactly the commands that the member scripts call', () => {
  const functions = new Set(SCRIPTS.flatMap(listFunctions));
  const called = new Set(
    SCRIPTS.flatMap(listCommands).filter((word) => !functions.has(word) && !SHELL_BUILTIN.test(word)),
  );
  const listed = MEMBER_COMMANDS.map(({ name }) => name);
  expect([...called].sort()).toEqual([...listed, 'lxc', 'lxd', 'snap', 'unsquashfs'].sort());
});

test.each([
  ['plain', 'perl -e 1\n'],
  ['after a pipe', 'cat x | perl\n'],
  ['in a substitution', 'x="$(perl -e "$y")"\n'],
  ['under timeout', 'timeout -k 1 5 perl x\n'],
  ['in a branch', 'if [ -n "$R" ]; then perl "$1"; fi\n'],
  ['as a part of the probe', 'run files 4 perl x &\n'],
])('detects a new command: %s', (_, script) => {
  expect(listCommands(script)).toContain('perl');
});
