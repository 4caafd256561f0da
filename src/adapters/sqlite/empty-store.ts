/** A read-only store without records, for a data directory that has no readable database. It loads no SQLite driver. */
import type { Store } from '../../ports/store.ts';

const findNothing = (): null => null;
const listNothing = (): readonly never[] => [];
const countNothing = (): number => 0;
const rejectWrite = (): Promise<never> => Promise.reject(new Error('read-only store'));

export const EMPTY_STORE: Store = {
  isReadOnly: true,

  findRun: findNothing,
  findActiveRun: findNothing,
  findAction: findNothing,
  findIncident: findNothing,
  findOpenIncident: findNothing,
  findTimelineEntry: findNothing,
  timelineHead: findNothing,
  findCard: findNothing,
  findCardAt: findNothing,
  getMeta: findNothing,
  listRuns: listNothing,
  listRunSummaries: listNothing,
  listIncidents: listNothing,
  listIncidentIds: listNothing,
  listTimeline: listNothing,
  listCards: listNothing,
  dueCards: listNothing,
  countTimeline: countNothing,
  pendingCards: countNothing,

  expireRuns: () => Promise.resolve([]),
  transaction: rejectWrite,
  draftRun: rejectWrite,
  decide: rejectWrite,
  changeState: rejectWrite,
  recordIntent: rejectWrite,
  recordOutcome: rejectWrite,
  requestAbort: rejectWrite,
  openIncident: rejectWrite,
  changeIncident: rejectWrite,
  appendTimeline: rejectWrite,
  addCard: rejectWrite,
  addCopies: rejectWrite,
  touchCard: rejectWrite,
  requeueCard: rejectWrite,
  recordDelivery: rejectWrite,
  recordDeliveryFailure: rejectWrite,
  claimDelivery: rejectWrite,
  setMeta: rejectWrite,

  close: () => Promise.resolve(),
};
