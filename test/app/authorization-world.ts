/**
 * Runs one cell of the authorization matrix: one user sends one command or button click under one policy. Reports the
 * reply and the effect on the run.
 */
import { COMMANDS } from '../../commands/index.ts';
import { deriveActionToken } from '../../src/app/button-tokens/action-token.ts';
import type { AppDeps } from '../../src/app/context/deps.ts';
import { createInbound, type HandleInbound, type Inbound } from '../../src/app/inbound/inbound.ts';
import { deriveIncidentToken, type IncidentButton } from '../../src/app/incident/incident-actions.ts';
import { buildCommandDocs } from '../../src/app/parser/help.ts';
import { requireIncidentId, type RunId } from '../../src/domain/common/ids.ts';
import type { Incident } from '../../src/domain/incident/incident.ts';
import type { JsonOutput } from '../../src/json/data.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { toPrincipal, type Person, type Platform } from '../../src/domain/common/person.ts';
import type { Run } from '../../src/domain/run/run.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import type { ChatPort } from '../../src/ports/chat.ts';
import type { ActionRecord, DraftRun, Store } from '../../src/ports/store.ts';
import { aCluster, type ClusterOptions } from '../support/observation/cluster.ts';
import { createFakeReader } from '../support/engine/fake-reader.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { NOW, FOREIGN_LOCK } from '../support/observation/observation.ts';
import { deadMemberAhead, downgradedAll } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import type { Row, InitialState } from './authorization-table.ts';
import { interceptWrites } from '../support/sqlite/intercept-writes.ts';

const KEY = 'test key';
const OBSERVATION = downgradedAll();

export interface Attempt {
  readonly options: ClusterOptions;
  readonly requester: Person;
  readonly person: Person;
  readonly stage: InitialState;
  readonly body:
    | { readonly line: string }
    | { readonly button: ActionRecord['kind']; readonly words?: string | null }
    | { readonly incidentButton: IncidentButton };
}

export interface AttemptResult {
  /** The outcome, as one of the letters defined in `authorization-table.ts`. */
  readonly letter: string;
  readonly effect: Row['effect'] | 'nothing';
  /** False if the user may view no cluster and was therefore refused before the run was looked up. */
  readonly reachedRun: boolean;
  /** The number of `approval-refused` entries in the timeline. */
  readonly recordedRefusals: number;
}

type ResumeRequest = Parameters<AppDeps['runs']['resume']>[0];

interface Fixture {
  readonly store: Store;
  readonly replies: JsonOutput[];
  readonly started: RunId[];
  readonly resumed: ResumeRequest[];
  readonly clock: { now: number };
  handlerFor(options: ClusterOptions, handlerStore?: Store): HandleInbound;
}

export async function attempt({ options, requester, person, stage, body }: Attempt): Promise<AttemptResult> {
  const fixture = createFixture();
  const incident = stage === 'incident' ? await openIncident(fixture, requester) : null;
  const run = stage === 'none' || stage === 'incident' ? null : await createRun(fixture, requester, options, stage);
  const before = fixture.store.timelineHead()?.sequence ?? 0;
  fixture.replies.length = 0;
  fixture.clock.now += 1_000;
  const sent = buildBody(body, run, incident);
  await fixture.handlerFor(options)(inbound(person, sent));
  const after = run === null ? fixture.store.findActiveRun(aCluster().name) : fixture.store.findRun(run.id);
  const entries = fixture.store.listTimeline({});
  return {
    letter: toOutcomeLetter(fixture, after),
    effect: detectEffect(
      fixture,
      run,
      after,
      entries.filter(({ sequence }) => sequence > before),
    ),
    reachedRun: fixture.replies.every((data) => data.kind !== 'refusal' || data.cluster !== null),
    recordedRefusals: entries.filter(({ kind }) => kind === 'approval-refused').length,
  };
}

