/** Judges what cards say: a headline against the simulator's state, and every message against itself. */
import { renderMessage } from '../../../src/adapters/console/render.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import type { Message } from '../../../src/chat/message.ts';
import { isConnected, isPoweredOff } from '../../../src/simulator/model/network.ts';
import { splitSentences } from '../../../src/text/grammar.ts';
import { servesDatabase } from '../../simulator/model-readers.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { hasSsh } from './hosts.ts';

export type MemberTruths = ReturnType<typeof readMembers>;

export function readMembers({ world }: Simulation) {
  return world.state.members.map((member) => ({
    name: member.name,
    serves: !isPoweredOff(member) && servesDatabase(world, member),
    isRunning: !isPoweredOff(member) && ['serving', 'waiting'].includes(member.daemon?.phase),
    /** Also true of a daemon that has not found a leader yet. */
    hasProcess: !isPoweredOff(member) && member.daemon !== null,
    isSilent: !hasSsh(member) && (isPoweredOff(member) || !isConnected(member) || !servesDatabase(world, member)),
    hasSsh: hasSsh(member),
  }));
}

const NAMES = String.raw`(all \d members|m\d(?:(?:, | and )m\d)*)`;

/** What must be true of each member that a phrase names. */
const CLAIMS: readonly [RegExp, (member: MemberTruths[number]) => boolean][] = [
  [new RegExp(`(?:LXD|Incus) is down on ${NAMES}`), ({ isRunning }) => !isRunning],
  [new RegExp(`(?:LXD|Incus) is not ready on ${NAMES}`), ({ serves }) => !serves],
  [new RegExp(`${NAMES} (?:is|are) down`), ({ isSilent }) => isSilent],
  [new RegExp(`${NAMES} (?:is|are) not responding`), (member) => !member.hasSsh],
  [new RegExp(`${NAMES} (?:has no quorum|have no quorum|cannot reach the database)`), (member) => member.hasProcess],
];

/** `members` are the configured ones that are still in the cluster. Returns what is wrong, or null. */
export function judgeHeadline(headline: string, members: MemberTruths): string | null {
  for (const [pattern, holds] of CLAIMS) {
    const named = pattern.exec(headline)?.[1] ?? '';
    const wrong = members.find((one) => (named.startsWith('all') || named.includes(one.name)) && !holds(one));
    if (wrong !== undefined) return `it is not true of ${wrong.name}`;
  }
  const saysDown = /the API is down|is down on all/.test(headline);
  if (saysDown && members.some(({ serves }) => serves)) return 'a member serves';
  if (/: (?:healthy|online)/.test(headline) && members.some(({ serves }) => !serves)) return 'a member does not serve';
  const isPlainOutage = members.every((one) => one.hasSsh && !one.serves);
  return isPlainOutage && !saysDown && !/declared dead|recovery is unfinished/.test(headline)
    ? 'no member serves'
    : null;
}

/** Shorter sentences, such as `None.`, can belong to different fields. */
const MIN_SENTENCE_LENGTH = 20;

/** Returns what is wrong with the prose of a card or a reply, or null. */
export function judgeMessage(message: Message): string | null {
  const blocks = message.blocks.filter(({ kind }) => ['heading', 'text'].includes(kind));
  const lines = renderMessage({ ...message, blocks, actions: [] }, { width: Infinity, style: PLAIN });
  const sentences = lines
    // A refusal can quote the same script for two members.
    .flatMap((line) => splitSentences(line.replaceAll(/sudo sh -c '[^']*'/g, '').trim()))
    .map((sentence) => sentence.replace(/^\W*(?:(?:prod|Detected|Reopened|Problem|Now \w+): )?|\.$/g, '').toLowerCase())
    .filter(({ length }) => length >= MIN_SENTENCE_LENGTH);
  const repeated = sentences.find((sentence, index) => sentences.indexOf(sentence) !== index);
  if (repeated !== undefined) return `it says twice: ${repeated}`;
  const text = lines.join(' ');
  if (/healthy again/.test(text) && /Still open|not healthy yet/.test(text)) return 'it is healthy and not';
  const [ended, open = ''] = text.split('Still open:');
  const stillOpen = [...ended.matchAll(/This alert has ended: ([^.]+)\./g)].find(([, title]) => open.includes(title));
  if (stillOpen !== undefined) return `it has ended and is open: ${stillOpen[1]}`;
  const back = /(m\d) is online again/.exec(text)?.[1];
  return back !== undefined && open.includes(`${back} is down`) ? `${back} is online and down` : null;
}
