/**
 * `upgrade`: a look, the same snap laid ready on every member, a second look that reads it, and then a plan that waits for approval like
 * any other. Owns the way up to the plan; nothing that runs is changed on it.
 */
import { abortedMessage, previewMessage, stagedMessage, stagingMessage } from '../../chat/views/staging.ts';
import { type MemberName, requireRunId, type RunId } from '../../domain/common/ids.ts';
import { shortVersion } from '../../messages/cards/values.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Staging } from '../../domain/observation/staging.ts';
import type { Planned } from '../../domain/plan/plan.ts';
import type { Refusal, RefusalCode, RefusalReason } from '../../domain/plan/refusal.ts';
import type { ProbeResult } from '../../domain/planner/inconclusive.ts';
import { planRecovery } from '../../domain/planner/index.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Rendered } from '../../ports/chat.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import {
  mendFirstWords,
  type NoTarget,
  noTargetNext,
  noTargetWords,
  otherFileWords,
} from '../../messages/answers/upgrade.ts';
import { plannedInWords } from '../../messages/planned.ts';
import { stagingWords } from '../../messages/staging.ts';
import { refuse, renderRefusal } from '../context/answer.ts';
import { refusalOf, refusedRole } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { requireCluster } from '../context/clusters.ts';
import { entryBy } from '../context/entries.ts';
import { lookAt, type Look } from '../status/inspect-cluster.ts';
import { planningPolicy, probeCluster } from '../status/probe-cluster.ts';
import { compilePlan, draft, heldBy } from '../run/draft.ts';
import { expireOld } from '../run/visible-runs.ts';
import { keepCard, keepStaged, tidyStaged, whileStaging } from '../staging/cleanup.ts';
import { startTimeOf } from '../run/start-time.ts';
import { chooseTracking, type Tracking } from './choose-channel.ts';
import { chooseTarget, type Known, type UpgradeTarget } from './choose-revision.ts';
import { readKnown } from './find-target.ts';
import { beginPreparation, endPreparation } from './preparations.ts';
import { predictDowntime } from '../../domain/run/downtime.ts';
import type { UpgradePreviewData } from '../../domain/json-output.ts';
import { orStopped } from '../../ports/abortable.ts';
import { lineActions } from '../context/line-button.ts';
import { createProgressCard } from './progress-card.ts';
import { lxd } from '../../domain/common/rich-text.ts';
import { STAGING_CARD } from '../../messages/cards/staging.ts';

export interface UpgradeRequest {
  /** A version, a revision or a channel; null for the newest of the tracked channel. */
  readonly to: string | null;
  readonly at: string | null;
  readonly reason: string | null;
}

/** For whoever mends what one member lacks, and asks again: the others keep what they have so long, in ms. */
const KEPT_MS = 30 * 60_000;

/** Earlier runs that are searched for a comparable downtime. */
const HISTORY = 50;

export async function upgrade(call: Call, cluster: ClusterConfig, request: UpgradeRequest): Promise<void> {
  const { deps } = call;
  const role = refusedRole(call.person, 'operate', cluster);
  if (role !== null) return refuse(call, titleOf(cluster), role);
  await expireOld(call);
  const holder = await deps.store.findActiveRun(cluster.name);
  if (holder !== null) return refuse(call, titleOf(cluster), heldBy(cluster, holder));
  const startsAt = startTimeOf({ cluster, at: request.at, now: deps.clock.nowMs() });
  if (!startsAt.ok) return call.tell(startsAt.error);
  const aborted = beginPreparation(deps, cluster.name);
  if (aborted === null) {
    const reason = { code: 'run-active', text: STAGING_CARD.already(cluster.name) } as const;
    return refuse(call, titleOf(cluster), refusalOf(cluster, [reason], lxd('runs')));
  }
  const preparing = prepareAndTidy(call, cluster, { ...request, startsAt: startsAt.value, aborted });
  if (call.address.platform !== 'console') return preparing;
  // The console takes one line at a time. It gets its prompt back when the person stops waiting, so that `abort` can be typed.
  preparing.catch((cause: unknown) => {
    if (call.detached.aborted) deps.log.error('an upgrade could not be prepared', { cluster: cluster.name }, cause);
  });
  await orStopped(preparing, call.detached);
}

