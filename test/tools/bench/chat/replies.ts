/** Checks that each command typed in a channel got exactly one reply. Replies are matched to commands by their text. */
import type { DiscordServer } from '../../../support/discord/server.ts';
import type { SlackServer } from '../../../support/slack/server.ts';

export interface BenchCommand {
  /** The command as it is typed in Slack. */
  readonly line: string;
  readonly command: string;
  readonly options: Readonly<Record<string, string>>;
  /** Matches the summary of the expected reply. */
  readonly answer: RegExp;
}

/** Each of these commands is sent once in every channel. */
export const COMMAND_MIX: readonly BenchCommand[] = [
  {
    line: 'status dark',
    command: 'status',
    options: { cluster: 'dark' },
    answer: /dark: No member is reachable over SSH/,
  },
  { line: 'help', command: 'help', options: {}, answer: /Lockstep commands/ },
  helpFor('recover'),
  { line: 'runs', command: 'runs', options: {}, answer: /No runs yet/ },
  { line: 'recover dark', command: 'recover', options: { cluster: 'dark' }, answer: /Cannot recover dark/ },
];

export function helpFor(command: string): BenchCommand {
  return { line: `help ${command}`, command: 'help', options: { command }, answer: new RegExp(` ${command}: `) };
}

/** Returns the summaries of the bot's top-level messages in a Slack channel, both public and ephemeral. */
export function listSlackReplies(slack: SlackServer, channel: string): readonly string[] {
  return slack.messages(channel, { thread: null }).flatMap(({ own, text }) => (own ? [text] : []));
}

export function listDiscordReplies(discord: DiscordServer, channel: string): readonly string[] {
  // Lockstep's messages always have content. An empty one is Discord's temporary "thinking …" placeholder.
  return discord.messages(channel).flatMap(({ own, content }) => (own && content !== '' ? [content] : []));
}

/** Describes each missing or extra reply. Returns an empty list if every command got exactly one reply. */
export function checkReplies(
  where: string,
  typed: readonly BenchCommand[],
  answers: readonly string[],
): readonly string[] {
  const unmatched = [...answers];
  const missing = typed.filter(({ answer }) => {
    const at = unmatched.findIndex((text) => answer.test(text));
    if (at >= 0) unmatched.splice(at, 1);
    return at < 0;
  });
  return [
    ...missing.map(({ line }) => `${where}: no reply to "${line}"`),
    ...unmatched.map((text) => `${where}: unexpected reply "${text.slice(0, 80)}"`),
  ];
}
