/** The documents that wrap the results in `data.ts`. The same rules apply to them. */
import { z } from 'zod';
import { DATA_SCHEMA, DOCTOR_SCHEMA, problemCode, text, timestamp, type Infer } from './data.ts';

const health = z.enum(['ok', 'warning', 'critical', 'unknown']).meta({ id: 'Health' });

const configProblem = z
  .strictObject({
    severity: z.enum(['error', 'warning']),
    file: z.string().describe('A path, or environment.'),
    line: z.int().nullable(),
    where: z.string().describe('A key path or a variable name. Empty for the whole file.'),
    text,
    next: text,
  })
  .meta({ id: 'ConfigProblem' });

const withHealth = z.strictObject({ health: health.optional() });

export const DOCUMENT_SCHEMA = z
  .strictObject({
    command: text,
    health: health
      .nullable()
      .describe('The worst of the results, or unknown after an error. Null if the command does not judge a cluster.'),
    summary: z.string().describe('One line, for display.'),
    results: z
      .array(z.intersection(DATA_SCHEMA, withHealth))
      .describe('Clusters are in configuration order. Empty after an error.'),
    error: z
      .strictObject({
        code: problemCode,
        text,
        next: text,
        problems: z.array(configProblem).describe('Empty unless code is config-invalid.'),
      })
      .nullable(),
  })
  .meta({ id: 'Document', description: 'The output of a command with --json.' });

const validation = z
  .strictObject({
    valid: z.boolean(),
    summary: text,
    clusters: z.array(text).describe('Empty unless the configuration is valid.'),
    problems: z.array(configProblem),
  })
  .meta({ id: 'ConfigValidation', description: 'The output of lockstep config validate --json.' });

export const LINE_SCHEMA = z
  .strictObject({
    at: timestamp,
    kind: z.enum(['post', 'edit']),
    id: text.describe('An edit has the ID of the post that it updates.'),
    thread: text.nullable().describe('The ID of the parent message.'),
    to: z.strictObject({ channel: text, user: text.nullable().describe('Set for a private reply.') }),
    message: z
      .strictObject({
        summary: text,
        tone: z.enum(['good', 'info', 'warning', 'danger', 'neutral']),
        blocks: z.array(z.looseObject({ kind: text })),
        actions: z.array(
          z.strictObject({
            label: text,
            n: z.int().min(1),
            style: z.enum(['primary', 'danger', 'plain']),
            confirm: z.strictObject({ title: text, text }).nullable(),
            ask: z.strictObject({ title: text, label: text, required: z.boolean() }).nullable(),
          }),
        ),
      })
      .describe('The card, for display only.'),
    data: DATA_SCHEMA.nullable(),
  })
  .meta({ id: 'ConsoleLine', description: 'One line of lockstep console --json.' });

export const OUTPUT_SCHEMA = z
  .union([DOCUMENT_SCHEMA, LINE_SCHEMA, DOCTOR_SCHEMA, validation])
  .meta({ title: 'Lockstep JSON output' });

export type JsonDocument = Infer<typeof DOCUMENT_SCHEMA>;
export type ConfigValidation = Infer<typeof validation>;
