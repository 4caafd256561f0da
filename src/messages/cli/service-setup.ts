/** Text of `lockstep service-setup`. What the script prints is in the script itself. */
import type { Hint } from '../../text/hint.ts';

/** What a cluster takes from the administrator's own SSH setup. */
export type OwnSshSetting = 'key' | 'routes';

export const SERVICE_SETUP_ERRORS = {
  ownSsh: (cluster: string, setting: OwnSshSetting): Hint =>
    setting === 'key'
      ? {
          text: `${cluster} logs in with your own SSH agent or keys, which the service does not have.`,
          next: 'Give it a key of its own with ssh.key, and remove ssh.agent (see docs/members.md).',
        }
      : {
          text: `${cluster} is reached with settings from your home directory, such as a jump host, which the service does not have.`,
          next: 'Give the service its own route to the members (see "Jump hosts" in docs/deployment.md).',
        },
  noHostKeys: (cluster: string): Hint => ({
    text: `The host keys of ${cluster} are not known yet, so the service could not connect.`,
    next: `lockstep trust ${cluster}`,
  }),
  exportedSecret: (name: string): Hint => ({
    text: `${name} is set in your environment, and the script must not contain a secret.`,
    next: `Put it in .env, and run "unset ${name}".`,
  }),
  hiddenHistory: (dataDir: string): Hint => ({
    text: `As root, this command would leave your history in ${dataDir} behind.`,
    next: `Run it without sudo, or add --data ${dataDir}`,
  }),
} as const;

export function formatNothingInstalled(command: string): string {
  return `Nothing was installed. To run this script: ${command} | sudo sh`;
}

export function formatMissingSecrets(names: readonly string[]): Hint {
  return {
    text: `The running service does not have the configured value of ${names.join(', ')}.`,
    next: 'Restart the service. If that does not help, update its unit: lockstep service-setup | sudo sh',
  };
}

export function formatLostTokens(): Hint {
  return {
    text: 'The running service has the tokens of a chat, but they are not configured here.',
    next: 'If their files were removed, put them back before the service restarts.',
  };
}
