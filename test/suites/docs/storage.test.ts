/** Checks that the repairs in `docs/storage.md` are the lines that Lockstep prints, which the storage lab runs. */
import { expect, test } from 'vitest';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type { ShellCommand } from '../../../src/domain/remediation/shell-command.ts';
import { formatSnapCommand } from '../../../src/text/shell-commands.ts';
import { requirePage } from './pages.ts';

const ZPOOL = { zpool: 'tank' };
const THIN_POOL = { group: 'vg0', name: 'LXDThinPool' };
const KERNEL = '6.8.0-50-generic';

const COMMANDS: readonly ShellCommand[] = [
  { of: 'show-zpool', ...ZPOOL },
  { of: 'clear-zpool', ...ZPOOL },
  { of: 'scrub-zpool', ...ZPOOL },
  { of: 'show-volume-group', group: THIN_POOL.group },
  { of: 'extend-thin-data', ...THIN_POOL },
  { of: 'extend-thin-metadata', ...THIN_POOL, mebibytes: 12 },
  { of: 'resize-loop-pool', pool: 'local', member: requireMemberName('m2'), mebibytes: 12_864 },
  { of: 'inspect', what: 'kernel-log' },
  { of: 'detach-volume', pool: 'local', name: 'web2' },
  { of: 'force-restart-instance', name: 'web2' },
  { of: 'install-packages', packages: [`linux-headers-${KERNEL}`] },
  { of: 'build-modules', kernel: KERNEL },
  { of: 'remove-kernel', kernel: KERNEL },
];

test('the page on storage shows the commands that Lockstep prints for the snap', () => {
  const blocks = requirePage('storage.md').blocks.filter(({ language }) => language === 'sh');
  const lines = blocks.flatMap(({ text }) => text.split('\n'));
  expect(new Set(lines)).toEqual(new Set(COMMANDS.map(formatSnapCommand)));
});
