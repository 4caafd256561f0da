/** Normalizes messages for comparison between platforms, and lists the differences that are allowed. */
import { assertNever } from '../../../src/domain/common/assert-never.ts';
import type { Block, Inline } from '../../../src/chat/message.ts';
import { toVisibleLine } from '../../../src/chat/visible.ts';
import { clockTime } from '../../../src/text/time.ts';
import type { JsonOutput } from '../../../src/json/data.ts';
import { DISCORD, SLACK } from './chat-world.ts';
import { listRecordedData, getLatestRevision, type RecordedMessage } from './recorder.ts';
import type { PlatformDriver } from './platform-drivers.ts';

interface Difference {
  readonly what: string;
  readonly why: string;
  /** Patterns for the words that each platform may add to a message. */
  readonly adds?: Readonly<Record<string, RegExp>>;
}

/** The complete list of allowed differences between platforms. */
const DIFFERENCES: readonly Difference[] = [
  {
    what: 'the summary line above the card',
    why: 'Discord shows it once as the message content, Slack only in the notification, and the console not at all',
  },
  {
    what: 'how many lines of a collapsed block are shown',
    why: 'phone screens are small: Slack shows three lines or a count of the blocks, Discord their names, and the console one line',
    adds: {
      slack: /^(Not|shown|here:|more|lines,?|of|Full|output:|and|too|long|to|show|scripts\.|\d+)$/,
      discord: /^(Not|shown|here:|more|lines?,?|of|Full|output:|too|long|to|show|scripts?\.?|and|\d+)$/,
      console: /^(┊|…|more|lines|\d+)$/,
    },
  },
  {
    what: 'table layout',
    why: 'in a table that is too wide, cells wrap, columns become rows, or each row becomes a paragraph',
    adds: { slack: /^·$/, discord: /^·$/ },
  },
  {
    what: 'the status indicator',
    why: 'a colored dot in Slack and Discord, a color in the console',
    adds: { console: /^[●│─]+$/ },
  },
  {
    what: 'the command prefix in a Slack thread',
    why: 'Slack has no slash commands in threads, so the bot is mentioned instead',
    adds: { slack: /^@lockstep$/ },
  },
  {
    what: 'mentions of approvers',
    why: 'a new card mentions the approvers; the console has no mentions',
    adds: { slack: /^slack:U\w+$/, discord: /^discord:\d+$/ },
  },
  {
    what: 'the log lines in an incident that `recover` opens',
    why: 'in the console they would push the approval prompt off the screen; the chat drivers switch them off',
  },
  {
    what: 'the events in a thread',
    why: 'the console prints each reply and each change of a card, and has one line per step instead',
  },
  {
    what: 'which log has the newest fatal error',
    why: 'each crash writes it to two logs, and a probe can come in between',
  },
  { what: "the incident's card while a plan waits", why: 'the console prints the approval card directly below it' },
  { what: 'the progress card of a probe', why: 'it is posted only if the probe takes more than 2 s' },
  {
    what: 'how often a card was edited',
    why: 'edits are coalesced over time, so only the first and last states are compared',
  },
  {
    what: 'user identities',
    why: 'IDs are platform-specific; a console name is unverified and labeled as such',
  },
  {
    what: 'where a private reply appears',
    why: 'chat uses the thread of the clicked card, which the console lacks; the reply is private everywhere',
  },
  {
    what: 'how timeline entries are grouped on the card',
    why: 'grouping depends on timestamps, which differ between runs; the entries are compared as data',
  },
  {
    what: 'the order of members',
    why: 'members run concurrently and each front end has its own cluster, so PIDs, sizes and the queried member vary',
  },
];

export interface NormalizedMessage {
  readonly recorded: RecordedMessage;
  /** Where the message was posted: `root`, `thread` or `private`. */
  readonly location: string;
  readonly summary: string;
  /** The data of the first and last revisions of the message, with IDs and timestamps masked. */
  readonly data: readonly JsonOutput[];
  readonly message: unknown;
  readonly labels: readonly string[];
}

