/**
 * The markers of a run on its members: taken before it changes anything, renewed before it could outlive them, taken away at its end.
 * Owns their life: at least half an hour, and so long that the next stage fits in with every repetition; short enough that a Lockstep
 * that is gone for good locks nobody out for a day. A member that can't be reached is no conflict by itself, since another installation
 * needs every member too; one that says that somebody else has it is.
 */
import type { ClusterConfig, Member } from '../../domain/observation/cluster.ts';
import type { MemberName, RunId } from '../../domain/common/ids.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { HolderTraces, TakenOver, TraceCode } from '../../domain/plan/take-over.ts';
import {
  DROP_MARKER,
  dropMarkerText,
  type GuardedStep,
  guardText,
  LONGEST_MARKER_S,
  READ_TRACES,
  readTracesText,
  TAKE_MARKER,
  takeMarkerText,
} from '../../lxd/shell/lease.ts';
import { PRUNE_BACKUPS, pruneBackupsText } from '../../lxd/shell/prune.ts';
import { parseStepResult, type StepResult } from '../../lxd/step-result.ts';
import type { Clock, Timers } from '../../ports/system.ts';
import type { Transport } from '../../ports/transport.ts';

export interface Renewal {
  readonly cluster: ClusterConfig;
  /** Without those that are given up. */
  readonly members: readonly MemberName[];
  readonly run: RunId;
  /** Who asked for the run. */
  readonly by: string;
  /** How long what comes next may take at most, in ms. */
  readonly needMs: number;
}

interface Claim extends Renewal {
  /** Whether that run of this installation is known to have ended, so that what it left gives way. */
  readonly isOver: (run: string) => Promise<RunId | null>;
  /** Other installations' runs that a person decided to take over from. */
  readonly outranks?: readonly TakenOver[];
  /** Left beside the marker, for whoever may have to take over from this run. */
  readonly plan?: Pick<Plan, 'strategy' | 'healingS'>;
}

export interface Held {
  readonly kind: 'held';
  /** The earliest deadline, ms on Lockstep's clock. */
  readonly until: number;
  /** Markers that were taken over from somebody whose deadline had passed, or who was outranked. */
  readonly takenOver: readonly MemberName[];
  /** Members that did not answer. */
  readonly silent: readonly MemberName[];
}

export interface Refused {
  readonly kind: 'refused';
  /** The other installation, its run and its deadline, or what else keeps the marker out. */
  readonly reasons: readonly RunSays[];
}

export interface Lost {
  readonly kind: 'lost';
  readonly reasons: readonly RunSays[];
}

export interface Markers {
  take(claim: Claim): Promise<Held | Refused>;
  /** Extends the run's own unexpired markers and never places one. `refused`: a marker could not be written, but none is known to be lost. */
  renew(renewal: Renewal): Promise<Held | Refused | Lost>;
  /** What goes before the text of a step that changes that member: nothing of it runs unless the member is still the run's. */
  guard(member: MemberName, run: RunId, step: GuardedStep): string;
  /** What members that are held tell of it; one that does not answer tells nothing. */
  traces(cluster: ClusterConfig): Promise<readonly HolderTraces[]>;
  /** Removes the backups of those runs; the members on which that is not known to have happened. */
  prune(cluster: ClusterConfig, members: readonly MemberName[], runs: readonly RunId[]): Promise<readonly MemberName[]>;
  /** The members on which it could not be taken away. */
  drop(cluster: ClusterConfig, members: readonly MemberName[], run: RunId): Promise<readonly MemberName[]>;
}

export interface MarkersParts {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly installation: string;
}

const LEAST_LIFE_S = 1_800;
const TEXT_MS = 20_000;
const TRIES = 3;
const PAUSE_MS = 1_000;

type Answer =
  | { readonly kind: 'held'; readonly member: MemberName; readonly until: number; readonly how: string }
  | { readonly kind: 'other'; readonly member: MemberName; readonly reason: RunSays; readonly ended: RunId | null }
  | { readonly kind: 'silent' | 'gone'; readonly member: MemberName };

interface Mode {
  readonly replaces: RunId | null;
  readonly renewOnly: boolean;
}

