/** Chooses what the incident card tells people to do, as `status` would at the same probe. */
import { commandsAfterStatus } from '../../chat/views/next-commands.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import { cannotWaitForRun, findRequiredStep, hasShellCommands } from '../../domain/remediation/remediation-step.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import { INCIDENT_CARD } from '../../messages/cards/incident.ts';
import { formatBriefStep, formatStepTitle, listLaterStepTitles } from '../../messages/remediation-steps.ts';
import type { StoredRecord } from './stored-record.ts';

/** `run` is the cluster's run, if it has started, and `triage` is adapted to it. */
export function findNextAction(cluster: ClusterName, triage: Triage, run: ActiveRun | null): StoredRecord['next'] {
  const pkg = getPackaging(triage);
  if (findRequiredStep(triage.remediation) === null) return undefined;
  // The other steps may describe one of the run's intermediate states.
  const steps = triage.remediation.filter((step) => run === null || cannotWaitForRun(step, run));
  const [step] = steps;
  if (step === undefined)
    return run === null ? undefined : { title: INCIDENT_CARD.followRun(run), command: `runs ${run.id}` };
  const [command] = commandsAfterStatus(cluster, { ...triage, remediation: steps });
  if (command === undefined) return undefined;
  const later = [
    ...listLaterStepTitles(steps, pkg),
    ...(run?.isPaused === true ? [INCIDENT_CARD.continueRun(run)] : []),
  ];
  if (step.action === 'wait') return { title: formatStepTitle(step, pkg), command: `status ${cluster}` };
  if (step.action === 'wait-for-snapd')
    return { title: formatStepTitle(step, pkg), command: `status ${cluster}`, later };
  // The title of a recovery would only repeat the label of its button.
  const title = step.action === 'recover' && step.text !== '' ? step.text : formatBriefStep(step, pkg);
  return { title, command, later, hasCommands: hasShellCommands(step) };
}
