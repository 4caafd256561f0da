/** Has the hosts of an `update-hosts` request select and download their packages, and shows the progress. */
import { stagedUpdatesMessage, stagingMessage } from '../../chat/views/staging.ts';
import { memberNames, type MemberName, type RunId } from '../../domain/common/ids.ts';
import { listStaleEntries } from '../../domain/diagnosis/health.ts';
import type { StagingStatus } from '../../domain/observation/snap-updates.ts';
import type { StagedUpdates } from '../../domain/plan/operations/host-updates.ts';
import { formatRequestCommand, type OperationRequest } from '../../domain/plan/operations/requests.ts';
import { STAGING_CARD } from '../../messages/cards/staging.ts';
import type { CommandContext } from '../context/command-context.ts';
import { retainStagedFiles, saveStagingCard, STAGED_RETENTION_MS, whileStaging } from '../staged-snaps/cleanup.ts';
import { listRunsWithUpdates, whileRequesting } from '../staged-snaps/needed-updates.ts';
import type { ClusterInspection } from '../status/inspect-cluster.ts';
import { buildAbortActions, endPreparation, renderAborted, runPreparation } from './preparations.ts';
import { createProgressCard, type ProgressCard } from './progress-card.ts';

interface UpdateStaging {
  readonly inspection: ClusterInspection;
  readonly request: OperationRequest<'update-hosts'>;
  readonly run: RunId;
  readonly refusalTitle: string;
  /** Plans the request with what the hosts have staged, or have failed to. */
  readonly proceed: (updates: StagedUpdates) => Promise<void>;
}

/** The hosts select their packages from current lists, but download none and keep no file. */
export async function previewUpdates(ctx: CommandContext, staging: UpdateStaging): Promise<void> {
  const card = createProgressCard(ctx, staging.inspection, () => Promise.resolve());
  const updates = await stageOnHosts(ctx, staging, card, null);
  await card.end({ message: stagedUpdatesMessage(staging.inspection.cluster.name, updates, 'read'), data: null });
  await staging.proceed(updates);
}

export function stageUpdates(ctx: CommandContext, staging: UpdateStaging): Promise<void> {
  const { deps, address } = ctx;
  const { inspection, request, run, refusalTitle } = staging;
  const { cluster } = inspection;
  const files = { cluster: cluster.name, type: 'update-hosts' } as const;
  const prepare = async (aborted: AbortSignal): Promise<void> => {
    const card = createProgressCard(ctx, inspection, (id) => saveStagingCard(deps.store, files, { address, id }));
    const updates = await whileStaging(deps, files, async () => {
      const staged = await stageOnHosts(ctx, staging, card, aborted);
      if (!aborted.aborted) await retainStagedFiles(deps.store, files, deps.clock.nowMs() + STAGED_RETENTION_MS);
      return staged;
    });
    endPreparation(deps, cluster.name, aborted);
    const hasFiles = [...updates.values()].some((result) => result.ok && result.value.packages.length > 0);
    await card.end(
      aborted.aborted
        ? renderAborted(cluster, aborted, { refusalTitle, command: formatRequestCommand(cluster.name, request) })
        : { message: stagedUpdatesMessage(cluster.name, updates, hasFiles ? 'downloaded' : 'read'), data: null },
    );
    await saveStagingCard(deps.store, files, null);
    if (!aborted.aborted) await staging.proceed(updates);
  };
  return runPreparation(ctx, cluster, refusalTitle, (aborted) =>
    whileRequesting(deps.store, { cluster: cluster.name, run }, () => prepare(aborted)),
  );
}

/** Without a signal, it is a preview. */
function stageOnHosts(
  { deps }: CommandContext,
  { inspection: { cluster, diagnosis }, request, run }: UpdateStaging,
  card: ProgressCard,
  aborted: AbortSignal | null,
): Promise<StagedUpdates> {
  if (deps.stager === undefined) throw new Error('this process cannot stage files');
  const all = memberNames(diagnosis.members).filter((member) => !listStaleEntries(diagnosis).includes(member));
  const actions = aborted === null ? [] : buildAbortActions(deps, cluster.name);
  const onProgress = (progress: ReadonlyMap<MemberName, StagingStatus>): void => {
    const view = { cluster: cluster.name, target: STAGING_CARD.updates(), progress };
    const note = aborted === null ? STAGING_CARD.previewsUpdates() : STAGING_CARD.downloadsUpdates();
    card.show({ message: stagingMessage({ ...view, note }, actions), data: null, interim: true });
  };
  return deps.stager.stageUpdates({
    cluster,
    members: request.members.length === 0 ? all : request.members,
    options: request.options,
    run: aborted === null ? null : run,
    keep: listRunsWithUpdates(deps.store, cluster.name),
    onProgress,
    ...(aborted !== null && { aborted }),
  });
}
