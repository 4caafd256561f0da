/** The fence kills processes by pattern, so only the lab runs it. The Ceph removal runs here against a fake client. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { renderPayload as renderDiscord } from '../../src/adapters/discord/render.ts';
import { escapeText, unescapeInput } from '../../src/adapters/slack/escape.ts';
import { renderMessage as renderSlack } from '../../src/adapters/slack/render.ts';
import { message, text, verbatim } from '../../src/chat/build.ts';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import { formatCephRemoval } from '../../src/text/dead-host-commands.ts';
import { formatShellCommand } from '../../src/text/shell-commands.ts';

const FENCES = (['snap-lxd', 'deb-lxd', 'deb-incus', 'zabbly-incus'] as const).map(
  (packaging) =>
    [`the fence of ${packaging}`, formatShellCommand({ of: 'fence' }, getPackaging({ packaging }))] as const,
);

describe.each([...FENCES, ['the Ceph removal', formatCephRemoval('m2')]])('%s', (_, command) => {
  test('is intact in a sentence in Slack', () => {
    expect(unescapeInput(escapeText(`Run "${command}".`))).toBe(`Run "${command}".`);
  });

  test('is intact in Slack and Discord, also twice on a card, as for the two sides of a split', () => {
    const side = [text('Only to give up one side.'), verbatim(command, 'On m2')];
    const card = { message: message('Split cluster', 'danger', [...side, ...side]) };
    const count = (payload: unknown): number =>
      unescapeInput(JSON.stringify(payload)).split(JSON.stringify(command).slice(1, -1)).length - 1;
    expect([count(renderSlack(card.message).blocks), count(renderDiscord(card).embeds)]).toEqual([2, 2]);
  });
});

describe('the Ceph removal', () => {
  const HEADER =
    'PG   OBJECTS  DEGRADED  MISPLACED  UNFOUND  BYTES  OMAP_BYTES*  OMAP_KEYS*  LOG  STATE  SINCE  VERSION';
  const FOOTER = '\n* NOTE: Omap statistics are gathered during deep scrub and may be inaccurate soon afterwards.';
  const group = (state: string, unfound = 0): string =>
    `1.a       10         0          0       ${unfound}    580            0           0    1  ${state}     5s     14'1`;
  const table = (...groups: readonly string[]): string => [HEADER, group('active+clean'), ...groups, FOOTER].join('\n');

  /** Returns the exit code and the calls that changed Ceph. */
  function remove(groups: string, code = 0): readonly [number | null, readonly string[]] {
    const dir = mkdtempSync(join(tmpdir(), 'lockstep-ceph-'));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const client = `case $* in 'pg ls') printf %s "$GROUPS_LISTED"; exit ${code} ;; config*|*ls-tree*) echo 2 ;; *) echo "$*" >&2 ;; esac`;
    writeFileSync(join(dir, 'ceph'), `#!/bin/sh\n${client}\n`, { mode: 0o755 });
    const line = formatCephRemoval('m2')
      .replace(/^sudo /, '')
      .replace('/snap/bin/microceph.ceph', join(dir, 'ceph'));
    const env = { PATH: '/usr/bin:/bin', GROUPS_LISTED: groups };
    const { status, stderr } = spawnSync('sh', ['-c', line], { env, encoding: 'utf8' });
    return [status, stderr.split('\n').filter(Boolean)];
  }

  test.for(['active', 'active+undersized+degraded', 'active+undersized+degraded+remapped+backfill_wait'])(
    'proceeds with a group that is %s',
    (state) => {
      const changes = ['osd purge 2 --yes-i-really-mean-it', 'osd crush rm m2', 'mon rm m2'];
      expect(remove(table(group(state)))).toEqual([0, changes]);
    },
  );

  test.for([
    'unknown',
    'stale+active+clean',
    'undersized+degraded+peered',
    'activating',
    'active+recovery_unfound+degraded',
    'active+clean+inconsistent',
    'active+new_state',
  ])('changes nothing with a group that is %s', (state) => {
    expect(remove(table(group(state)))).toEqual([1, []]);
  });

  test.for([
    ['has unfound objects in a group that is still recovering', table(group('active+recovering+degraded', 10)), 0],
    ['answers nothing', '', 0],
    ['lists no group', HEADER, 0],
    ['fails after a part of the list', table(), 1],
  ] as const)('changes nothing if Ceph %s', ([, groups, code]) => {
    expect(remove(groups, code)).toEqual([1, []]);
  });
});
