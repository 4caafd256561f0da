/** Text of the operation `reboot`. */
import type { RebootTypes } from '../../domain/plan/operations/evacuation.ts';
import { joinSentences, listTruncated } from '../../text/grammar.ts';
import type { ProcedureMessages } from '../procedure.ts';
import {
  describeReboots,
  formatEvacuatedHosts,
  formatHostOrder,
  formatScope,
  formatSkippedReboot,
  isConditional,
  listExpecting,
  listHosts,
} from '../shared/host-messages.ts';
import { formatHostStageTitle } from '../shared/messages.ts';

type RebootDetails = RebootTypes['details'];

export const REBOOT_MESSAGES: ProcedureMessages<'reboot'> = {
  summary: 'evacuate, reboot and restore one member at a time',
  refusalTitle: (cluster) => `Cannot reboot ${cluster}`,
  noun: ({ details }) => (details.hosts.length === 1 ? `reboot of ${listHosts(details)}` : 'rolling reboot'),
  action: ({ details }) => ({
    verb: 'reboot',
    object: `${formatScope(details)}${isConditional(details) && !hasSkipped(details) ? ' as needed' : ''}`,
  }),
  success: ({ details }) => `${formatScope(details)} rebooted`,
  describe: (plan, { details, options }) => ({
    ...describeReboots(plan, details, options),
    action: formatAction(details),
  }),
  verified: ({ details }) =>
    details.hosts.length === 0 ? 'No member was rebooted.' : `Rebooted ${listHosts(details)}. Each is online.`,
  result: ({ details: { notNeeded, needUnknown = [] } }) =>
    formatSkippedReboot((why) => ({ 'not-due': notNeeded, 'not-decidable': needUnknown, 'not-planned': [] })[why]),
  stageTitle: (_, stage, pkg) => formatHostStageTitle(stage, pkg),
};

function hasSkipped({ notNeeded, needUnknown = [] }: RebootDetails): boolean {
  return notNeeded.length + needUnknown.length > 0;
}

function formatAction(details: RebootDetails): string {
  const { hosts, notNeeded } = details;
  const verbs = hosts.every(({ isEvacuated }) => isEvacuated) ? 'Reboot' : 'Evacuate, reboot and restore';
  const due = listExpecting(details, 'reboot');
  return joinSentences(
    `${verbs} ${listHosts(details)}${formatHostOrder(details)}.`,
    isConditional(details)
      ? `The run skips a host on which no reboot is due by then. Due now: ${due.length === 0 ? 'none' : listTruncated(due)}.`
      : null,
    formatEvacuatedHosts(details),
    notNeeded.length === 0 ? null : `No reboot needed on ${listTruncated(notNeeded)}.`,
  );
}
