/** Runs a step or its postcondition check against a `FakeMemberRoot` directory and parses the result. */
import type { PatchParams, StepParams } from '../../src/domain/enums/step-kinds.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { buildCheckCall, buildStepCall } from '../../src/lxd/compile.ts';
import { parseStepCheck, parseStepResult, type StepResult, type StepCheckStatus } from '../../src/lxd/step-result.ts';
import { createOnlineMember, type FakeMemberRoot } from './member-root.ts';

export const RUN = requireRunId('r123abc');
export const PATCH: PatchParams = { target: 387, schema: 73, rowIds: [1, 2, 3], oldCounts: [402, 433], lifetimeS: 600 };
export const WRITE_PATCH_STEP: StepParams = { kind: 'write-patch', run: RUN, patch: PATCH };
export const REMOVE_PATCH_STEP: StepParams = { kind: 'remove-patch', run: RUN };
export const BACKUP_STEP: Extract<StepParams, { kind: 'back-up' }> = { kind: 'back-up', run: RUN, consistent: true };

/** A fake `sleep` that advances the member's clock. A longer one takes 20 ms, for background processes. */
const FAKE_SLEEP = `#!/bin/sh
read -r skipped <"$LOCKSTEP_ROOT/skipped-ms"
case $1 in 0.0?) exit 0 ;; 0.?) ms=$((\${1#0.} * 100)) ;; *) ms=$(($1 * 1000)) ;; esac
echo $((skipped + ms)) 1<>"$LOCKSTEP_ROOT/skipped-ms"
PATH=/usr/bin:/bin exec sleep 0.02
`;

/** A step measures its total wait with `date +%s`. */
const FAKE_DATE = `#!/bin/sh
read -r skipped <"$LOCKSTEP_ROOT/skipped-ms"
[ "$*" != +%s ] || set -- -d "$((skipped / 1000)) seconds" +%s
PATH=/usr/bin:/bin exec date "$@"
`;

export interface StepMembers {
  /** Creates a member that is online. */
  serving(): FakeMemberRoot;
  /** Creates a member whose systemd unit is inactive and whose daemon is not running. */
  stopped(): FakeMemberRoot;
  dispose(): void;
}

export function createStepMembers(): StepMembers {
  const roots: FakeMemberRoot[] = [];
  const serving = (): FakeMemberRoot => {
    const root = createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() });
    root.put('skipped-ms', '0\n');
    root.standIn('sleep', FAKE_SLEEP);
    root.standIn('date', FAKE_DATE);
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

export function runStep(root: FakeMemberRoot, params: StepParams): StepResult {
  const result = root.call(buildStepCall({ call: params, timeoutMs: 60_000 }));
  return parseStepResult(params.kind, result.stdout, result.code ?? -1);
}

export function runPostconditionCheck(root: FakeMemberRoot, params: StepParams): StepCheckStatus {
  const result = root.call(buildCheckCall({ call: params }));
  return parseStepCheck(params.kind, result.stdout, result.code ?? -1);
}
