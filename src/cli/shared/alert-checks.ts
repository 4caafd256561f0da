/** The `doctor` check of the service's alerts, for a process that is not the service. */
import type { DoctorCheck } from '../../app/context/deps.ts';
import { addServiceOutlets } from '../../app/watch/alert-outlets.ts';
import { checkAlertReach } from '../../app/watch/alert-reach.ts';
import type { Config } from '../../config/load.ts';
import { CHATS } from '../../domain/common/person.ts';
import type { Store } from '../../ports/store.ts';

export async function checkAlertsFromShell(
  store: Pick<Store, 'getMeta'>,
  config: Config,
): Promise<readonly DoctorCheck[]> {
  const outlets = await addServiceOutlets(store, {
    chats: CHATS.filter((chat) => config[chat] !== null),
    hasWebhook: config.webhookUrl !== null,
    hasMetrics: config.metrics !== null,
  });
  return checkAlertReach(store, config.clusters, outlets);
}
