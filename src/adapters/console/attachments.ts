/**
 * Saves message attachments for the console and adds their paths to the message. A failed write is reported in the
 * message and never fails the delivery.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { note } from '../../chat/build.ts';
import type { Block, Message } from '../../chat/message.ts';
import { findErrorCode } from '../../domain/common/errors.ts';
import type { FileAttachment, RenderedMessage } from '../../ports/chat.ts';

/**
 * Writes the files to `directory` and returns the message with one note per file. If `directory` is null, the files are
 * listed but not saved.
 */
export function saveAttachments(message: Message, files: readonly FileAttachment[], directory: string | null): Message {
  if (files.length === 0) return message;
  return { ...message, blocks: [...message.blocks, ...files.map((file) => saveAttachment(file, directory))] };
}

function saveAttachment(file: FileAttachment, directory: string | null): Block {
  if (directory === null) return note(formatUnsavedFile(file.name));
  const path = join(directory, file.name);
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    writeFileSync(path, file.bytes, { mode: 0o600 });
    return note(formatFileSaveResult(path, null));
  } catch (error) {
    const reason = findErrorCode(error) ?? 'unknown';
    return note(formatFileSaveResult(path, reason));
  }
}

/** Writes the message's streamed file, and returns the message with a note in its place. */
export async function saveStreamedFile(rendered: RenderedMessage, directory: string | null): Promise<RenderedMessage> {
  const { streamedFile: file, message, ...rest } = rendered;
  if (file === undefined) return rendered;
  const withNote = (text: string): RenderedMessage => ({
    ...rest,
    message: { ...message, blocks: [...message.blocks, note(text)] },
  });
  if (directory === null) return withNote(formatUnsavedFile(file.name));
  const path = join(directory, file.name);
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    await writeFile(path, file.text, { mode: 0o600 });
    return withNote(formatFileSaveResult(path, null));
  } catch (error) {
    return withNote(formatFileSaveResult(path, findErrorCode(error) ?? 'unknown'));
  }
}

function formatUnsavedFile(name: string): string {
  return `File not saved: ${name}`;
}

/** `errorCode` is the system error code, or null if the file was written. */
function formatFileSaveResult(path: string, errorCode: string | null): string {
  return errorCode === null ? `Saved to ${path}` : `Could not write ${path} (${errorCode}).`;
}
