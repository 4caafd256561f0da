/**
 * Port for Lockstep's database. Reads are synchronous. Writes that belong together go into one `transaction`, and any
 * other write is a transaction by itself, so a crash leaves nothing half done. Any change to a run also increments the
 * revision of its cards, which queues them in the outbox. Storage failures (disk full, corruption) throw a `StoreError`.
 */
import type { ClusterName, IncidentId, MemberName, RunId } from '../domain/common/ids.ts';
import type { Problem } from '../domain/common/problem.ts';
import type { Result } from '../domain/common/result.ts';
import type { IncidentChange } from '../domain/incident/incident-machine.ts';
import type { Incident, IncidentState, Attribution, NewIncident } from '../domain/incident/incident.ts';
import type { IncidentCause } from '../domain/incident/lead-up.ts';
import type { StepNote } from '../domain/timeline/run-details.ts';
import type { RunEvent } from '../domain/timeline/event-payloads.ts';
import type { ApprovalRecord, Run, RunState, RunSummary, StepState } from '../domain/run/run.ts';
import type { NewTimelineEntry, TimelineEntry } from '../domain/timeline/timeline.ts';
import type { Address } from './chat.ts';

/**
 * Lockstep's database has failed: it is full, corrupt or not writable. As far as can be determined, the operation was
 * not committed.
 */
export class StoreError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem, options?: ErrorOptions) {
    super(`${problem.code}: ${problem.text}`, options);
    this.name = 'StoreError';
    this.problem = problem;
  }
}

/** Returns whether a write failed because the disk is full. Existing data can still be read. */
export function isDiskFullError(error: unknown): error is StoreError {
  return error instanceof StoreError && error.problem.code === 'data-full';
}

/**
 * Returns whether the disk is full or another process has locked the database. Nothing was committed, so the operation
 * can be retried.
 */
export function isTransientStoreError(error: unknown): error is StoreError {
  return isDiskFullError(error) || (error instanceof StoreError && error.problem.code === 'data-busy');
}

/** What a card shows. The subject is rendered at delivery time. */
export type CardSubject =
  | { readonly kind: 'run'; readonly run: RunId }
  | { readonly kind: 'incident'; readonly incident: IncidentId }
  /** A single line in the thread of a run's or an incident's card. */
  | { readonly kind: 'timeline-entry'; readonly sequence: number };

export interface Card {
  readonly id: string;
  readonly subject: CardSubject;
  readonly address: Address;
  /** The id of the parent card. Once the parent is posted, this card is posted in its thread. */
  readonly parent: string | null;
  /** The platform's message id. Null until the first delivery. */
  readonly externalId: string | null;
  readonly revision: number;
  readonly deliveredRevision: number;
  readonly attempts: number;
  readonly notBefore: number;
  /** A human-readable reason for the last failed attempt. Null after a successful delivery. */
  readonly lastFailure: string | null;
  /** Set for a message or a file that repeats its entry's text. It is deleted when that text is taken back. */
  readonly isCopy?: true;
}

export interface NewCard {
  readonly id: string;
  readonly subject: CardSubject;
  readonly address: Address;
  readonly parent: string | null;
}

/** The action behind a button. Only the SHA-256 of the button's token is stored, never the token. */
export interface ActionRecord {
  readonly tokenHash: string;
  readonly kind: 'approve' | 'reject' | 'abort' | 'resume-retry' | 'resume-done';
  readonly run: RunId;
  readonly step: string | null;
  readonly member: MemberName | null;
  readonly consumedAt: number | null;
}

export interface OpenIncidentRequest {
  readonly incident: NewIncident;
  /** The last incident is reopened if it was resolved at most this long ago. Null if the problem is unrelated to it. */
  readonly graceMs: number | null;
  /** The known cause, used to find the entries that led up to the incident. Absent if a user opens the incident. */
  readonly because?: IncidentCause;
  /** A card to add, unless the incident already has a public card in that channel. */
  readonly card: { readonly id: string; readonly address: Address } | null;
  /** Cards to add in channels on other chat platforms, under the same condition as `card`. */
  readonly mirrors?: readonly { readonly id: string; readonly address: Address }[];
}

