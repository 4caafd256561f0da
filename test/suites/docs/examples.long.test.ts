/**
 * Runs the commands in the README and the docs verbatim, as a new user would: with a fresh home directory, the files
 * that the docs mention, and one simulated cluster named prod. Blocks annotated with `needs=…` after the language are
 * skipped.
 *
 * @covers commands src/cli src/config
 */
import { spawn } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ensureSimulator, stopSimulator } from '../../../src/simulator/ensure.ts';
import { launch, parseOutputLines } from '../../support/e2e/cli.ts';
import { allowOwnApproval } from '../../support/system/login.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { PAGES, ROOT } from './pages.ts';

const CLI = join(ROOT, 'dist/src/cli.js');
const blocks = PAGES.flatMap((page) => page.blocks).filter(
  ({ marks }) => !marks.some((mark) => mark.startsWith('needs=')),
);
const named = (each) => [`${each.page}:${each.line}`, each] as const;

/**
 * Returns true for refusals caused by the cleanup between blocks. Either there was no run to abort or incident to
 * resolve, or `approve` without a run ID is ambiguous because a plan from an earlier page was canceled minutes ago.
 */
function isCleanupRefusal({ reasons }) {
  return reasons.every(({ code }) => code === 'no-pending-run' || code === 'ambiguous-run');
}

describe.skipIf(process.platform !== 'linux')('documented commands', () => {
  const scratch = makeTemporaryDirectory();
  const home = join(scratch.path, 'home');
  const config = join(scratch.path, 'clusters.yaml');

  beforeAll(async () => {
    const command = [process.execPath, CLI];
    const simulator = await ensureSimulator({
      dir: join(scratch.path, 'rehearsal'),
      scenario: 'downgraded-all',
      command,
    });
    const alerts = '    channels: {slack: C0123456789}\n    notify: [slack:U01ALICE]\n';
    const text = allowOwnApproval(readFileSync(simulator.config, 'utf8')) + alerts;
    const knownHosts = /knownHosts: "(.*)"/.exec(text)[1];
    // Point to a new known_hosts file, so that no member is trusted yet.
    writeFileSync(
      config,
      text.replace(/^ {2}rehearsal:/m, '  prod:').replace(knownHosts, join(home, '.ssh/known_hosts')),
    );
    mkdirSync(join(home, '.ssh'), { recursive: true, mode: 0o700 });
    mkdirSync(join(home, 'bin'));
    writeFileSync(join(home, 'bin/lockstep'), `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`);
    chmodSync(join(home, 'bin/lockstep'), 0o755);
    for (const file of ['.env.example', 'deploy'])
      cpSync(join(ROOT, file), join(scratch.path, file), { recursive: true });
    expect((await shell('lockstep trust prod', 'yes\n')).code).toBe(0);
  });

  afterAll(async () => {
    await stopSimulator(join(scratch.path, 'rehearsal'));
    scratch.remove();
  });

  function shell(text, input = '') {
    const { PATH = '', LANG = 'C.UTF-8' } = process.env;
    const env = { PATH: `${join(home, 'bin')}:${PATH}`, LANG, HOME: home, LOCKSTEP_CONFIG: config };
    const child = spawn('bash', ['-euo', 'pipefail', '-c', text], { cwd: scratch.path, env });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk) => (output += chunk));
    child.stdin.end(input);
    return new Promise((resolve) => child.once('close', (code) => resolve({ code, output })));
  }

  // An edit needs the incident's ID if other blocks have just had incidents too, so these get their own database.
  test.for([
    { topic: 'incidents', directory: 'incidents' },
    { topic: 'anything else', directory: '.local/state/lockstep' },
  ])('every chat block about $topic runs in the console, in order', async ({ topic, directory }) => {
    const chatBlocks = blocks.filter(
      ({ language, text }) => language === 'lxd' && text.startsWith('incident ') === (topic === 'incidents'),
    );
    // Clean up after each block, so that the next block does not find an open run or incident.
    const lines = chatBlocks.flatMap(({ text }) => [
      ...text
        .replaceAll('rehearsal', 'prod')
        .split('\n')
        .filter((line) => !line.startsWith('/as ')),
      'abort',
      'incident resolve',
    ]);
    const data = join(home, directory);
    const console = ['console', '--json', '--config', config, '--data', data];
    const result = await launch(console, `${lines.join('\n')}\n`).ended;
    expect(result.code, result.stderr).toBe(0);
    const answers = parseOutputLines(result).flatMap(({ data: payload }) => (payload === null ? [] : [payload]));
    expect(answers.length).toBeGreaterThan(chatBlocks.length * 2);
    expect(
      answers.filter(
        (payload) => payload.kind === 'problem' || (payload.kind === 'refusal' && !isCleanupRefusal(payload)),
      ),
    ).toEqual([]);
  });

  test.each(blocks.filter((block) => block.language === 'sh').map(named))(
    'the shell block at %s succeeds',
    async (_, { text }) => {
      const { code, output } = await shell(text, 'yes\n');
      expect(code, output).toBe(0);
    },
  );
});
