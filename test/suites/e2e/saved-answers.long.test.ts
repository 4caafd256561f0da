/**
 * `lockstep explain --save` on simulated clusters, and `npm run case` on its file.
 *
 * @covers src/cli/query/save-answers.ts src/probe
 */
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { useQueryShell } from '../../support/e2e/query-shell.ts';
import { expectSameReplay } from '../../support/e2e/saved-answers.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

const { home, shell, query, writeConfig, addCluster } = useQueryShell();

test.each(['downgraded-all', 'downgraded-one', 'quorum-lost', 'sudo-refused', 'certificate-expired'])(
  'the replay of %s has the findings and steps of the live command',
  async (scenario) => {
    await addCluster(scenario, scenario);
    writeConfig('one.yaml', [scenario]);
    const live = await query(`explain --config one.yaml --save ${scenario}.json`);
    expect(live.health).not.toBe('ok');
    expectSameReplay(join(home, `${scenario}.json`), live);
  },
);

test('saves several clusters privately, also with cached binaries, and never overwrites a file', async () => {
  writeConfig('two.yaml', ['prod', 'dark']);
  await query('status');
  const live = await query('explain --config two.yaml --save two.json');
  expect(live).toMatchObject({ code: 0, stderr: expect.stringMatching(/of prod and dark.*still has addresses/) });
  expect(statSync(join(home, 'two.json')).mode & 0o777).toBe(0o600);

  const again = await query('explain --save two.json');
  expect(again).toMatchObject({ code: 2, error: { text: expect.stringContaining('already exists') } });
  expect(again.stderr).not.toContain('Saved');
  expectSameReplay(join(home, 'two.json'), live);
});

test('refuses a truncated, oversized, newer or foreign file, and still replays the others', async () => {
  const live = await query('explain --save whole.json');
  expect(live.health, live.stdout).toBe('ok');
  const whole = readFileSync(join(home, 'whole.json'), 'utf8');
  const files = { cut: whole.slice(0, -100), huge: whole, newer: whole.replace('answers-1', 'answers-2'), blank: '' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
  truncateSync(join(home, 'huge'), 2 ** 32);
  const { code, stdout, stderr } = await shell(
    `npm --prefix '${ROOT}' run --silent case -- cut huge newer blank whole.json`,
  );
  expect(code).toBe(2);
  expect(stderr).toMatch(/^.*cut.*truncated.*\n.*huge.*larger.*\n.*newer Lockstep.*\n.*blank.*not a case.*\n$/);
  expect(JSON.parse(stdout).results).toMatchObject([{ cluster: 'prod', findings: [{ kind: 'in-step' }] }]);
});
