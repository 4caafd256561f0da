/** What the steps of `update-hosts` and `reboot` have reported about each host. */
import type { MemberName } from '../common/ids.ts';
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
}

export interface HostResult {
  readonly member: MemberName;
  /** Null until the host has rebooted, or its reboot was skipped. */
  readonly reboot: 'done' | SkipReason | null;
  /** Null unless the member has reported a finished installation. */
  readonly installation: Installation | null;
  /** What is pending after the run. Null if it was not counted. */
  readonly pending: (NameList & { readonly security: number }) | null;
}

type Values = Readonly<Record<string, string>>;

export function readHostResult(steps: readonly StepRecord[], member: MemberName): HostResult {
  const findDone = (kind: StepKind): StepRecord | undefined =>
    steps.find((step) => step.member === member && getStepKind(step) === kind && step.state === 'done');
  const [installed, tidied] = [readValues(findDone('install-updates')), readValues(findDone('tidy-updates'))];
  return {
    member,
    reboot: readReboot(findDone('reboot')),
    installation:
      installed['installed'] === undefined
        ? null
        : {
            installed: Number(installed['installed']),
            present: readNames(installed, 'present'),
            skipped: readNames(installed, 'skipped'),
            kept: readNames(installed, 'kept'),
          },
    pending:
      tidied['pending-count'] === undefined
        ? null
        : { ...readNames(tidied, 'pending'), security: Number(tidied['security'] ?? 0) },
  };
}

export function listUnusedKernels({ explanation }: Pick<Run, 'explanation'>): RunEvent<'kernel-unused'>['hosts'] {
  return explanation?.find((event) => event.code === 'kernel-unused')?.hosts ?? [];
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
