/** The way out of an upgrade that has left the snap store blocked. Only `upgrade` can fetch a revision despite the block. */
import { memberNames } from '../../domain/common/ids.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { draftManual, type StepDraft } from './step-drafts.ts';

/** The command is `typed`, because a person has stopped that upgrade and must choose the direction. */
export function draftUpgradeDecision({ reached, input }: PlannerContext): StepDraft {
  const revisions = [...new Set(reached.map(({ revision }) => revision ?? ''))];
  const [lower, higher] = revisions.toSorted((a, b) => Number(a) - Number(b));
  const isOneArchitecture = new Set(reached.map(({ architecture }) => architecture)).size === 1;
  const isKnown = isOneArchitecture && revisions.length === 2 && revisions.every((one) => /^\d+$/.test(one));
  const choice = isKnown ? ` with revision ${higher} or ${lower}` : '';
  const command = buildNextCommand(
    'upgrade',
    input.cluster.name,
    isKnown && higher !== undefined ? { to: higher } : {},
  );
  // A snap change that waits for the other members cannot end before this step, and `upgrade` does not wait for it.
  const waiting = input.diagnosis.findings.flatMap(({ kind, members }) =>
    kind === 'refresh-blocked-by-lxd' ? members : [],
  );
  return {
    ...draftManual(
      'change-version',
      memberNames(reached).filter((member) => !waiting.includes(member)),
      `Finish or roll back the upgrade${choice}, which unblocks the snap store`,
    ),
    lockstep: { role: 'typed', command, request: buildRequest('upgrade') },
  };
}
