/**
 * The registry of step types, in the order in which a run may reach them. `steps/` has one file per step type, with its
 * traits and its arguments. The step's code and its postcondition check are in `../member/steps`.
 */
import type { StepKind } from '../../domain/enums/step-kinds.ts';
import { findStepType, type StepParamsOf } from '../../domain/plan/step-type.ts';
import type { PlanStep } from '../../domain/plan/step.ts';
import { askSnapd } from './ask-snapd.ts';
import { awaitOnline } from './await-online.ts';
import { awaitPatchConsumed } from './await-patch-consumed.ts';
import { awaitPeer } from './await-peer.ts';
import { awaitReady } from './await-ready.ts';
import { backUp } from './back-up.ts';
import { awaitCeph, awaitOvn, setNoout, unsetNoout } from './ceph-ovn.ts';
import {
  awaitCertificate,
  installCertificate,
  prepareCertificate,
  stageCertificate,
  updateCertificate,
} from './certificate.ts';
import { checkRefreshed } from './check-refreshed.ts';
import { checkResources } from './check-resources.ts';
import { checkStaged } from './check-staged.ts';
import { checkUpgraded } from './check-upgraded.ts';
import { endChange } from './end-change.ts';
import { evacuate } from './evacuate.ts';
import { healingBack } from './healing-back.ts';
import { healingOff } from './healing-off.ts';
import { holdRefreshes } from './hold-refreshes.ts';
import { installStaged } from './install-staged.ts';
import { prepareUpgrade } from './prepare-upgrade.ts';
import { reboot } from './reboot.ts';
import { deferHealing, publishRaftLog, replaceRaftLog, rewriteRaft } from './recover-quorum.ts';
import { refresh } from './refresh.ts';
import { releaseHold } from './release-hold.ts';
import { reload } from './reload.ts';
import { dumpDatabase, removeMember, removeRaftEntry, rescueInstances } from './removal.ts';
import { removePatch } from './remove-patch.ts';
import { resetDatabase } from './reset-database.ts';
import { restore } from './restore.ts';
import { receiveFile } from './receive-file.ts';
import { restartSnapd } from './restart-snapd.ts';
import { runSql } from './run-sql.ts';
import { settle } from './settle.ts';
import { setHold } from './set-hold.ts';
import { start } from './start.ts';
import type { StepType } from './step-definition.ts';
import { stopNotReady } from './stop-not-ready.ts';
import { stopPlain } from './stop-plain.ts';
import { stopServing } from './stop-serving.ts';
import { tidyUpgrade } from './tidy-upgrade.ts';
import { writePatch } from './write-patch.ts';

export const STEP_TYPES: { readonly [K in StepKind]: StepType<StepParamsOf<K>> } = {
  'healing-off': healingOff,
  'end-change': endChange,
  'ask-snapd': askSnapd,
  'hold-refreshes': holdRefreshes,
  refresh,
  'check-staged': checkStaged,
  'prepare-upgrade': prepareUpgrade,
  'install-staged': installStaged,
  'check-upgraded': checkUpgraded,
  'check-refreshed': checkRefreshed,
  'stop-serving': stopServing,
  'stop-not-ready': stopNotReady,
  'stop-plain': stopPlain,
  'back-up': backUp,
  'run-sql': runSql,
  'write-patch': writePatch,
  'reset-database': resetDatabase,
  'rewrite-raft': rewriteRaft,
  'publish-raft-log': publishRaftLog,
  'replace-raft-log': replaceRaftLog,
  'defer-healing': deferHealing,
  start,
  reload,
  'restart-snapd': restartSnapd,
  'receive-file': receiveFile,
  'stage-certificate': stageCertificate,
  'prepare-certificate': prepareCertificate,
  'update-certificate': updateCertificate,
  'install-certificate': installCertificate,
  'await-certificate': awaitCertificate,
  'await-patch-consumed': awaitPatchConsumed,
  'await-ready': awaitReady,
  'check-resources': checkResources,
  'set-noout': setNoout,
  'unset-noout': unsetNoout,
  'await-ceph': awaitCeph,
  'await-ovn': awaitOvn,
  evacuate,
  reboot,
  'await-online': awaitOnline,
  'await-peer': awaitPeer,
  restore,
  settle,
  'dump-database': dumpDatabase,
  'rescue-instances': rescueInstances,
  'remove-member': removeMember,
  'remove-raft-entry': removeRaftEntry,
  'remove-patch': removePatch,
  'release-hold': releaseHold,
  'set-hold': setHold,
  'healing-back': healingBack,
  'tidy-upgrade': tidyUpgrade,
};

/** Returns how long the engine polls the step's check, or null if the step is not polled. */
export function findPollLimitMs(step: PlanStep): number | null {
  const stepType: StepType | undefined = findStepType(STEP_TYPES, step);
  const limitS = stepType?.pollLimitS?.(step.call);
  return limitS === undefined ? null : limitS * 1000;
}