export interface OpenIncidentResult {
  /**
   * `joined`: the cluster already had an open incident, and at most a card was added. A mitigated incident is
   * `reopened` if there is new impact.
   */
  readonly kind: 'opened' | 'joined' | 'reopened';
  readonly incident: Incident;
}

export type IncidentChangeResult =
  /** `sequence` is that of the change's timeline entry. */
  | { readonly kind: 'changed'; readonly incident: Incident; readonly sequence: number }
  /** The incident's state does not allow the change. */
  | { readonly kind: 'refused'; readonly incident: Incident }
  /** The incident cannot be reopened, because its cluster has another open incident (`holder`). */
  | { readonly kind: 'held'; readonly incident: Incident; readonly holder: Incident };

export interface DraftRun {
  /** The new run, in state `awaiting-approval` with all steps `pending`. */
  readonly run: Run;
  /**
   * An incident to open or join in the same transaction. The run is linked to it, and each public card in `cards` is
   * threaded under the incident's card in its channel.
   */
  readonly incident?: OpenIncidentRequest;
  readonly actions: readonly Omit<ActionRecord, 'consumedAt'>[];
  readonly cards: readonly NewCard[];
  readonly entries: readonly NewTimelineEntry[];
}

export type DecisionResult =
  /** The approval was recorded, and more approvals are needed. */
  | { readonly kind: 'recorded'; readonly run: Run }
  /** The decision was recorded, and the run is now `approved` or `rejected`. */
  | { readonly kind: 'decided'; readonly run: Run }
  | { readonly kind: 'not-pending'; readonly run: Run }
  | { readonly kind: 'already-by-you'; readonly run: Run }
  | { readonly kind: 'expired'; readonly run: Run };

export interface StepChange {
  readonly run: RunId;
  readonly step: string;
  readonly member: MemberName;
  readonly state: StepState;
  readonly at: number;
  readonly exitCode: number | null;
  readonly note: StepNote | null;
  /** The step's output, at most 2 kB. */
  readonly output: string | null;
  /** The user who manually marked the step as done. Absent if Lockstep observed the outcome. */
  readonly takenBy?: string;
  readonly entries: readonly NewTimelineEntry[];
}

export interface StateChange {
  readonly run: RunId;
  /** The change is refused unless the run is in one of these states. */
  readonly from: readonly RunState[];
  readonly to: RunState;
  readonly at: number;
  readonly explanation: readonly RunEvent[] | null;
  readonly entries: readonly NewTimelineEntry[];
  /** The buttons to offer in the new state. */
  readonly actions?: readonly Omit<ActionRecord, 'consumedAt'>[];
  /** Whether to increment the run's `resumes` counter. */
  readonly countResume?: boolean;
}

export interface TimelineQuery {
  /** Null selects entries that belong to no cluster. */
  readonly cluster?: ClusterName | null;
  /** Selects the entries of any of these, which must be distinct. */
  readonly clusters?: readonly (ClusterName | null)[];
  readonly run?: RunId;
  readonly incident?: IncidentId;
  readonly kind?: TimelineEntry['kind'];
  /** Selects entries about this member, alone or among others. */
  readonly member?: string;
  /** Selects entries that happened at or after this time, in ms since the epoch. */
  readonly from?: number;
  /** Selects entries that happened before this time. */
  readonly before?: number;
  /** Selects the entries with these sequence numbers. */
  readonly sequences?: readonly number[];
  /** Selects entries with a higher sequence number. */
  readonly after?: number;
  /** Selects entries up to and including this sequence number. */
  readonly until?: number;
  readonly limit?: number;
  /** Returns the entries as they were hashed, with the texts that have been taken back. */
  readonly verbatim?: boolean;
}

