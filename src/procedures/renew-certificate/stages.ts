/**
 * The stages of a renewal or a repair. Every member checks the pair and keeps its old one before any member is changed.
 */
import type { RunId } from '../../domain/common/ids.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import {
  buildAwaitReadyStage,
  getPlanRunId,
  READY_AFTER_START_TIMEOUT_S,
  type StageDraft,
} from '../shared/stage-drafts.ts';
import { findNewCertificate, type Renewal } from './selection.ts';
import { buildHealingDeferral } from '../shared/healing.ts';

const GATE_WAIT_S = 30;
/** How long an online daemon gets to exit before it is killed. Without its peers, it may never finish shutting down. */
const KILL_AFTER_S = 30;
/** Members reconnect to each other with the next heartbeats. */
const RECONNECT_WAIT_S = 120;

export function buildCertificateStages(context: PlannerContext, renewal: Renewal): readonly StageDraft[] {
  const { method, origin, source, members } = renewal;
  const run = getPlanRunId(context);
  const fingerprint = findNewCertificate(renewal)?.fingerprint ?? null;
  const replace =
    (kind: 'prepare-certificate' | 'update-certificate' | 'install-certificate'): StageDraft['paramsFor'] =>
    ({ facts }) => ({ kind, run, previous: facts.clusterCertificate });
  return [
    { members: [source], paramsFor: () => ({ kind: 'stage-certificate', run, origin, fingerprint }) },
    {
      members: members.filter((one) => one !== source),
      paramsFor: () => ({ kind: 'receive-file', run, file: 'certificate', from: source.member }),
    },
    { members, paramsFor: replace('prepare-certificate') },
    ...(method === 'api'
      ? [buildGatedStage([source], 'ok-to-update', replace('update-certificate'))]
      : [
          buildGatedStage(members, 'ok-to-install', replace('install-certificate')),
          buildHealingDeferral(context, members),
          ...buildRestart(run, members),
        ]),
    { members, paramsFor: () => ({ kind: 'await-certificate', run, waitS: RECONNECT_WAIT_S }) },
    buildConnectionCheck(renewal),
  ];
}

/**
 * The members restart together, because none may be able to become ready before the others have the certificate. A
 * crash-looping daemon is replaced too, because its latest start may wait indefinitely with the old one.
 */
function buildRestart(run: RunId, members: readonly ReachedMember[]): readonly StageDraft[] {
  return [
    buildGatedStage(
      members.filter(({ phase }) => phase !== 'stopped'),
      'ok-to-start',
      // A daemon that is not ready defers SIGTERM, so there is nothing to wait for.
      ({ phase }) => ({ kind: 'reload', run, waitS: phase === 'serving' ? KILL_AFTER_S : 1, kills: true }),
    ),
    buildGatedStage(
      members.filter(({ phase }) => phase === 'stopped'),
      'ok-to-start',
      () => ({ kind: 'start' }),
    ),
    buildAwaitReadyStage(members, READY_AFTER_START_TIMEOUT_S),
  ];
}

/** Each member forwards a request to the next, so that each has both opened and accepted a new connection. */
function buildConnectionCheck({ source, members }: Renewal): StageDraft {
  const ring = members.includes(source) || source.phase !== 'serving' ? members : [...members, source];
  return {
    members: ring.length > 1 ? ring : [],
    paramsFor(one) {
      const next = ring[(ring.indexOf(one) + 1) % ring.length] ?? source;
      return { kind: 'await-peer', peer: next.member, waitS: RECONNECT_WAIT_S };
    },
  };
}

function buildGatedStage(
  members: readonly ReachedMember[],
  check: StageGate['check'],
  paramsFor: StageDraft['paramsFor'],
): StageDraft {
  const [first] = members;
  return {
    members,
    paramsFor,
    ...(first === undefined ? {} : { gate: { check, member: first.member, waitS: GATE_WAIT_S } }),
  };
}
