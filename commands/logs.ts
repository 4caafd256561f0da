/** `logs`: shows the journal of LXD on one member. */
import { defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { DEFAULT_LOG_LINES, MAX_LOG_LINES, showLogs } from '../src/app/status/logs-command.ts';

export const logs = defineCommand({
  name: 'logs',
  summary: "Show a member's LXD log, even while LXD is down. In a chat, you get it privately as a file.",
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'Cluster name. Optional if the member name is unique.'),
    member: requiredArgument({ kind: 'member' }, 'The member whose log to show.'),
    since: option(
      { kind: 'duration', orSince: true },
      'Only the lines of a duration, such as 1h, or since a given time.',
    ),
    lines: option(
      { kind: 'int', min: 1, max: MAX_LOG_LINES },
      `The number of lines to show. Default: ${DEFAULT_LOG_LINES}, or all with --since.`,
    ),
  },
  help: { group: 'look', brief: "A member's LXD log" },
  discordCommand: 'lxd',
  role: 'operate',
  isReadOnly: () => true,
  examples: ['logs prod m2', 'logs prod m2 --since 1h'],
  synonyms: [
    'snap logs',
    'snap logs lxd',
    'journalctl -u snap.lxd.daemon',
    'syslog',
    'log',
    'journal',
    'journalctl',
    'tail',
  ],
  handle: (ctx, { cluster, member, since, lines }) => showLogs(ctx, { cluster, member, sinceMs: since, lines }),
});