export interface IncidentQuery {
  readonly cluster?: ClusterName;
  /** Selects the incidents of any of these. */
  readonly clusters?: readonly ClusterName[];
  readonly states?: readonly IncidentState[];
  readonly severity?: Incident['severity'];
  /** Selects the incidents that were resolved at or after this time, in ms since the epoch. */
  readonly resolvedFrom?: number;
  readonly limit?: number;
}

export interface StoreReader {
  /** Set if the store rejects writes. Probe results are then reported without being recorded. */
  readonly isReadOnly?: true;
  findRun(id: RunId): Run | null;
  /** Newest first. */
  listRuns(query: {
    readonly cluster?: ClusterName;
    readonly states?: readonly RunState[];
    /** `start` lists only the runs that have started, by that time. A scheduled run can start after newer ones. */
    readonly order?: 'start';
    readonly limit?: number;
  }): readonly Run[];
  /** Newest first. It reads no plans or steps. */
  listRunSummaries(query: {
    readonly clusters: readonly ClusterName[];
    readonly limit?: number;
  }): readonly RunSummary[];
  /** Returns a scheduled run only if no other run is open. */
  findActiveRun(cluster: ClusterName): Run | null;
  findAction(tokenHash: string): ActionRecord | null;
  findIncident(id: IncidentId): Incident | null;
  /** Returns the cluster's unresolved incident, if any. */
  findOpenIncident(cluster: ClusterName): Incident | null;
  /** Newest first. */
  listIncidents(query: IncidentQuery): readonly Incident[];
  /** Newest first. */
  listIncidentIds(clusters: readonly ClusterName[]): readonly IncidentId[];
  findTimelineEntry(sequence: number): TimelineEntry | null;
  /**
   * Returns entries oldest first. With a limit, returns only the newest entries. An incident's entries include the
   * earlier ones that led up to it. Here and in `findTimelineEntry`, a corrected entry comes without its user's text.
   */
  listTimeline(query: TimelineQuery): readonly TimelineEntry[];
  countTimeline(query: Omit<TimelineQuery, 'limit'>): number;
  /** Returns the sequence number and hash of the last entry, or null if the timeline is empty. */
  timelineHead(): { readonly sequence: number; readonly hash: string } | null;
  findCard(id: string): Card | null;
  listCards(subject: CardSubject): readonly Card[];
  /** Finds the card that was delivered as the given message, for example to determine what a thread is about. */
  findCardAt(location: {
    readonly platform: Address['platform'];
    readonly channel: string;
    readonly externalId: string;
  }): Card | null;
  /** Returns the cards that have an undelivered revision and whose `notBefore` time has been reached, oldest first. */
  dueCards(now: number): readonly Card[];
  /** Returns the number of cards that have an undelivered revision, whether or not they are due. */
  pendingCards(): number;
  /** Key-value storage for small installation data, such as its id and caches. */
  getMeta(key: string): string | null;
}

