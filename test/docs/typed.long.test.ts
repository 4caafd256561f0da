/**
 * Commands in the README and the manual are typed as they stand there, by somebody who has just arrived: a home of its own, the files that
 * the pages name, and one rehearsal cluster that is called prod. What needs more (`needs=…` behind the block's language) is left out.
 */
import { spawn } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ensureSimulator, stopSimulator } from '../../src/simulator/ensure.ts';
import { launch, linesOf } from '../e2e/cli.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { PAGES, ROOT } from './pages.ts';

const CLI = join(ROOT, 'dist/src/cli.js');
const blocks = PAGES.flatMap((page) => page.blocks).filter(
  ({ marks }) => !marks.some((mark) => mark.startsWith('needs=')),
);
const named = (each) => [`${each.page}:${each.line}`, each] as const;

/** There was no run to abort, or no incident to resolve. */
/** After a plan that an earlier page took back minutes ago, a bare `approve` asks which one is meant. */
function isTidyingUp({ reasons }) {
  return reasons.every(({ code }) => code === 'no-pending-run' || code === 'ambiguous-run');
}

describe.skipIf(process.platform !== 'linux')('typed as they stand', () => {
  const scratch = makeTemporaryDirectory();
  const home = join(scratch.path, 'home');
  const config = join(scratch.path, 'clusters.yaml');

  beforeAll(async () => {
    const command = [process.execPath, CLI];
    const rehearsal = await ensureSimulator({
      dir: join(scratch.path, 'rehearsal'),
      scenario: 'downgraded-all',
      command,
    });
    const text = readFileSync(rehearsal.config, 'utf8');
    const knownHosts = /knownHosts: "(.*)"/.exec(text)[1];
    // Nobody has trusted these hosts yet.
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

  test('in the console: every block, one after the other', async () => {
    const typed = blocks.filter((block) => block.language === 'lxd');
    // Whoever reads the next page finds nothing half done.
    const lines = typed.flatMap(({ text }) => [
      ...text.replaceAll('rehearsal', 'prod').split('\n'),
      '/as alice',
      'abort',
      'incident resolve',
    ]);
    const data = join(home, '.local/state/lockstep');
    const console = ['console', '--json', '--as', 'alice', '--config', config, '--data', data];
    const ended = await launch(console, `${lines.join('\n')}\n`).ended;
    expect(ended.code, ended.stderr).toBe(0);
    const answers = linesOf(ended).flatMap(({ data: one }) => (one === null ? [] : [one]));
    expect(answers.length).toBeGreaterThan(typed.length * 2);
    expect(answers.filter((one) => one.kind === 'problem' || (one.kind === 'refusal' && !isTidyingUp(one)))).toEqual(
      [],
    );
  });

  test.each(blocks.filter((block) => block.language === 'sh').map(named))('in the shell: %s', async (_, { text }) => {
    const { code, output } = await shell(text, 'yes\n');
    expect(code, output).toBe(0);
  });
});