async function prepareAndTidy(call: Call, cluster: ClusterConfig, request: Prepared): Promise<void> {
  try {
    await prepare(call, cluster, request);
  } finally {
    endPreparation(call.deps, cluster.name, request.aborted);
    await tidyStaged(call.deps);
  }
}

/** `--dry-run`: everything that is known without the snap. Nothing is downloaded. */
export async function previewUpgrade(call: Call, cluster: ClusterConfig, to: string | null): Promise<void> {
  const role = refusedRole(call.person, 'operate', cluster);
  if (role !== null) return refuse(call, titleOf(cluster), role);
  const chosen = await chooseUpgrade(call, cluster, to);
  if (chosen === null) return;
  const { look, known, target } = chosen;
  const tracking = target.version === null ? null : chooseTracking(known, target, target.version, call.deps.releases);
  if (tracking?.ok === false) return refusePlan(call, cluster, noTarget(cluster, tracking.error), look.answer);
  const data: UpgradePreviewData = {
    kind: 'upgrade-preview',
    cluster: cluster.name,
    version: target.version,
    channel: tracking?.value.channel ?? null,
    hold: tracking?.value.hold ?? null,
    members: look.observation.members.map(({ member, facts }) => {
      const revision = target.revisions.get(member) ?? '';
      return { name: member, revision, download: !facts?.binaries.some((binary) => binary.revision === revision) };
    }),
  };
  const line = `upgrade ${cluster.name}${to === null ? '' : ` --to ${target.askedChannel ?? target.to}`}`;
  await look.answer({ message: previewMessage(data, nameOf(target), line), data });
}

/** As it was asked for then; a moment that is over is no moment. */
export function upgradeAgain(call: Call, { cluster, plan, reason }: Run): Promise<void> {
  return upgrade(call, requireCluster(call.deps, cluster), { to: plan.to ?? null, at: null, reason });
}

interface Prepared extends UpgradeRequest {
  readonly startsAt: number | null;
  readonly aborted: AbortSignal;
}

interface Chosen {
  readonly look: Look;
  readonly known: Known;
  readonly target: UpgradeTarget;
}

async function prepare(call: Call, cluster: ClusterConfig, request: Prepared): Promise<void> {
  const chosen = await chooseUpgrade(call, cluster, request.to);
  if (chosen === null) return;
  await whileStaging(call.deps, cluster.name, () => stageAndPlan(call, chosen, request));
  await keepCard(call.deps.store, cluster.name, null);
}

/** Null after it has answered with a refusal. */
async function chooseUpgrade(call: Call, cluster: ClusterConfig, to: string | null): Promise<Chosen | null> {
  const refusalFrom = (probed: ProbeResult): Refusal | null =>
    refusalBefore(planFor(call, { ...probed, cluster }, { to, run: null }));
  const look = await lookAt(
    call,
    cluster,
    planningPolicy((probed) => codesOf(refusalFrom(probed))),
  );
  const refusal = refusalFrom(look);
  if (refusal !== null) {
    await refusePlan(call, cluster, refusal, look.answer);
    return null;
  }
  const known = await readKnown(call.deps, look, to);
  const target = chooseTarget(known);
  if (target.ok) return { look, known, target: target.value };
  await refusePlan(call, cluster, noTarget(cluster, target.error), look.answer);
  return null;
}

function noTarget(cluster: ClusterConfig, says: NoTarget): Refusal {
  const code = says.of === 'there-already' ? 'in-step' : 'unknown-version';
  return refusalOf(cluster, [{ code, text: noTargetWords(says) }], noTargetNext(cluster.name, says));
}

