/**
 * Distinguishes a refusal by `sudo -n` from a failure of the command itself. Both exit with a nonzero code, so only
 * standard error tells them apart. The patterns cover the C-locale messages of sudo 1.8 and 1.9 and of sudo-rs (which
 * uses its own name up to 0.2.10). They also cover the messages of `env`, dash, bash, BusyBox and zsh when sudo is not
 * installed, because the command did not run in that case either.
 */

/** Messages that follow the `sudo: ` prefix. */
const SUDO_MESSAGES = [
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
  // Not anchored, because sudo's message can directly follow a login banner that has no trailing newline.
  new RegExp(`sudo(?:-rs)?: (?:${SUDO_MESSAGES.join('|')})`, 'im'),
  /^(?:sudo(?:-rs)?: )?Sorry, user .{1,256} (?:may not run .{1,256} on|is not allowed to execute) /m,
  /^.{1,256} is not in the sudoers file\./m,
  /^env: [^\n]{0,32}'?sudo'?: No such file or directory\s*$/m,
  /^[\w./-]{1,64}:[^\n]{0,64} sudo: (?:command )?not found\s*$/m,
  /^zsh:[^\n]{0,64}command not found: sudo\s*$/m,
];

/**
 * Returns true if standard error shows that sudo did not run the command. False does not prove that the command ran.
 */
export function isSudoRefusal(stderr: string): boolean {
  return REFUSALS.some((pattern) => pattern.test(stderr));
}
