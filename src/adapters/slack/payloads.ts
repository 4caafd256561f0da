/**
 * Schemas for the parts of Slack's payloads that Lockstep reads. Only IDs are required; any other invalid field is
 * treated as absent.
 */
import * as z from 'zod';

const ID = z.string().min(1);
/** A string that parses as null if it is missing, empty or of another type. */
const OPTIONAL_TEXT = ID.nullable().catch(null);

/** Makes an object schema optional. A missing or invalid object parses as one whose fields are all absent. */
function optionalObject<Value>(schema: z.ZodType<Value>): z.ZodType<Value> {
  return schema.catch(schema.parse({}));
}

const USER_SCHEMA = z
  .object({ id: ID, username: OPTIONAL_TEXT, name: OPTIONAL_TEXT, team_id: OPTIONAL_TEXT })
  .transform((user) => ({ id: user.id, name: user.username ?? user.name, team: user.team_id }));

/** https://docs.slack.dev/interactivity/implementing-slash-commands#app_command_handling */
export const COMMAND_PAYLOAD = z.object({
  user_id: ID,
  channel_id: ID,
  trigger_id: ID,
  user_name: OPTIONAL_TEXT,
  team_id: OPTIONAL_TEXT,
  response_url: OPTIONAL_TEXT,
  text: OPTIONAL_TEXT,
});

/** https://docs.slack.dev/reference/events/app_mention */
export const MENTION_PAYLOAD = z.object({
  event_id: ID,
  event: z.object({
    user: ID,
    channel: ID,
    ts: ID,
    thread_ts: OPTIONAL_TEXT,
    text: OPTIONAL_TEXT,
    user_team: OPTIONAL_TEXT,
    team: OPTIONAL_TEXT,
    bot_id: OPTIONAL_TEXT,
    edited: z.unknown().optional(),
  }),
});

/** https://docs.slack.dev/reference/interaction-payloads/block_actions-payload */
export const CLICK_PAYLOAD = z.object({
  user: USER_SCHEMA,
  trigger_id: ID,
  actions: z.tuple([z.object({ action_id: ID, value: OPTIONAL_TEXT })], z.unknown()),
  response_url: OPTIONAL_TEXT,
  channel: optionalObject(z.object({ id: OPTIONAL_TEXT })),
  message: optionalObject(z.object({ ts: OPTIONAL_TEXT, thread_ts: OPTIONAL_TEXT })),
  container: optionalObject(
    z.object({
      channel_id: OPTIONAL_TEXT,
      message_ts: OPTIONAL_TEXT,
      thread_ts: OPTIONAL_TEXT,
      is_ephemeral: z.boolean().catch(false),
    }),
  ),
});

/**
 * A message shortcut, which includes the target message:
 * https://docs.slack.dev/reference/interaction-payloads/shortcuts-interaction-payload
 */
export const SHORTCUT_PAYLOAD = z.object({
  user: USER_SCHEMA,
  trigger_id: ID,
  channel: z.object({ id: ID }),
  response_url: OPTIONAL_TEXT,
  message_ts: OPTIONAL_TEXT,
  message: optionalObject(
    z.looseObject({
      ts: OPTIONAL_TEXT,
      thread_ts: OPTIONAL_TEXT,
      username: OPTIONAL_TEXT,
      user: OPTIONAL_TEXT,
      bot_id: OPTIONAL_TEXT,
      bot_profile: optionalObject(z.object({ name: OPTIONAL_TEXT })),
    }),
  ),
});

/** https://docs.slack.dev/reference/interaction-payloads/view-interactions-payload */
export const SUBMISSION_PAYLOAD = z.object({ user: USER_SCHEMA, view: z.looseObject({ id: ID }) });

/** https://docs.slack.dev/reference/events/app_home_opened */
export const HOME_OPENED_PAYLOAD = z.object({ event: z.object({ tab: z.literal('home'), user: ID }) });
