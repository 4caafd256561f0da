/** Steps on a member that is a directory: run a step's text or its look, and read what it said. */
import { requireRunId } from '../../src/domain/common/ids.ts';
import type { PatchParams, StepParams } from '../../src/domain/plan/step.ts';
import { compileStepCheck, compileStep } from '../../src/lxd/compile.ts';
import {
  parseStepCheck,
  parseStepResult,
  type StepResult,
  type PostconditionResult,
} from '../../src/lxd/step-result.ts';
import { servingMember, type MemberRoot } from './member-root.ts';

export const RUN = requireRunId('r123abc');
export const PATCH: PatchParams = { target: 387, schema: 73, rowIds: [1, 2, 3], oldCounts: [402, 433], lifetimeS: 600 };
export const WRITE: StepParams = { kind: 'write-patch', run: RUN, patch: PATCH };
export const REMOVE: StepParams = { kind: 'remove-patch', run: RUN };
export const BACK_UP: Extract<StepParams, { kind: 'back-up' }> = { kind: 'back-up', run: RUN, consistent: true };

/** Between two looks of a step nothing has to pass here but a moment; how long it waits in all, `date` says. */
const SLEEP = '#!/bin/sh\nPATH=/usr/bin:/bin exec sleep 0.02\n';

export interface StepMembers {
  /** A member that serves. */
  serving(): MemberRoot;
  /** A member whose unit is inactive and whose daemon is gone. */
  stopped(): MemberRoot;
  dispose(): void;
}

export function createStepMembers(): StepMembers {
  const roots: MemberRoot[] = [];
  const serving = (): MemberRoot => {
    const root = servingMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
    root.standIn('sleep', SLEEP);
    roots.push(root);
    return root;
  };
  return {
    serving,
    stopped() {
      const root = serving();
      root.answer('systemctl.show', 'ActiveState=inactive\n');
      root.remove('proc/4242');
      return root;
    },
    dispose() {
      for (const root of roots.splice(0)) root.dispose();
    },
  };
}

export function runStep(root: MemberRoot, call: StepParams): StepResult {
  const ran = root.run(compileStep({ call, timeoutMs: 60_000 }));
  return parseStepResult(call.kind, ran.stdout, ran.code ?? -1);
}

export function lookAt(root: MemberRoot, call: StepParams): PostconditionResult {
  const ran = root.run(compileStepCheck({ call }));
  return parseStepCheck(call.kind, ran.stdout, ran.code ?? -1);
}
