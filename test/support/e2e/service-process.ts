/**
 * Runs the service as a separate process against a Slack test server. Arguments: the path of `clusters.yaml`, the data
 * directory, the Slack API URL, the bot token and the app token.
 */
import { readVersion } from '../../../src/cli/shared/installation.ts';
import { startService } from '../../../src/cli/service/service.ts';
import { createShutdownSignal } from '../../../src/cli/shared/signals.ts';
import { createMemoryLog } from '../ssh/system.ts';
import { loadChatClusters } from './chat-world.ts';

const [configPath = '', dataDir = '', apiUrl = '', botToken = '', appToken = ''] = process.argv.slice(2);
const print = (line: string): void => void process.stdout.write(`${line}\n`);

const stop = createShutdownSignal({ interrupts: true });
const started = await startService({
  config: {
    clusters: loadChatClusters(configPath, { slack: true, discord: false }),
    slack: { botToken, receive: { kind: 'socket', appToken } },
    discord: null,
    agentSocket: null,
  },
  dataDir,
  codeVersion: readVersion(),
  command: 'lockstep start',
  log: createMemoryLog(),
  helpNotes: [],
  localChecks: () => Promise.resolve([]),
  print,
  endpoints: { slackApiUrl: apiUrl },
});
if (!started.ok) throw new Error(started.error.text);
stop.addEventListener('abort', () => void started.value.stop().then(() => print('Stopped.')));
