/** Tests how the disruption of an upgrade is counted. */
import { expect, test } from 'vitest';
import { countDisruption } from './requests.ts';

test('counts each second of a failed request once, and apart if no request was served in it', () => {
  const served = [0, 1200, 4000].map((sentAt) => ({ sentAt, endedAt: sentAt + 50, isServed: true }));
  const refused = { sentAt: 1000, endedAt: 1001, isServed: false };
  const hung = { sentAt: 1500, endedAt: 3500, isServed: false };
  expect(countDisruption([...served, refused, hung])).toEqual({ someS: 3, allS: 2 });
});
