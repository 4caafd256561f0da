/** Checks whether a cluster's alerts would reach anyone, for `doctor` and for the service's start. */
import { groupBy } from '../../domain/common/group-by.ts';
import { CHATS } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { ALERT_REACH_TEXT } from '../../messages/alert-reach.ts';
import type { Store } from '../../ports/store.ts';
import type { Hint } from '../../text/hint.ts';
import type { DoctorCheck } from '../context/deps.ts';
import { getIncidentMentions } from '../run/mentions.ts';
import { type AlertOutlets, getServiceOutlets } from './alert-outlets.ts';
import type { WatchDeps } from './watch-deps.ts';
import { DEFAULT_PERIOD_MS, findWatchSetting } from './watch-settings.ts';

/** Returns one check for each real cluster. Whether an outlet works is the subject of its own check. */
export function checkAlertReach(
  store: Pick<Store, 'getMeta'>,
  clusters: readonly ClusterConfig[],
  outlets: AlertOutlets,
): readonly DoctorCheck[] {
  return clusters
    .filter(({ isSimulated }) => isSimulated !== true)
    .map((cluster): DoctorCheck => {
      const { on } = findWatchSetting(store, cluster.name);
      if (on === false) return toCheck(cluster, 'warn', ALERT_REACH_TEXT.off(cluster.name));
      const gap = findGap(cluster, outlets);
      if (gap === null)
        return { id: CHECK_ID, target: cluster.name, clusters: [cluster.name], state: 'ok', next: null };
      // Lockstep cannot tell whether anything scrapes its metrics.
      if (outlets.hasMetrics) return toCheck(cluster, 'warn', ALERT_REACH_TEXT.onlyMetrics());
      return toCheck(cluster, 'fail', gap);
    });
}

const CHECK_ID = 'alerts';

function toCheck({ name }: ClusterConfig, state: DoctorCheck['state'], { text, next }: Hint): DoctorCheck {
  return { id: CHECK_ID, target: name, clusters: [name], state, detail: text, next };
}

/** Returns why an alert would neither mention anyone nor go to the webhook, or null if it would. */
function findGap(cluster: ClusterConfig, { chats, hasWebhook }: AlertOutlets): Hint | null {
  if (hasWebhook) return null;
  const configured = CHATS.filter((chat) => cluster.channels[chat] !== null);
  if (configured.length === 0) return ALERT_REACH_TEXT.noChannel();
  const usable = configured.filter((chat) => chats.includes(chat));
  if (usable.length === 0) return ALERT_REACH_TEXT.noToken();
  const isAnyoneMentioned = getIncidentMentions(cluster).some((principal) =>
    usable.some((chat) => principal.startsWith(`${chat}:`)),
  );
  return isAnyoneMentioned ? null : ALERT_REACH_TEXT.noMention();
}

/** Returns the lines for the service's start: the defaults that apply, and the checks that did not pass. */
export function listAlertNotices(deps: WatchDeps): readonly string[] {
  const { store, clusters } = deps;
  const settings = clusters.map(({ name }) => findWatchSetting(store, name));
  const monitored = clusters.filter(({ watchEveryMs }, index) => watchEveryMs === null && settings[index]?.on === null);
  const mentioning = clusters.filter((one) => one.notify === undefined && getIncidentMentions(one).length > 0);
  const checks = checkAlertReach(store, clusters, getServiceOutlets(deps));
  const problems = checks.flatMap(({ state, target, detail, next }) =>
    state === 'ok' ? [] : [{ target, text: `${detail} ${next}` }],
  );
  return [
    ...(monitored.length === 0 ? [] : [ALERT_REACH_TEXT.defaultMonitoring(listNames(monitored), DEFAULT_PERIOD_MS)]),
    ...(mentioning.length === 0 ? [] : [ALERT_REACH_TEXT.defaultMentions(listNames(mentioning))]),
    ...groupBy(problems, ({ text }) => text).map((same) =>
      ALERT_REACH_TEXT.warning(
        same.map(({ target }) => target),
        same[0]?.text ?? '',
      ),
    ),
  ];
}

function listNames(clusters: readonly ClusterConfig[]): readonly string[] {
  return clusters.map(({ name }) => name);
}
