/** `doctor`: what Lockstep needs to work, checked one by one; each check that fails says what to do. */
import { foreignMarker } from '../../domain/diagnosis/held.ts';
import { doctorDetailMessage, doctorMessage } from '../../chat/views/doctor.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { DoctorData } from '../../domain/json-output.ts';
import { MEMBER_COMMANDS } from '../../lxd/member-commands.ts';
import type { MemberObservation, Reach } from '../../domain/observation/observation.ts';
import {
  clockWords,
  heldWords,
  missingCommandsWords,
  noMarkerWords,
  noSnapWords,
  storeClosedWords,
  reachFaultWords,
} from '../../messages/answers/doctor.ts';
import { visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import type { AppDeps, DoctorCheck } from '../context/deps.ts';

/** A clock that is further off makes times in logs hard to compare. */
const CLOCK_WARN_MS = 5_000;
const CLOCK_FAIL_MS = 60_000;

export async function doctor(call: Call): Promise<void> {
  const data = await examine(call.deps, visibleClusters(call.person, call.deps.clusters));
  const root = await call.post({ message: doctorMessage(data), data });
  const troubled = data.checks.filter(({ state }) => state !== 'ok').length;
  if (troubled > 0) await call.post({ message: doctorDetailMessage(data), data: null }, call.address.thread ?? root);
}

export async function examine(
  deps: Pick<AppDeps, 'localChecks' | 'prober'>,
  clusters: readonly ClusterConfig[],
): Promise<DoctorData> {
  const [local, ...members] = await Promise.all([
    deps.localChecks(),
    ...clusters.map(async (cluster) => {
      const observation = await deps.prober.probe(cluster);
      return observation.members.flatMap((member) => checksOfMember(cluster, member));
    }),
  ]);
  return { kind: 'doctor', checks: [...local, ...members.flat()] };
}

function checksOfMember(cluster: ClusterConfig, member: MemberObservation): readonly DoctorCheck[] {
  const target = `${cluster.name}/${member.member}`;
  const check = (id: string, next: string | null, state: 'ok' | 'warn' | 'fail'): DoctorCheck => ({
    id,
    target,
    state,
    next,
  });
  const failure = failureOf(cluster, member);
  if (failure !== null) {
    const passed = ['reachable', 'host-key', 'login', 'sudo'].slice(0, failure.after);
    return [...passed.map((id) => check(id, null, 'ok')), check(failure.id, failure.next, 'fail')];
  }
  return [
    ...['reachable', 'host-key', 'login', 'sudo'].map((id) => check(id, null, 'ok')),
    lxdCheck(member, target),
    ...commandsCheck(member, target),
    clockCheck(member, target),
    markerCheck(member, target),
    ...storeCheck(member, target),
  ];
}

interface Failure {
  readonly id: string;
  /** How many of the four gates it passed. */
  readonly after: number;
  readonly next: string;
}

const FAILED: Readonly<Record<Exclude<Reach['kind'], 'answered'>, Omit<Failure, 'next'>>> = {
  // The probe was sent, so the login worked.
  'timed-out': { id: 'answer', after: 3 },
  lost: { id: 'answer', after: 3 },
  unreachable: { id: 'reachable', after: 0 },
  'host-key-refused': { id: 'host-key', after: 1 },
  'auth-failed': { id: 'login', after: 2 },
  'sudo-refused': { id: 'sudo', after: 3 },
  busy: { id: 'answer', after: 0 },
  garbled: { id: 'answer', after: 3 },
};

function failureOf(cluster: ClusterConfig, member: MemberObservation): Failure | null {
  const { reach } = member;
  if (reach.kind === 'answered') return null;
  return { ...FAILED[reach.kind], next: reachFaultWords(cluster, member, reach) };
}

function lxdCheck(member: MemberObservation, target: string): DoctorCheck {
  const install = member.facts?.install ?? null;
  if (install === 'snap') return { id: 'lxd', target, state: 'ok', next: null };
  const next = noSnapWords(member.member, install === 'not-a-snap' ? install : 'absent');
  return { id: 'lxd', target, state: 'fail', next };
}

/** Nothing about a host without LXD: there nothing is called. */
function commandsCheck(member: MemberObservation, target: string): readonly DoctorCheck[] {
  const lacks = member.facts?.lacks ?? null;
  if (lacks === null) return [];
  const missing = MEMBER_COMMANDS.filter(({ name }) => lacks.includes(name));
  if (missing.length === 0) return [{ id: 'commands', target, state: 'ok', next: null }];
  const next = missingCommandsWords(member.member, missing);
  return [{ id: 'commands', target, state: missing.some(({ isNeeded }) => isNeeded) ? 'fail' : 'warn', next }];
}

/** Whether somebody else has this member: said here too, since a refusal is easier to expect than to understand. */
function markerCheck(member: MemberObservation, target: string): DoctorCheck {
  const marker = member.facts?.marker ?? null;
  const other = foreignMarker(marker);
  if (marker?.kind === 'unreadable') return { id: 'marker', target, state: 'warn', next: noMarkerWords() };
  if (other === null) return { id: 'marker', target, state: 'ok', next: null };
  return { id: 'marker', target, state: 'warn', next: heldWords(other) };
}

/** Silent while the store is open. */
function storeCheck({ member, facts }: MemberObservation, target: string): readonly DoctorCheck[] {
  const closed = facts?.storeClosed;
  return closed === undefined
    ? []
    : [{ id: 'store', target, state: 'warn', next: storeClosedWords(member, closed.opensAt) }];
}

function clockCheck(member: MemberObservation, target: string): DoctorCheck {
  const offset = member.facts?.clockOffsetMs ?? null;
  const far = Math.abs(offset ?? CLOCK_WARN_MS);
  if (far < CLOCK_WARN_MS) return { id: 'clock', target, state: 'ok', next: null };
  return { id: 'clock', target, state: far < CLOCK_FAIL_MS ? 'warn' : 'fail', next: clockWords(offset) };
}
