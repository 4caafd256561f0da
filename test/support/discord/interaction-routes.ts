/**
 * REST routes for interactions: the initial response, which is due within 3 s, and the interaction's webhook, which is
 * valid for 15 minutes. Sources: docs.discord.com/developers/interactions/receiving-and-responding and
 * `InteractionResponseType` in discord-api-types.
 */
import { assertNever } from '../../../src/domain/common/assert-never.ts';
import { asJson } from '../chat/chat-http.ts';
import type { Json, Reply } from '../chat/chat-http.ts';
import { checkChoices, checkModal } from './check-forms.ts';
import { FLAGS, LIMITS } from './limits.ts';
import { updateFromPayload, createFromPayload } from './message-body.ts';
import {
  ALREADY_ANSWERED,
  BAD_WEBHOOK_TOKEN,
  NO_CONTENT,
  UNKNOWN_INTERACTION,
  UNKNOWN_MESSAGE,
  UNKNOWN_WEBHOOK,
  recordIssues,
  ok,
  discordErrorReply,
} from './route.ts';
import type { Route, RouteContext } from './route.ts';
import { toApiMessage } from './shapes.ts';
import type { DiscordMessage, Interaction, ResponseKind } from './types.ts';
import { APP_ID, BOT_ID, addMessage } from './world.ts';

/** Maps each response type to the interaction types for which it is valid. */
const RESPONSES: Readonly<Record<number, { readonly kind: ResponseKind; readonly to: readonly number[] }>> = {
  4: { kind: 'message', to: [2, 3, 5] },
  5: { kind: 'deferred', to: [2, 3, 5] },
  6: { kind: 'deferred-update', to: [3, 5] },
  7: { kind: 'update', to: [3, 5] },
  8: { kind: 'choices', to: [4] },
  9: { kind: 'modal', to: [2, 3] },
};

function isEphemeral(data: Json): boolean {
  return (Number(data['flags'] ?? 0) & FLAGS.ephemeral) !== 0;
}

function findSourceMessage(context: RouteContext, interaction: Interaction): DiscordMessage | undefined {
  return context.world.messages.find((message) => message.id === interaction.source && !message.deleted);
}

/** Applies an initial response. Returns an error reply if the response is rejected. */
function applyResponse(
  context: RouteContext,
  interaction: Interaction,
  kind: ResponseKind,
  data: Json,
): Reply | undefined {
  const { world, route } = context;
  const ephemeralTo = isEphemeral(data) ? interaction.user : null;
  const destination = { channel: interaction.channel, ephemeralTo };
  const payload = { ...context, body: data };
  switch (kind) {
    case 'message': {
      const created = createFromPayload(payload, destination);
      if ('refused' in created) return created.refused;
      interaction.original = created.message.id;
      return undefined;
    }
    case 'deferred': {
      const flags = Number(data['flags'] ?? 0) | FLAGS.loading;
      interaction.original = addMessage(world, { ...destination, author: BOT_ID, content: '', flags }).id;
      interaction.pending = true;
      return undefined;
    }
    case 'update': {
      const source = findSourceMessage(context, interaction);
      interaction.original = interaction.source;
      return source === undefined ? UNKNOWN_MESSAGE : updateFromPayload(payload, source);
    }
    case 'deferred-update':
      interaction.original = interaction.source;
      return undefined;
    case 'choices':
      return recordIssues(world, route, checkChoices(data));
    case 'modal':
      interaction.modal = data;
      return recordIssues(world, route, checkModal(data));
    default:
      return assertNever(kind);
  }
}

