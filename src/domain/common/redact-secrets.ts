/**
 * Removes what looks like a credential from free text. For a member's text, this is a second line of defense: members do
 * not send the fields and debug lines that are known to hold secrets. A person's text loses only unambiguous secrets,
 * because a word that is removed from it is stored nowhere.
 */

const REDACTED = '[redacted]';

const SECRET_WORD = String.raw`secret|passw(?:or)?d|passphrase|token|credentials?|authorization|(?:api|access|secret|private|client|certificate)[._-]?key`;
/** A setting or field whose name has one of the words, or one that holds an environment or cloud-init data. */
const SECRET_KEY = String.raw`(?:(?:${SECRET_WORD})[\w.-]{0,40}|\benv(?:ironment(?:\.\w{1,80})?)?|(?:user|vendor)-data)`;
/** A value in quotes, or in the escaped quotes of a quoted message. A line may be cut inside a value. */
const QUOTED = String.raw`(?:\\"(?:(?!\\").)*(?:\\"|$)|"(?:[^"\\]|\\.)*(?:"|\\?$)|'[^']*(?:'|$)|“[^”]*”)`;
const VALUE = String.raw`(?:${QUOTED}|[^\s"'&\\]+)`;
/** A typed password can have any character except the backtick that ends inline code. */
const TYPED = String.raw`(?:${QUOTED}|[^\s\x60]+)`;
/** Looks ahead at something that is no word of a sentence. */
const NO_WORD = String.raw`(?=["'“]|[^\s\x60]{0,200}[\d!#$%&*+=@^_~])`;
/** A command's argument. A plain word counts only before another option or at the command's end. */
const ARGUMENT = String.raw`(?!-)(?:${NO_WORD}|(?=\w{1,200}(?: -|\s*(?:$|[\x60|&]))))${TYPED}`;
const PASSWORD = String.raw`\b(?:[Pp]assw(?:or)?d|[Pp]assphrase|pw|PW|PASSWORD)(?: (?:for|of|on) \S{1,80})?`;
/** Both cases and a digit, as in `Hunter2abc`. It starts with a letter, unlike the name 1Password. */
const MIXED = String.raw`(?=[A-Za-z]\S{5})(?=\S{0,80}[a-z])(?=\S{0,80}[A-Z])(?=\S{0,80}\d)`;
/** Like `hunter2`, at the end of a clause. */
const NUMBERED = String.raw`(?!base64|sha\d|argon2)(?=[A-Za-z]{3,80}\d[^\s.,;]{0,80}(?:[.,;]|\s*$| \())`;

