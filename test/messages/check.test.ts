/** The messages of `check` that no golden file covers. */
import { expect, test } from 'vitest';
import type { VersionCheckReason } from '../../src/domain/diagnosis/version-change/version-check-reasons.ts';
import { formatCheckReason } from '../../src/messages/check-reasons.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const REASONS: readonly VersionCheckReason[] = [{ of: 'several-binaries' }, { of: 'not-downloaded' }];

test('formats the reasons about snap revisions', async () => {
  const lines = REASONS.map((reason) => `${reason.of}: ${formatCheckReason(reason, SNAP_LXD)}\n`);
  await expect(lines.join('')).toMatchFileSnapshot('wording/check.txt');
});
