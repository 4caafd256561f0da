/** Runs the docs' examples that need pending updates, and the example of a site check. */
import { expect, test } from 'vitest';
import { findScenario } from '../../../src/simulator/scenarios.ts';
import { startTeam } from '../../app/fleet/team.ts';
import { openCluster } from '../../support/member/simulated-steps.ts';
import { PAGES, requirePage } from './pages.ts';

const BLOCKS = PAGES.flatMap(({ blocks }) => blocks).filter(({ marks }) => marks.includes('needs=updates'));

test.for(BLOCKS)('each request at $page:$line gets its plan', async ({ text }) => {
  const team = await startTeam('prod');
  findScenario('updates-pending').play(team.sites.prod);
  for (const line of text.trim().split(/\s*\n\s*/)) {
    const answers = await team.type('Ada', line);
    const expected = line.includes('--dry-run') ? 'dry run' : 'approval needed';
    expect(answers.map(({ summary }) => summary).join('\n')).toContain(expected);
  }
});

test.skipIf(process.platform !== 'linux')('the site check tests web1 only on the member that runs it', async () => {
  const { text } = requirePage('planned-work.md').blocks.find(({ marks }) => marks.includes('for=site-check'));
  const cluster = await openCluster('healthy');
  const step = { kind: 'site-check', run: 'r123abc', name: 'after-start', waitS: 60 } as const;
  const install = `umask 022; set -e\n${text.replaceAll(' /etc/', ' "$LOCKSTEP_ROOT"/etc/')}`;
  for (const member of ['m1', 'm2']) expect((await cluster.run(member, install)).code).toBe(0);
  expect(await cluster.finish('m1', step)).toBe('done');
  expect(await cluster.finish('m2', step)).toBe('done');
  const listCommands = (member: string) =>
    cluster.member(member).impact.flatMap(({ event }) => (event.startsWith('exec ') ? [event] : []));
  expect(listCommands('m1')).toEqual([expect.stringMatching(/^exec web1 curl --fail /)]);
  expect(listCommands('m2')).toEqual([]);
});