/** The forms that are a secret in any text. The first group of each pattern is kept. */
const UNAMBIGUOUS: readonly RegExp[] = [
  /()-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----(?:[^-]*-----END [A-Z ]{0,30}PRIVATE KEY-----|(?:(?:\s|\\n)+[\w+/=]{40,})+)/g,
  // A full line of a PEM body. Both cases rule out a hexadecimal hash.
  /(^|\]: )(?=[\w+/]{0,76}[a-z])(?=[\w+/]{0,76}[A-Z])[A-Za-z0-9+/]{64,76}$/gm,
  // Join tokens, trust tokens and JSON web tokens are JSON objects in Base64.
  /()\beyJ[\w+/=.-]{20,}/g,
  // A token of Slack, GitHub, GitLab or Vault, and a key of Ceph.
  /()\b(?:(?:xox[a-z]|xapp)-\d[\w-]{9,}|(?:gh[opsu]_|github_pat_|glpat-|hvs\.)[\w-]{20,}|AQ[A-Za-z0-9+/]{36}==)/g,
  /(\bhooks\.slack\.com\/services\/|\bdiscord\.com\/api\/webhooks\/|\bpro attach )(?=\S{0,80}\d)[\w/-]{20,}/g,
  /(\becho ["']?[\w.-]{1,40}:)[^\s"']+(?=["']? ?\| ?(?:sudo )?chpasswd)/g,
  /(\bAuthorization: Basic |\bBasic (?=[\w+/=]{16})|\bBearer )(?=[\w+/.~-]{1,200}[\d=]|[a-z]{1,200}[A-Z])[\w+/=.~-]+/g,
  /(:\/\/[^\s/:@]{0,200}:)[^\s/]{1,200}(?=@)/g,
  /([?&](?:[\w-]{0,20}signature|sig)=)[^\s"'&\\]+/gi,
  // A setting that is named after its secret: in a URL, in JSON, as Go prints a map, or as a shell assigns it.
  new RegExp(String.raw`([?&][\w.-]{0,40}(?:${SECRET_WORD})=|(?:${SECRET_WORD})\\?["”]: ?)${VALUE}`, 'gi'),
  new RegExp(String.raw`(\w[._](?:${SECRET_WORD}):|\benvironment\.\w{1,80}:|\bpeers\.[\w-]{1,80}\.key:)${VALUE}`, 'gi'),
  new RegExp(
    String.raw`((?:${SECRET_WORD})=(?!(?:true|false|yes|no|none|null|expired|invalid|missing)\b)|\benvironment=(?=\\?"map))${TYPED}`,
    'gi',
  ),
  // Cloud-init data has spaces, so its end in a map is unknown.
  /(\b(?:user|vendor)-data:)#(?:\\.|[^"\\\n])*/g,
  // The commands that take a secret as an argument.
  new RegExp(
    String.raw`(\b(?:config|lxc \S+|incus \S+) set (?:\S{1,80} )?\S{1,80}[._](?:${SECRET_WORD}) )${ARGUMENT}`,
    'gim',
  ),
  new RegExp(String.raw`(--(?:${SECRET_WORD}) |--key[ =]|\bsshpass -p ?)${ARGUMENT}`, 'gm'),
  new RegExp(String.raw`(\bsshpass -p ?)${TYPED}(?= (?:ssh|scp|sftp|rsync)\b)`, 'g'),
  new RegExp(
    String.raw`(\bipmitool -.{0,200}? -P ?|\bipmitool -P ?|\b(?:mysql|mariadb)\S{0,10}(?: .{1,200}?)? -p)${TYPED}`,
    'g',
  ),
  new RegExp(
    String.raw`(\bcurl(?: [^,\n]{1,200}?)? (?:-u ?|--user[ =])["']?[^\s:]{1,80}:|\bmc alias set(?: \S{1,200}){3} )${TYPED}`,
    'g',
  ),
  // A sentence, in which only its form tells the secret from a word, as in "a password is required".
  new RegExp(String.raw`((?:${SECRET_WORD}): )(?=[a-z][^\s-]{0,80}\d|\d{1,80}[a-z]\S{4})${TYPED}`, 'gi'),
  new RegExp(String.raw`(${PASSWORD}(?: (?:is|was|to)(?: now)?)?:? )(?:${MIXED}|(?<! to )${NUMBERED})${TYPED}`, 'gm'),
  new RegExp(
    String.raw`(\b(?:[Ll]ogin|[Cc]redentials|[Cc]reds)(?: (?:is|are)|:)? [\w.-]{1,40}[/:])${MIXED}${TYPED}`,
    'g',
  ),
];

/** These can also match a word of a sentence, which a log line can afford to lose. */
const SUSPECTED: readonly RegExp[] = [
  /()-----BEGIN [A-Z ]{0,30}PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]{0,30}PRIVATE KEY-----|$)/g,
  /(\bBasic )[\w+/=.~-]{16,}/g,
  /(\b[Aa]uthorization: Basic |\bBearer (?!(?:token|auth|identit|scheme)[a-z]*\b))[\w+/=.~-]+/g,
  /(\b(?:[\w-]{0,20}signature|sig)=)[^\s"'&\\]+/gi,
  /(\b(?:user|vendor)-data:)(?!\s)(?:\\.|[^"\\])*/g,
  // After `token:`, an error message goes on in words.
  /(\btoken: )(?=[a-z]{0,200}[^a-z\s"'\\.,:;])(?![A-Z][a-z]{0,20}\b[ :])[^\s"'&\\]+/g,
  new RegExp(String.raw`(${SECRET_KEY}(?:=|\\?": ?)|\w[._](?:${SECRET_WORD}): )${VALUE}`, 'gi'),
  new RegExp(String.raw`(\bset (?:\S{1,80} )?\S{1,80}[._](?:${SECRET_WORD}) )${TYPED}`, 'gi'),
  new RegExp(String.raw`(\b(?:password|secret): |--(?:${SECRET_WORD}) |--key[ =])${VALUE}`, 'gi'),
];

/** An empty value, or what stands in for a secret in an instruction, such as `$TOKEN`, `$(cat`, `<token>` or `PASSWORD`. */
const PLACEHOLDER = /^["']?(?:|\$\{?[A-Z_]+\}?|\$\(.*|<[\w -]+>|PASSWORD|TOKEN|\*+|\.{3}|…)["']?[.,;:)]?$/;

function applyPatterns(text: string, patterns: readonly RegExp[]): string {
  const redact = (match: string, kept: string): string => {
    const secret = match.slice(kept.length);
    return secret.startsWith(REDACTED) || PLACEHOLDER.test(secret) ? match : `${kept}${REDACTED}`;
  };
  return patterns.reduce((result, pattern) => result.replace(pattern, redact), text);
}

export function redactProse(text: string): string {
  return applyPatterns(text, UNAMBIGUOUS);
}

export function redactSecrets(text: string): string {
  return redactProse(applyPatterns(text, SUSPECTED));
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
