/**
 * Tells a refusal by `sudo -n` from an exit of the command itself: both end with a code other than 0, and only standard error
 * says which. Wording, in the C locale, of sudo 1.8 and 1.9, of sudo-rs (up to 0.2.10 under its own name), and of `env` or the shells
 * dash, bash, BusyBox and zsh where there is no sudo at all: nothing ran there either.
 */

/** After `sudo: `. */
const SAYINGS = [
  'a password is required\\s*$',
  'inter(?:active authentication|action) is required\\s*$',
  'authentication required but not attempted',
  'a terminal is required to (?:read|authenticate)',
  'no tty present and no askpass program specified',
  'sorry, you must have a tty to run sudo',
  "I'm sorry .{1,256}\\. I'm afraid I can't do that",
  'account validation failure',
  'account or password is expired',
  'password expired, contact your system administrator',
  'PAM (?:account management |authentication )?error',
  'The "no new privileges" flag is set',
  'unable to initialize policy plugin',
  'no valid sudoers sources found',
];

const REFUSALS: readonly RegExp[] = [
  // Also right behind a greeting that ends without a line end.
  new RegExp(`sudo(?:-rs)?: (?:${SAYINGS.join('|')})`, 'im'),
  /^(?:sudo(?:-rs)?: )?Sorry, user .{1,256} (?:may not run .{1,256} on|is not allowed to execute) /m,
  /^.{1,256} is not in the sudoers file\./m,
  /^env: [^\n]{0,32}'?sudo'?: No such file or directory\s*$/m,
  /^[\w./-]{1,64}:[^\n]{0,64} sudo: (?:command )?not found\s*$/m,
  /^zsh:[^\n]{0,64}command not found: sudo\s*$/m,
];

/** True when standard error shows that sudo did not run the command. False says nothing about who failed. */
export function isSudoRefusal(stderr: string): boolean {
  return REFUSALS.some((pattern) => pattern.test(stderr));
}
