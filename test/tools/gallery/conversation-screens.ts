/** Reads a channel and its threads from the Slack and Discord test servers, as their users see them. */
import { buttonLabels } from '../../support/e2e/platform-drivers.ts';
import type { DiscordServer } from '../../support/discord/server.ts';
import type { SlackServer } from '../../support/slack/server.ts';
import { discordPayloadHtml } from './discord-html.ts';
import { element, escapeHtml } from './html.ts';
import { findDisplayName } from './people.ts';
import { slackBlocksHtml } from './slack-html.ts';
import { SAMPLE_TIME } from './status-samples.ts';

export interface ShownFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface ShownMessage {
  readonly id: string;
  /** The ID of the message that starts its thread, or null in the channel. */
  readonly thread: string | null;
  /** The name of the thread that it starts. Only Discord has these. */
  readonly threadName: string | null;
  /** Null for Lockstep. */
  readonly author: string | null;
  /** The only person who can see it, or null if everyone can. */
  readonly privateTo: string | null;
  readonly at: number;
  readonly html: string;
  readonly text: string;
  readonly buttons: readonly string[];
  readonly files: readonly ShownFile[];
}

/** All messages of a channel and its threads at one moment, oldest first. */
export type Screen = readonly ShownMessage[];

const DISCORD_EPOCH_MS = 1_420_070_400_000;

export function readSlack({ world }: SlackServer): Screen {
  return world.messages
    .filter(({ deleted }) => !deleted)
    .map(({ ts, thread, user, own, ephemeralTo, text, blocks, files }) => {
      const html = own
        ? slackBlocksHtml(blocks.length > 0 ? blocks : [{ type: 'section', text: { type: 'mrkdwn', text } }])
        : element('div', 'section', escapeHtml(text).replace(/^&lt;@\w+&gt;/, element('span', 'mention', '@Lockstep')));
      return {
        id: ts,
        thread,
        threadName: null,
        author: findDisplayName(user),
        privateTo: findDisplayName(ephemeralTo),
        at: Number.parseInt(ts, 10) * 1000,
        html,
        text: toText(html),
        buttons: buttonLabels(blocks),
        files: files.map(({ name, bytes }) => ({ name, bytes })),
      };
    });
}

export function readDiscord({ world }: DiscordServer): Screen {
  // The gallery's renderer shows relative times as of SAMPLE_TIME.
  const offsetS = Math.round((SAMPLE_TIME - world.nowMs()) / 1000);
  return world.messages
    .filter(({ deleted }) => !deleted)
    .map(({ id, channel, thread, author, ephemeralTo, content, embeds, components, files }) => {
      const payload = JSON.stringify({ content, embeds, components });
      const html = discordPayloadHtml(
        JSON.parse(payload.replaceAll(/<t:(\d+):R>/g, (_, time: string) => `<t:${Number(time) + offsetS}:R>`)),
      );
      return {
        id,
        thread: world.channels.get(channel).parent === null ? null : channel,
        threadName: world.channels.get(thread)?.name ?? null,
        author: findDisplayName(author),
        privateTo: findDisplayName(ephemeralTo),
        at: Number(BigInt(id) >> 22n) + DISCORD_EPOCH_MS,
        html,
        text: toText(html),
        buttons: buttonLabels(components),
        files,
      };
    });
}

const ENTITIES = { '&lt;': '<', '&gt;': '>', '&quot;': '"', '&nbsp;': ' ', '&amp;': '&' };

/** Returns the text without the buttons. Code keeps its backticks. */
function toText(html: string): string {
  return html
    .replaceAll(/<span class="button[^>]*>[^<]*<\/span>/g, '')
    .replaceAll(/<\/?code>/g, '`')
    .replaceAll(/<\/t[dh]>/g, '  ')
    .replaceAll(/<br>|<\/?(?:div|pre|tr)\b[^>]*>/g, '\n')
    .replaceAll(/<[^>]+>/g, '')
    .replaceAll(/&\w+;/g, (entity) => ENTITIES[entity] ?? entity)
    .replaceAll(/\s*\n/g, '\n')
    .trim();
}

/** Returns the incident's card, which starts the first thread, and the replies that everyone can see. */
export function findIncidentThread(screen: Screen): { readonly card: ShownMessage; readonly replies: Screen } {
  const card = screen.find(({ id }) => screen.some(({ thread }) => thread === id));
  if (card === undefined) throw new Error(`no message has a thread:\n${formatTranscript(screen)}`);
  return { card, replies: screen.filter(({ thread, privateTo }) => thread === card.id && privateTo === null) };
}

export function formatTime(at: number): string {
  return new Date(at).toISOString().slice(11, 16);
}

export function formatTranscript(messages: Screen): string {
  return messages
    .map(({ at, author, privateTo, text, buttons, files }) =>
      [
        `${formatTime(at)} ${author ?? 'Lockstep'}${privateTo === null ? '' : ` (only visible to ${privateTo})`}`,
        text,
        buttons.map((label) => `[${label}]`).join(' '),
        ...files.map(({ name }) => `Attached: ${name}`),
      ]
        .filter((line) => line !== '')
        .join('\n'),
    )
    .map((message) => `${message}\n`)
    .join('\n');
}
