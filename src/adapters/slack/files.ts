/**
 * Uploads exports and images to the thread of their card. An upload failure is reported in that thread and never fails
 * the card. If a reply has no thread, because it is ephemeral or the bot is not in the channel, its files are sent by
 * direct message and the reply says so.
 */
import type { FileAttachment } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import type { SlackApi } from './api.ts';
import { toDeliveryFailure } from './errors.ts';
import { escapeText, formatInlineCode } from './escape.ts';
import { MESSAGE_LIMITS } from './limits.ts';
import { SLACK_DELIVERY } from '../../messages/slack/delivery.ts';

interface UploadTarget {
  readonly channel: string;
  readonly thread: string;
}

export async function sendFiles(
  { api, log }: { readonly api: SlackApi; readonly log: Log },
  target: UploadTarget,
  files: readonly FileAttachment[],
): Promise<void> {
  if (files.length === 0) return;
  const accepted = files.slice(0, MESSAGE_LIMITS.files);
  const skipped = files.slice(MESSAGE_LIMITS.files).map(({ name }) => name);
  try {
    await api.upload(target, accepted);
    if (skipped.length === 0) return;
    await postNotice(
      api,
      target,
      SLACK_DELIVERY.tooManyFiles(MESSAGE_LIMITS.files, skipped.map(formatInlineCode).join(', ')),
    );
  } catch (error) {
    const { reason } = toDeliveryFailure(error);
    log.warn('files could not be sent', { channel: target.channel, files: files.length, reason });
    const names = files.slice(0, MESSAGE_LIMITS.files).map(({ name }) => formatInlineCode(name));
    await postNotice(api, target, SLACK_DELIVERY.filesFailed(names.join(', '), escapeText(reason))).catch(
      (notifyError: unknown) => {
        log.warn('that files could not be sent could not be said', { reason: toDeliveryFailure(notifyError).reason });
      },
    );
  }
}

async function postNotice(api: SlackApi, { channel, thread }: UploadTarget, text: string): Promise<void> {
  await api.call('chat.postMessage', { channel, thread_ts: thread, text, unfurl_links: false, unfurl_media: false });
}
