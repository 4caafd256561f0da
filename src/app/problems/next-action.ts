/** Chooses what the incident card tells people to do, as `status` would at the same probe. */
import { commandsAfterStatus } from '../../chat/views/next-commands.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { cannotWaitForRun, hasShellCommands } from '../../domain/remediation/remediation-step.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import { type Run, toActiveRun } from '../../domain/run/run.ts';
import { INCIDENT_CARD } from '../../messages/cards/incident.ts';
import { formatBriefStep, formatStepTitle, listLaterStepTitles } from '../../messages/remediation-steps.ts';
import type { StoredRecord } from './stored-record.ts';

/** `run` is the cluster's active run. Once it has started, the steps may describe one of its intermediate states. */
export function findNextAction(cluster: ClusterName, triage: Triage, run: Run | null): StoredRecord['next'] {
  const pkg = getPackaging(triage);
  const [step] = triage.remediation;
  const [command] = commandsAfterStatus(cluster, triage);
  if (step === undefined || step.isOptional || command === undefined) return undefined;
  const started = run?.state === 'paused' || run?.state === 'running' ? run : null;
  if (started !== null && !cannotWaitForRun(step, toActiveRun(started))) {
    const later = step.action === 'reach-host' ? [formatStepTitle(step, pkg)] : [];
    return { title: INCIDENT_CARD.followRun(started), command: `runs ${started.id}`, later };
  }
  if (step.action === 'wait') return { title: formatStepTitle(step, pkg), command: `status ${cluster}` };
  // The title of a recovery would only repeat the label of its button.
  const title = step.action === 'recover' && step.text !== '' ? step.text : formatBriefStep(step, pkg);
  const later = started === null ? listLaterStepTitles(triage.remediation, pkg) : [INCIDENT_CARD.followRun(started)];
  return { title, command, later, hasCommands: hasShellCommands(step) };
}
