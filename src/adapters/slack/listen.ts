/**
 * Receives Slack events and dispatches them to Lockstep's command handling. Each event is acknowledged first and then
 * handled in the background, which includes opening modals and recording where to reply. Pending events are tracked so
 * that shutdown can wait until they are answered.
 */
import type { App } from '@slack/bolt';
import type { Inbound } from '../../app/inbound/inbound.ts';
import type { Choice, CommandShape, ChatApi } from '../../app/inbound/chat-api.ts';
import type { Person } from '../../domain/common/person.ts';
import type { Log } from '../../ports/system.ts';
import { createBoundedMap } from '../chat-common/bounded-map.ts';
import { createPendingTasks } from '../chat-common/pending-tasks.ts';
import { fetchPermalink, type SlackApi } from './api.ts';
import { REINSTALL_HINT } from './error-codes.ts';
import { toDeliveryFailure } from './errors.ts';
import {
  PROMPT_CALLBACK_ID,
  buildPromptForm,
  buildCommandForm,
  buildTextForm,
  findFormCommand,
  FORM_CALLBACK_ID,
  parseFormSubmission,
  TEXT_FORM_CALLBACK_ID,
  type FormOrigin,
  type FormSubmission,
} from './forms.ts';
import { publishHome } from './home.ts';
import {
  parseClickEvent,
  parseCommandEvent,
  parseHomeOpenedEvent,
  parseMentionEvent,
  parseShortcutEvent,
  parseSubmissionEvent,
  type ClickEvent,
  type MentionEvent,
  type ShortcutEvent,
  type CommandEvent,
  type SubmissionEvent,
} from './parse-events.ts';
import type { Json } from './json.ts';
import type { People } from './people.ts';
import { SLASH_COMMAND, SHORTCUT_CALLBACK_ID } from './registration.ts';
import type { Replies } from './replies.ts';
import type { ActiveThreads } from './threads.ts';

export interface ListenerDeps {
  readonly app: App;
  readonly api: SlackApi;
  readonly people: People;
  readonly replies: Replies;
  readonly threads: ActiveThreads;
  readonly log: Log;
  readonly chatApi: ChatApi;
  readonly botUser: () => string | null;
  /**
   * Aborted on shutdown, so that commands stop waiting for their results. Events are then left unacknowledged, so Slack
   * redelivers them or shows the user an error.
   */
  readonly detached: AbortSignal;
}

export interface Listener {
  /** Resolves when every acknowledged event has been answered. */
  drain(): Promise<void>;
}

type InboundBody = Inbound['body'];

const MAX_TRACKED_TRIGGERS = 1_000;

