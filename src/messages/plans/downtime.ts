/** Whose API is down while a plan runs, and about how long. */
import type { DowntimeCause, DowntimeParams } from '../../domain/message-params/plan.ts';
import { listAll, inflect } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';
import { formatTargetBuild } from './target-build.ts';

/** Estimates for a cluster without a comparable upgrade on record. */
export const USUAL_DOWNTIME = '20 to 60 s';
export const PATCHED_DOWNTIME = '1 to 2 min';

const LAST_RESTART = `An upgraded member does not answer until the last one is done. While that one restarts, no member answers: ${USUAL_DOWNTIME}.`;

const DOWNTIME: Readonly<Record<DowntimeCause, string>> = {
  none: 'Each member is down only while it restarts; the others keep answering.',
  restart: LAST_RESTART,
  partial: LAST_RESTART,
  patch: `No member answers until the rows are patched: ${PATCHED_DOWNTIME}.`,
};

export function formatPlanDowntime(outage: DowntimeParams): string {
  switch (outage.code) {
    case 'none':
      return 'Nothing is stopped or started: only the patch file of that run goes.';
    case 'patched':
      return `Nothing is stopped. The API of ${listAll(outage.down)} is down already; all members are usually back within 30 s of the patch on ${outage.by ?? listAll(outage.on ?? [])}.`;
    case 'without-dead':
      return `Nothing is stopped. The API of ${listAll(outage.down)} is down already; it comes back within about a minute after the patch. ${outage.dead} stays away.`;
    case 'restarted': {
      const running = `The API of ${listAll(outage.all)} comes back about 10 s after all members were started together.`;
      if (outage.serving.length === 0) return `Nobody serves now. ${running}`;
      return `The API of ${listAll(outage.serving)}, up now, goes down for about a minute and for as long as running operations take. ${running}`;
    }
    case 'live': {
      const stays = `Nothing is stopped. ${formatStaysOnline(outage.serving)}; the statement runs on ${outage.writer}.`;
      if (outage.back.length === 0) return stays;
      return `${stays} The API of ${listAll(outage.back)} comes back within a minute after it.`;
    }
    case 'moved':
      return formatVersionChangeDowntime(outage);
    case 'upgraded': {
      const { members, to } = outage;
      const batches = outage.order?.map(listAll).join(', then ') ?? 'one member, then all others at once';
      const downtime = DOWNTIME[outage.downtime ?? 'restart'];
      return `LXD on ${listAll(members)} is replaced by ${formatTargetBuild(to)}. Order: ${batches}. ${downtime}`;
    }
    default:
      return formatUnknownCode(outage);
  }
}

function formatVersionChangeDowntime({
  members,
  to,
  isPatched,
  serving,
}: Extract<DowntimeParams, { readonly code: 'moved' }>): string {
  const together = members.length === 1 ? '' : ', all at the same time';
  const back = isPatched
    ? 'usually within 30 s of the patch that follows'
    : 'a few seconds after the last one is refreshed';
  const others = serving.length === 0 ? '' : ` ${formatStaysOnline(serving)}.`;
  return `LXD on ${listAll(members)} is replaced by ${formatTargetBuild(to)}${together}: its API there is away while snapd works (under a minute; up to 6 minutes for a daemon that does not end by itself), and comes back ${back}.${others}`;
}

function formatStaysOnline(members: readonly string[]): string {
  return `${listAll(members)} ${inflect(members.length, 'serves', 'serve')} on`;
}