export function createMarkers(parts: MarkersParts): Markers {
  const { transport, clock, timers, installation } = parts;

  /** Null when nothing is known of it; both texts can be sent again. */
  async function send(cluster: ClusterConfig, member: Member, kind: string, text: string): Promise<StepResult | null> {
    const target = { cluster: cluster.name, member, ssh: cluster.ssh };
    for (let tries = 1; ; tries += 1) {
      const outcome = await transport.exec(target, { text, timeoutMs: TEXT_MS + cluster.ssh.timeoutMs });
      const result = outcome.kind === 'exited' ? parseStepResult(kind, outcome.stdout, outcome.code) : null;
      if (result?.kind === 'said') return result;
      const mayHelp = outcome.kind === 'lost' || outcome.kind === 'exited' || outcome.kind === 'signalled';
      if (!mayHelp || tries >= TRIES) return result;
      await timers.sleep(PAUSE_MS);
    }
  }

  async function takeOn(claim: Claim, member: Member, { replaces, renewOnly }: Mode): Promise<Answer> {
    const lifeS = Math.min(LONGEST_MARKER_S, Math.max(LEAST_LIFE_S, Math.ceil((2 * claim.needMs) / 1000)));
    const { run, by, outranks = [], plan } = claim;
    const planned = plan === undefined ? {} : { planned: { strategy: plan.strategy, healingS: plan.healingS ?? null } };
    const text = takeMarkerText({ installation, run, by, lifeS, replaces, renewOnly, outranks, ...planned });
    const said = await send(claim.cluster, member, TAKE_MARKER, text);
    const { name } = member;
    if (said?.kind !== 'said') return { kind: 'silent', member: name };
    const { values } = said;
    const leftMs = (Number(values['until']) - Number(values['now'])) * 1000;
    const until = clock.nowMs() + leftMs;
    if (said.status === 'done') {
      return Number.isFinite(until)
        ? { kind: 'held', member: name, until, how: values['how'] ?? '' }
        : { kind: 'silent', member: name };
    }
    if (said.status === 'refused' && values['reason'] === 'marker-gone') return { kind: 'gone', member: name };
    if (said.status === 'foreign' && values['reason'] === 'held') {
      const isOurs = values['installation'] === installation;
      const ended = isOurs && replaces === null ? await claim.isOver(values['run'] ?? '') : null;
      return { kind: 'other', member: name, reason: holderOf(name, values, until), ended };
    }
    if (said.status === 'foreign')
      return { kind: 'other', member: name, reason: { code: 'no-marker', member: name }, ended: null };
    const why = values['reason'] ?? said.status;
    return { kind: 'other', member: name, reason: { code: 'not-marked', member: name, why }, ended: null };
  }

  async function takeOrReplace(claim: Claim, member: Member): Promise<Answer> {
    const answer = await takeOn(claim, member, { replaces: null, renewOnly: false });
    if (answer.kind !== 'other' || answer.ended === null) return answer;
    return takeOn(claim, member, { replaces: answer.ended, renewOnly: false });
  }

  /** Those on which it is not known to have succeeded. */
  async function sendToAll(
    cluster: ClusterConfig,
    members: readonly MemberName[],
    kind: string,
    text: string,
  ): Promise<readonly MemberName[]> {
    const left = await Promise.all(
      chosen(cluster, members).map(async (member) => {
        const said = await send(cluster, member, kind, text);
        const isDone = said?.kind === 'said' && (said.status === 'done' || said.status === 'already');
        return isDone ? [] : [member.name];
      }),
    );
    return left.flat();
  }

  return {
    prune: (cluster, members, runs) => sendToAll(cluster, members, PRUNE_BACKUPS, pruneBackupsText(runs)),
    async take(claim) {
      const answers = await Promise.all(chosen(claim.cluster, claim.members).map((one) => takeOrReplace(claim, one)));
      return combine(answers);
    },
    async renew(renewal) {
      const claim = { ...renewal, isOver: () => Promise.resolve(null) };
      const members = chosen(claim.cluster, claim.members);
      const answers = await Promise.all(members.map((one) => takeOn(claim, one, { replaces: null, renewOnly: true })));
      const gone = answers.filter(({ kind }) => kind === 'gone').map(({ member }) => member);
      const foreign = answers.flatMap((one) =>
        one.kind === 'other' && one.reason.code !== 'not-marked' ? [one.reason] : [],
      );
      const reasons = gone.length === 0 ? foreign : [...foreign, { code: 'marker-gone', members: gone } as const];
      return reasons.length > 0 ? { kind: 'lost', reasons } : combine(answers);
    },
    guard: (_member, run, step) => guardText({ installation, run }, step),
    async traces(cluster) {
      const told = await Promise.all(
        cluster.members.map(async (member) => {
          const said = await send(cluster, member, READ_TRACES, readTracesText());
          return said?.kind === 'said' && said.status === 'done'
            ? [tracesOf(member.name, said.values, clock.nowMs())]
            : [];
        }),
      );
      return told.flat();
    },
    drop: (cluster, members, run) => sendToAll(cluster, members, DROP_MARKER, dropMarkerText({ installation, run })),
  };
}

function combine(answers: readonly Answer[]): Held | Refused {
  const others = answers.filter((one) => one.kind === 'other');
  if (others.length > 0) return { kind: 'refused', reasons: others.map(({ reason }) => reason) };
  const held = answers.filter((one) => one.kind === 'held');
  return {
    kind: 'held',
    until: Math.min(...held.map(({ until }) => until), Number.MAX_SAFE_INTEGER),
    takenOver: held.filter(({ how }) => how === 'taken-over' || how === 'outranked').map(({ member }) => member),
    silent: answers.filter(({ kind }) => kind !== 'held').map(({ member }) => member),
  };
}

function chosen({ members }: ClusterConfig, names: readonly MemberName[]): readonly Member[] {
  return members.filter(({ name }) => names.includes(name));
}

const PATCHES: Readonly<Record<string, TraceCode>> = { unread: 'patch-unread', taken: 'patch-taken' };

function tracesOf(member: MemberName, values: Readonly<Record<string, string>>, now: number): HolderTraces {
  const { since, planned = 'unknown', healing, backup, patch = '', hold } = values;
  const agoMs = (Number(values['now']) - Number(since)) * 1000;
  const file = PATCHES[patch];
  return {
    member,
    since: Number.isFinite(agoMs) ? now - agoMs : null,
    planned: planned === 'unknown' ? null : planned,
    healingS: Number.isFinite(Number(healing)) ? Number(healing) : null,
    found: [
      ...(backup === 'yes' ? (['backup'] as const) : []),
      ...(file === undefined ? [] : [file]),
      ...(hold === 'yes' ? (['hold'] as const) : []),
    ],
  };
}

/** Values are one word each, checked by the text that said them and clipped by the parser. */
function holderOf(member: MemberName, values: Readonly<Record<string, string>>, until: number): RunSays {
  const { installation = null, run = null, by = null } = values;
  return { code: 'held-by', member, installation, run, by, until: Number.isFinite(until) ? until : null };
}
