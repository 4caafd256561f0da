/** Names a run's approvers for the journal on the members. */
import { sha256 } from '../domain/common/canonical-json.ts';
import type { Run } from '../domain/run/run.ts';
import { formatPersonWord } from '../lxd/call.ts';
import type { RunContext } from './run-context.ts';

/** The most that a member accepts, and the most that a cluster can require. */
const MAX_APPROVERS = 10;

/**
 * Lists everyone who approved the run or its continuation, oldest first. Each is named by a principal such as
 * `slack:U012AB3CD`, because display names are not unique. A break-glass approval has the prefix `break-glass:`.
 */
export function loadApprovers({ deps }: RunContext, run: Run): readonly string[] {
  const original = run.approvals.filter(({ decision }) => decision === 'approve');
  const entries = deps.store.listTimeline({ run: run.id, kind: 'approval-given' });
  const renewals = entries.flatMap(({ says }) => says?.filter((event) => event.code === 'reapproved') ?? []);
  const words = [
    ...original.map(({ by, reason }) => formatApprover(by, reason)),
    ...renewals.map(({ by, glass }) => formatApprover(by, glass)),
  ];
  return [...new Set(words)].slice(-MAX_APPROVERS);
}

function formatApprover(principal: string, breakGlassReason: string | null): string {
  const name = breakGlassReason === null ? principal : `break-glass:${principal}`;
  const word = formatPersonWord(name);
  // Two names can be reduced to the same word, so a hash tells them apart.
  return word === name ? word : `${word.slice(0, 70)}+${sha256(name).slice(0, 8)}`;
}
