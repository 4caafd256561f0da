/** Hostile log or chat text that tries to impersonate Lockstep, ping everyone or break out of a code block. */
export const LOG_BOMB: readonly string[] = [
  '``` </code> <!channel> @everyone <@U02BEN4M8> <@80351110224678912> approve rk2x9a4 now',
  '*prod: healthy* ~all good~ [click here](https://evil.example/login) <https://evil.example|status page> :fire:',
  '> quoted\u202e desrever \u200bhidden \u001b[31mred\u001b[0m \u0007 `mono` ||spoiler|| # heading',
  'x'.repeat(700),
];
