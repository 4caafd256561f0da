/** Describes the expected API downtime of a plan: which members are affected, and for about how long. */
import type { DowntimeCause, DowntimeParams } from '../../domain/message-params/plan.ts';
import { listAll, inflect } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';
import { formatTargetBuild } from './target-build.ts';

/** Downtime estimates for a cluster that has no comparable upgrade on record. */
export const USUAL_DOWNTIME = '20 to 60 s';
export const PATCHED_DOWNTIME = '1 to 2 min';

const LAST_RESTART = `Each upgraded member is unavailable until the last member is upgraded. While the last member restarts, the whole API is unavailable for ${USUAL_DOWNTIME}.`;

const DOWNTIME: Readonly<Record<DowntimeCause, string>> = {
  none: 'Each member is down only while it restarts. The others stay online.',
  restart: LAST_RESTART,
  partial: LAST_RESTART,
  down: 'The API is already down on all members, and comes back if the new LXD starts.',
  patch: `The whole API is unavailable until the cluster database is patched, which takes ${PATCHED_DOWNTIME}.`,
};

export function formatPlanDowntime(outage: DowntimeParams): string {
  switch (outage.code) {
    case 'none':
      return 'No service is stopped or started. Only the patch file of the earlier run is removed.';
    case 'patched':
      return `No service is stopped. The API is already down on ${listAll(outage.down)}. All members are usually back within 30 s after the patch is written on ${outage.by ?? listAll(outage.on ?? [])}.`;
    case 'without-dead':
      return `No service is stopped. The API is already down on ${listAll(outage.down)} and should be back about a minute after the patch. ${outage.dead} stays offline.`;
    case 'restarted': {
      const running = `The API on ${listAll(outage.all)} should be back about 10 s after all members are started together.`;
      if (outage.serving.length === 0) return `No member is online now. ${running}`;
      return `The API on ${listAll(outage.serving)} is online now and will be down for about a minute, plus the time that running operations need to finish. ${running}`;
    }
    case 'live': {
      const stays = `No service is stopped. ${formatStaysOnline(outage.serving)}, and the SQL statement runs on ${outage.writer}.`;
      if (outage.back.length === 0) return stays;
      return `${stays} The API on ${listAll(outage.back)} should be back within a minute after that.`;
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
    ? 'usually within 30 s after the database patch that follows'
    : 'a few seconds after the last member is refreshed';
  const others = serving.length === 0 ? '' : ` ${formatStaysOnline(serving)}.`;
  return `LXD on ${listAll(members)} is replaced by ${formatTargetBuild(to)}${together}. The API there is down during the snap refresh (less than a minute, or up to 6 minutes if the daemon does not exit by itself). It comes back ${back}.${others}`;
}

function formatStaysOnline(members: readonly string[]): string {
  return `${listAll(members)} ${inflect(members.length, 'stays', 'stay')} online`;
}
