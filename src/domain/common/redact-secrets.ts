/**
 * Removes what looks like a credential from free text, such as a log line, a step's output or a user's note. For a
 * member's text, this is a second line of defense: members do not send the fields and debug lines that are known to hold secrets.
 */

const REDACTED = '[redacted]';

const SECRET_WORD = String.raw`secret|passw(?:or)?d|passphrase|token|credentials?|authorization|(?:api|access|secret|private|client|certificate)[._-]?key`;
/** A setting or field whose name has one of the words, or one that holds an environment or cloud-init data. */
const SECRET_KEY = String.raw`(?:(?:${SECRET_WORD})[\w.-]{0,40}|\benv(?:ironment(?:\.\w{1,80})?)?|(?:user|vendor)-data)`;
/** A value in quotes, in the escaped quotes of a quoted message, or without any. A line may be cut inside a value. */
const VALUE = String.raw`(?:\\"(?:(?!\\").)*(?:\\"|$)|"(?:[^"\\]|\\.)*(?:"|\\?$)|'[^']*(?:'|$)|[^\s"'&\\]+)`;

/** The first group of each pattern is kept. */
const PATTERNS: readonly RegExp[] = [
  /()-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]{0,30}PRIVATE KEY-----|$)/g,
  // Join tokens, trust tokens and JSON web tokens are JSON objects in Base64.
  /()\beyJ[\w+/=.-]{20,}/g,
  /(\bBasic )[\w+/=.~-]{16,}/g,
  /(\b[Aa]uthorization: Basic |\bBearer (?!(?:token|auth|identit|scheme)[a-z]*\b))[\w+/=.~-]+/g,
  // A full line of a PEM body. Both cases rule out a hexadecimal hash.
  /(^|\]: )(?=[\w+/]{0,76}[a-z])(?=[\w+/]{0,76}[A-Z])[A-Za-z0-9+/]{64,76}$/g,
  /(:\/\/[^\s/:@]{0,200}:)[^\s/@]+(?=@)/g,
  // A key of Ceph, and the signature of a presigned URL.
  /()\bAQ[A-Za-z0-9+/]{36}==/g,
  /(\b(?:[\w-]{0,20}signature|sig)=)[^\s"'&\\]+/gi,
  // A setting with a dot or an underscore in its name, as Go prints a map or a client takes its arguments.
  new RegExp(String.raw`(\w[._](?:${SECRET_WORD})(?:: ?| ))(?!(?:is|was|has|must|cannot|for|and|to)\b)${VALUE}`, 'gi'),
  // The same for an instance's environment and cloud-init data, and for the key of a BGP or OVN peer.
  new RegExp(String.raw`(\benvironment\.\w{1,80}:|\bpeers\.[\w-]{1,80}\.key:)${VALUE}`, 'g'),
  // Cloud-init data has spaces, so its end in a map is unknown.
  /(\b(?:user|vendor)-data:)(?!\s)(?:\\.|[^"\\])*/g,
  // LXD configures the client of a storage bucket with the secret key as the last argument.
  new RegExp(String.raw`(\bmc alias set(?: \S{1,200}){3} )${VALUE}`, 'g'),
  // After `token:`, an error message goes on in words.
  /(\btoken: )(?=[a-z]{0,200}[^a-z\s"'\\.,:;])(?![A-Z][a-z]{0,20}\b[ :])[^\s"'&\\]+/g,
  new RegExp(String.raw`(${SECRET_KEY}(?:=|\\?": ?))${VALUE}`, 'gi'),
  new RegExp(String.raw`((?:\b(?:password|secret): |--(?:${SECRET_WORD}) |--key[ =]))${VALUE}`, 'gi'),
  new RegExp(String.raw`(\bipmitool\b.{0,200}? -P ?)${VALUE}`, 'g'),
  // A sentence that a person has typed. The digit tells the password from a word, as in "a password is required".
  new RegExp(
    String.raw`(\b(?:passw(?:or)?d|passphrase|pw)(?: (?:for|of|on) \S{1,80})?(?: (?:is|was|to)(?: now)?)?:? )(?=\S{0,200}\d)(?=\S{6})${VALUE}`,
    'gi',
  ),
];

export function redactSecrets(text: string): string {
  return PATTERNS.reduce((result, pattern) => result.replace(pattern, `$1${REDACTED}`), text);
}

const KEY_BOUNDARY = /-----(BEGIN|END) [A-Z ]{0,30}PRIVATE KEY-----/g;

/**
 * Redacts consecutive log messages, oldest first. A private key spans several of them, other programs may log in
 * between, and the excerpt may start inside the key.
 */
export function redactLines(lines: readonly string[]): readonly string[] {
  const boundaries = lines.map((line) => [...line.matchAll(KEY_BOUNDARY)].map(([, which]) => which));
  let isInKey = boundaries.flat()[0] === 'END';
  return lines.map((line, index) => {
    const isBody = isInKey && /^\s*[A-Za-z0-9+/=]+\s*$/.test(line);
    const last = boundaries[index]?.at(-1);
    if (last !== undefined) isInKey = last === 'BEGIN';
    return isBody ? REDACTED : redactSecrets(line);
  });
}

/** Matches each line after the prefix that the journal gives it. A NUL also ends a line. */
// oxlint-disable-next-line no-control-regex -- the process table is separated by NUL
const OUTPUT_LINE = /(\S{1,40} \S{1,255} [^\s[]{1,80}\[\d+\]: )?([^\0\r\n]+)/g;

/** Redacts the output of a command, and keeps its line ends. */
export function redactOutput(text: string): string {
  const messages = redactLines([...text.matchAll(OUTPUT_LINE)].map(([, , message = '']) => message)).values();
  return text.replace(
    OUTPUT_LINE,
    (_line, prefix: string | undefined) => `${prefix ?? ''}${messages.next().value ?? ''}`,
  );
}

const SECRET_FIELD = new RegExp(`${SECRET_KEY}$`, 'i');

/** Redacts every string in a value, and the whole string if the name of its field says that it is a secret. */
export function redactJson(value: object): unknown {
  return JSON.parse(JSON.stringify(value), (key, field: unknown) => {
    if (typeof field !== 'string') return field;
    return SECRET_FIELD.test(key) ? REDACTED : redactOutput(field);
  });
}