export function listen(options: ListenerDeps): Listener {
  const { app, api, people, replies, threads, log, chatApi } = options;
  const pendingTasks = createPendingTasks();
  const openedTriggers = createBoundedMap<true>(MAX_TRACKED_TRIGGERS);

  /** Runs the handler of an acknowledged event in the background. Only shutdown waits for it. */
  function runInBackground(work: () => Promise<void>): void {
    pendingTasks.add(work().catch((cause: unknown) => log.error('failed to handle a Slack event', {}, cause)));
  }

  /** Passes an event to `ChatApi.handle`, which deduplicates and handles it. That can last until a run has finished. */
  function dispatch(
    deliveryId: string,
    person: Person,
    origin: FormOrigin & { readonly isInThread?: boolean },
    body: InboundBody,
  ): Promise<unknown> {
    const { channel, thread } = origin;
    const address = { platform: 'slack', channel, user: null, thread } as const;
    const startsThread = thread !== null && origin.isInThread === false;
    const work = () => chatApi.handle({ deliveryId, person, address, startsThread, body, detached: options.detached });
    return body.kind === 'press' ? replies.afterClick(work) : work();
  }

  function recordReplyTarget(event: CommandEvent | ClickEvent | ShortcutEvent | MentionEvent): void {
    const { channel, user, thread, isInThread } = event;
    if (thread !== null && isInThread) threads.markActive(channel, thread);
    const url = 'responseUrl' in event ? event.responseUrl : null;
    if (url !== null) replies.remember({ channel, user: user.id, url });
  }

  /** Opens a modal at most once per trigger ID and returns whether it opened. A redelivered event counts as opened. */
  async function openForm(trigger: string, view: Json): Promise<boolean> {
    if (openedTriggers.has(trigger)) return true;
    openedTriggers.set(trigger, true);
    try {
      await api.call('views.open', { trigger_id: trigger, view });
      return true;
    } catch (error) {
      log.warn('failed to open a Slack form', { reason: toDeliveryFailure(error).reason });
      return false;
    }
  }

  async function handleCommand(commandEvent: CommandEvent): Promise<void> {
    const command = findFormCommand(chatApi.commands, commandEvent.line);
    if (command !== undefined) {
      // The trigger ID that opens a modal expires after 3 s, so use cached user data instead of calling Slack. Form
      // fields without choices become text inputs.
      const form = buildCommandForm(
        command,
        await fetchFormChoices(chatApi, people.findCached(commandEvent.user), command, commandEvent),
        commandEvent,
      );
      if (await openForm(commandEvent.triggerId, form)) return;
    }
    const person = await people.find(commandEvent.user);
    // No form was opened, so run the command as typed. The command parser reports any missing arguments.
    await dispatch(commandEvent.deliveryId, person, commandEvent, { kind: 'line', text: commandEvent.line });
  }

  async function handleButtonClick(click: ClickEvent): Promise<void> {
    const { button } = click;
    if (button.kind === 'ask') {
      const isOpen = await openForm(click.triggerId, buildPromptForm(button.token, button.ask, click));
      if (isOpen || button.ask.required) return;
    }
    const person = await people.find(click.user);
    if (button.kind === 'form') {
      const address = { platform: 'slack', channel: click.channel, user: null, thread: click.thread } as const;
      const form = await chatApi.loadForm({ person, address, token: button.token });
      if (form !== null && (await openForm(click.triggerId, buildTextForm(form, click)))) return;
    }
    const body = { kind: 'press', token: button.token, message: click.messageTs } as const;
    await dispatch(click.deliveryId, person, click, body);
    if (click.isHome) await publishHome({ api, log, chatApi }, person);
  }

  async function handleShortcut(shortcut: ShortcutEvent): Promise<void> {
    const { text, writtenAt } = shortcut;
    const lookups = [
      people.find(shortcut.user),
      // A timeline note is still useful without a link to its source message.
      fetchPermalink(api, shortcut.channel, shortcut.messageTs),
      people.resolveName(shortcut.author),
    ] as const;
    const [person, permalink, author] = await Promise.all(lookups);
    await dispatch(shortcut.deliveryId, person, shortcut, {
      kind: 'note',
      note: { text, author, permalink, writtenAt },
    });
  }

  async function handleFormSubmit({ deliveryId, user }: SubmissionEvent, submission: FormSubmission): Promise<void> {
    const { origin, ...body } = submission;
    await dispatch(deliveryId, await people.find(user), origin, body);
  }

  /** Builds a Bolt listener that acknowledges an interaction and then handles it in the background. */
  function acknowledging<E extends CommandEvent | ClickEvent | ShortcutEvent>(
    parse: (body: unknown) => E | null,
    handle: (event: E) => Promise<void>,
  ): (request: { readonly ack: () => Promise<void>; readonly body: unknown }) => Promise<void> {
    return async ({ ack, body }) => {
      if (options.detached.aborted) return;
      await ack();
      const event = parse(body);
      if (event === null) return;
      recordReplyTarget(event);
      runInBackground(() => handle(event));
    };
  }

  app.command(SLASH_COMMAND, acknowledging(parseCommandEvent, handleCommand));
  app.action(/^(?:press|ask|form):/, acknowledging(parseClickEvent, handleButtonClick));
  app.shortcut(SHORTCUT_CALLBACK_ID, acknowledging(parseShortcutEvent, handleShortcut));
  app.view(
    new RegExp(`^(?:${FORM_CALLBACK_ID}|${PROMPT_CALLBACK_ID}|${TEXT_FORM_CALLBACK_ID})$`),
    async ({ ack, body }) => {
      if (options.detached.aborted) return;
      const event = parseSubmissionEvent(body);
      const submission = event === null ? null : parseFormSubmission(event.view, chatApi.commands);
      const errors = submission?.kind === 'form' ? chatApi.checkForm(submission) : {};
      // This acknowledgment keeps the modal open.
      if (Object.keys(errors).length > 0) return ack({ response_action: 'errors', errors });
      await ack();
      if (event !== null && submission !== null) runInBackground(() => handleFormSubmit(event, submission));
    },
  );
  // The SDK acknowledges Events API events, such as mentions, before the listener runs, so they must be handled even
  // during shutdown.
  app.event('app_mention', ({ body }) => {
    const mention = parseMentionEvent(body, options.botUser());
    if (mention === null) return Promise.resolve();
    recordReplyTarget(mention);
    runInBackground(async () => {
      const person = await people.find(mention.user);
      await dispatch(mention.deliveryId, person, mention, { kind: 'line', text: mention.line });
    });
    return Promise.resolve();
  });
  app.event('app_home_opened', ({ body }) => {
    const user = parseHomeOpenedEvent(body);
    if (user === null) return Promise.resolve();
    runInBackground(async () =>
      publishHome({ api, log, chatApi }, await people.find({ id: user, name: null, team: null })),
    );
    return Promise.resolve();
  });
  // These are the last events that an uninstalled app receives.
  for (const eventType of ['app_uninstalled', 'tokens_revoked']) {
    app.event(eventType, () => {
      log.error('Slack app was uninstalled or its token was revoked', { event: eventType, next: REINSTALL_HINT });
      return Promise.resolve();
    });
  }

  return {
    drain: () => pendingTasks.drain(),
  };
}

/** Fetches Lockstep's suggested values for each form parameter that is shown as a select menu. */
async function fetchFormChoices(
  chatApi: ChatApi,
  person: Person,
  command: CommandShape,
  { channel, thread }: FormOrigin,
): Promise<Readonly<Record<string, readonly Choice[]>>> {
  const address = { platform: 'slack', channel, user: null, thread } as const;
  const lookups = (command.form ?? []).filter((name) => {
    const kind = command.params[name]?.type.kind;
    return kind === 'cluster' || kind === 'run' || kind === 'command';
  });
  const entries = await Promise.all(
    lookups.map(async (param) => {
      const choices = await chatApi.suggest({ person, command: command.name, param, typed: '', address });
      return [param, choices] as const;
    }),
  );
  return Object.fromEntries(entries);
}
