/** The webhook's events that are sent only on request, because a receiver may page for every event. */
export const EXTRA_EVENTS = ['run.scheduled', 'run.started'] as const;
export type ExtraEventName = (typeof EXTRA_EVENTS)[number];

export function isExtraEvent(name: string): name is ExtraEventName {
  return EXTRA_EVENTS.some((extra) => extra === name);
}