export function normalizeMessages({ messages }: PlatformDriver): readonly NormalizedMessage[] {
  const ids = new Set(
    messages.flatMap((each) => [
      // The footer of the incident card has the incident ID.
      ...(/Incident (i[0-9a-z]{6}) · /.exec(JSON.stringify(getLatestRevision(each).message.blocks))?.slice(1) ?? []),
      ...listRecordedData(each).flatMap((data) => (data.kind === 'plan' && data.run !== null ? [data.run] : [])),
    ]),
  );
  const mask = (text: string): string =>
    [...ids].reduce((masked, id) => masked.replaceAll(id, `${id[0] ?? ''}ID`), maskVariableText(text));
  const maskValue = (value: unknown): unknown => maskDeep(value, mask);
  return messages
    .filter((recorded) => !isProbeProgress(recorded))
    .map((recorded) => {
      const { message } = getLatestRevision(recorded);
      const all = listRecordedData(recorded);
      const firstAndLast = all.length > 1 ? [all[0], all.at(-1)] : all;
      const { address } = recorded;
      return {
        recorded,
        location: address.user !== null ? 'private' : address.thread === null ? 'root' : 'thread',
        summary: mask(message.summary),
        data: firstAndLast.map((data) => maskValue(data) as JsonOutput),
        message: maskValue({
          ...message,
          blocks: all.at(-1)?.kind === 'timeline' ? message.blocks.map(withoutEvents) : message.blocks,
          actions: message.actions.map(({ token: _token, ...shown }) => shown),
        }),
        labels: message.actions.map(({ label }) => label),
      };
    });
}

function isProbeProgress(recorded: RecordedMessage): boolean {
  return (
    listRecordedData(recorded).length === 0 &&
    /: probing \d+ members|: probe finished/.test(getLatestRevision(recorded).message.summary)
  );
}

/** Masks values that are specific to a platform, a point in time or a cluster. */
function maskVariableText(text: string): string {
  return text
    .replaceAll(SLACK.ada, 'ADA')
    .replaceAll(SLACK.ben, 'BEN')
    .replaceAll(DISCORD.ada, 'ADA')
    .replaceAll(DISCORD.ben, 'BEN')
    .replace(/console:(ada|ben) \(OS user \w+\)/g, '$1')
    .replace(/(console|slack|discord):(ADA|BEN|ada|ben)/g, (_, __, name: string) => name.toUpperCase())
    .replace(/lxd\.daemon\[\d+\]/g, 'lxd.daemon[PID]')
    .replace(/on-disk dump on m\d/g, 'on-disk dump on MEMBER')
    .replace(/queried through m\d/g, 'queried through MEMBER')
    .replace(/the copy on m\d/g, 'the copy on MEMBER')
    .replace(/: done [a-z]+=.*$/, ': done')
    .replace(/\(date \+%s\) -lt \d+/g, '(date +%s) -lt TIME')
    .replace(/\b[0-9a-f]{12,64}\b/g, 'HASH')
    .replace(/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?( ?UTC|Z)?/g, 'TIME')
    .replace(/time="TIME" level=error msg="Failed to start the daemon" err="([^"]*)"/g, 'FATAL $1')
    .replace(/TIME\+0000 m\d lxd\.daemon\[PID\]: Error: /g, 'FATAL ')
    .replace(/\b\d\d:\d\d(:\d\d\b|Z| UTC)/g, 'TIME')
    .replace(/\b\d+(\.\d+)? ?(ms|s|min|h)\b( \d+ ?(s|min)\b)?/g, 'SPAN');
}

const VARIABLE_KEYS = /^(at|expiresAt|happenedAt|recordedAt|tookMs|hash|previous|since|lateMs)$/;

function maskDeep(value: unknown, mask: (text: string) => string, key = ''): unknown {
  if (VARIABLE_KEYS.test(key)) return 'TIME';
  if (typeof value === 'string') return mask(value);
  if (Array.isArray(value)) {
    const all = value.map((each) => maskDeep(each, mask));
    // Sort the entries, because the members of a stage are recorded in the order in which they finish.
    return key === 'entries' || key === 'rows' ? sorted(all.map(withoutSequence)) : all;
  }
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([name, each]) => [name, maskDeep(each, mask, name)] as const);
  // Drop the name of the member from which the nodes table was read, because it varies.
  return Object.fromEntries(entries.filter(([name]) => !(key === 'rows' && name === 'member')));
}

