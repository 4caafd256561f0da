/**
 * What happens in Slack → the app. Acknowledges first, always, then works without being waited for; knows how a form is opened and
 * where answers go. Owns what is under way, so that a stop can wait until it was handed over.
 */
import type { App } from '@slack/bolt';
import type { Inbound } from '../../app/inbound/inbound.ts';
import type { Choice, CommandShape, Surface } from '../../app/inbound/chat-api.ts';
import type { Person } from '../../domain/policy/person.ts';
import type { Log } from '../../ports/system.ts';
import { createBounded } from '../chat-common/bounded.ts';
import { createUnderWay } from '../chat-common/under-way.ts';
import type { SlackApi } from './api.ts';
import { failureOf } from './errors.ts';
import { ASK, askForm, commandForm, findForm, FORM, readSubmitted, type Origin } from './forms.ts';
import { publishHome } from './home.ts';
import {
  readClick,
  readCommand,
  readHomeOpened,
  readMention,
  readShortcut,
  readSubmission,
  type Clicked,
  type Mentioned,
  type Noted,
  type Typed,
} from './ingress.ts';
import { stringOf, type Json } from './json.ts';
import type { People } from './people.ts';
import { REINSTALL } from '../../messages/slack/refusals.ts';
import { COMMAND, SHORTCUT } from './registration.ts';
import type { Replies } from './replies.ts';
import type { Threads } from './threads.ts';

export interface ListenOptions {
  readonly app: App;
  readonly api: SlackApi;
  readonly people: People;
  readonly replies: Replies;
  readonly threads: Threads;
  readonly log: Log;
  readonly surface: Surface;
  readonly botUser: () => string | null;
  /** Fires at stop: people no longer wait for answers of this process. */
  readonly detached: AbortSignal;
  /** From then on nothing is acknowledged: Slack tells the person, or sends it again. */
  readonly isStopped: () => boolean;
}

export interface Listener {
  /** Resolves when everything that was acknowledged has been handed over to the app. */
  handedOver(): Promise<void>;
}

type Body = Inbound['body'];

const MOST_OPENED = 1_000;

