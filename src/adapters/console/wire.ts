/**
 * What a console and the running service say to each other: one JSON object a line, through a socket in the data directory. Owns where
 * that socket is, the frames, and how much may be waiting in it. Both ends are of one version: the first frame says which.
 */
import { z } from 'zod';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import type { Message } from '../../chat/message.ts';
import type { Data } from '../../domain/json-output.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { RunState } from '../../domain/run/run.ts';
import { isPersonName } from './session.ts';
import { parseJson } from '../../domain/common/json.ts';

/** Only its owner may enter it: whoever reaches the socket is the service's own user, or root. */
export function meetingPlace(dataDir: string): { readonly directory: string; readonly socket: string } {
  const directory = join(dataDir, 'lockstep-console');
  return { directory, socket: join(directory, 'socket') };
}

const TYPED = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('line'), text: z.string() }),
  z.object({ kind: z.literal('press'), token: z.string(), text: z.string().exactOptional() }),
]);
export type Typed = z.infer<typeof TYPED>;

export interface Handled {
  readonly kind: 'handled' | 'duplicate' | 'threw';
  readonly runs: readonly RunId[];
  readonly background: boolean;
}

export type FromService =
  /** `proof`: name of the file that the console makes beside the socket. Whose it is says who the console is. */
  | { readonly kind: 'hello'; readonly lockstep: string; readonly pid: number; readonly proof: string }
  | { readonly kind: 'welcome'; readonly osUser: string; readonly clusters: readonly string[] }
  | {
      readonly kind: 'post' | 'edit';
      readonly id: string;
      readonly user: string | null;
      readonly thread: string | null;
      readonly message: Message;
      readonly data: Data | null;
    }
  | { readonly kind: 'handled'; readonly ask: number; readonly outcome: Handled }
  | { readonly kind: 'settled'; readonly ask: number; readonly states: readonly RunState[] };

export const FROM_CONSOLE = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('here') }),
  z.object({ kind: z.literal('typed'), ask: z.number(), name: z.string().refine(isPersonName), body: TYPED }),
  // The person no longer waits for that answer.
  z.object({ kind: z.literal('detached'), ask: z.number() }),
  // Asks to be told when the `runs` of this console are not worked on, when its `cards` are out, or how its runs stand `now`.
  z.object({ kind: z.literal('settle'), ask: z.number(), what: z.enum(['runs', 'cards', 'now']) }),
]);
export type FromConsole = z.infer<typeof FROM_CONSOLE>;

/** In characters. A console that reads nothing, such as one that was suspended, is let go of. */
const MOST_UNREAD = 16 * 1024 ** 2;

export function say(socket: Socket, frame: FromService | FromConsole): void {
  if (socket.destroyed) return;
  if (socket.writableLength > MOST_UNREAD) socket.destroy();
  else socket.write(`${JSON.stringify(frame)}\n`);
}

/** `take` is given what was read, whatever it is. A frame that is longer than `most` characters, or no JSON, ends the connection. */
export function listenTo(socket: Socket, most: number, take: (frame: unknown) => void): void {
  const decoder = new StringDecoder('utf8');
  let begun: string[] = [];
  let length = 0;
  socket.on('data', (chunk: Buffer) => {
    const [first = '', ...others] = decoder.write(chunk).split('\n');
    begun.push(first);
    length += first.length;
    for (const next of others) {
      const line = begun.join('');
      begun = [next];
      length = next.length;
      const frame = line.length > most ? undefined : parseJson(line);
      if (frame === undefined) socket.destroy();
      // It may have been ended over the frame before.
      if (socket.destroyed) return;
      take(frame);
    }
    if (length > most) socket.destroy();
  });
}
