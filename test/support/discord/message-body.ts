/**
 * Turns a message payload into stored state: reads the files from the multipart body, validates the payload, and
 * creates or updates the message. Shared by the channel and interaction routes. Source:
 * docs.discord.com/developers/reference#uploading-files.
 */
import { asId, asJson, asList, asText } from '../chat/chat-http.ts';
import type { Json, MultipartPart, Reply } from '../chat/chat-http.ts';
import { checkMessage } from './check-message.ts';
import { EMPTY_MESSAGE, recordIssues } from './route.ts';
import type { DiscordFile, DiscordMessage } from './types.ts';
import { BOT_ID, addMessage, updateMessage } from './world.ts';
import type { World } from './world.ts';

export interface Payload {
  readonly world: World;
  readonly route: string;
  readonly body: Json;
  readonly parts: readonly MultipartPart[];
}

function matches(patterns: readonly (string | RegExp)[], text: string): boolean {
  return patterns.some((pattern) => (typeof pattern === 'string' ? text === pattern : pattern.test(text)));
}

function readFiles(payload: Payload): readonly DiscordFile[] {
  const sent = payload.parts.filter((part) => part.field.startsWith('files['));
  return sent.map((part) => ({ id: payload.world.nextId(), name: part.name ?? part.field, bytes: part.bytes }));
}

/**
 * Returns the existing files that survive an edit: those listed in `attachments`, or all of them if the field is
 * absent.
 */
function listRetainedFiles(message: DiscordMessage, body: Json): readonly DiscordFile[] {
  if (!Array.isArray(body['attachments'])) return message.files;
  const ids = new Set(body['attachments'].map((one: unknown) => asText(asJson(one)['id'])));
  return message.files.filter((file) => ids.has(file.id));
}

function findProblem(payload: Payload, files: readonly DiscordFile[]): Reply | undefined {
  const { world, route, body } = payload;
  const context = {
    files: files.map((file) => file.name),
    sizes: files.map((file) => file.bytes.length),
    allowsMention: (construct: string) => matches(world.allowedMentions, construct),
  };
  return recordIssues(world, route, checkMessage(body, context));
}

function isEmpty(content: string, embeds: number, components: number, files: number): boolean {
  return content === '' && embeds + components + files === 0;
}

export interface MessageDestination {
  readonly channel: string;
  readonly ephemeralTo: string | null;
}

export type CreateMessageResult = { readonly message: DiscordMessage } | { readonly refused: Reply };

export function createFromPayload(payload: Payload, destination: MessageDestination): CreateMessageResult {
  const { world, body } = payload;
  const files = readFiles(payload);
  const refused = findProblem(payload, files);
  if (refused !== undefined) return { refused };
  const content = asText(body['content']);
  const embeds = asList(body['embeds']).map(asJson);
  const components = asList(body['components']).map(asJson);
  if (isEmpty(content, embeds.length, components.length, files.length)) {
    world.violate('message', payload.route, 'empty message');
    return { refused: EMPTY_MESSAGE };
  }
  const { nonce } = body;
  const fields = {
    ...destination,
    author: BOT_ID,
    content,
    embeds,
    components,
    files,
    flags: Number(body['flags'] ?? 0),
  };
  return {
    message: addMessage(world, {
      ...fields,
      nonce: nonce === undefined || nonce === null ? null : asId(nonce),
    }),
  };
}

export function updateFromPayload(payload: Payload, message: DiscordMessage): Reply | undefined {
  const { world, body } = payload;
  const files = [...listRetainedFiles(message, body), ...readFiles(payload)];
  const refused = findProblem(payload, files);
  if (refused !== undefined) return refused;
  const readListField = (key: string): { readonly [key: string]: readonly Json[] } =>
    body[key] === undefined ? {} : { [key]: asList(body[key]).map(asJson) };
  const text = body['content'] === undefined ? {} : { content: asText(body['content']) };
  updateMessage(world, message, { ...text, ...readListField('embeds'), ...readListField('components'), files });
  if (isEmpty(message.content, message.embeds.length, message.components.length, files.length)) {
    world.violate('message', payload.route, 'the edit leaves nothing');
  }
  return undefined;
}
