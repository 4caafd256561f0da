/**
 * How a text travels to a member: on the standard input of one short command, which is all that sudo logs and `ps` shows. Its length is
 * announced in the command and checked before anything of it runs: of a text that was cut on its way, or of which a login file has read
 * a part, nothing runs at all. The command says `lockstep-begin` first, so that what a login shell said before is told apart.
 *
 * Every login shell has to read the command alike, csh and fish too: one line, single quotes, and in them neither `!` nor a backslash.
 */

export interface Envelope {
  readonly command: string;
  readonly input: Uint8Array;
}

/** On the text's standard output before its first byte. */
export const BEGIN_LINE = 'lockstep-begin\n';

/**
 * In the C locale, so that lengths are bytes and a refusal of sudo is known as one. Newlines at the end stay here, since `$(…)` takes
 * them away; the text itself finds its standard input empty. Throws on NUL, which no shell can hold.
 */
export function envelopeOf(text: string, { sudo }: { readonly sudo: boolean }): Envelope {
  if (text.includes('\0')) throw new Error('a text for a shell cannot hold a NUL byte');
  const input = new TextEncoder().encode(text.replace(/\n+$/, ''));
  const length = String(input.length);
  const script = `LC_ALL=C;t=$(head -c ${length});[ \${#t} = ${length} ]&&echo ${BEGIN_LINE.trim()}&&eval "$t"</dev/null`;
  return { command: `env LC_ALL=C ${sudo ? 'sudo -n -- ' : ''}sh -c '${script}'`, input };
}

/** How many bytes a command waits for on its standard input; null for any other command. */
export function announcedLength(command: string): number | null {
  const length = /^env LC_ALL=C (?:sudo -n -- )?sh -c 'LC_ALL=C;t=\$\(head -c (\d{1,9})\);/.exec(command)?.[1];
  return length === undefined ? null : Number(length);
}
