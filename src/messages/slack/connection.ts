/** Errors for failed Slack connections and API calls. */
import { formatSeconds } from '../../text/time.ts';

export const SLACK_CONNECTION = {
  socketModeOff: () => 'Socket Mode is disabled for this app. Enable it under "Socket Mode" in the app settings.',
  tooManySockets: () =>
    "The app has reached Slack's limit on Socket Mode connections. Stop the other programs that use this SLACK_APP_TOKEN. Each Lockstep installation needs its own app.",
  noSocket: (seconds: number) => `The Socket Mode connection to Slack timed out after ${seconds} s.`,
  noResponseYet: () => 'Slack has not responded yet.',
  closedImmediately: () => 'Slack closed the connection right after it opened.',
  stopping: () => 'Lockstep is shutting down.',
  portTaken: () => 'SLACK_PORT is in use by another program. Stop that program or choose another port.',
  portForbidden: () => 'This user is not allowed to listen on SLACK_PORT. Choose a port above 1023.',
  hostUnknown: () => 'SLACK_HOST is not an address of this machine.',
  listening: (host: string, port: number) => `, listening on ${host} port ${port} (SLACK_HOST, SLACK_PORT)`,
  rateLimit: (seconds: number) => `Rate limited by Slack for ${formatSeconds(seconds)}.`,
  unreachable: (cause: string) => `Cannot reach Slack: ${cause}.`,
  status: (status: number) => `Slack returned HTTP ${status}. Lockstep will retry.`,
  proxyStatus: (status: number) =>
    `A proxy or another intermediary returned HTTP ${status} instead of Slack. Allow this host to reach slack.com. Lockstep will retry.`,
  notSlack: (response: string) =>
    `The response did not come from Slack, but possibly from a proxy. Allow this host to reach slack.com. Response: ${response}`,
  unknownError: (code: string) => `Slack rejected the request: ${code}. Lockstep will retry.`,
  missingScope: (scope: string) =>
    `The app is missing the scope ${scope}. Add it under "OAuth & Permissions" > "Bot Token Scopes" and reinstall the app.`,
} as const;
