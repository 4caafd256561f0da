/** What the steps of `update-hosts` and `reboot` have reported about each host. */
import type { MemberName } from '../common/ids.ts';
import type { RemainingUpdates } from '../observation/host-updates.ts';
import type { StepKind } from '../plan/step-kinds.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import type { SkipReason } from '../timeline/run-details.ts';
import type { Run, StepRecord } from './run.ts';
import { getStepKind } from './steps.ts';

/** A step's result has room for only some of the names. They are untrusted member output. */
export interface NameList {
  readonly count: number;
  readonly names: readonly string[];
}

export interface Installation {
  readonly installed: number;
  /** Approved packages that already had their version or a later one. */
  readonly present: NameList;
  /** Approved packages that apt has kept back, for example because somebody has since held them. */
  readonly skipped: NameList;
  /** The package's versions of the changed configuration files that were kept. */
  readonly kept: NameList;
  /** The packages of the old kernels that were purged. */
  readonly removed: NameList;
}

export interface HostResult {
  readonly member: MemberName;
  /** Null until the host has rebooted, or its reboot was skipped. `excluded`: the plan has no step for it. */
  readonly reboot: 'done' | 'excluded' | SkipReason | null;
  /** The services that were restarted and have stayed up. Untrusted member output. */
  readonly restarted: readonly string[];
  /** Null unless the member has reported a finished installation. */
  readonly installation: Installation | null;
  /** What is pending after the run. Null if it was not counted. */
  readonly pending: (NameList & { readonly security: number }) | null;
  /** The same with each package's reason. Empty if it was not counted, and for a run of 0.8.0. */
  readonly remaining: RemainingUpdates;
}

type Values = Readonly<Record<string, string>>;

export function readHostResult(steps: readonly StepRecord[], member: MemberName): HostResult {
  const findDone = (kind: StepKind): StepRecord | undefined =>
    steps.find((step) => step.member === member && getStepKind(step) === kind && step.state === 'done');
  const installed = readValues(findDone('install-updates'));
  const hasRebootStep = steps.some((step) => step.member === member && getStepKind(step) === 'reboot');
  return {
    member,
    reboot: hasRebootStep ? readReboot(findDone('reboot')) : 'excluded',
    restarted: readNames(readValues(findDone('restart-services')), 'restarted').names,
    installation:
      installed['installed'] === undefined
        ? null
        : {
            installed: Number(installed['installed']),
            present: readNames(installed, 'present'),
            skipped: readNames(installed, 'skipped'),
            kept: readNames(installed, 'kept'),
            removed: readNames(installed, 'removed'),
          },
    ...readPending(findDone('tidy-updates')),
  };
}

function readPending(record: StepRecord | undefined): Pick<HostResult, 'pending' | 'remaining'> {
  if (record?.note?.code === 'counted') {
    const { updates, failedSources } = record.note;
    const names = [...new Set(updates.map(({ name }) => name))];
    const security = new Set(updates.filter(({ isSecurity }) => isSecurity).map(({ name }) => name)).size;
    return { pending: { count: names.length, names, security }, remaining: { updates, failedSources } };
  }
  // 0.8.0 stored only the counts and the first names.
  const values = readValues(record);
  const counted = { ...readNames(values, 'pending'), security: Number(values['security'] ?? 0) };
  return { pending: 'pending-count' in values ? counted : null, remaining: { updates: [], failedSources: [] } };
}

export function listUnusedKernels({ explanation }: Pick<Run, 'explanation'>): RunEvent<'kernel-unused'>['hosts'] {
  return explanation?.find((event) => event.code === 'kernel-unused')?.hosts ?? [];
}

export function findRebootLeft({ explanation }: Pick<Run, 'explanation'>): RunEvent<'reboot-left'> | undefined {
  return explanation?.find((event) => event.code === 'reboot-left');
}

function readReboot(record: StepRecord | undefined): HostResult['reboot'] {
  if (record === undefined) return null;
  return record.note?.code === 'skipped' ? record.note.why : 'done';
}

function readValues(record: StepRecord | undefined): Values {
  return record?.note?.code === 'answer' ? record.note.values : {};
}

function readNames(values: Values, key: string): NameList {
  const names = values[key]?.split(',') ?? [];
  const count = Number(values[`${key}-count`] ?? 0);
  return { count, names: names.filter((name) => !name.endsWith('...')) };
}