export interface StoreWriter {
  /** Creates a run. If the cluster already has a run that has not ended, returns that run as the error. */
  draftRun(draft: DraftRun): Result<Run, Run>;
  /**
   * Records an approval or a rejection. The run becomes `approved` once `required` different people have approved it.
   * It becomes `rejected` after one rejection, even from a user who approved earlier. If `record.at` is at or after
   * `expiresAt`, it becomes `expired` instead. `entries` are appended only for the results `recorded` and `decided`; an
   * expiry appends its own entry.
   */
  decide(input: {
    readonly run: RunId;
    readonly record: ApprovalRecord;
    readonly required: number;
    readonly entries: readonly NewTimelineEntry[];
    /**
     * The hash of the clicked button's token, which is consumed in the same transaction once the run is decided. Until
     * then, further approvers can click the same button.
     */
    readonly tokenHash: string | null;
  }): DecisionResult;
  /**
   * Marks every pending run past its deadline as `expired`, appends an `expired` entry for each, and returns these
   * runs.
   */
  expireRuns(now: number): readonly Run[];
  /**
   * Changes a run's state. If the run is in none of the `from` states, returns the unchanged run as the error. Throws
   * if the run state machine does not allow the transition.
   */
  changeState(change: StateChange): Result<Run, Run>;
  /**
   * Records the intent to execute a step: sets its state to `started` and increments its attempts. This must be durable
   * before anything is sent to the member. If an abort has been requested, returns the unchanged run as the error; the
   * check is in the same transaction, so an abort cannot slip in between. Throws if the run is not `running`.
   */
  recordIntent(change: Omit<StepChange, 'state' | 'exitCode' | 'note' | 'output' | 'takenBy'>): Result<Run, Run>;
  /** Records the outcome of a step. */
  recordOutcome(change: StepChange): Run;
  /**
   * Records the first abort request. A repeated request, or a request for a run that has ended, changes nothing and
   * appends no entries.
   */
  requestAbort(input: {
    readonly run: RunId;
    readonly by: string;
    readonly at: number;
    readonly entries: readonly NewTimelineEntry[];
  }): Run;
  /**
   * Opens an incident, unless the cluster has an open incident to join or a recently resolved one to reopen. The
   * opening entry, written in the same transaction, lists the earlier entries that led up to the incident.
   */
  openIncident(open: OpenIncidentRequest): OpenIncidentResult;
  /**
   * Applies a change, appends its timeline entry and increments the revision of the incident's cards, all in one
   * transaction. Throws for an unknown id.
   */
  changeIncident(input: {
    readonly incident: IncidentId;
    readonly change: IncidentChange;
    readonly attribution: Attribution;
  }): IncidentChangeResult;
  /**
   * Appends entries to the timeline. An entry without an incident is assigned its run's incident, or else its cluster's
   * open incident, in the same transaction. This applies to every method that takes entries.
   */
  appendTimeline(entries: readonly NewTimelineEntry[], recordedAt: number): readonly TimelineEntry[];
  /** Adds a card with revision 1, which is due immediately. An existing card with the same id is left unchanged. */
  addCard(card: NewCard): Card;
  /** Records that the messages or files with these IDs repeat the text of these entries. Only `dueCards` lists them. */
  addCopies(entries: readonly number[], address: Address, externalIds: readonly string[]): void;
  /** Increments a card's revision without changing its run, for a button click that only re-renders the card. */
  touchCard(id: string): void;
  /**
   * Queues a card that was never posted, and the cards of its thread, even if they were dropped. With `address`, they
   * move there. A card that was posted is left unchanged.
   */
  requeueCard(id: string, address?: Address): void;
  /** Records a successful delivery and resets `attempts` and `notBefore` to 0. Never lowers the delivered revision. */
  recordDelivery(input: { readonly card: string; readonly revision: number; readonly externalId: string }): void;
  /** Records a failed delivery. A card marked as `gone` is not due again unless it is requeued. */
  recordDeliveryFailure(input: {
    readonly card: string;
    readonly notBefore: number;
    readonly gone: boolean;
    readonly reason: string;
  }): void;
  /**
   * Deduplicates incoming events: returns true only the first time that a delivery id is seen. Ids older than a day may
   * be forgotten.
   */
  claimDelivery(id: string, now: number): boolean;
  setMeta(key: string, value: string): void;
}

export interface Transaction extends StoreWriter {
  /** Registers how to revert a change in memory, such as to a cache, if the transaction is rolled back. */
  onRollback(revert: () => void): void;
}

/** The dependencies of a function that writes inside its caller's transaction. */
export type Writing<Deps> = Deps & { readonly tx: Transaction };

export type SingleWrites = {
  [Name in keyof StoreWriter]: (...args: Parameters<StoreWriter[Name]>) => Promise<ReturnType<StoreWriter[Name]>>;
};

export interface Store extends StoreReader, SingleWrites {
  /**
   * Commits all writes of `work` or none. Meanwhile, the store's reads show them. `work` must be synchronous, and may run
   * again if another process has locked the database, so it must send nothing. One that writes nothing takes no lock.
   */
  readonly transaction: <T>(work: (tx: Transaction) => T) => Promise<T>;
  close(): Promise<void>;
}
