/**
 * Asks one member what the store offers it. Owns the way there: a transport of its own for each question, closed after it, so that
 * snapd waiting for the store holds up no probe and no run on that member, whose execs queue one behind the other.
 */
import type { ClusterConfig, Member } from '../domain/observation/cluster.ts';
import { err, type Result } from '../domain/common/result.ts';
import type { Offer, OfferAnswer } from '../domain/observation/offer.ts';
import type { ChannelHead } from '../domain/observation/staging.ts';
import { compileChannels, compileOffer, OFFER_S } from '../lxd/probe/update-script.ts';
import { parseChannels } from '../lxd/parse/channels.ts';
import { parseFrame } from '../lxd/parse/frame.ts';
import { parseOffer } from '../lxd/parse/offer.ts';
import type { Parsed, Parts } from '../lxd/parse/part.ts';
import type { Ids } from '../ports/system.ts';
import type { Target, Transport } from '../ports/transport.ts';
import { reachOf } from './reach.ts';
import { UNREAD } from '../messages/unread.ts';

export interface OfferReaderParts {
  /** A new transport each time; the reader closes it. */
  readonly connect: () => Transport;
  readonly ids: Pick<Ids, 'token'>;
}

export interface OfferReader {
  /** Resolves, never rejects, for anything that a member, snapd or the store can do; soon after `stopping`, with `unknown`. */
  read(cluster: ClusterConfig, member: Member, stopping: AbortSignal): Promise<OfferAnswer>;
  /** What each channel has for that member; none where nobody said. */
  channels(cluster: ClusterConfig, member: Member, stopping: AbortSignal): Promise<readonly ChannelHead[]>;
}

/** The member's own bound, and connecting. */
const TIMEOUT_MS = (OFFER_S + 20) * 1000;

/** A question, and how its answer is read. */
interface Question<T> {
  readonly compile: (nonce: string) => string;
  readonly parse: (parts: Parts) => Parsed<T>;
}

const OFFER: Question<Offer> = { compile: compileOffer, parse: parseOffer };
const CHANNELS: Question<readonly ChannelHead[]> = { compile: compileChannels, parse: parseChannels };

export function createOfferReader(parts: OfferReaderParts): OfferReader {
  async function askAlone<T>(
    question: Question<T>,
    cluster: ClusterConfig,
    member: Member,
    stopping: AbortSignal,
  ): Promise<Result<T, string>> {
    if (stopping.aborted) return err(UNREAD.stopping());
    const transport = parts.connect();
    const end = (): void => void transport.close();
    stopping.addEventListener('abort', end, { once: true });
    try {
      return await ask(transport, parts, question, { cluster: cluster.name, member, ssh: cluster.ssh });
    } finally {
      stopping.removeEventListener('abort', end);
      await transport.close();
    }
  }

  return {
    async read(cluster, member, stopping) {
      const answer = await askAlone(OFFER, cluster, member, stopping);
      return answer.ok ? answer.value : { kind: 'unknown', text: answer.error };
    },
    async channels(cluster, member, stopping) {
      const answer = await askAlone(CHANNELS, cluster, member, stopping);
      return answer.ok ? answer.value : [];
    },
  };
}

async function ask<T>(
  transport: Transport,
  { ids }: OfferReaderParts,
  { compile, parse }: Question<T>,
  target: Target,
): Promise<Result<T, string>> {
  const nonce = ids
    .token()
    .replace(/[^A-Za-z0-9_-]/g, '')
    .slice(0, 64);
  const outcome = await transport.exec(target, { text: compile(nonce), timeoutMs: TIMEOUT_MS });
  const reach = reachOf(outcome);
  if (reach !== null || outcome.kind !== 'exited') {
    return err(reach === null || !('text' in reach) ? outcome.kind : reach.text);
  }
  const frame = parseFrame(outcome.stdout, nonce);
  if (!frame.ok) return err(frame.error.text);
  const answer = parse(frame.value.parts);
  return answer.ok ? answer : err(`${answer.error.reason}: ${answer.error.text}`);
}
