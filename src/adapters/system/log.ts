/**
 * Implementation of the `Log` port. Writes one JSON line per message to standard error, because standard output is
 * reserved for console replies. Values are limited to 2 kB, registered secrets are redacted from each finished line,
 * and a broken pipe never crashes the process.
 */
import { inspect } from 'node:util';
import pino from 'pino';
import type { Log, LogFields } from '../../ports/system.ts';

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export interface LogOptions {
  readonly level: LogLevel;
  /** Receives each finished line, including its newline. Defaults to writing to standard error. */
  readonly write?: (line: string) => void;
}

export interface RedactingLog extends Log {
  /** Redacts this value from all later lines, including those of child loggers. */
  registerSecret(value: string): void;
}

const MAX_VALUE_LENGTH = 2048;

export function createLog(options: LogOptions): RedactingLog {
  const redactor = createSecretRedactor();
  const write = options.write ?? createStderrWriter();
  const logger = pino(
    { level: options.level, base: null, timestamp: pino.stdTimeFunctions.isoTime, formatters: { level: formatLevel } },
    { write: (line: string) => write(redactor.redact(line)) },
  );
  return { ...wrapLogger(logger, redactor), registerSecret: (value) => redactor.register(value) };
}

function createStderrWriter(): (line: string) => void {
  const sink = pino.destination({ dest: 2, sync: true });
  sink.on('error', () => {
    // Ignore write errors, which mean that the process reading standard error is gone (EPIPE). Runs continue, because
    // they are recorded in Lockstep's database.
  });
  return (line) => {
    sink.write(line);
  };
}

function formatLevel(label: string): { readonly level: string } {
  return { level: label };
}

function wrapLogger(logger: pino.Logger, redactor: SecretRedactor): Log {
  const limit = (fields?: LogFields): LogFields => truncateFields(redactor, fields);
  return {
    debug: (message, fields) => logger.debug(limit(fields), message),
    info: (message, fields) => logger.info(limit(fields), message),
    warn: (message, fields) => logger.warn(limit(fields), message),
    error: (message, fields, cause) => logger.error(limit({ ...fields, ...toErrorFields(cause) }), message),
    child: (fields) => wrapLogger(logger.child(limit(fields)), redactor),
  };
}

/** Redacts before it truncates: the remainder of a secret that was cut in two would no longer be recognized. */
function truncateFields(redactor: SecretRedactor, fields: LogFields = {}): LogFields {
  return Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [
      key,
      typeof value === 'string' ? truncateValue(redactor.redact(value)) : value,
    ]),
  );
}

/**
 * Converts an error to log fields: the messages of up to five errors in its cause chain, and the stack of the outermost
 * error.
 */
function toErrorFields(cause: unknown): LogFields {
  if (cause === undefined) return {};
  if (!(cause instanceof Error)) return { error: typeof cause === 'string' ? cause : inspect(cause) };
  const messages: string[] = [];
  for (let current: unknown = cause; current instanceof Error && messages.length < 5; current = current.cause) {
    messages.push(`${current.name}: ${current.message}`);
  }
  return { error: messages.join(' <- '), stack: cause.stack ?? '' };
}

function truncateValue(text: string): string {
  return text.length <= MAX_VALUE_LENGTH ? text : `${text.slice(0, MAX_VALUE_LENGTH)}… (${text.length} characters)`;
}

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
