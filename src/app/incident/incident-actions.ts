/** The buttons that an incident shows in its current state, and their tokens. The tokens are derived, not stored. */
import type { Action } from '../../chat/message.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { INCIDENT_TRANSITIONS } from '../../domain/incident/incident-machine.ts';
import { type Incident, isResolvedAutomatically } from '../../domain/incident/incident.ts';
import { buildResolveDialog } from '../../messages/answers/incidents.ts';
import { deriveToken } from '../button-tokens/action-token.ts';
import type { IncidentId } from '../../domain/common/ids.ts';
import { REPORT_FORM } from '../../messages/answers/report-form.ts';
import { buildCommandActions } from '../button-tokens/command-button.ts';

export const INCIDENT_BUTTONS = ['acknowledge', 'mitigate', 'resolve'] as const;
export type IncidentButton = (typeof INCIDENT_BUTTONS)[number];

/**
 * While an alert fires, one tap must not declare it over, so only the commands and the buttons of older cards can
 * mitigate or resolve the incident.
 */
export function listStateButtons(
  incident: Incident,
  { hasAlert }: { readonly hasAlert: boolean },
): readonly IncidentButton[] {
  return INCIDENT_BUTTONS.filter((button) => isAvailable(button, incident) && (button === 'acknowledge' || !hasAlert));
}

export function buildIncidentAction(
  key: string,
  incident: Incident,
  button: IncidentButton,
  style: Action['style'] = 'plain',
): Action {
  return { ...buildButton(button, incident), style, token: deriveIncidentToken(key, incident, button) };
}

/** Where the form cannot open, the button runs its command, which shows the report's text. */
export function buildEditReportActions(key: string, id: IncidentId): readonly Action[] {
  const actions = buildCommandActions(key, [{ label: REPORT_FORM.button(), line: formatEditReportLine(id) }]);
  return actions.map((action) => ({ ...action, opensForm: true }));
}

export function formatEditReportLine(id: IncidentId): string {
  return `incident report ${id}`;
}

/** Returns the button that the token belongs to, if the incident's state allows it. */
export function findIncidentButton(key: string, incident: Incident, token: string): IncidentButton | undefined {
  // Monitoring can resolve the incident while a user is typing its summary.
  const isLate = (button: IncidentButton): boolean => button === 'resolve' && isResolvedAutomatically(incident);
  return INCIDENT_BUTTONS.find(
    (button) =>
      (isAvailable(button, incident) || isLate(button)) && deriveIncidentToken(key, incident, button) === token,
  );
}

/**
 * Derives the token of an incident button. It includes the reopen count, so that buttons from before the incident was
 * reopened have no effect.
 */
export function deriveIncidentToken(key: string, { id, reopens }: Incident, button: IncidentButton): string {
  return deriveToken(key, [`incident-${button}`, id, String(reopens)]);
}

function isAvailable(button: IncidentButton, incident: Incident): boolean {
  return INCIDENT_TRANSITIONS[button].includes(incident.state);
}

function buildButton(button: IncidentButton, incident: Incident): Omit<Action, 'token' | 'style'> {
  switch (button) {
    case 'acknowledge':
      return { label: 'Acknowledge', confirm: null, command: `incident ack ${incident.id}` };
    case 'mitigate':
      return { label: 'Mark mitigated', confirm: null, command: `incident mitigate ${incident.id}` };
    case 'resolve': {
      const ask = { ...buildResolveDialog(incident), required: false };
      return { label: 'Resolve', confirm: null, ask, command: `incident resolve ${incident.id}` };
    }
    default:
      return assertNever(button);
  }
}
