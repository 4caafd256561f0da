/** What Slack sends, as far as Lockstep reads it. Only ids are required: any other field that is odd counts as absent. */
import { z } from 'zod';

const ID = z.string().min(1);
/** Null for what is absent, empty or no text. */
const TEXT = ID.nullable().catch(null);

/** An object that may be absent: then so is each of its fields. */
function part<Value>(schema: z.ZodType<Value>): z.ZodType<Value> {
  return schema.catch(schema.parse({}));
}

const USER = z
  .object({ id: ID, username: TEXT, name: TEXT, team_id: TEXT })
  .transform((user) => ({ id: user.id, name: user.username ?? user.name, team: user.team_id }));

/** https://docs.slack.dev/interactivity/implementing-slash-commands#app_command_handling */
export const COMMAND = z.object({
  user_id: ID,
  channel_id: ID,
  trigger_id: ID,
  user_name: TEXT,
  team_id: TEXT,
  response_url: TEXT,
  text: TEXT,
});

/** https://docs.slack.dev/reference/events/app_mention */
export const MENTION = z.object({
  event_id: ID,
  event: z.object({
    user: ID,
    channel: ID,
    ts: ID,
    thread_ts: TEXT,
    text: TEXT,
    user_team: TEXT,
    team: TEXT,
    bot_id: TEXT,
    edited: z.unknown().optional(),
  }),
});

/** https://docs.slack.dev/reference/interaction-payloads/block_actions-payload */
export const CLICK = z.object({
  user: USER,
  trigger_id: ID,
  actions: z.tuple([z.object({ action_id: ID, value: TEXT })], z.unknown()),
  response_url: TEXT,
  channel: part(z.object({ id: TEXT })),
  message: part(z.object({ ts: TEXT, thread_ts: TEXT })),
  container: part(
    z.object({ channel_id: TEXT, message_ts: TEXT, thread_ts: TEXT, is_ephemeral: z.boolean().catch(false) }),
  ),
});

/** https://docs.slack.dev/reference/interaction-payloads/shortcuts-interaction-payload: the message comes with it. */
export const SHORTCUT = z.object({
  user: USER,
  trigger_id: ID,
  channel: z.object({ id: ID }),
  response_url: TEXT,
  message_ts: TEXT,
  message: part(
    z.looseObject({
      ts: TEXT,
      thread_ts: TEXT,
      username: TEXT,
      user: TEXT,
      bot_id: TEXT,
      bot_profile: part(z.object({ name: TEXT })),
    }),
  ),
});

/** https://docs.slack.dev/reference/interaction-payloads/view-interactions-payload */
export const SUBMISSION = z.object({ user: USER, view: z.looseObject({ id: ID }) });

/** https://docs.slack.dev/reference/events/app_home_opened */
export const HOME_OPENED = z.object({ event: z.object({ tab: z.literal('home'), user: ID }) });
