/**
 * The one way in: deduplicate → parse → check the role → handle → answer. The boundary that turns a throw into problem `internal`
 * is here and nowhere else.
 */
import type { RunId } from '../../domain/common/ids.ts';
import type { Person } from '../../domain/policy/person.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { isFull, StoreError } from '../../ports/store.ts';
import type { Address } from '../../ports/chat.ts';
import { askForRoleWords, nothingToViewWords, wentWrong } from '../../messages/answers/door.ts';
import { notDoing } from '../../messages/answers/not-done.ts';
import { answerProblem, refuse } from '../context/answer.ts';
import { refusalOf, refusedRole, visibleClusters } from '../context/authorise.ts';
import { createCall, type Call } from '../context/command-context.ts';
import { requireCluster } from '../context/clusters.ts';
import type { AppDeps } from '../context/deps.ts';
import { lineOfToken } from '../context/line-button.ts';
import { createLimit, limitProblem, type Admit } from './rate-limit.ts';
import { addForeignNote, type ForeignNote } from '../incident/note.ts';
import { parseFields, type Fields } from '../parser/parse-fields.ts';
import { parseLine, type ParsedLine } from '../parser/parse.ts';
import { press } from './button-click.ts';
import type { Command } from '../parser/command-definition.ts';

export interface Inbound {
  /** The platform's id of this event: a repeated delivery has the same. */
  readonly deliveryId: string;
  readonly person: Person;
  readonly address: Address;
  readonly body:
    | { readonly kind: 'line'; readonly text: string }
    /** A slash command with options, or a form that was filled in. */
    | { readonly kind: 'fields'; readonly command: string; readonly fields: Fields }
    /** `text` is what the person wrote where the button asks for words. */
    | {
        readonly kind: 'press';
        readonly token: string;
        readonly text?: string | null;
        /** The message that has the button, where the platform says it: what is asked there is answered in its thread. */
        readonly message?: string | null;
      }
    | { readonly kind: 'note'; readonly note: ForeignNote };
  /** Fires when the person no longer waits for the answer. */
  readonly detached: AbortSignal;
}

interface Outcome {
  readonly kind: 'handled' | 'duplicate' | 'threw';
  /** Runs whose end this process answers for. */
  readonly runs: readonly RunId[];
  /** The person asked not to wait for the run. */
  readonly background: boolean;
}

export type HandleInbound = (inbound: Inbound) => Promise<Outcome>;

export function createInbound(deps: AppDeps, commands: readonly Command[]): HandleInbound {
  const admit = createLimit(deps.clock);
  return async (received) => {
    const inbound = withTypedLine(deps, received);
    const runs = new Set<RunId>();
    const outcome = (kind: Outcome['kind'], background = false): Outcome => ({ kind, runs: [...runs], background });
    const call = createCall({
      deps,
      person: inbound.person,
      address: inbound.address,
      detached: inbound.detached,
      handles: (run) => runs.add(run),
      under: underOf(received),
    });
    try {
      const claim = await claimOf(deps, inbound);
      if (claim === 'seen') return outcome('duplicate');
      if (claim !== 'new') {
        await readOnly(call, commands, inbound, claim);
        return outcome('handled');
      }
      if (inbound.body.kind === 'press') {
        await press(call, inbound.body.token, inbound.body.text ?? null);
        return outcome('handled');
      }
      if (inbound.body.kind === 'note') {
        await addForeignNote(call, inbound.body.note);
        return outcome('handled');
      }
      if (!(await isAdmitted(call, commands, inbound.body, admit))) return outcome('handled');
      const background = await handleCommand(call, commands, inbound.body);
      return outcome('handled', background);
    } catch (error) {
      await answerThrow(call, error);
      return outcome('threw');
    }
  };
}

/** A button that stands for a line is that line, said by whoever pressed it. */
function withTypedLine({ tokenKey }: AppDeps, inbound: Inbound): Inbound {
  const text = inbound.body.kind === 'press' ? lineOfToken(tokenKey, inbound.body.token) : null;
  return text === null ? inbound : { ...inbound, body: { kind: 'line', text } };
}

function underOf({ body }: Inbound): string | null {
  return body.kind === 'press' ? (body.message ?? null) : null;
}

