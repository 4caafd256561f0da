/** The `doctor` checks of the service's alerts and secrets, for a process that is not the service. */
import type { DoctorCheck } from '../../app/context/deps.ts';
import { type AlertOutlets, findServiceOutlets, predictOutlets } from '../../app/watch/alert-outlets.ts';
import { checkAlertReach } from '../../app/watch/alert-reach.ts';
import type { Config } from '../../config/load.ts';
import { CHATS } from '../../domain/common/person.ts';
import { formatLostTokens, formatMissingSecrets } from '../../messages/cli/service-setup.ts';
import type { Store } from '../../ports/store.ts';
import { findRunningStatus, getFingerprint, type ReloadStatus } from './reload-status.ts';

/** A running service is judged only by what it has, whatever this process can read. */
export function checkAlertsFromShell(
  store: Pick<Store, 'getMeta'>,
  config: Config,
  running: ReloadStatus | null = findRunningStatus(config.dataDir),
): readonly DoctorCheck[] {
  const service = findServiceOutlets(store);
  if (running !== null && service !== undefined) {
    return [
      ...checkSecrets(config, running),
      ...checkLostTokens(config, service),
      ...checkAlertReach(store, config.clusters, service),
    ];
  }
  const outlets = predictOutlets(service, {
    chats: CHATS.filter((chat) => config[chat] !== null),
    hasWebhook: config.webhookUrl !== null,
    hasMetrics: config.metrics !== null,
  });
  return checkAlertReach(store, config.clusters, outlets);
}

function checkSecrets(config: Config, running: ReloadStatus): readonly DoctorCheck[] {
  const missing = listMissingSecrets(config, running);
  if (missing.length === 0) return [];
  const { text, next } = formatMissingSecrets(missing);
  return [{ id: 'secrets', target: 'service', state: 'fail', detail: text, next }];
}

function checkLostTokens(config: Config, service: AlertOutlets): readonly DoctorCheck[] {
  if (!service.chats.some((chat) => config[chat] === null)) return [];
  const { text, next } = formatLostTokens();
  return [{ id: 'secrets', target: 'service', state: 'warn', detail: text, next }];
}

/** Names the secrets of `config` that the running service lacks, or has with another value. */
export function listMissingSecrets(config: Config, running: ReloadStatus | null): readonly string[] {
  const { slack, discord, webhookUrl, heartbeatUrl } = config;
  const secrets = {
    SLACK_BOT_TOKEN: slack?.botToken,
    SLACK_APP_TOKEN: slack?.receive.kind === 'socket' ? slack.receive.appToken : null,
    SLACK_SIGNING_SECRET: slack?.receive.kind === 'http' ? slack.receive.signingSecret : null,
    DISCORD_BOT_TOKEN: discord?.token,
    LOCKSTEP_WEBHOOK_URL: webhookUrl,
    LOCKSTEP_HEARTBEAT_URL: heartbeatUrl,
  };
  return Object.entries(secrets)
    .filter(([, secret]) => secret != null && running?.fingerprints?.includes(getFingerprint(secret)) === false)
    .map(([name]) => name);
}
