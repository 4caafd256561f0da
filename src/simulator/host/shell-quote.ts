/** POSIX shell quoting, used only by the simulator. The arguments that Lockstep sends to members need no quoting. */

/** Arguments that consist only of these characters need no quoting. */
const SAFE_ARGUMENT = /^[A-Za-z0-9_@%+=:,./-]+$/;

/**
 * Quotes `text` as a single POSIX shell word, byte for byte. Only a single quote is special inside single quotes, so
 * each one is written as `'\''`. Throws on NUL, which an argument cannot contain.
 */
export function shellQuote(text: string): string {
  if (text.includes('\0')) throw new Error('a shell argument cannot contain a NUL byte');
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * Joins an argument vector into one shell command line. Safe arguments stay unquoted for readability. A first argument
 * that contains `=` is quoted, because it would otherwise be an assignment. Throws on NUL.
 */
export function shellJoin(argv: readonly string[]): string {
  return argv
    .map((word, index) => (SAFE_ARGUMENT.test(word) && !(index === 0 && word.includes('=')) ? word : shellQuote(word)))
    .join(' ');
}
