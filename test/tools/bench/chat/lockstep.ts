/**
 * Runs Lockstep with the real chat SDKs in a child process. The parent sends the server addresses over IPC, and the
 * child reports each event that it handled.
 */
import { COMMANDS } from '../../../../commands/index.ts';
import { createLog } from '../../../../src/adapters/system/log.ts';
import type { ChatAdapter } from '../../../../src/app/inbound/chat-api.ts';
import { startService, type Service } from '../../../../src/cli/service/service.ts';
import type { FromLockstep, Setup, ToLockstep } from './messages.ts';

function sendToParent(message: FromLockstep): void {
  // The IPC channel is closed if the benchmark was terminated.
  if (process.connected) process.send?.(message);
}

/**
 * Wraps an adapter to report the outcome of each event. A second delivery is either reported as `duplicate` or filtered
 * out earlier.
 */
function withEventReports(chat: ChatAdapter): ChatAdapter {
  return {
    ...chat,
    start: (chatApi) =>
      chat.start({
        ...chatApi,
        async handle(inbound) {
          const outcome = await chatApi.handle(inbound);
          sendToParent({ kind: 'handled', platform: inbound.person.platform, outcome: outcome.kind });
          return outcome;
        },
      }),
  };
}

async function start({ clusters, dataDir, slack, discord, level }: Setup): Promise<Service> {
  const started = await startService({
    config: {
      clusters,
      slack: { botToken: slack.botToken, receive: { kind: 'socket', appToken: slack.appToken } },
      discord: { token: discord.token, guildId: discord.guildId },
      agentSocket: null,
    },
    dataDir,
    codeVersion: '0.0.0',
    command: 'bench',
    log: createLog({ level }),
    helpNotes: [],
    localChecks: () => Promise.resolve([]),
    print: (line) => sendToParent({ kind: 'said', line }),
    endpoints: { slackApiUrl: slack.apiUrl, discordRest: { api: discord.apiUrl, version: '10' } },
    wrapChat: withEventReports,
  });
  if (!started.ok) throw new Error(started.error.text);
  await started.value.chatsStarted;
  return started.value;
}

let service: Service | null = null;

async function handleMessage(message: ToLockstep): Promise<void> {
  if (message.kind === 'start') {
    service = await start(message.setup);
    sendToParent({ kind: 'ready', commands: COMMANDS.map(({ name }) => name) });
  } else if (message.kind === 'settle') {
    await service?.lockstep.runsIdle();
    await service?.lockstep.outboxIdle();
    sendToParent({ kind: 'settled' });
  } else {
    await service?.stop();
    process.disconnect();
  }
}

process.on('message', (message) => {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the parent is this benchmark
  handleMessage(message as ToLockstep).catch((cause: unknown) => {
    process.stderr.write(`bench: ${String(cause)}\n`);
    process.exit(1);
  });
});