export function listen(options: ListenOptions): Listener {
  const { app, api, people, replies, threads, log, surface } = options;
  const underWay = createUnderWay();
  const opened = createBounded<true>(MOST_OPENED);

  /** The work behind an acknowledgement: its end is awaited by nobody but a stop. */
  function begin(work: () => Promise<void>): void {
    underWay.add(work().catch((cause: unknown) => log.error('a Slack event could not be handled', {}, cause)));
  }

  /** Handed over: the app claims the delivery and works; its end may take as long as a run. */
  function handOver(deliveryId: string, person: Person, origin: Origin, body: Body, after?: () => Promise<void>): void {
    const { channel, thread } = origin;
    const address = { platform: 'slack', channel, user: null, thread } as const;
    const work = () => surface.handle({ deliveryId, person, address, body, detached: options.detached });
    (body.kind === 'press' ? replies.afterClick(work) : work())
      .then(async () => after?.())
      .catch((cause: unknown) => log.error('a Slack event could not be handled', {}, cause));
  }

  function remember(happened: Typed | Clicked | Noted | Mentioned): void {
    const { channel, user, thread, isInThread } = happened;
    if (thread !== null && isInThread) threads.seen(channel, thread);
    const url = 'responseUrl' in happened ? happened.responseUrl : null;
    if (url !== null) replies.remember({ channel, user: user.id, url });
  }

  /** A form is opened once however often its event is delivered; a repeated one counts as opened. */
  async function openForm(trigger: string, view: Json): Promise<boolean> {
    if (opened.has(trigger)) return true;
    opened.set(trigger, true);
    try {
      await api.call('views.open', { trigger_id: trigger, view });
      return true;
    } catch (error) {
      log.warn('a Slack form could not be opened', { reason: failureOf(error).reason });
      return false;
    }
  }

  async function onTyped(typed: Typed): Promise<void> {
    const command = findForm(surface.commands, typed.line);
    if (command !== undefined) {
      // Slack opens it within 3 s alone: nothing is asked of it before. What can't be chosen yet is typed.
      const form = commandForm(command, await choicesOf(surface, people.known(typed.user), command), typed);
      if (await openForm(typed.triggerId, form)) return;
    }
    const person = await people.find(typed.user);
    // Without a form the app says what is missing.
    handOver(typed.deliveryId, person, typed, { kind: 'line', text: typed.line });
  }

  async function onClicked(clicked: Clicked): Promise<void> {
    const { button } = clicked;
    if (button.kind === 'ask') {
      const isOpen = await openForm(clicked.triggerId, askForm(button.token, button.ask, clicked));
      if (isOpen || button.ask.required) return;
    }
    const person = await people.find(clicked.user);
    const refresh = (): Promise<void> => publishHome({ api, log, surface }, person);
    const body = { kind: 'press', token: button.token, message: clicked.messageTs } as const;
    handOver(clicked.deliveryId, person, clicked, body, clicked.isHome ? refresh : undefined);
  }

  async function onNoted(noted: Noted): Promise<void> {
    const { text, writtenAt } = noted;
    const asked = [people.find(noted.user), permalinkOf(api, noted), people.nameOf(noted.author)] as const;
    const [person, permalink, author] = await Promise.all(asked);
    handOver(noted.deliveryId, person, noted, { kind: 'note', note: { text, author, permalink, writtenAt } });
  }

  async function onSubmitted(payload: unknown): Promise<void> {
    const sent = readSubmission(payload);
    const submitted = sent === null ? null : readSubmitted(sent.view, surface.commands);
    if (sent === null || submitted === null) return;
    const person = await people.find(sent.user);
    const body: Body =
      submitted.kind === 'fields'
        ? { kind: 'fields', command: submitted.command, fields: submitted.fields }
        : { kind: 'press', token: submitted.token, text: submitted.words };
    handOver(sent.deliveryId, person, submitted.origin, body);
  }

  app.command(COMMAND, async ({ ack, body }) => {
    if (options.isStopped()) return;
    await ack();
    const typed = readCommand(body);
    if (typed === null) return;
    remember(typed);
    begin(() => onTyped(typed));
  });
  app.action(/^(?:press|ask):/, async ({ ack, body }) => {
    if (options.isStopped()) return;
    await ack();
    const clicked = readClick(body);
    if (clicked === null) return;
    remember(clicked);
    begin(() => onClicked(clicked));
  });
  app.shortcut(SHORTCUT, async ({ ack, body }) => {
    if (options.isStopped()) return;
    await ack();
    const noted = readShortcut(body);
    if (noted === null) return;
    remember(noted);
    begin(() => onNoted(noted));
  });
  app.view(new RegExp(`^(?:${FORM}|${ASK})$`), async ({ ack, body }) => {
    if (options.isStopped()) return;
    await ack();
    begin(() => onSubmitted(body));
  });
  // Events are acknowledged by the SDK before a listener runs: none of them is turned away.
  app.event('app_mention', ({ body }) => {
    const mentioned = readMention(body, options.botUser());
    if (mentioned === null) return Promise.resolve();
    remember(mentioned);
    begin(async () => {
      const person = await people.find(mentioned.user);
      handOver(mentioned.deliveryId, person, mentioned, { kind: 'line', text: mentioned.line });
    });
    return Promise.resolve();
  });
  app.event('app_home_opened', ({ body }) => {
    const user = readHomeOpened(body);
    if (user === null) return Promise.resolve();
    begin(async () => publishHome({ api, log, surface }, await people.find({ id: user, name: null, team: null })));
    return Promise.resolve();
  });
  // An uninstalled app hears this and nothing after it.
  for (const end of ['app_uninstalled', 'tokens_revoked']) {
    app.event(end, () => {
      log.error('the Slack app was taken out of the workspace, or its token revoked', { event: end, next: REINSTALL });
      return Promise.resolve();
    });
  }

  return {
    handedOver: () => underWay.over(),
  };
}

async function permalinkOf(api: SlackApi, { channel, messageTs }: Noted): Promise<string | null> {
  try {
    return stringOf(await api.call('chat.getPermalink', { channel, message_ts: messageTs }), 'permalink');
  } catch {
    // A note without a link is still a note: the bot need not be a member where the message stands.
    return null;
  }
}

/** What the app suggests for each parameter of a form that is chosen from. */
async function choicesOf(
  surface: Surface,
  person: Person,
  command: CommandShape,
): Promise<Readonly<Record<string, readonly Choice[]>>> {
  const asked = (command.form ?? []).filter((name) => {
    const kind = command.params[name]?.type.kind;
    return kind === 'cluster' || kind === 'run' || kind === 'command';
  });
  const found = await Promise.all(
    asked.map(async (param) => {
      const choices = await surface.suggest({ person, command: command.name, param, typed: '' });
      return [param, choices] as const;
    }),
  );
  return Object.fromEntries(found);
}
