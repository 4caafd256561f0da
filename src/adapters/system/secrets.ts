/** Redacts registered secrets from log lines, in their raw, JSON-escaped and URL-encoded forms. */
export interface SecretRedactor {
  /**
   * Registers a secret in its raw, JSON-escaped and URL-encoded forms. Values shorter than four characters are ignored,
   * because redacting them would garble ordinary text without protecting anything.
   */
  register(value: string): void;
  redact(line: string): string;
}

const MIN_SECRET_LENGTH = 4;
const MASK = '[secret]';

export function createSecretRedactor(): SecretRedactor {
  let registered: readonly string[] = [];
  return {
    register(value) {
      if (value.length < MIN_SECRET_LENGTH) return;
      const forms = [value, JSON.stringify(value).slice(1, -1), encodeURIComponent(Buffer.from(value).toString())];
      // Replace the longest secrets first, so that a secret that contains another one is fully redacted.
      registered = [...new Set([...registered, ...forms])].toSorted((a, b) => b.length - a.length);
    },
    redact: (line) => registered.reduce((text, secret) => text.replaceAll(secret, MASK), line),
  };
}
