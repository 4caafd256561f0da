/** Stories of one or two overlapping faults. Real and simulated members play the same ones. */
import { createRandom } from '../explorer/story.ts';

/**
 * - `drop` and `reject`: every connection that `from` opens to the cluster port of `to`, old or new.
 * - `new`: only new connections are dropped, as by a firewall that has just been enabled.
 * - `large`: packets of more than 1,400 bytes are dropped.
 */
export type CutKind = 'drop' | 'reject' | 'new' | 'large';

export interface Cut {
  readonly kind: CutKind;
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly isMutual?: boolean;
  /** The links are repaired and cut again at this interval. */
  readonly flapsEveryS?: number;
}

/** An `unplugged` host runs without any network, and a `dead` one has lost its power. */
export type MemberFaultKind = 'frozen' | 'stopped' | 'crash-looping' | 'downgraded' | 'unplugged' | 'dead';

export interface MemberFault {
  readonly kind: MemberFaultKind;
  readonly member: string;
}

export type Fault = Cut | MemberFault;

/** Faults name members by their role at the start: L leads, A and B vote, and C and D are stand-bys. */
const ROLES = ['L', 'A', 'B', 'C', 'D'];

export interface Story {
  readonly name: string;
  readonly size: number;
  readonly faults: readonly Fault[];
  /** The time between the faults. With `isDuringRestart`, also that from the approval to the first one. */
  readonly gapS?: number;
  readonly isDuringRestart?: boolean;
  /** A member is stopped before the faults have settled, and not only afterward. */
  readonly stopsEarly?: boolean;
}

/** Situations that Lockstep 0.5.0 got wrong. */
export const REGRESSIONS: readonly Story[] = [
  {
    name: 'a voter that answers heartbeats but cannot connect',
    faults: [{ kind: 'drop', from: ['B'], to: ['L', 'A'] }],
  },
  { name: 'two followers cut from each other', faults: [{ kind: 'drop', from: ['A'], to: ['B'], isMutual: true }] },
  { name: 'a leader that accepts no new connection', faults: [{ kind: 'new', from: ['A', 'B'], to: ['L'] }] },
  { name: 'a leader without large packets', faults: [{ kind: 'large', from: ['L'], to: ['A', 'B'], isMutual: true }] },
  {
    name: 'a downgraded voter and an unplugged one',
    faults: [
      { kind: 'downgraded', member: 'A' },
      { kind: 'unplugged', member: 'B' },
    ],
    gapS: 20,
  },
  { name: 'an unplugged leader', faults: [{ kind: 'unplugged', member: 'L' }] },
  { name: 'a leader cut from its peers', faults: [{ kind: 'drop', from: ['L'], to: ['A', 'B'], isMutual: true }] },
  { name: 'a flapping link', faults: [{ kind: 'drop', from: ['B'], to: ['L', 'A'], isMutual: true, flapsEveryS: 25 }] },
  {
    name: 'a voter cut off as a restart begins',
    faults: [{ kind: 'drop', from: ['B'], to: ['L', 'A'], isMutual: true }],
    isDuringRestart: true,
  },
].map((story) => ({ size: 3, ...story }));

/** The size can be given, because a lab has a fixed one. */
export function createStory(seed: number, size = seed % 3 === 0 ? 5 : 3): Story {
  const random = createRandom(seed);
  const pick = <T>(values: readonly T[]): T => values[random(values.length)];
  const roles = ROLES.slice(0, size);
  // Faults of the leader and the other voters matter most.
  const pickMember = (except: readonly string[]): string =>
    pick([...roles, 'L', 'A', 'B'].filter((role) => !except.includes(role)));

  function createCut(): Cut {
    const member = pickMember([]);
    const peers = random(2) === 0 ? [pickMember([member])] : roles.filter((role) => role !== member);
    const [from, to] = random(2) === 0 ? [[member], peers] : [peers, [member]];
    const kind = pick(['drop', 'drop', 'reject', 'large'] as const);
    return { kind, from, to, isMutual: random(2) === 0, ...(random(6) === 0 && { flapsEveryS: pick([10, 25]) }) };
  }

  const faults: Fault[] = [];
  for (let left = 1 + random(2); left > 0; left -= 1) {
    const taken = faults.flatMap((fault) => ('member' in fault ? fault.member : []));
    const kind = pick(['frozen', 'stopped', 'crash-looping', 'unplugged', 'dead'] as const);
    faults.push(random(3) === 0 ? { kind, member: pickMember(taken) } : createCut());
  }
  return {
    name: `seed ${seed}`,
    size,
    faults,
    gapS: random(10),
    isDuringRestart: random(5) === 0,
    stopsEarly: random(3) === 0,
  };
}

/** Replaces the roles by `names`, which are in the order of `ROLES`. */
export function assignMembers(fault: Fault, names: readonly string[]): Fault {
  const toName = (role: string): string => names[ROLES.indexOf(role)];
  if ('member' in fault) return { ...fault, member: toName(fault.member) };
  return { ...fault, from: fault.from.map(toName), to: fault.to.map(toName) };
}

export interface CutLink {
  readonly kind: CutKind;
  readonly from: string;
  readonly to: string;
}

export function listCutLinks({ kind, from, to, isMutual }: Cut): readonly CutLink[] {
  const links = from.flatMap((source) => to.map((target) => ({ kind, from: source, to: target })));
  return isMutual === true ? [...links, ...links.map((link) => ({ kind, from: link.to, to: link.from }))] : links;
}

export function formatFault(fault: Fault): string {
  if ('member' in fault) return `${fault.member} ${fault.kind}`;
  const flaps = fault.flapsEveryS === undefined ? '' : `, flapping every ${fault.flapsEveryS} s`;
  return `${fault.from.join(',')} ${fault.isMutual === true ? '<->' : '->'} ${fault.to.join(',')} ${fault.kind}${flaps}`;
}
