/** What each kind of step changes. The table is total, so a new step does not compile until it says what it leaves. */
import type { StepKind } from '../plan/step-kinds.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import type { LeftChange } from '../timeline/run-details.ts';
import type { Run } from './run.ts';
import { listRunSteps, mayHaveTakenEffect, type RunStep } from './steps.ts';

type Change = LeftChange['change'];

/** `own-report`: `unreverted-changes.ts` or the cleanup reports it, with the way back. Null: at most it makes a backup. */
const CHANGE_BY_STEP: Readonly<Record<StepKind, Change | 'own-report' | null>> = {
  'back-up': null,
  'await-ready': null,
  'stop-serving': 'stopped',
  'stop-not-ready': 'stopped',
  start: 'started',
  reload: 'started',
  'restart-snapd': 'snapd-restarted',
  'stop-plain': 'instances-stopped',
  'set-noout': 'own-report',
  'unset-noout': 'own-report',
  'await-ceph': null,
  'await-ovn': null,
  evacuate: 'own-report',
  restore: 'own-report',
  reboot: 'rebooted',
  'site-check': 'own-report',
  'verify-updates': null,
  'install-updates': 'own-report',
  'tidy-updates': null,
  'receive-file': 'copies',
  'reset-database': 'database-discarded',
  'stage-certificate': 'copies',
  'prepare-certificate': null,
  'update-certificate': 'certificate',
  'install-certificate': 'certificate',
  'await-certificate': null,
  'rewrite-raft': 'own-report',
  'publish-raft-log': 'copies',
  'replace-raft-log': 'own-report',
  'defer-healing': 'healing-patch',
  'await-online': null,
  'await-peer': null,
  settle: null,
  'record-instances': null,
  'compare-instances': null,
  'write-patch': 'counts',
  'await-patch-consumed': null,
  'remove-patch': 'own-report',
  'run-sql': 'counts',
  'healing-off': 'own-report',
  'healing-back': 'own-report',
  'hold-refreshes': 'own-report',
  'release-hold': 'own-report',
  'set-hold': 'hold',
  'end-change': 'change-ended',
  'ask-snapd': null,
  refresh: 'installed',
  'check-refreshed': null,
  'check-staged': null,
  'prepare-upgrade': 'own-report',
  'install-staged': 'installed',
  'check-upgraded': null,
  'check-resources': null,
  'tidy-upgrade': 'own-report',
  'dump-database': 'dump',
  'rescue-instances': 'rescued',
  'remove-member': 'removed',
  'delete-pending-row': 'removed',
  'remove-raft-entry': 'removed',
};

/** The cleanup at the end of a run removes these files, and reports those that remain. */
export function isTemporary(change: string): boolean {
  return change === 'copies' || change === 'healing-patch';
}

export function hasChangedNothing(run: Run): boolean {
  return listRunSteps(run).every(({ call, record }) => {
    const change = CHANGE_BY_STEP[call.kind];
    return change === null || isTemporary(change) || !mayHaveTakenEffect(record);
  });
}

/** Lists the run's changes in the order in which it made them. A stop that a start has followed is left out. */
export function listStepChanges(run: Run): readonly RunEvent<'left-changed'>[] {
  const sent = listRunSteps(run).filter(({ record }) => mayHaveTakenEffect(record));
  const started = sent
    .filter(({ call, record }) => call.kind === 'start' && record.state === 'done')
    .map(({ member }) => member);
  const steps = sent.filter(({ call, member }) => CHANGE_BY_STEP[call.kind] !== 'stopped' || !started.includes(member));
  return [...new Set(steps.map(({ call }) => CHANGE_BY_STEP[call.kind]))].flatMap((change) =>
    change === null || change === 'own-report'
      ? []
      : describe(
          run,
          change,
          steps.filter(({ call }) => CHANGE_BY_STEP[call.kind] === change),
        ),
  );
}

function describe(run: Run, change: Change, steps: readonly RunStep[]): readonly RunEvent<'left-changed'>[] {
  const event = { code: 'left-changed', change, ...findDetail(run, change) } as const;
  // LXD may or may not have applied a patch file.
  const isDone = ({ call, record }: RunStep): boolean => record.state === 'done' && call.kind !== 'write-patch';
  if (change === 'removed' || change === 'counts')
    return [{ ...event, members: run.plan.operation?.members ?? [], isSure: steps.some(isDone) }];
  const listMembers = ({ call, member }: RunStep): LeftChange['members'] =>
    call.kind === 'update-certificate' ? run.plan.baseline.targets.map((target) => target.member) : [member];
  return [true, false]
    .map((isSure) => ({
      ...event,
      isSure,
      members: [...new Set(steps.filter((step) => isDone(step) === isSure).flatMap(listMembers))],
    }))
    .filter(({ members }) => members.length > 0);
}

function findDetail({ id, steps }: Run, change: Change): Pick<LeftChange, 'detail'> {
  if (change === 'dump' || change === 'copies') return { detail: id };
  const [detail] = steps.flatMap(({ note }) => (note?.code === 'answer' ? (note.values['fingerprint'] ?? []) : []));
  return change === 'certificate' && detail !== undefined ? { detail } : {};
}
