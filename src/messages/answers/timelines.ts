/** What is answered where a timeline can't be shown as it was asked for. */
import type { IncidentId } from '../../domain/common/ids.ts';
import type { Hint } from '../hint.ts';

/** `why`: as it was drawn in vain; null where nothing draws here. */
export function formatImageRenderError(error: string | null): string {
  return `There is no picture: ${error ?? 'this installation draws no pictures'}.`;
}

/** What can be typed behind the timeline of an incident that goes on. */
export function buildNoteCommand(incident: IncidentId): string {
  return `incident note ${incident} <text>`;
}

export function formatMaybeArchivedHint(id: string): Hint {
  return {
    text: 'It may have been archived with the older part of the timeline.',
    next: `On Lockstep's host, with a file from archive/ in its data directory: lockstep archive FILE ${id}`,
  };
}
