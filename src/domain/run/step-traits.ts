/** What each kind of step means for the daemon and the problems of its member. */
import type { StepKind } from '../plan/step-kinds.ts';
import type { PlanStage } from '../plan/step.ts';
import type { Repair, RunEffect } from '../finding/problem-traits.ts';

interface StepTraits {
  /** What it disrupts. */
  readonly effect: RunEffect | null;
  readonly repair: Repair | null;
  /** The daemon ends during the step. The stop check of a plan and the gate of the step follow from this trait. */
  readonly stopsDaemon?: true;
  /** The member itself refuses the step if its daemon is online. */
  readonly sparesOnline?: true;
  /** A new daemon starts during the step, or by itself afterward. */
  readonly startsDaemon?: true;
}

const NEUTRAL: StepTraits = { effect: null, repair: null };
const RESTARTS = { stopsDaemon: true, startsDaemon: true } as const;

const STEP_TRAITS: Readonly<Record<StepKind, StepTraits>> = {
  'stop-serving': { effect: 'daemon', repair: null, stopsDaemon: true },
  'stop-not-ready': { effect: 'daemon', repair: null, stopsDaemon: true, sparesOnline: true },
  'stop-plain': { effect: 'daemon', repair: null, stopsDaemon: true },
  'write-patch': { effect: null, repair: 'version-change' },
  'remove-patch': { effect: null, repair: 'version-change' },
  'run-sql': { effect: null, repair: 'version-change' },
  'end-change': { effect: 'daemon', repair: 'version-change', ...RESTARTS },
  refresh: { effect: 'daemon', repair: 'version-change', ...RESTARTS },
  'install-staged': { effect: 'daemon', repair: 'version-change', ...RESTARTS },
  evacuate: { effect: 'instances', repair: null },
  restore: { effect: 'instances', repair: 'restore' },
  reboot: { effect: 'host', repair: 'restart', ...RESTARTS },
  reload: { effect: 'daemon', repair: 'restart', ...RESTARTS },
  'restart-snapd': { effect: 'daemon', repair: null },
  start: { effect: 'daemon', repair: 'restart', startsDaemon: true },
  'update-certificate': { effect: 'daemon', repair: 'certificate' },
  'install-certificate': { effect: 'daemon', repair: 'certificate' },
  'remove-member': { effect: null, repair: 'removal' },
  'delete-pending-row': { effect: null, repair: 'removal' },
  'remove-raft-entry': { effect: null, repair: 'removal' },
  'hold-refreshes': NEUTRAL,
  'release-hold': NEUTRAL,
  'set-hold': NEUTRAL,
  'back-up': NEUTRAL,
  'await-patch-consumed': NEUTRAL,
  'ask-snapd': NEUTRAL,
  'check-refreshed': NEUTRAL,
  'check-staged': NEUTRAL,
  'prepare-upgrade': NEUTRAL,
  'check-upgraded': NEUTRAL,
  'tidy-upgrade': NEUTRAL,
  'verify-updates': NEUTRAL,
  'install-updates': NEUTRAL,
  'tidy-updates': NEUTRAL,
  'site-check': NEUTRAL,
  'set-noout': NEUTRAL,
  'unset-noout': NEUTRAL,
  'await-ceph': NEUTRAL,
  'await-ovn': NEUTRAL,
  'await-online': NEUTRAL,
  'await-peer': NEUTRAL,
  settle: NEUTRAL,
  'record-instances': NEUTRAL,
  'compare-instances': NEUTRAL,
  'receive-file': NEUTRAL,
  'reset-database': NEUTRAL,
  'rewrite-raft': NEUTRAL,
  'publish-raft-log': NEUTRAL,
  'replace-raft-log': NEUTRAL,
  'defer-healing': NEUTRAL,
  'await-ready': NEUTRAL,
  'check-resources': NEUTRAL,
  'healing-off': NEUTRAL,
  'healing-back': NEUTRAL,
  'stage-certificate': NEUTRAL,
  'prepare-certificate': NEUTRAL,
  'await-certificate': NEUTRAL,
  'dump-database': NEUTRAL,
  'rescue-instances': NEUTRAL,
};

/** A stored run may have a kind of step that this version does not know. */
export function getStepTraits(kind: string): StepTraits {
  const traits: Readonly<Partial<Record<string, StepTraits>>> = STEP_TRAITS;
  return traits[kind] ?? NEUTRAL;
}

/** Whether a step of the stage could stop a daemon that is online by then. */
export function mayStopOnlineDaemon({ steps }: PlanStage): boolean {
  return steps.map(({ call }) => getStepTraits(call.kind)).some((traits) => traits.stopsDaemon && !traits.sparesOnline);
}

/** A plan announces that a new daemon is running this long after the old one has ended. systemd needs a few seconds. */
export const ANNOUNCED_RESTART_S = 10;

/** Long enough for an election, and for a daemon that waits for the others to try again. */
export const STOP_GATE_WAIT_S = 90;

/** Returns how long the stage's gate may stay closed before the run pauses, or null if the stage has no gate. */
export function findGateWaitS(stage: PlanStage): number | null {
  return stage.gate?.waitS ?? (mayStopOnlineDaemon(stage) ? STOP_GATE_WAIT_S : null);
}
