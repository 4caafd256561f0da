/**
 * `upgrade`: a look, the same snap laid ready on every member, a second look that reads it, and then a plan that waits for approval like
 * any other. Owns the way up to the plan; nothing that runs is changed on it.
 */
import { stagedMessage, stagingMessage } from '../../chat/views/staging.ts';
import { type ClusterName, type MemberName, requireRunId, type RunId } from '../../domain/base/ids.ts';
import { shortVersion } from '../../words/cards/values.ts';
import type { ClusterConfig } from '../../domain/facts/cluster.ts';
import type { Staging } from '../../domain/facts/staging.ts';
import type { Planned } from '../../domain/plan/plan.ts';
import type { Refusal, RefusalCode, RefusalReason } from '../../domain/plan/refusal.ts';
import type { ProbeResult } from '../../domain/planner/inconclusive.ts';
import { planRecovery } from '../../domain/planner/index.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Rendered } from '../../ports/chat.ts';
import { VERBS } from '../../lxd/verbs/index.ts';
import { notDone } from '../../words/answers/not-done.ts';
import { mendFirstWords, noTargetNext, noTargetWords, otherFileWords } from '../../words/answers/upgrade.ts';
import { plannedInWords } from '../../words/planned.ts';
import { stagingWords } from '../../words/staging.ts';
import { refuse, renderRefusal } from '../call/answer.ts';
import { refusalOf, refusedRole } from '../call/authorise.ts';
import type { Call } from '../call/call.ts';
import type { AppDeps } from '../call/deps.ts';
import { requireCluster } from '../call/clusters.ts';
import { entryBy } from '../call/entries.ts';
import { lookAt, type Look } from '../look/look.ts';
import { planningPolicy, probeCluster } from '../look/probe-cluster.ts';
import { compilePlan, draft, heldBy } from '../run/draft.ts';
import { expireOld } from '../run/visible-runs.ts';
import { keepCard, keepStaged, tidyStaged, whileStaging } from '../run/staged.ts';
import { startTimeOf } from '../run/start-time.ts';
import type { UpgradeTarget } from './choose-revision.ts';
import { findTarget } from './find-target.ts';
import { findLastGap } from './last-gap.ts';
import { createProgressCard } from './progress-card.ts';
import { lxd } from '../../domain/base/phrase.ts';
import { STAGING_CARD } from '../../words/cards/staging.ts';

export interface UpgradeRequest {
  /** A version or a revision; null for the newest of the channel. */
  readonly to: string | null;
  readonly at: string | null;
  readonly reason: string | null;
}

/** For whoever mends what one member lacks, and asks again: the others keep what they have so long, in ms. */
const KEPT_MS = 30 * 60_000;

const underWay = new WeakMap<AppDeps, Set<ClusterName>>();

export async function upgrade(call: Call, cluster: ClusterConfig, request: UpgradeRequest): Promise<void> {
  const { deps } = call;
  const role = refusedRole(call.person, 'operate', cluster);
  if (role !== null) return refuse(call, titleOf(cluster), role);
  await expireOld(call);
  const holder = await deps.store.findActiveRun(cluster.name);
  if (holder !== null) return refuse(call, titleOf(cluster), heldBy(cluster, holder));
  const startsAt = startTimeOf({ cluster, at: request.at, now: deps.clock.nowMs() });
  if (!startsAt.ok) return call.tell(startsAt.error);
  const names = underWay.get(deps) ?? new Set<ClusterName>();
  underWay.set(deps, names);
  if (names.has(cluster.name)) {
    const reason = { code: 'run-active', text: STAGING_CARD.already(cluster.name) } as const;
    return refuse(call, titleOf(cluster), refusalOf(cluster, [reason], lxd('runs')));
  }
  names.add(cluster.name);
  try {
    await prepare(call, cluster, { ...request, startsAt: startsAt.value });
  } finally {
    names.delete(cluster.name);
    await tidyStaged(deps);
  }
}

/** As it was asked for then; a moment that is over is no moment. */
export function upgradeAgain(call: Call, { cluster, plan, reason }: Run): Promise<void> {
  return upgrade(call, requireCluster(call.deps, cluster), { to: plan.to ?? null, at: null, reason });
}

interface Prepared extends UpgradeRequest {
  readonly startsAt: number | null;
}

async function prepare(call: Call, cluster: ClusterConfig, request: Prepared): Promise<void> {
  const refusalFrom = (probed: ProbeResult): Refusal | null =>
    refusalBefore(planFor(call, { ...probed, cluster }, { to: request.to, run: null }));
  const look = await lookAt(
    call,
    cluster,
    planningPolicy((probed) => codesOf(refusalFrom(probed))),
  );
  const refusal = refusalFrom(look);
  if (refusal !== null) return refusePlan(call, cluster, refusal, look.answer);
  const target = await findTarget(call.deps, look, request.to);
  if (!target.ok) {
    const { error } = target;
    const code = error.of === 'there-already' ? 'in-step' : 'unknown-version';
    const none = refusalOf(cluster, [{ code, text: noTargetWords(error) }], noTargetNext(cluster.name, error));
    return refusePlan(call, cluster, none, look.answer);
  }
  await whileStaging(call.deps, cluster.name, () => stageAndPlan(call, look, target.value, request));
  await keepCard(call.deps.store, cluster.name, null);
}

