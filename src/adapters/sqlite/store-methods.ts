/**
 * Implements the `Store` methods on one connection. `timeline-head.json` is updated after every commit that has appended
 * to the timeline. This module also manages the `delivery` table, which deduplicates incoming chat events.
 */
import { setTimeout } from 'node:timers/promises';
import { DAY_MS } from '../../domain/time/units.ts';
import {
  type SingleWrites,
  type Store,
  StoreError,
  type StoreReader,
  type StoreWriter,
  type Transaction,
} from '../../ports/store.ts';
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
import { findHead, insertEntries, countEntries, listShownEntries } from './timeline.ts';

/** `headFile` is omitted for a database whose head is not saved after each commit, such as a copy. */
export function createStoreMethods(connection: Connection, headFile?: HeadFile): Omit<Store, 'close'> {
  const writer = createWriter(connection);
  let savedSequence = 0;

  /** Nothing may fail after the commit, because the caller would repeat the work. */
  function commit<T>(work: (tx: Transaction) => T): T {
    const reverts: (() => void)[] = [];
    const tx: Transaction = { ...writer, onRollback: (revert) => reverts.unshift(revert) };
    try {
      const [result, head] = connection.commit(() => [work(tx), headFile && findHead(connection)] as const);
      if (head != null && head.sequence !== savedSequence) headFile?.write(head);
      savedSequence = head?.sequence ?? 0;
      return result;
    } catch (error) {
      for (const revert of reverts) revert();
      throw error;
    }
  }

  const transaction: Store['transaction'] = (work) => retryWhileBusy(() => commit(work));
  return { ...createReader(connection), ...toSingleWrites(writer, transaction), transaction };
}

/** With a write-ahead log, another process's lock does not block a read. */
function createReader(connection: Connection): StoreReader {
  const read = <T>(work: () => T): T => connection.read(work);
  return {
    findRun: (id) => read(() => findRunRow(connection, id)),
    listRuns: (query) => read(() => listRuns(connection, query)),
    listRunSummaries: (query) => read(() => listRunSummaries(connection, query)),
    findActiveRun: (cluster) => read(() => findActiveRunRow(connection, cluster)),
    findAction: (tokenHash) => read(() => findActionRow(connection, tokenHash)),

    findIncident: (id) => read(() => findIncidentRow(connection, id)),
    findOpenIncident: (cluster) => read(() => findOpenIncidentRow(connection, cluster)),
    listIncidents: (query) => read(() => listIncidentRows(connection, query)),
    listIncidentIds: (clusters) => read(() => listIncidentIds(connection, clusters)),

    findTimelineEntry: (sequence) => read(() => listShownEntries(connection, { sequences: [sequence] })[0] ?? null),
    listTimeline: (query) => read(() => listShownEntries(connection, query)),
    countTimeline: (query) => read(() => countEntries(connection, query)),
    timelineHead: () => read(() => findHead(connection)),

    findCard: (id) => read(() => findCardRow(connection, id)),
    listCards: (subject) => read(() => listCardsBySubject(connection, subject)),
    findCardAt: (location) => read(() => findCardAtMessage(connection, location)),
    dueCards: (now) => read(() => listDueCards(connection, now)),
    pendingCards: () => read(() => countPendingCards(connection)),

    getMeta: (key) => read(() => findMeta(connection, key)),
  };
}

function createWriter(connection: Connection): StoreWriter {
  return {
    draftRun: (input) => insertDraftRun(connection, input),
    decide: (input) => decideRun(connection, input),
    expireRuns: (now) => expireDueRuns(connection, now),
    changeState: (change) => changeRunState(connection, change),
    recordIntent: (change) => writeStepIntent(connection, change),
    recordOutcome: (change) => writeStepOutcome(connection, change),
    requestAbort: (input) => markAbortRequested(connection, input),

    openIncident: (open) => openOrJoinIncident(connection, open),
    changeIncident: (input) => storeIncidentChange(connection, input),
    appendTimeline: (entries, recordedAt) => insertEntries(connection, entries, recordedAt),

    addCard: (card) => insertCard(connection, card),
    addCopies: (...copies) => insertCopies(connection, ...copies),
    touchCard: (id) => bumpCard(connection, id),
    requeueCard: (id, address) => requeueUnpostedCard(connection, id, address),
    recordDelivery: (input) => markDelivered(connection, input),
    recordDeliveryFailure: (input) => markDeliveryFailed(connection, input),

    claimDelivery: (id, now) => claimDeliveryId(connection, id, now),
    setMeta: (key, value) => writeMeta(connection, key, value),
  };
}

function toSingleWrites(writer: StoreWriter, transaction: Store['transaction']): SingleWrites {
  const methods = Object.entries(writer).map(([name, write]: [string, (...args: unknown[]) => unknown]) => [
    name,
    (...args: unknown[]) => transaction(() => write(...args)),
  ]);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- each method keeps its name and its parameters
  return Object.fromEntries(methods) as SingleWrites;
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
