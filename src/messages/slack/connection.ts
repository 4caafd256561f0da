/** Why Slack is not reached, or a call did not go through. */

export const SLACK_CONNECTION = {
  socketModeOff: () => 'Socket Mode is off for this app: "Socket Mode" in its settings, turn it on.',
  tooManySockets: () =>
    'The app has as many sockets as Slack allows: end the other programs that use its SLACK_APP_TOKEN. Each Lockstep needs an app of its own.',
  noSocket: (seconds: number) => `Slack opened no socket within ${seconds} s.`,
  noResponseYet: () => 'Slack has not answered yet.',
  closedImmediately: () => 'Slack ended the connection at once.',
  stopping: () => 'Lockstep is stopping.',
  portTaken: () => 'SLACK_PORT is taken by another program: end it, or name another port.',
  portForbidden: () => 'This user may not listen on SLACK_PORT: take one above 1023.',
  hostUnknown: () => 'SLACK_HOST is no address of this machine.',
  listening: (host: string, port: number) => `, listening on ${host} port ${port} (SLACK_HOST, SLACK_PORT)`,
  rateLimit: (seconds: number) => `Slack asks to wait ${seconds} s (rate limit).`,
  unreachable: (cause: string) => `Slack can’t be reached: ${cause}.`,
  status: (status: number) => `Slack answered ${status}. It is tried again.`,
  proxyStatus: (status: number) =>
    `Something between Lockstep and Slack answered ${status}, a proxy perhaps: let this host reach slack.com. It is tried again.`,
  notSlack: (response: string) =>
    `What answered is not Slack, a proxy perhaps: let this host reach slack.com. It said: ${response}`,
  unknownError: (code: string) => `Slack refuses it: ${code}. It is tried again.`,
  missingScope: (scope: string) =>
    `The app lacks the scope ${scope}. At "OAuth & Permissions", add it under Bot Token Scopes, and reinstall the app.`,
} as const;
