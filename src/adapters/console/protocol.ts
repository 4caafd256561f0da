/**
 * The protocol between a console and the running service: one JSON object per line, over a Unix socket in the data
 * directory. Both ends must run the same Lockstep version, which the first frame announces.
 */
import * as z from 'zod';
import type { Socket } from 'node:net';
import { StringDecoder } from 'node:string_decoder';
import type { Message } from '../../chat/message.ts';
import type { JsonOutput } from '../../json/data.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { RunState } from '../../domain/run/run.ts';
import { isLoginName } from '../../domain/common/person.ts';
import { parseJson } from '../../domain/common/json.ts';
import { canonicalJson, sha256 } from '../../domain/common/canonical-json.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation, MemberObservation } from '../../domain/observation/observation.ts';
import type { MemberNames } from './complete.ts';

/** Identifies the hosts that a probe of the cluster reaches, and how it logs in. */
export function computeProbeKey({ name, members, ssh }: ClusterConfig): string {
  return sha256(canonicalJson({ name, members, ssh }));
}

export interface ProbeRequest {
  /** The timeout per member. */
  readonly timeoutMs: number;
  readonly onMember?: (observation: MemberObservation) => void;
}

const CONSOLE_INPUT = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('line'), text: z.string() }),
  z.object({ kind: z.literal('press'), token: z.string(), text: z.string().exactOptional() }),
]);
export type ConsoleInput = z.infer<typeof CONSOLE_INPUT>;

export interface CommandOutcome {
  readonly kind: 'handled' | 'duplicate' | 'threw';
  readonly runs: readonly RunId[];
  readonly background: boolean;
}

export type ServiceFrame =
  /**
   * `proof` is the name of a file that the console must create next to the socket. The file's owner identifies the
   * console's user.
   */
  | { readonly kind: 'hello'; readonly lockstep: string; readonly pid: number; readonly proof: string }
  | {
      readonly kind: 'welcome';
      readonly osUser: string;
      readonly isSimulated: boolean;
      readonly clusters: readonly string[];
      readonly members?: MemberNames | undefined;
      readonly clustersPath?: string | undefined;
    }
  | {
      readonly kind: 'post' | 'edit';
      readonly id: string;
      readonly user: string | null;
      readonly thread: string | null;
      readonly message: Message;
      readonly data: JsonOutput | null;
    }
  | { readonly kind: 'handled'; readonly ask: number; readonly outcome: CommandOutcome }
  | { readonly kind: 'settled'; readonly ask: number; readonly states: readonly RunState[] }
  | { readonly kind: 'member-probed'; readonly probe: number; readonly observation: MemberObservation }
  /** The observation is null if the service has no cluster with the requested key. */
  | { readonly kind: 'probed'; readonly ask: number; readonly observation: ClusterObservation | null };

export const CONSOLE_FRAME = z.discriminatedUnion('kind', [
  // A query names no login. It only probes, so its visits are not logged.
  z.object({ kind: z.literal('here'), login: z.string().refine(isLoginName).optional() }),
  z.object({
    kind: z.literal('probe'),
    ask: z.number(),
    key: z.string(),
    timeoutMs: z.number().int().min(1).max(600_000),
  }),
  // Asks for the card of a run, which the service then keeps up to date.
  z.object({ kind: z.literal('follow'), ask: z.number(), run: z.string() }),
  // Asks for what monitoring reports from now on and, with `showsOpen`, for the unresolved incidents.
  z.object({ kind: z.literal('watch'), ask: z.number(), showsOpen: z.boolean() }),
  z.object({
    kind: z.literal('typed'),
    ask: z.number(),
    /** Counts only in a simulation. */
    name: z.string().refine(isLoginName),
    body: CONSOLE_INPUT,
  }),
  // Tells the service that the user has stopped waiting for the response to the request whose ID is `ask`.
  z.object({ kind: z.literal('detached'), ask: z.number() }),
  // Asks the service to reply at the point that `what` selects: `runs`, with the states of this console's runs once
  // they have stopped executing; `now`, with those states immediately; `cards`, once pending cards have been delivered.
  z.object({ kind: z.literal('settle'), ask: z.number(), what: z.enum(['runs', 'cards', 'now']) }),
]);
export type ConsoleFrame = z.infer<typeof CONSOLE_FRAME>;

/** Limit on buffered output, in characters. A peer that stops reading, such as a suspended console, is disconnected. */
const MAX_BUFFERED_CHARS = 16 * 1024 ** 2;

export function sendFrame(socket: Socket, frame: ServiceFrame | ConsoleFrame): void {
  if (socket.destroyed) return;
  if (socket.writableLength > MAX_BUFFERED_CHARS) socket.destroy();
  else socket.write(`${JSON.stringify(frame)}\n`);
}

/**
 * Passes each parsed frame to `onFrame` without validating it. Closes the connection if a frame is not JSON or exceeds
 * `maxChars`.
 */
export function readFrames(socket: Socket, maxChars: number, onFrame: (frame: unknown) => void): void {
  const decoder = new StringDecoder('utf8');
  let partial: string[] = [];
  let length = 0;
  socket.on('data', (chunk: Buffer) => {
    const [first = '', ...others] = decoder.write(chunk).split('\n');
    partial.push(first);
    length += first.length;
    for (const next of others) {
      const line = partial.join('');
      partial = [next];
      length = next.length;
      const frame = line.length > maxChars ? undefined : parseJson(line);
      if (frame === undefined) socket.destroy();
      // The handler of the previous frame may have closed the socket.
      if (socket.destroyed) return;
      onFrame(frame);
    }
    if (length > maxChars) socket.destroy();
  });
}
