/**
 * From a plan to a run that waits for its approval: its card, its buttons and its entries in one commit. Owns that a cluster takes one run
 * at a time, and what is said of the one that has it.
 */
import type { UpgradeAside } from '../../messages/cards/brief.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { takesGlass, type Plan, type Planned } from '../../domain/plan/plan.ts';
import type { Refusal } from '../../domain/plan/refusal.ts';
import { describePerson, principalOf } from '../../domain/policy/person.ts';
import { newRun } from '../../domain/run/new-run.ts';
import { isAppointed, isPending, type CompiledStep, type Run } from '../../domain/run/run.ts';
import { compileStep } from '../../lxd/compile.ts';
import { type Hold, runActiveWords, waysOutWords } from '../../messages/answers/control.ts';
import { actionRecord } from '../context/action-token.ts';
import { answerProblem, refuse } from '../context/answer.ts';
import { refusalOf } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { tellWhere } from '../context/card-place.ts';
import { entryBy } from '../context/entries.ts';
import { placesOf } from '../context/places.ts';
import { openingHere, type Opening } from '../incident/incidents.ts';
import { saveRecommendation } from './recommendation.ts';
import { laterStartWords, startFaultWords } from '../../messages/answers/start-time.ts';

export type Accepted = Extract<Planned, { kind: 'plan' }>;

export interface Draft {
  readonly run: RunId;
  readonly planned: Accepted;
  readonly compiled: readonly CompiledStep[];
  readonly reason: string | null;
  /** Null for what mends nothing: then the run has cards of its own. */
  readonly incident: Opening | null;
  /** What an upgrade's card says besides. */
  readonly upgrade?: UpgradeAside;
  /** `Not recovering prod` */
  readonly refusedAs: string;
}

export function compilePlan(plan: Plan): readonly CompiledStep[] {
  return plan.stages.flatMap((stage) =>
    stage.steps.map((step) => ({ id: step.id, member: step.member, text: compileStep(step) })),
  );
}

/** False when another run was faster, or the start time has passed. */
export async function draft(call: Call, cluster: ClusterConfig, drafting: Draft): Promise<boolean> {
  const { deps } = call;
  const { run: id, planned, reason, incident } = drafting;
  const run = runOf(call, cluster, drafting);
  // Probing and staging take time, so a start that was ahead when it was asked for may be over by now.
  if (run.plan.startsAt !== undefined && run.plan.startsAt <= run.createdAt) {
    await answerProblem(call, {
      code: 'bad-argument',
      text: startFaultWords({ of: 'passed', at: run.plan.startsAt }),
      next: laterStartWords(),
    });
    return false;
  }
  const about = { cluster: cluster.name, run: id };
  const { recommended, alternatives } = planned;
  const aside = drafting.upgrade === undefined ? {} : { upgrade: drafting.upgrade };
  await saveRecommendation(deps.store, id, { recommended, alternatives, ...aside });
  const drafted = await deps.store.draftRun({
    run,
    ...(incident === null ? {} : { incident: openingHere(call, cluster, incident) }),
    actions: (['approve', 'reject', 'abort'] as const).map((kind) =>
      actionRecord(deps.tokenKey, { kind, run: id, step: null, member: null }),
    ),
    cards: placesOf(call, cluster).map((address) => ({
      id: deps.ids.messageId(),
      subject: { kind: 'run', run: id },
      address,
      parent: null,
    })),
    entries: [
      entryBy(call, 'plan-drafted', about, {
        code: 'drafted',
        run: id,
        strategy: run.strategy,
        digest: run.digest.slice(0, 12),
      }),
      entryBy(call, 'approval-asked', about, {
        code: 'approval-asked',
        run: id,
        needs: takesGlass(run.plan) ? 'glass' : cluster.approvals.required,
        why: reason,
      }),
    ],
  });
  if (!drafted.ok) {
    await refuse(call, drafting.refusedAs, heldBy(cluster, drafted.error));
    return false;
  }
  deps.outbox.kick();
  await tellWhere(call, id);
  return true;
}

function runOf({ deps, person }: Call, cluster: ClusterConfig, { run: id, planned, compiled, reason }: Draft): Run {
  const createdAt = deps.clock.nowMs();
  // Nobody approves for a moment that is over.
  const left = (planned.plan.startsAt ?? Infinity) - createdAt;
  return newRun({
    id,
    plan: planned.plan,
    compiled,
    requestedBy: principalOf(person),
    requesterDescribedAs: describePerson(person),
    reason,
    createdAt,
    expiresMs: Math.min(cluster.approvals.expiresMs, left),
    codeVersion: deps.codeVersion,
  });
}

function holdOf(holder: Run): Hold {
  if (isPending(holder)) return 'waits';
  if (isAppointed(holder)) return 'appointed';
  return holder.state === 'paused' ? 'paused' : 'works';
}

export function heldBy(cluster: ClusterConfig, holder: Run): Refusal {
  const hold = holdOf(holder);
  const text = runActiveWords(cluster.name, holder, hold);
  return refusalOf(cluster, [{ code: 'run-active', text }], waysOutWords(holder.id, hold));
}
