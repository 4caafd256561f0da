/** The steps for members that cannot reach each other or have no quorum. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { MemberCommand } from '../../domain/message-params/shell-command.ts';
import type { DialErrorKind, FindingData } from '../../domain/message-params/finding-params.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import {
  buildRestartCommands,
  draftFix,
  draftManual,
  draftRestart,
  draftStart,
  draftSymptom,
  type StepDraft,
  withOwnInstructions,
} from './step-drafts.ts';
import { listLiving, isRewritten } from '../../domain/cluster/history.ts';
import { findHealingThreshold, isHealingUnknown, listHealingRisks } from '../../procedures/shared/healing.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';

export function draftQuorumRepair(
  { members, says }: FindingData<'quorum-lost'>,
  context: PlannerContext,
): readonly StepDraft[] {
  if (says.of === 'missing') {
    const { running, stopped, failing, erased, needed, survivor, dead = [] } = says;
    const unseen = says.unseen.filter((member) => !dead.includes(member));
    if (stopped.length > 0 && running + stopped.length >= needed) {
      return [withOwnInstructions(context, draftStart(context, stopped))];
    }
    // The findings about the stopped and failing voters have the steps that bring them back.
    const isRepairable = running + stopped.length + failing.length >= needed && says.needsDamaged !== true;
    if (!isRepairable && unseen.length === 0 && erased.length + dead.length > 0 && survivor !== null) {
      return [draftManual('recover-quorum', [survivor])];
    }
    return [
      isRepairable || unseen.length === 0
        ? draftSymptom(members)
        : { ...draftManual('reach-host', unseen), isPreferred: true },
    ];
  }
  if (says.trouble !== null) return [draftLinkRepair(context, says.running, says.trouble)];
  // Daemons that are still starting need up to a minute to elect a leader.
  const isStarting = inPhase(context, 'serving').length === 0;
  const draft = isStarting
    ? draftFix('wait', says.running, [])
    : withOwnInstructions(context, draftRestart(context, says.running));
  return [{ ...draft, isSymptom: true }];
}

/**
 * A quorum recovery that ended after it rewrote one survivor's raft configuration has to be finished. Started as they
 * are, that survivor and the others would have different logs.
 */
export function withoutUnsafeStart(context: PlannerContext, plain: StepDraft): StepDraft {
  const draft = withHealingDeferred(context, plain);
  if (draft.action !== 'start-daemon' || context.members.length < 2) return draft;
  const isHalfDone = listLiving(context.reached).some(
    (member) => member.phase !== 'serving' && member.facts.clustered !== false && isRewritten(member),
  );
  return isHalfDone ? withOwnInstructions(context, draftManual('recover-quorum', draft.members)) : draft;
}

/** A run always defers healing. The manual commands spare the operator that if a dump shows it to be off. */
function withHealingDeferred(context: PlannerContext, draft: StepDraft): StepDraft {
  if (findHealingThreshold(context) === null && !isHealingUnknown(context)) return draft;
  const starts = draft.commands.filter(({ run }) => ['start', 'reload', 'kill'].includes(run.of));
  const risks = listHealingRisks(
    context,
    draft.action === 'restore-backup' ? [] : starts.flatMap(({ member }) => member ?? []),
  );
  const members = risks.filter(({ facts }) => facts.leftovers?.patchGlobal === null).map(({ member }) => member);
  if (members.length === 0) return draft;
  return withOwnInstructions(context, {
    ...draft,
    commands: [...runOn(members, { of: 'defer-healing' }), ...draft.commands],
  });
}

/** These findings come from a measurement, which is more precise than the error that a peer logs about it. */
const MEASURED_CAUSES: ReadonlySet<FindingKind> = new Set([
  'address-missing',
  'certificate-mismatch',
  'certificate-expired',
]);

export function draftLinkRepair(
  context: PlannerContext,
  members: readonly MemberName[],
  trouble: DialErrorKind,
): StepDraft {
  const isMeasured = context.input.diagnosis.findings.some(
    (finding) => MEASURED_CAUSES.has(finding.kind) && finding.members.some((member) => members.includes(member)),
  );
  const draft = draftForDialError(members, trouble);
  return isMeasured ? { ...draft, isSymptom: true } : draft;
}

function draftForDialError(members: readonly MemberName[], trouble: DialErrorKind): StepDraft {
  switch (trouble) {
    case 'expired':
    case 'certificate':
    case 'forbidden':
      return draftManual('replace-certificate', members);
    case 'names':
      return draftManual('fix-name-resolution', members);
    case 'own-address':
      return draftManual('restore-address', members, 'addresses');
    case 'network':
    case 'nobody':
      return draftManual('open-cluster-port', members, 'firewall');
    default:
      return assertNever(trouble);
  }
}

/** The restart is part of the step, because a probe cannot tell that a waiting daemon still has the old files loaded. */
export function draftCertificateCopy(
  { members, says }: FindingData<'certificate-mismatch'>,
  context: PlannerContext,
): readonly StepDraft[] {
  const removed = context.input.diagnosis.findings.flatMap((one) => (one.kind === 'member-removed' ? one.members : []));
  if (members.every((member) => removed.includes(member))) return [draftSymptom(members)];
  if (says.of === 'not-loaded') return [draftRestart(context, members)];
  const hosts = context.input.observation.members;
  const source = hosts.find(({ member }) => member === says.source);
  if (source === undefined) return [draftManual('replace-certificate', members)];
  const from = { host: source.host, port: source.port };
  const copies = hosts
    .filter(({ member }) => members.includes(member))
    .map(
      ({ host, port }): MemberCommand => ({ member: null, run: { of: 'copy-certificate', from, to: { host, port } } }),
    );
  return [draftFix('copy-certificate', members, [...copies, ...buildRestartCommands(context, members)])];
}
