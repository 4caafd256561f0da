/**
 * Decodes the calls that the fake cluster receives, so that a fake member does exactly what the arguments say. It throws
 * on a call that lacks the arguments that the engine must send.
 */
import type { PatchParams, StepParams } from '../../../src/domain/plan/step-kinds.ts';
import type { ExecPayload, MemberCall } from '../../../src/domain/plan/member-call.ts';
import { getCodeHash } from '../../../src/lxd/program.ts';
import { STEP_TABLE } from '../../../src/domain/plan/step-table.ts';

export interface FakeCall {
  readonly mode: 'run' | 'check' | 'cleanup';
  /** The step params that the fake member uses. Waits are left out. */
  readonly params: StepParams;
  /** The lock that the run must hold, as `INSTALLATION:RUN`. Null if the member does not check it for this call. */
  readonly requiredLock: string | null;
  readonly args: MemberCall['args'];
}

export function requireFakeCall(payload: ExecPayload): FakeCall {
  if (!('call' in payload)) throw new Error(`the fake cluster cannot run a script: ${payload.text.slice(0, 80)}`);
  const { command, args } = payload.call;
  const { mode = 'run', code, lock, approver } = args;
  const stepType = STEP_TABLE[command];
  if (stepType === undefined) throw new Error(`${command} is not a step`);
  if (code !== (mode === 'run' ? getCodeHash() : undefined)) throw new Error(`${command} (${mode}) has code=${code}`);
  if (mode !== 'check' && (lock === undefined || approver === undefined)) {
    throw new Error(`${command} (${mode}) does not name its run and approver`);
  }
  const isLocked = mode !== 'check' && stepType.effect !== 'read' && stepType.bypassesLock !== true;
  return { mode, params: decodeParams(payload.call), requiredLock: isLocked ? lock : null, args };
}

function decodeParams({ command: kind, args }: MemberCall): StepParams {
  const { run, revision, threshold, updates, target, schema, rows, old, lifetime, healing } = args;
  const decodePatch = (fields: readonly string[]): PatchParams => ({
    target: Number(fields[0]),
    schema: Number(fields[1]),
    rowIds: fields[2].split(',').map(Number),
    oldCounts: fields[3].split(',').map(Number),
    lifetimeS: Number(lifetime),
    ...(healing === undefined ? {} : { healingS: Number(healing) }),
  });
  if (kind === 'set-hold') return { kind, isHeld: args['held'] === 'yes' };
  if (kind === 'write-patch') return { kind, run, patch: decodePatch([target, schema, rows, old]) };
  if (kind === 'run-sql')
    return { kind, run, statements: updates.split('/').map((one) => decodePatch(one.split(':'))) };
  return threshold === undefined ? { kind, run, revision } : { kind, thresholdS: Number(threshold) };
}
