/**
 * Generates the matrix cases, which kill Lockstep at engine failpoints or after delays. All random values come from the
 * seed in a fixed order, so the same options give the same list and a number identifies a case.
 */
import { assertNever } from '../../../src/domain/common/assert-never.ts';
import { FAILPOINTS, type Failpoint } from '../../../src/engine/failpoints.ts';
import { SITUATIONS, type MatrixSituation } from './situations.ts';

export type Kill =
  /** Kill at a failpoint. `share` (0 to 999) selects which of its hits, as a fraction of 1000. */
  | { readonly kind: 'place'; readonly place: Failpoint; readonly share: number }
  /** Kill when the first step of this type has been executed, before its outcome is recorded. */
  | { readonly kind: 'step'; readonly step: string }
  /** Kill this many ms after the approval, or after a process reports that it is recovering the run. */
  | { readonly kind: 'delay'; readonly afterMs: number };

/**
 * The operator's decision when the run pauses. `done` is used only for a step whose effect is visible on the member.
 */
export type PauseDecision = 'retry' | 'done' | 'abort';
const DECISIONS: readonly PauseDecision[] = ['retry', 'done', 'abort'];

/** One run and its kills. Each kill ends one process, in sequence. Without kills, the run is undisturbed. */
export interface MatrixCase {
  /** The case's position in the list, starting at 1. */
  readonly number: number;
  readonly situation: MatrixSituation;
  readonly name: string;
  readonly kills: readonly Kill[];
  readonly answer: PauseDecision;
  /** Seed for the simulated cluster. */
  readonly seed: number;
}

export interface Selection {
  readonly seed: number;
  /** `once` tests each failpoint in one situation, and `each` tests it in every situation. */
  readonly failpoints: 'none' | 'once' | 'each';
  /** Total number of random-delay cases across all situations. */
  readonly random: number;
  readonly situations: readonly MatrixSituation[];
}

export type RandomInt = (below: number) => number;
type CaseDraft = Omit<MatrixCase, 'number' | 'seed'>;

/** Number of distinct seeds for the simulated cluster. */
const CLUSTER_SEEDS = 1_000_000;

export function listCases(selection: Selection): readonly MatrixCase[] {
  const randomInt = createRandom(selection.seed);
  const drafts = [...failpointCases(selection, randomInt), ...randomCases(selection, randomInt)];
  return drafts.map((one, index) => ({ ...one, number: index + 1, seed: randomInt(CLUSTER_SEEDS) }));
}

/** The mulberry32 generator, which is small and gives the same sequence on every platform. */
export function createRandom(seed: number): RandomInt {
  let state = seed >>> 0;
  return (below) => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296) * below);
  };
}

function failpointCases({ failpoints, situations }: Selection, randomInt: RandomInt): readonly CaseDraft[] {
  switch (failpoints) {
    case 'none':
      return [];
    case 'once': {
      const from = randomInt(situations.length);
      return FAILPOINTS.map((failpoint, index) =>
        buildFailpointCase(pick(situations, from + index), failpoint, randomInt),
      );
    }
    case 'each':
      return situations.flatMap((situation) => [
        { situation, name: 'undisturbed', kills: [], answer: 'retry' as const },
        ...FAILPOINTS.map((failpoint) => buildFailpointCase(situation, failpoint, randomInt)),
      ]);
    default:
      return assertNever(failpoints);
  }
}

/**
 * `before-look` is reached only during crash recovery, so that case needs an earlier kill and hits it in the second
 * process.
 */
function buildFailpointCase(situation: MatrixSituation, failpoint: Failpoint, randomInt: RandomInt): CaseDraft {
  const share = randomInt(1000);
  const decision = pick(DECISIONS, randomInt(DECISIONS.length));
  const kill = { kind: 'place', place: failpoint, share } as const;
  if (failpoint !== 'before-look') return { situation, name: failpoint, kills: [kill], answer: decision };
  const first = { kind: 'place', place: 'after-exec', share } as const;
  return { situation, name: `after-exec, then ${failpoint}`, kills: [first, { ...kill, share: 0 }], answer: decision };
}

/** Most runs are killed once. Some are killed repeatedly, until Lockstep stops recovering the run automatically. */
function randomCases({ random, situations }: Selection, randomInt: RandomInt): readonly CaseDraft[] {
  return Array.from({ length: random }, (_, index) => {
    const situation = pick(situations, index);
    const kind = randomInt(10);
    const times = kind < 6 ? 1 : kind < 8 ? 2 : 5;
    // Use shorter delays for repeated kills, so that the run does not finish first.
    const maxDelayMs = times === 1 ? situation.spanMs : situation.spanMs / 3;
    const kills = Array.from({ length: times }, () => ({ kind: 'delay', afterMs: randomInt(maxDelayMs) }) as const);
    const name = `after ${kills.map(({ afterMs }) => `${String(afterMs)} ms`).join(', ')}`;
    return { situation, name, kills, answer: pick(DECISIONS, randomInt(DECISIONS.length)) };
  });
}

/** Returns the situations with this name or strategy, or all of them if no filter is given. */
export function findSituations(filter: string | undefined): readonly MatrixSituation[] {
  return SITUATIONS.filter(({ name, strategy }) => filter === undefined || name === filter || strategy === filter);
}

function pick<T>(list: readonly T[], index: number): T {
  const found = list[index % list.length];
  if (found === undefined) throw new Error('cannot pick from an empty list');
  return found;
}
