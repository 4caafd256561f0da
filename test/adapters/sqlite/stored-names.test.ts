import { expect, test } from 'vitest';
import { MIGRATIONS } from '../../../src/adapters/sqlite/migrations.ts';
import { OPERATIONS } from '../../../src/domain/enums/operation-names.ts';
import { GROUP_BY_STEP } from '../../../src/domain/enums/step-groups.ts';
import { STRATEGIES } from '../../../src/domain/enums/strategy-names.ts';
import { FINDING_KINDS } from '../../../src/domain/finding/finding-kinds.ts';
import { RUN_STATES, STEP_STATES } from '../../../src/domain/run/run.ts';
import { MEMBER_STATES, TIMELINE_KINDS } from '../../../src/domain/timeline/timeline.ts';

// An older version would misread a new name. If this format has been released, append a migration instead of updating
// the snapshot.
test('a new stored name needs a database format that no release has', async () => {
  const STEP_KINDS = Object.keys(GROUP_BY_STEP);
  const lists = {
    STRATEGIES,
    OPERATIONS,
    STEP_KINDS,
    RUN_STATES,
    STEP_STATES,
    TIMELINE_KINDS,
    MEMBER_STATES,
    FINDING_KINDS,
  };
  const lines = Object.entries(lists).flatMap(([list, names]) => names.map((name) => `${list} ${name}\n`));
  await expect(lines.toSorted().join('')).toMatchFileSnapshot(`stored-names-${MIGRATIONS.length}.txt`);
});
