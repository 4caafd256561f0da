/** The answers to an approval or a rejection that does not count. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { againCommand } from '../../messages/cards/values.ts';
import type { RefusalReason } from '../../domain/plan/refusal.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Decided } from '../../ports/store.ts';
import {
  approvedAlreadyWords,
  approveWithWords,
  configureAgainWords,
  unconfiguredWords,
  undecidableWords,
} from '../../messages/answers/decisions.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { refuse } from '../context/answer.ts';
import { refusalOf } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { recordRefusal } from '../context/refused-attempt.ts';
import { type Phrase, lxd } from '../../domain/common/rich-text.ts';

type Act = 'approve' | 'reject';

/** The button stays good for those who may. */
export async function refuseDecision(
  call: Call,
  cluster: ClusterConfig,
  run: Run,
  reasons: readonly RefusalReason[],
  act: Act,
): Promise<void> {
  const next = nextAfter(run, reasons[0]);
  await recordRefusal(call, run, act, reasons);
  await refuse(call, notDone(act, run.id), refusalOf(cluster, reasons, next));
}

function nextAfter(run: Run, reason: RefusalReason | undefined): Phrase | undefined {
  const code = reason?.code;
  if (code === 'confirm-stop') return approveWithWords(run.id, { stops: run.plan.instancesStopped });
  if (code === 'break-glass-required') return approveWithWords(run.id, 'glass');
  if (code === 'expired' || code === 'stale') return lxd(againCommand(run));
  if (code === 'already-decided') return lxd(`runs ${run.id}`);
  return undefined;
}

/** The store did not take the decision: somebody was faster, or the time was over. */
export function refuseUndecided(call: Call, cluster: ClusterConfig, { kind, run }: Decided, act: Act): Promise<void> {
  const reason: RefusalReason =
    kind === 'expired'
      ? { code: 'expired', text: undecidableWords({ ...run, state: 'expired' }) }
      : {
          code: 'already-decided',
          text: kind === 'already-by-you' ? approvedAlreadyWords(run.id) : undecidableWords(run),
        };
  return refuse(call, notDone(act, run.id), refusalOf(cluster, [reason], lxd(`runs ${run.id}`)));
}

export function refuseUnconfigured(call: Call, run: Run, act: Act): Promise<void> {
  return refuse(call, notDone(act, run.id), {
    cluster: run.cluster,
    reasons: [{ code: 'not-allowed', text: unconfiguredWords(run.cluster) }],
    next: configureAgainWords(),
  });
}