function createFixture(observation: ClusterObservation = OBSERVATION): Fixture {
  const store = createMemoryStore();
  const clock = { now: NOW };
  const replies: JsonOutput[] = [];
  const started: RunId[] = [];
  const resumed: ResumeRequest[] = [];
  let ids = 0;
  const count = (): string => String((ids += 1));
  const chat = (platform: Platform): ChatPort => ({
    platform,
    async post(_address, { data }) {
      if (data !== null) replies.push(data);
      return { kind: 'delivered', externalId: count() };
    },
    async edit(_address, externalId, { data }) {
      if (data !== null) replies.push(data);
      return { kind: 'delivered', externalId };
    },
  });
  const platforms = ['console', 'slack', 'discord'] as const;
  return {
    store,
    replies,
    started,
    resumed,
    clock,
    handlerFor(options, handlerStore = store) {
      const deps: AppDeps = {
        clusters: [aCluster(options)],
        releases: RELEASES,
        store: handlerStore,
        clock: { nowMs: () => clock.now, monotonicMs: () => clock.now },
        timers: {
          // Sleeping returns immediately, so that the tests never wait.
          sleep: async (_ms, signal) => (signal?.aborted === true ? 'aborted' : 'elapsed'),
        },
        ids: {
          runId: () => `r${count().padStart(6, '0')}`,
          incidentId: () => 'i000000',
          token: count,
          messageId: count,
        },
        log: SILENT_LOG,
        prober: { probe: async () => observation },
        runs: {
          begin: (run) => void started.push(run),
          release: () => undefined,
          settled: async (run) => store.findRun(run),
          async resume(request) {
            resumed.push(request);
            return store.findRun(request.run)!;
          },
        },
        outbox: { kick: () => undefined },
        chats: new Map(platforms.map((platform) => [platform, chat(platform)])),
        tokenKey: KEY,
        codeVersion: '0.1.0',
        reader: createFakeReader(),
        localChecks: async () => [],
        docs: buildCommandDocs(COMMANDS),
        helpNotes: [],
      };
      return createInbound(deps, COMMANDS);
    },
  };
}

/**
 * Stores a run in the given state. The run is drafted with the requester as an operator, regardless of the policy under
 * test.
 */
async function createRun(
  fixture: Fixture,
  requester: Person,
  options: ClusterOptions,
  stage: InitialState,
): Promise<Run> {
  const { store, clock } = fixture;
  const drafted = await store.draftRun(await getDraft(requester, options, stage));
  if (!drafted.ok) throw new Error('the run could not be planned');
  const run = drafted.value;
  if (stage.startsWith('pending')) return run;
  const at = clock.now;
  const change = { run: run.id, at, explanation: null, entries: [] };
  const record = { by: 'slack:UELSE', describedAs: 'else', at, decision: 'approve', reason: null } as const;
  await store.decide({ run: run.id, record, required: 1, entries: [], tokenHash: null });
  await store.changeState({ ...change, from: ['approved'], to: 'running' });
  if (stage === 'running') return requireRun(store, run.id);
  const { id: step, member } = run.steps[0]!;
  await store.recordIntent({ run: run.id, step, member, at, entries: [] });
  const outcome = {
    run: run.id,
    step,
    member,
    at,
    state: 'failed',
    exitCode: 5,
    note: 'no',
    output: null,
    entries: [],
  };
  await store.recordOutcome({ ...outcome, state: 'failed' });
  await store.changeState({ ...change, from: ['running'], to: 'paused' });
  return requireRun(store, run.id);
}

const DRAFTS: Readonly<
  Partial<Record<InitialState, { readonly line: string; readonly observation: ClusterObservation }>>
> = {
  'pending-break-glass': { line: 'recover prod --strategy unblock-dead-row', observation: deadMemberAhead() },
  'pending-take-over': {
    line: 'recover prod --take-over',
    observation: {
      ...OBSERVATION,
      members: OBSERVATION.members.map((member) =>
        member.facts === null ? member : { ...member, facts: { ...member.facts, marker: FOREIGN_LOCK } },
      ),
    },
  },
};

const drafts = new Map<string, DraftRun>();

/**
 * Returns the draft that `recover` produces. Drafts are cached, because no cell of the matrix depends on the contents
 * of the plan.
 */
async function getDraft(requester: Person, options: ClusterOptions, stage: InitialState): Promise<DraftRun> {
  const { line, observation } = DRAFTS[stage] ?? { line: 'recover prod', observation: OBSERVATION };
  const key = `${toPrincipal(requester)} ${options.approvals?.expiresMs ?? ''} ${line}`;
  const cached = drafts.get(key);
  if (cached !== undefined) return cached;
  const fixture = createFixture(observation);
  const store = interceptWrites(fixture.store, (name, [draft], write) => {
    if (name === 'draftRun') drafts.set(key, draft);
    return write();
  });
  const permissiveOptions = { ...options, roles: { operators: ['*'] } };
  await fixture.handlerFor(permissiveOptions, store)(inbound(requester, { kind: 'line', text: line }));
  const draft = drafts.get(key);
  if (draft === undefined) throw new Error('the run could not be planned');
  return draft;
}

