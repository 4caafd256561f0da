import { expect, test } from 'vitest';
import { MIGRATIONS } from '../../../src/adapters/sqlite/migrations.ts';
import { OPERATIONS } from '../../../src/domain/common/operation-names.ts';
import { STEP_TABLE } from '../../../src/domain/plan/step-table.ts';
import { STRATEGIES } from '../../../src/domain/common/strategy-names.ts';
import { FINDING_KINDS } from '../../../src/domain/finding/finding-kinds.ts';
import { RUN_STATES, STEP_STATES } from '../../../src/domain/run/run.ts';
import { TIMELINE_KINDS } from '../../../src/domain/timeline/timeline.ts';
import { MEMBER_STATES } from '../../../src/domain/cluster/member-state.ts';

// An older version would misread a new name. If this format has been released, append a migration instead of updating
// the snapshot.
test('a new stored name needs a database format that no release has', async () => {
  const STEP_KINDS = Object.keys(STEP_TABLE);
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