function nameOf({ version, to }: UpgradeTarget): string {
  return version === null ? `revision ${to}` : `LXD ${shortVersion(version)}`;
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
  asked: { readonly to: string | null; readonly run: RunId | null } & Partial<Tracking>,
): Planned {
  return plannedInWords(
    planRecovery(
      {
        observation,
        diagnosis,
        cluster,
        releases: deps.releases,
        strategy: 'upgrade',
        ...asked,
        instances: 'keep',
        confirmStop: 'at-approval',
      },
      VERBS,
    ),
  );
}

async function stageAndPlan(call: Call, { look, known, target }: Chosen, request: Prepared): Promise<void> {
  const { deps, address } = call;
  const { cluster } = look;
  const { startsAt, reason, aborted } = request;
  const card = createProgressCard(call, look, (id) => keepCard(deps.store, cluster.name, { address, id }));
  const endAborted = (): Promise<void> =>
    card.end({ message: abortedMessage(cluster.name, String(aborted.reason)), data: null });
  const what = nameOf(target);
  const viewOf = (progress: ReadonlyMap<MemberName, Staging>) => ({ cluster: cluster.name, what, progress });
  const actions = lineActions(deps.tokenKey, [{ label: 'Abort', line: `abort --staging ${cluster.name}` }]);
  const onProgress = (progress: ReadonlyMap<MemberName, Staging>): void => {
    card.show({ message: stagingMessage(viewOf(progress), actions), data: null, interim: true });
  };
  const staging = { cluster, revisions: target.revisions, onProgress, aborted };
  const staged = (aborted.aborted ? undefined : await deps.stager?.stage(staging)) ?? new Map<MemberName, Staging>();
  if (aborted.aborted) return endAborted();
  const failed = whyNotStaged(look, staged);
  if (failed !== null) {
    await keepStaged(deps.store, cluster.name, deps.clock.nowMs() + KEPT_MS);
    return refusePlan(call, cluster, failed, card.end);
  }
  const [version = ''] = [...staged.values()].flatMap((one) => (one.kind === 'ready' ? [one.version] : []));
  const tracking = chooseTracking(known, target, version, deps.releases);
  if (!tracking.ok) return refusePlan(call, cluster, noTarget(cluster, tracking.error), card.end);
  const run = requireRunId(deps.ids.runId());
  const planned = await planStaged(call, cluster, { to: target.to, ...tracking.value, run });
  if (planned.kind === 'refusal') return refusePlan(call, cluster, withWay(cluster, planned.refusal), card.end);
  const plan = startsAt === null ? planned.plan : { ...planned.plan, startsAt };
  const sessions = (await deps.stager?.sessions(cluster)) ?? [];
  const earlier = await deps.store.listRuns({ cluster: cluster.name, states: ['succeeded'], limit: HISTORY });
  if (aborted.aborted) return endAborted();
  endPreparation(deps, cluster.name, aborted);
  await card.end({ message: stagedMessage(viewOf(staged)), data: null });
  await draft(call, cluster, {
    run,
    planned: { ...planned, plan },
    compiled: compilePlan(plan),
    reason,
    incident: null,
    upgrade: { sessions, lastGapMs: predictDowntime(plan, earlier) },
    refusedAs: titleOf(cluster),
  });
}

async function planStaged(call: Call, cluster: ClusterConfig, asked: Parameters<typeof planFor>[2]): Promise<Planned> {
  const planFrom = (probed: ProbeResult): Planned => planFor(call, { ...probed, cluster }, asked);
  const policy = planningPolicy((probed) => {
    const answer = planFrom(probed);
    return answer.kind === 'refusal' ? codesOf(answer.refusal) : [];
  });
  return planFrom(await probeCluster(call, cluster, policy));
}

/** What the new LXD needs on the members: the reason names the command for it. */
const TO_MEND: ReadonlySet<RefusalCode> = new Set([
  'base-missing',
  'snapd-too-old',
  'local-buckets',
  'zfs-unsupported',
]);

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
