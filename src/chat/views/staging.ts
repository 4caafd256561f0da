/**
 * The staging progress card, which is edited in place, and the upgrade dry run. The progress card has no JSON data,
 * because a plan or a refusal follows it.
 */
import type { MemberName } from '../../domain/common/ids.ts';
import type { StagingType } from '../../domain/common/operation-names.ts';
import type { StagedUpdates } from '../../domain/plan/operations/host-updates.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { StagingStatus } from '../../domain/observation/snap-updates.ts';
import { fields, heading, message, nextCommand, note, text } from '../build.ts';
import type { Action, Message } from '../message.ts';
import { listAll, plural } from '../../text/grammar.ts';
import { PLAN_CARD } from '../../messages/cards/plan.ts';
import { clockTime } from '../../text/time.ts';
import { PREVIEW_CARD, STAGING_CARD } from '../../messages/cards/staging.ts';
import type { UpgradePreviewData } from '../../json/data.ts';

export interface StagingView {
  readonly cluster: string;
  /** The name of the target build, such as `LXD 5.21.7` or `revision 32455`. */
  readonly target: string;
  readonly progress: ReadonlyMap<MemberName, StagingStatus>;
  /** What staging does, if it is not for an upgrade. */
  readonly note?: string;
}

const BAR_CELLS = 10;
const MB = 1_000_000;

export function stagingMessage(view: StagingView, actions: readonly Action[] = []): Message {
  const { cluster, target, progress } = view;
  const all = [...progress.values()];
  const ready = all.filter(({ kind }) => kind === 'ready').length;
  const title = STAGING_CARD.title(cluster, target, ready, all.length);
  const share = all.reduce((sum, each) => sum + getProgress(each), 0) / Math.max(1, all.length);
  const cells = Math.floor(share * BAR_CELLS);
  const loading = all.filter((each) => each.kind === 'under-way');
  const bytes = loading.reduce((sum, each) => sum + each.bytes, 0);
  const of = loading.reduce((sum, each) => sum + each.of, 0);
  const size = of === 0 ? '' : `  ${STAGING_CARD.downloaded(Math.round(bytes / MB), Math.round(of / MB))}`;
  return message(
    title,
    'info',
    [
      heading(title),
      text(`${'▓'.repeat(cells)}${'░'.repeat(BAR_CELLS - cells)}${size}`),
      note(view.note ?? STAGING_CARD.harmless()),
    ],
    actions,
  );
}

function getProgress(staging: StagingStatus): number {
  if (staging.kind !== 'under-way') return 1;
  return staging.of === 0 ? 0 : Math.min(0.95, staging.bytes / staging.of);
}

/** Replaces the progress card when staging has finished and the plan is posted as a separate card. */
export function stagedMessage({ cluster, target, progress }: StagingView): Message {
  const summary = STAGING_CARD.ready(cluster, target, plural(progress.size, 'member'));
  return message(summary, 'neutral', []);
}

/** The same for `update-hosts`, which may be followed by a refusal. A request that downloads nothing has only `read` the packages' names. */
export function stagedUpdatesMessage(cluster: string, updates: StagedUpdates, done: 'downloaded' | 'read'): Message {
  const ready = [...updates.values()].filter(({ ok }) => ok).length;
  return message(STAGING_CARD.updatesReady(cluster, done, ready, plural(updates.size, 'member')), 'neutral', []);
}

/** Replaces the progress card if Lockstep stopped or failed during staging. */
export function stagingInterruptedMessage(cluster: string, type: StagingType): Message {
  const summary = STAGING_CARD.interrupted(cluster);
  return message(summary, 'warning', [text(summary), nextCommand(`${type} ${cluster}`)]);
}

export function abortedMessage(cluster: string, by: string, command: string): Message {
  const summary = STAGING_CARD.aborted(cluster, by);
  return message(summary, 'warning', [text(summary), nextCommand(command)]);
}

/** Builds the card for `upgrade --dry-run`. `line` is the command that starts the real upgrade. */
export function previewMessage(
  { cluster, members, channel, hold }: UpgradePreviewData,
  { direction, what, line, startsAt }: PreviewText,
  { hasSnapd }: Packaging,
): Message {
  const title = PREVIEW_CARD.title(cluster, direction, what);
  const start = startsAt === null ? [] : [[PLAN_CARD.starts(), clockTime(startsAt)] as const];
  if (!hasSnapd)
    return message(title, 'neutral', [
      heading(title),
      ...start.map((row) => fields([row])),
      note(PREVIEW_CARD.uncheckedPackages()),
      nextCommand(line),
    ]);
  const downloading = members.filter(({ download }) => download).map(({ name }) => name);
  return message(title, 'neutral', [
    heading(title),
    fields([
      ...start,
      [PREVIEW_CARD.revision(), [...new Set(members.map(({ revision }) => revision))].join(' and ')],
      [PREVIEW_CARD.channel(), hold === null ? PREVIEW_CARD.afterStaging() : PREVIEW_CARD.tracking(channel, hold)],
      [
        PREVIEW_CARD.download(),
        downloading.length === 0 ? PREVIEW_CARD.noDownload() : PREVIEW_CARD.downloadOn(listAll(downloading)),
      ],
    ]),
    note(PREVIEW_CARD.unchecked()),
    nextCommand(line),
  ]);
}

interface PreviewText {
  readonly direction: string;
  readonly what: string;
  /** The command that stages and plans the upgrade. */
  readonly line: string;
  readonly startsAt: number | null;
}