async function requireRun(store: Store, id: RunId): Promise<Run> {
  const run = store.findRun(id);
  if (run === null) throw new Error(`no run ${id}`);
  return run;
}

function inbound(person: Person, body: Inbound['body']): Inbound {
  const address = { platform: person.platform, channel: 'C1', user: null, thread: null };
  return { deliveryId: 'try', person, address, body, detached: new AbortController().signal };
}

async function openIncident({ store }: Fixture, requester: Person): Promise<Incident> {
  const id = requireIncidentId('i0000zz');
  const { platform } = requester;
  const { incident } = await store.openIncident({
    incident: {
      id,
      cluster: aCluster().name,
      title: 'no answer',
      severity: 'major',
      origin: 'watch',
      place: { platform, channel: 'C1', thread: null },
      opened: { at: NOW, by: 'lockstep' },
    },
    graceMs: 0,
    card: null,
  });
  return incident;
}

function buildBody(body: Attempt['body'], run: Run | null, incident: Incident | null): Inbound['body'] {
  if ('line' in body) return buildLine(body.line.replace('INCIDENT', incident?.id ?? ''), run);
  if ('button' in body) return buildButtonClick(body.button, body.words ?? null, run);
  if (incident === null) throw new Error('an incident button requires an incident');
  return { kind: 'press', token: deriveIncidentToken(KEY, incident, body.incidentButton) };
}

function buildLine(line: string, run: Run | null): Inbound['body'] {
  return { kind: 'line', text: line.replace('RUN', run?.id ?? '') };
}

function buildButtonClick(kind: ActionRecord['kind'], reason: string | null, run: Run | null): Inbound['body'] {
  if (run === null) throw new Error('a run button requires a run');
  const step = kind.startsWith('resume') ? run.steps[0]! : null;
  const action = { kind, run: run.id, step: step?.id ?? null, member: step?.member ?? null };
  return { kind: 'press', token: deriveActionToken(KEY, action), text: reason };
}

const LETTERS: Readonly<Record<string, string>> = {
  /** The user is authorized; the upgrade is refused only because the cluster needs a recovery first. */
  'recover-first': 'y',
  'not-allowed': 'n',
  'own-approval': 'o',
  'console-approval-disallowed': 'c',
  'outside-change-window': 'w',
  'break-glass-required': 'g',
  expired: 'e',
  'no-pending-run': 'h',
  'unknown-cluster': 'h',
  'unknown-member': 'h',
  'unknown-run': 'h',
  'unknown-incident': 'h',
  // The planner's refusals show that the request was authorized.
  'nothing-to-do': 'y',
  'quorum-lost': 'y',
  'quorum-not-lost': 'y',
  'probe-incomplete': 'y',
  'missing-argument': 'h',
  'bad-argument': 'h',
};

function toOutcomeLetter({ replies }: Fixture, after: Run | null): string {
  const last = replies.at(-1);
  if (last?.kind === 'refusal') return LETTERS[last.reasons[0]?.code ?? ''] ?? `?${last.reasons[0]?.code}`;
  if (last?.kind === 'problem') return LETTERS[last.code] ?? `?${last.code}`;
  return after?.state === 'awaiting-approval' && after.approvals.length > 0 ? 'p' : 'y';
}

function detectEffect(
  { replies, started, resumed }: Fixture,
  before: Run | null,
  after: Run | null,
  entries: readonly TimelineEntry[],
): AttemptResult['effect'] {
  if (resumed.length > 0) return 'resumed';
  if (before === null && after !== null) return 'draft';
  if (started.length > 0 && after?.state === 'approved') return 'approved';
  if (after?.state !== before?.state && (after?.state === 'rejected' || after?.state === 'aborted')) return after.state;
  if (after?.abortRequestedBy !== before?.abortRequestedBy) return 'abort-asked';
  if (entries.some(({ says }) => says?.[0]?.code === 'watch-changed')) return 'watch';
  if (entries.some(({ kind }) => kind === 'note' || kind.startsWith('incident-'))) return 'incident';
  const answered = replies.some(({ kind }) => kind !== 'refusal' && kind !== 'problem');
  return answered ? 'answer' : 'nothing';
}
