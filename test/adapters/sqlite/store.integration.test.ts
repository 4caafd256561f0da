import { expect, test } from 'vitest';
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { storeContract } from '../../support/contract/store.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import { verifyChain } from '../../../src/domain/timeline/timeline-chain.ts';
import { anEntry, T0 } from '../../support/contract/store-fixtures.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

storeContract('SQLite', async () => {
  const directory = makeTemporaryDirectory();
  const opened = openStore({ dataDir: directory.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  const store = opened.value;
  return {
    store,
    async dispose() {
      await store.close();
      directory.remove();
    },
  };
});

test('round-trips any member name that LXD allows and keeps the hash chain valid', async () => {
  const directory = makeTemporaryDirectory();
  const opened = openStore({ dataDir: directory.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  const members = ['m1', 'a,b', '100%', '%2C', 'rack 1@home'].map(requireMemberName);
  await opened.value.appendTimeline([anEntry('seen', { kind: 'finding-appeared', members })], T0);
  const entries = opened.value.listTimeline({});
  await opened.value.close();
  directory.remove();
  expect(entries[0]?.members).toEqual(members);
  expect(verifyChain(entries)).toMatchObject({ kind: 'intact', entries: 1 });
});