function handleCallback(context: RouteContext): Reply {
  const { world, ids, body, query, route } = context;
  const interaction = world.interactions.get(ids[0] ?? '');
  if (interaction === undefined || interaction.token !== ids[1]) return UNKNOWN_INTERACTION;
  const afterMs = world.nowMs() - interaction.createdAtMs;
  if (interaction.answered !== null) {
    world.violate('late', route, 'a second first response');
    return ALREADY_ANSWERED;
  }
  if (afterMs > LIMITS.responseMs) {
    world.violate('late', route, `first response after ${afterMs} ms`);
    return UNKNOWN_INTERACTION;
  }
  const response = RESPONSES[Number(body['type'])];
  if (response === undefined || !response.to.includes(interaction.type)) {
    world.violate('route', route, `response ${JSON.stringify(body['type'])} to interaction ${interaction.type}`);
    return discordErrorReply(400, 50_035, 'Invalid Form Body');
  }
  const data = asJson(body['data']);
  const refused = applyResponse(context, interaction, response.kind, data);
  if (refused !== undefined) return refused;
  interaction.answered = response.kind;
  interaction.answer({ kind: response.kind, data, afterMs });
  world.signal.changed();
  if (query.get('with_response') !== 'true') return NO_CONTENT;
  const message = world.messages.find((one) => one.id === interaction.original);
  const resource = message === undefined ? {} : { message: toApiMessage(world, message) };
  // The body is a `RESTPostAPIInteractionCallbackWithResponseResult`.
  return ok({
    interaction: { id: interaction.id, type: interaction.type, response_message_id: interaction.original ?? undefined },
    resource: { type: body['type'], ...resource },
  });
}

type WebhookHandler = (context: RouteContext, interaction: Interaction) => Reply;

/** Wraps a webhook route: resolves the token in the path to its interaction, and rejects unknown or expired tokens. */
function withToken(run: WebhookHandler): (context: RouteContext) => Reply {
  return (context) => {
    const { world, ids, route } = context;
    const interaction = [...world.interactions.values()].find((one) => one.token === ids[1]);
    if (ids[0] !== APP_ID || interaction === undefined) return UNKNOWN_WEBHOOK;
    if (world.nowMs() - interaction.createdAtMs > LIMITS.tokenMs) {
      world.violate('token', route, 'the token is older than 15 minutes');
      return BAD_WEBHOOK_TOKEN;
    }
    return interaction.answered === null ? UNKNOWN_WEBHOOK : run(context, interaction);
  };
}

function findTarget(context: RouteContext, interaction: Interaction): DiscordMessage | undefined {
  const id = context.ids[2] ?? '@original';
  const targetId = id === '@original' ? interaction.original : id;
  return context.world.messages.find((message) => message.id === targetId && !message.deleted);
}

function applyEdit(context: RouteContext, interaction: Interaction, message: DiscordMessage): Reply {
  const refused = updateFromPayload(context, message);
  if (refused !== undefined) return refused;
  if (message.id === interaction.original) interaction.pending = false;
  message.flags &= ~FLAGS.loading;
  context.world.signal.changed();
  return ok(toApiMessage(context.world, message));
}

function edit(context: RouteContext, interaction: Interaction): Reply {
  const message = findTarget(context, interaction);
  return message === undefined ? UNKNOWN_MESSAGE : applyEdit(context, interaction, message);
}

/** The first follow-up to a deferred response replaces the placeholder message and keeps its visibility. */
function followUp(context: RouteContext, interaction: Interaction): Reply {
  const original = findTarget(context, interaction);
  if (interaction.pending && original !== undefined) return applyEdit(context, interaction, original);
  const ephemeralTo = isEphemeral(context.body) ? interaction.user : null;
  const created = createFromPayload(context, { channel: interaction.channel, ephemeralTo });
  return 'refused' in created ? created.refused : ok(toApiMessage(context.world, created.message));
}

function read(context: RouteContext, interaction: Interaction): Reply {
  const message = findTarget(context, interaction);
  return message === undefined ? UNKNOWN_MESSAGE : ok(toApiMessage(context.world, message));
}

function remove(context: RouteContext, interaction: Interaction): Reply {
  const message = findTarget(context, interaction);
  if (message === undefined) return UNKNOWN_MESSAGE;
  message.deleted = true;
  context.world.signal.changed();
  return NO_CONTENT;
}

export const INTERACTION_ROUTES: readonly Route[] = [
  { method: 'POST', path: '/interactions/:id/:token/callback', open: true, run: handleCallback },
  { method: 'POST', path: '/webhooks/:id/:token', open: true, run: withToken(followUp) },
  { method: 'GET', path: '/webhooks/:id/:token/messages/:id', open: true, run: withToken(read) },
  { method: 'PATCH', path: '/webhooks/:id/:token/messages/:id', open: true, run: withToken(edit) },
  { method: 'DELETE', path: '/webhooks/:id/:token/messages/:id', open: true, run: withToken(remove) },
];