/** Null when nothing is in the way but that nothing lies ready yet. */
function refusalBefore(planned: Planned): Refusal | null {
  if (planned.kind === 'plan') return null;
  const reasons = planned.refusal.reasons.filter(({ code }) => code !== 'not-staged');
  return reasons.length === 0 ? null : { ...planned.refusal, reasons };
}

function codesOf(refusal: Refusal | null): readonly RefusalCode[] {
  return refusal?.reasons.map(({ code }) => code) ?? [];
}

type Seen = Pick<Look, 'cluster' | 'observation' | 'diagnosis'>;

function planFor(
  { deps }: Call,
  { cluster, observation, diagnosis }: Seen,
  {
    to,
    channel = null,
    run,
  }: { readonly to: string | null; readonly channel?: string | null; readonly run: RunId | null },
): Planned {
  return plannedInWords(
    planRecovery(
      {
        observation,
        diagnosis,
        cluster,
        releases: deps.releases,
        strategy: 'upgrade',
        to,
        channel,
        instances: 'keep',
        confirmStop: 'at-approval',
        run,
      },
      VERBS,
    ),
  );
}

async function stageAndPlan(call: Call, look: Look, target: UpgradeTarget, request: Prepared): Promise<void> {
  const { deps } = call;
  const { cluster } = look;
  const { address } = call;
  const card = createProgressCard(call, look, (id) => keepCard(deps.store, cluster.name, { address, id }));
  const what = target.version === null ? `revision ${target.to}` : `LXD ${shortVersion(target.version)}`;
  const viewOf = (progress: ReadonlyMap<MemberName, Staging>) => ({ cluster: cluster.name, what, progress });
  const { revisions } = target;
  const onProgress = (progress: ReadonlyMap<MemberName, Staging>): void => {
    card.show({ message: stagingMessage(viewOf(progress)), data: null, interim: true });
  };
  const staged = (await deps.stager?.stage({ cluster, revisions, onProgress })) ?? new Map<MemberName, Staging>();
  const failed = whyNotStaged(look, staged);
  if (failed !== null) {
    await keepStaged(deps.store, cluster.name, deps.clock.nowMs() + KEPT_MS);
    return refusePlan(call, cluster, failed, card.end);
  }
  const run = requireRunId(deps.ids.runId());
  const planFrom = (probed: ProbeResult): Planned =>
    planFor(call, { ...probed, cluster }, { to: target.to, channel: target.channel, run });
  const policy = planningPolicy((probed) => {
    const answer = planFrom(probed);
    return answer.kind === 'refusal' ? codesOf(answer.refusal) : [];
  });
  const planned = planFrom(await probeCluster(call, cluster, policy));
  if (planned.kind === 'refusal') return refusePlan(call, cluster, withWay(cluster, planned.refusal), card.end);
  const { startsAt, reason } = request;
  const plan = startsAt === null ? planned.plan : { ...planned.plan, startsAt };
  const sessions = (await deps.stager?.sessions(cluster)) ?? [];
  const lastGapMs = await findLastGap(deps.store, cluster.name);
  await card.end({ message: stagedMessage(viewOf(staged)), data: null });
  await draft(call, cluster, {
    run,
    planned: { ...planned, plan },
    compiled: compilePlan(plan),
    reason,
    incident: null,
    upgrade: { sessions, lastGapMs },
    refusedAs: titleOf(cluster),
  });
}

/** What the new LXD needs on the members: the reason names the command for it. */
const TO_MEND: ReadonlySet<RefusalCode> = new Set(['base-missing', 'snapd-too-old', 'local-buckets']);

function withWay(cluster: ClusterConfig, refusal: Refusal): Refusal {
  const canBeMended = refusal.reasons.every(({ code }) => TO_MEND.has(code));
  return canBeMended ? { ...refusal, next: mendFirstWords(cluster.name) } : refusal;
}

/** Members of one architecture have to have the very same file. */
function whyNotStaged({ cluster, diagnosis }: Look, staged: ReadonlyMap<MemberName, Staging>): Refusal | null {
  const words = [...staged].flatMap(([member, staging]) =>
    staging.kind === 'refused' || staging.kind === 'no-answer' ? [stagingWords(member, staging)] : [],
  );
  const [first] = words;
  if (first !== undefined) {
    const reasons = words.map(({ code, text }) => ({ code, text }));
    return refusalOf(cluster, reasons, first.next);
  }
  const hashes = new Map<string, string>();
  for (const { member, architecture } of diagnosis.members) {
    const staging = staged.get(member);
    if (staging?.kind !== 'ready') continue;
    const key = architecture ?? '';
    if ((hashes.get(key) ?? staging.sha256) !== staging.sha256) return refusalOf(cluster, [otherFile(member)]);
    hashes.set(key, staging.sha256);
  }
  return null;
}

function otherFile(member: MemberName): RefusalReason {
  return { code: 'not-staged', text: otherFileWords(member) };
}

async function refusePlan(
  call: Call,
  cluster: ClusterConfig,
  refusal: Refusal,
  answer: (rendered: Rendered) => Promise<unknown>,
): Promise<void> {
  const says = { code: 'plan-refused', reasons: refusal.reasons.map(({ code }) => code), strategy: 'upgrade' } as const;
  const entry = entryBy(call, 'plan-refused', { cluster: cluster.name, run: null }, says);
  await call.deps.store.appendTimeline([entry], call.deps.clock.nowMs());
  await answer(renderRefusal(titleOf(cluster), refusal));
}

function titleOf({ name }: ClusterConfig): string {
  return notDone('upgrade', name);
}