/** Whether this event is new, as far as the store can tell. A full disk must not keep people from looking at their clusters. */
async function claimOf(deps: AppDeps, { deliveryId }: Inbound): Promise<'new' | 'seen' | StoreError> {
  try {
    return (await deps.store.claimDelivery(deliveryId, deps.clock.nowMs())) ? 'new' : 'seen';
  } catch (error) {
    if (isFull(error)) return error;
    throw error;
  }
}

/** What only reads is answered, and the full disk is told of after it; everything else is refused with it. */
async function readOnly(call: Call, commands: readonly Command[], { body }: Inbound, full: StoreError): Promise<void> {
  const parsed = isCommand(body) ? parseFor(call, commands, body) : null;
  const role = parsed?.ok === true ? parsed.value.command.role : 'operate';
  if (!isCommand(body) || (role !== null && role !== 'view')) throw full;
  await handleCommand(call, commands, body);
  await answerProblem(call, full.problem);
}

type CommandBody = Extract<Inbound['body'], { kind: 'line' | 'fields' }>;

function isCommand(body: Inbound['body']): body is CommandBody {
  return body.kind === 'line' || body.kind === 'fields';
}

function parseFor(call: Call, commands: readonly Command[], body: CommandBody): ReturnType<typeof parseLine> {
  // A person learns no cluster's name from a suggestion that they may not view.
  const clusters = visibleClusters(call.person, call.deps.clusters);
  const names = clusters.map(({ name }) => name);
  const clustersOf = (member: string): readonly string[] =>
    clusters.filter(({ members }) => members.some(({ name }) => name === member)).map(({ name }) => name);
  const known = { clustersOf, now: call.deps.clock.nowMs() };
  return body.kind === 'line'
    ? parseLine(body.text, commands, names, known)
    : parseFields(body.command, body.fields, commands, names, known);
}

/** A line that is no command counts too: it gets an answer like any other. */
async function isAdmitted(call: Call, commands: readonly Command[], body: CommandBody, admit: Admit): Promise<boolean> {
  const parsed = parseFor(call, commands, body);
  const typed = body.kind === 'fields' ? body.command : body.text;
  const admission = admit(call.person, parsed.ok ? parsed.value.command.name : typed);
  if (admission.kind === 'over') await answerProblem(call, limitProblem(admission.waitMs));
  return admission.kind === 'admitted';
}

async function handleCommand(call: Call, commands: readonly Command[], body: CommandBody): Promise<boolean> {
  const parsed = parseFor(call, commands, body);
  if (!parsed.ok) {
    await answerProblem(call, parsed.error);
    return false;
  }
  if (await refusedBefore(call, parsed.value)) return false;
  const { command, values } = parsed.value;
  await command.run(call, values);
  return values['no-wait'] === true;
}

/** The role on the named cluster; commands about a run ask for it once they know the run, decisions ask the whole policy. */
async function refusedBefore(call: Call, { command, values }: ParsedLine): Promise<boolean> {
  const cluster = Object.entries(command.params).find(([, param]) => param.type.kind === 'cluster')?.[0];
  const name = cluster === undefined ? null : values[cluster];
  if (command.role === null || command.role === 'approve') return false;
  if (typeof name === 'string') {
    const refusal = refusedRole(call.person, command.role, requireCluster(call.deps, name));
    if (refusal === null) return false;
    await refuse(call, notDoing(command.name, name), refusal);
    return true;
  }
  const first = call.deps.clusters[0];
  if (visibleClusters(call.person, call.deps.clusters).length > 0 || first === undefined) return false;
  const reason = { code: 'not-allowed', text: nothingToViewWords() } as const;
  await refuse(call, notDoing(command.name, null), {
    ...refusalOf(first, [reason], askForRoleWords()),
    cluster: null,
  });
  return true;
}

async function answerThrow(call: Call, error: unknown): Promise<void> {
  call.deps.log.error('a command threw', {}, error);
  const problem: Problem = error instanceof StoreError ? error.problem : { code: 'internal', ...wentWrong() };
  try {
    await answerProblem(call, problem);
  } catch (second) {
    call.deps.log.error('the answer to a throw threw', {}, second);
  }
}
