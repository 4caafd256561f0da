/** A plan's Details show what its approval covers. */
import { expect, test } from 'vitest';
import { planDetailMessage } from '../../src/chat/views/plan.ts';
import { runTextMessage } from '../../src/chat/views/run.ts';
import type { Message } from '../../src/chat/message.ts';
import { compilePlan } from '../../src/lxd/compile.ts';
import { getCodeHash } from '../../src/lxd/program.ts';
import { listStepSql } from '../../src/lxd/step-sql.ts';
import { aRun } from '../support/contract/store-fixtures.ts';
import { downgradedAll, planAndFormat, requirePlan, RUN } from '../support/decisions/planning.ts';

const plan = requirePlan(planAndFormat(downgradedAll()));

const VIEWS = [
  [
    'the Details view',
    (compiled) =>
      planDetailMessage(
        {
          run: RUN,
          plan,
          compiled,
          digest: 'd',
          expiresAt: null,
          alternatives: [],
          actions: [],
          requestedBy: 'Ada',
          reason: null,
          approvals: [],
          approvers: [],
        },
        listStepSql,
      ),
  ],
  ['runs --text', (compiled) => runTextMessage(aRun({ plan, compiled }), listStepSql)],
] as const;

function listCode({ blocks }: Message): readonly string[] {
  return blocks.filter(({ kind }) => kind === 'code').map(({ text }) => text);
}

test.each(VIEWS)('%s shows each call once, the SQL after its step, and the code hash once', (_name, render) => {
  const message = render(compilePlan(plan));
  expect(listCode(message)).toEqual([
    expect.stringMatching(new RegExp(`^lockstep-member back-up run=${RUN} timeout=\\d+$`)),
    `lockstep-member write-patch run=${RUN} target=387 schema=73 rows=1,2,3 old=402 lifetime=300 timeout=25`,
    expect.stringMatching(/^UPDATE nodes SET api_extensions=387 WHERE schema=73 AND id IN \(1,2,3\) /),
    expect.stringMatching(/^lockstep-member await-patch-consumed wait=\d+ timeout=\d+$/),
    expect.stringMatching(/^lockstep-member await-ready wait=\d+ timeout=\d+$/),
    `lockstep-member remove-patch run=${RUN} timeout=25`,
  ]);
  expect(JSON.stringify(message).split(getCodeHash())).toHaveLength(2);
});

test.each(VIEWS)('%s shows the scripts of a run that Lockstep 0.1 stored', (_name, render) => {
  const compiled = compilePlan(plan).map((step) => ({ ...step, text: `set -u\necho ${step.id}\n` }));
  const message = render(compiled);
  expect(listCode(message)).toEqual([...new Set(compiled.map(({ text }) => text))]);
  expect(JSON.stringify(message)).not.toContain('code=');
});
