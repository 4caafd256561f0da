/**
 * The messages of `check` for a version or revision whose API extension count is unknown or differs from that of its
 * release.
 */
import { expect, test } from 'vitest';
import type { VersionCheckReason } from '../../src/domain/diagnosis/version-check-reasons.ts';
import { formatCheckReason } from '../../src/messages/check-reasons.ts';

test.each<readonly [VersionCheckReason, string]>([
  [{ of: 'no-version' }, 'This is neither a version such as 5.21.3 nor a snap revision such as 502.'],
  [
    { of: 'unlisted' },
    'This version is neither in the table of releases nor on a member, so its number of API extensions is not known.',
  ],
  [
    { of: 'no-binary' },
    'No member that answered keeps this revision with a binary that could be read, so its number of API extensions is not known.',
  ],
  [
    { of: 'several-binaries' },
    'Members have different binaries under this revision: revisions are numbered per architecture.',
  ],
  [
    { of: 'several-architectures' },
    'The members have different architectures, and a revision exists for one of them only: ask for a version instead.',
  ],
  [
    { of: 'other-count', version: '5.0.2', extensions: 320, usual: 318 },
    'The build of 5.0.2 on the members has 320 API extensions, not the 318 of the release.',
  ],
  [{ of: 'not-downloaded' }, 'Not every member keeps this revision: snapd must download it there first.'],
])('formats the reason %o', (reason, expected) => {
  expect(formatCheckReason(reason)).toBe(expected);
});
