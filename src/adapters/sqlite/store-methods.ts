/**
 * Implements the `Store` methods on one connection. Each write is one transaction, and `timeline-head.json` is updated
 * after every commit that can append to the timeline. This module also manages the `delivery` table, which deduplicates
 * incoming chat events.
 */
import { setTimeout } from 'node:timers/promises';
import { DAY_MS } from '../../domain/time/units.ts';
import { StoreError, type Store } from '../../ports/store.ts';
import {
  bumpCard,
  countPendingCards,
  findCardAtMessage,
  findCardRow,
  insertCard,
  insertCopies,
  listCardsBySubject,
  listDueCards,
} from './cards.ts';
import { markDelivered, markDeliveryFailed, requeueUnpostedCard } from './cards.ts';
import type { Connection } from './connection.ts';
import { decideRun } from './decide.ts';
import type { HeadFile } from './head-file.ts';
import {
  storeIncidentChange,
  findIncidentRow,
  findOpenIncidentRow,
  listIncidentIds,
  listIncidentRows,
  openOrJoinIncident,
} from './incidents.ts';
import { findMeta, writeMeta } from './meta.ts';
import { findRunRow } from './run-rows.ts';
import {
  changeRunState,
  insertDraftRun,
  expireDueRuns,
  findActionRow,
  findActiveRunRow,
  listRuns,
  listRunSummaries,
  markAbortRequested,
} from './runs.ts';
import { writeStepIntent, writeStepOutcome } from './step-rows.ts';
import { type ChainHead, findHead, insertEntries, countEntries, listShownEntries } from './timeline.ts';

/** `headFile` is omitted for a database whose head is not saved after each commit, such as a copy. */
export function createStoreMethods(connection: Connection, headFile?: HeadFile): Omit<Store, 'close'> {
  // With a write-ahead log, another process's lock does not block a read.
  const read = <T>(work: () => T): T => connection.read(work);
  const commit = <T>(work: () => T): Promise<T> => retryWhileBusy(() => connection.commit(work));
  /**
   * Commits `work`, then saves the timeline's head (its newest entry) to `timeline-head.json`. `getHead` derives the
   * head from the result of `work`, which saves a query.
   */
  const commitWithHead = async <T>(work: () => T, getHead?: (value: T) => ChainHead | null): Promise<T> => {
    const [result, head] = await commit(() => {
      const value = work();
      // Read the timeline's head (its newest entry) inside the transaction, which already holds the database lock.
      return [value, getHead === undefined ? findHead(connection) : getHead(value)] as const;
    });
    if (head !== null) headFile?.write(head);
    return result;
  };
  return {
    draftRun: (input) => commitWithHead(() => insertDraftRun(connection, input)),
    findRun: (id) => read(() => findRunRow(connection, id)),
    listRuns: (query) => read(() => listRuns(connection, query)),
    listRunSummaries: (query) => read(() => listRunSummaries(connection, query)),
    findActiveRun: (cluster) => read(() => findActiveRunRow(connection, cluster)),
    decide: (input) => commitWithHead(() => decideRun(connection, input)),
    expireRuns: (now) => commitWithHead(() => expireDueRuns(connection, now)),
    changeState: (change) => commitWithHead(() => changeRunState(connection, change)),
    recordIntent: (change) => commitWithHead(() => writeStepIntent(connection, change)),
    recordOutcome: (change) => commitWithHead(() => writeStepOutcome(connection, change)),
    requestAbort: (input) => commitWithHead(() => markAbortRequested(connection, input)),
    findAction: (tokenHash) => read(() => findActionRow(connection, tokenHash)),

    openIncident: (open) => commitWithHead(() => openOrJoinIncident(connection, open)),
    changeIncident: (input) => commitWithHead(() => storeIncidentChange(connection, input)),
    findIncident: (id) => read(() => findIncidentRow(connection, id)),
    findOpenIncident: (cluster) => read(() => findOpenIncidentRow(connection, cluster)),
    listIncidents: (query) => read(() => listIncidentRows(connection, query)),
    listIncidentIds: (clusters) => read(() => listIncidentIds(connection, clusters)),

    appendTimeline: (entries, recordedAt, meta = []) =>
      commitWithHead(
        () => {
          for (const { key, value } of meta) writeMeta(connection, key, value);
          return insertEntries(connection, entries, recordedAt);
        },
        (added) => added.at(-1) ?? null,
      ),
    findTimelineEntry: (sequence) => read(() => listShownEntries(connection, { sequences: [sequence] })[0] ?? null),
    listTimeline: (query) => read(() => listShownEntries(connection, query)),
    countTimeline: (query) => read(() => countEntries(connection, query)),
    timelineHead: () => read(() => findHead(connection)),

    addCard: (card) => commit(() => insertCard(connection, card)),
    addCopies: (...copies) => commit(() => insertCopies(connection, ...copies)),
    findCard: (id) => read(() => findCardRow(connection, id)),
    listCards: (subject) => read(() => listCardsBySubject(connection, subject)),
    findCardAt: (location) => read(() => findCardAtMessage(connection, location)),
    dueCards: (now) => read(() => listDueCards(connection, now)),
    pendingCards: () => read(() => countPendingCards(connection)),
    touchCard: (id) => commit(() => bumpCard(connection, id)),
    requeueCard: (id, address) => commit(() => requeueUnpostedCard(connection, id, address)),
    recordDelivery: (input) => commit(() => markDelivered(connection, input)),
    recordDeliveryFailure: (input) => commit(() => markDeliveryFailed(connection, input)),

    claimDelivery: (id, now) => commit(() => claimDeliveryId(connection, id, now)),
    getMeta: (key) => read(() => findMeta(connection, key)),
    setMeta: (key, value) => commit(() => writeMeta(connection, key, value)),
  };
}

/** Total time to wait for another process's database lock before failing, and the delay between attempts, in ms. */
const LOCK_WAIT_MS = 5_000;
const LOCK_RETRY_DELAY_MS = 25;

/**
 * Retries `work` while the database is locked. This is safe because a transaction that failed on a lock changed
 * nothing.
 */
async function retryWhileBusy<T>(work: () => T): Promise<T> {
  for (let waited = 0; ; waited += LOCK_RETRY_DELAY_MS) {
    try {
      return work();
    } catch (error) {
      const isBusy = error instanceof StoreError && error.problem.code === 'data-busy';
      if (!isBusy || waited >= LOCK_WAIT_MS) throw error;
    }
    await setTimeout(LOCK_RETRY_DELAY_MS);
  }
}

function claimDeliveryId(connection: Connection, id: string, now: number): boolean {
  connection.run('DELETE FROM delivery WHERE at < ?', now - DAY_MS);
  return connection.run('INSERT INTO delivery (id, at) VALUES (?, ?) ON CONFLICT (id) DO NOTHING', id, now) === 1;
}
