/**
 * Uploads exports and images to the thread of their card. An upload failure is reported in that thread and never fails
 * the card. If a reply has no thread, because it is ephemeral or the bot is not in the channel, its files are sent by
 * direct message and the reply says so.
 */
import { message, mono, nextStepBlock, text } from '../../chat/build.ts';
import type { Message } from '../../chat/message.ts';
import type { FileAttachment, RenderedMessage } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { postWithoutPreviews, type SlackApi } from './api.ts';
import { toDeliveryFailure } from './errors.ts';
import { escapeText, formatInlineCode, truncateEscaped } from './escape.ts';
import { getString } from './json.ts';
import { MESSAGE_LIMITS } from './limits.ts';
import { formatFileFallbackHint, SLACK_DELIVERY } from './messages.ts';

interface UploadTarget {
  readonly channel: string;
  readonly thread: string;
}

/** Resolves to the IDs of the uploaded files. */
export async function sendFiles(
  { api, log }: { readonly api: SlackApi; readonly log: Log },
  target: UploadTarget,
  files: readonly FileAttachment[],
): Promise<readonly string[]> {
  if (files.length === 0) return [];
  const accepted = files.slice(0, MESSAGE_LIMITS.files);
  const skipped = files.slice(MESSAGE_LIMITS.files);
  const postNotice = (notice: string): Promise<unknown> =>
    postWithoutPreviews(api, { channel: target.channel, thread_ts: target.thread, text: notice });
  try {
    const ids = await api.upload(target, accepted);
    if (skipped.length === 0) return ids;
    await postNotice(
      `Not sent because a message can have at most ${MESSAGE_LIMITS.files} files: ${formatFileNames(skipped)}`,
    );
    return ids;
  } catch (error) {
    const { reason } = toDeliveryFailure(error);
    log.warn('failed to upload files', { channel: target.channel, files: files.length, reason });
    await postNotice(SLACK_DELIVERY.filesFailed(formatFileNames(accepted), escapeText(reason))).catch(
      (notifyError: unknown) => {
        log.warn('failed to post the notice about a failed upload', { reason: toDeliveryFailure(notifyError).reason });
      },
    );
    return [];
  }
}

/** Why a reply has no thread for its files: the reply is ephemeral, or the bot is not a member of the channel. */
export type NoThreadReason = 'private' | 'not-a-member';

const USER_ID = /^[UW][A-Z0-9]{1,20}$/;
/** Characters reserved in a message for the note about its files. */
const MAX_NOTE_LENGTH = 600;

/** Formats the `mrkdwn` note that says the files were sent by direct message. Returns nothing if there are no files. */
export function formatDirectFilesNote(
  files: readonly FileAttachment[],
  user: string,
  why: NoThreadReason,
): readonly string[] {
  if (files.length === 0) return [];
  const mention = USER_ID.test(user) ? `<@${user}>` : null;
  const note =
    why === 'private'
      ? SLACK_DELIVERY.sentPrivately(formatFileNames(files), files.length)
      : SLACK_DELIVERY.sentWhileAbsent(formatFileNames(files), files.length, mention);
  return [truncateEscaped(note, MAX_NOTE_LENGTH)];
}

/** Removes image blocks, which would otherwise claim that the image is in the thread. */
export function withoutImages(input: Message): Message {
  return { ...input, blocks: input.blocks.filter(({ kind }) => kind !== 'image') };
}

/**
 * Sends files to a user by direct message. Returns a warning to show the user if the direct message cannot be posted,
 * and otherwise null; upload failures are reported in the direct message itself.
 *
 * Passing a user ID as `channel` opens the conversation without an additional scope
 * (https://docs.slack.dev/reference/methods/chat.postMessage, "Post to a DM").
 */
export async function sendFilesDirectly(
  { api, log }: { readonly api: SlackApi; readonly log: Log },
  user: string,
  files: readonly FileAttachment[],
  why: NoThreadReason,
): Promise<RenderedMessage | null> {
  if (files.length === 0) return null;
  const note = truncateEscaped(`Files you requested: ${formatFileNames(files)}`, MAX_NOTE_LENGTH);
  try {
    const response = await postWithoutPreviews(api, { channel: user, text: note });
    const destination = { channel: getString(response, 'channel') ?? user, thread: getString(response, 'ts') ?? '' };
    await sendFiles({ api, log }, destination, files);
    return null;
  } catch (error) {
    const { reason } = toDeliveryFailure(error);
    log.warn('failed to send files by direct message', { files: files.length, reason });
    return buildSendFailureNotice(files, why, reason);
  }
}

function buildSendFailureNotice(
  files: readonly FileAttachment[],
  why: NoThreadReason,
  reason: string,
): RenderedMessage {
  const names = files.map(({ name }) => name).join(', ');
  const next = formatFileFallbackHint(why === 'not-a-member');
  const blocks = [text('Could not send ', mono(names), ` as a direct message: ${reason}`), nextStepBlock(next)];
  return { message: message(`Could not send ${names} as a direct message.`, 'warning', blocks), data: null };
}

function formatFileNames(files: readonly FileAttachment[]): string {
  return files.map(({ name }) => formatInlineCode(name)).join(', ');
}