function withoutEvents(block: Block): Block {
  return block.kind === 'fields' ? { ...block, fields: [] } : block;
}

function withoutSequence(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((cell: unknown) => (/^\d+$/.test(String(cell)) ? 'N' : cell));
  return typeof value === 'object' && value !== null && 'sequence' in value ? { ...value, sequence: 'N' } : value;
}

function sorted(all: readonly unknown[]): readonly unknown[] {
  return all.toSorted((one, other) => JSON.stringify(one).localeCompare(JSON.stringify(other)));
}

/** Returns the text that every platform must show: the platform-neutral message without its collapsed blocks. */
export function toPlainText(recorded: RecordedMessage): string {
  const { message } = getLatestRevision(recorded);
  if (message.blocks.length === 0) return message.summary;
  return message.blocks.flatMap(plainBlock).join('\n');
}

function plainBlock(block: Block): readonly string[] {
  switch (block.kind) {
    case 'heading':
      return [block.text];
    case 'text':
    case 'note':
      return [block.parts.map(plainInline).join('')];
    case 'fields':
      return block.fields.map(({ label, value }) => `${label} ${value.map(plainInline).join('')}`);
    case 'table':
      return block.rows.length === 0 ? [] : [block.columns.join(' '), ...block.rows.map((row) => row.join(' '))];
    case 'code':
      return [block.title ?? '', block.fold === true ? '' : block.text];
    case 'divider':
    case 'image':
      return [];
    default:
      return assertNever(block);
  }
}

function plainInline(part: Inline): string {
  if (part.kind === 'time') return clockTime(part.at, part.now);
  if (part.kind === 'user') return part.name;
  return part.text;
}

function splitWords(text: string): readonly string[] {
  return text
    .split('\n')
    .flatMap((line) =>
      toVisibleLine(line)
        .replaceAll(/\bconsole:(?=\w)/g, '')
        .split(/\s+/),
    )
    .filter((word) => word !== '' && !/^[│─·|]+$/.test(word));
}

export function findMissingWords(
  driverName: string,
  recorded: RecordedMessage,
  visibleText: string,
): readonly string[] {
  const visibleWords = new Set(splitWords(visibleText));
  if (driverName.startsWith('slack') && visibleWords.has('@lockstep')) visibleWords.add('/lxd');
  // Discord shows the status indicator in place of the severity symbol of a title.
  const [title] = getLatestRevision(recorded).message.blocks;
  if (driverName === 'discord' && title?.kind === 'heading' && /^[✗!] /.test(title.text))
    visibleWords.add(title.text[0]);
  const { summary, blocks } = getLatestRevision(recorded).message;
  const separator = [': ', '. '].find(
    (one) => driverName === 'discord' && blocks[0]?.kind === 'heading' && summary.startsWith(blocks[0].text + one),
  );
  // Discord merges the heading into the summary line, which adds a colon or a period after the heading's last word.
  const plain = separator === undefined ? toPlainText(recorded) : toPlainText(recorded).replace('\n', separator);
  return splitWords(plain).filter((word) => !visibleWords.has(word));
}

export function findExtraWords(driverName: string, recorded: RecordedMessage, visibleText: string): readonly string[] {
  const { message } = getLatestRevision(recorded);
  const folded = message.blocks.flatMap((block) => (block.kind === 'code' ? [block.text] : []));
  const expectedWords = new Set(splitWords([message.summary, toPlainText(recorded), ...folded].join('\n')));
  const platform = driverName.split(' ')[0] ?? '';
  const allowed = DIFFERENCES.flatMap(({ adds }) => adds?.[platform] ?? []);
  return splitWords(visibleText).filter(
    (word) => !expectedWords.has(word) && !allowed.some((pattern) => pattern.test(word)),
  );
}
