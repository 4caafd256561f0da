/** Runs a step or its postcondition check against a `FakeMemberRoot` directory and parses the result. */
import { renameSync } from 'node:fs';
import { afterEach, describe } from 'vitest';
import type { PatchParams, StepParams } from '../../../src/domain/plan/step-kinds.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import { getPackaging, type Packaging, SNAP_LXD } from '../../../src/domain/observation/packaging.ts';
import { buildCheckCall, buildStepCall } from '../../../src/lxd/compile.ts';
import {
  parseStepCheck,
  parseStepResult,
  type StepResult,
  type StepCheckStatus,
} from '../../../src/lxd/step-result.ts';
import { createOnlineIncusMember, setUnit } from './incus-member.ts';
import { createOnlineMember, type FakeMemberRoot } from './member-root.ts';

export const DEB_INCUS = getPackaging({ packaging: 'deb-incus' });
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
  /** Creates a member whose service and sockets are inactive and whose daemon is not running. */
  stopped(): FakeMemberRoot;
  /** Gives a stopped member a daemon process, without changing its units. */
  addDaemonProcess(root: FakeMemberRoot): void;
  /** Sets the state of the service and of its sockets, without starting or ending a process. */
  setUnits(root: FakeMemberRoot, service: string, sockets?: string): void;
  dispose(): void;
}

export function createStepMembers(pkg: Packaging = SNAP_LXD): StepMembers {
  const roots: FakeMemberRoot[] = [];
  const serving = (): FakeMemberRoot => {
    const root = pkg.hasSnapd
      ? createOnlineMember({ current: new TextEncoder().encode('lxd'), kept: new Uint8Array() })
      : createOnlineIncusMember();
    root.put('skipped-ms', '0\n');
    root.standIn('sleep', FAKE_SLEEP);
    root.standIn('date', FAKE_DATE);
    roots.push(root);
    return root;
  };
  const setUnits = (root: FakeMemberRoot, service: string, sockets = service): void => {
    if (pkg.hasSnapd) {
      root.answer('systemctl.show', `ActiveState=${service}\n`);
      if (sockets === service) root.remove('answers/systemctl.show.sh');
      else root.answer('systemctl.show.sh', `case $2 in *.socket) echo ActiveState=${sockets}; exit ;; esac\n`);
      return;
    }
    setUnit(root, pkg.service, service);
    for (const unit of [pkg.socket, pkg.userSocket]) setUnit(root, unit, sockets);
  };
  return {
    serving,
    stopped() {
      const root = serving();
      setUnits(root, 'inactive');
      renameSync(root.at('proc/4242'), root.at('stopped-daemon'));
      return root;
    },
    addDaemonProcess(root) {
      renameSync(root.at('stopped-daemon'), root.at('proc/4242'));
    },
    setUnits,
    dispose() {
      for (const root of roots.splice(0)) root.dispose();
    },
  };
}

/** The directories are relative to a member's root. */
export interface PackagingSuite {
  readonly pkg: Packaging;
  readonly members: StepMembers;
  readonly commonDir: string;
  readonly dataDir: string;
  readonly databaseDir: string;
}

/** Defines the same tests for the snap and for Debian's Incus. Their members are removed after each test. */
export function describeEachPackaging(define: (suite: PackagingSuite) => void): void {
  for (const pkg of [SNAP_LXD, DEB_INCUS]) {
    describe(pkg.id, () => {
      const members = createStepMembers(pkg);
      afterEach(() => members.dispose());
      const [commonDir, dataDir] = [pkg.commonDir.slice(1), pkg.dataDir.slice(1)];
      define({ pkg, members, commonDir, dataDir, databaseDir: `${dataDir}/database` });
    });
  }
}

export function runStep(root: FakeMemberRoot, params: StepParams): StepResult {
  const result = root.call(buildStepCall({ call: params, timeoutMs: 60_000 }));
  return parseStepResult(params.kind, result.stdout, result.code ?? -1);
}

export function runPostconditionCheck(root: FakeMemberRoot, params: StepParams): StepCheckStatus {
  const result = root.call(buildCheckCall({ call: params }));
  return parseStepCheck(params.kind, result.stdout, result.code ?? -1);
}
