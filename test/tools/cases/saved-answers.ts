/** Replays a file of `lockstep explain --save` through the production parsers, diagnosis and advice. */
import { z } from 'zod';
import { explanationData } from '../../../src/chat/views/explanation.ts';
import { logPatterns, releaseTable as releases } from '../../../src/lxd/data/index.ts';
import { buildReportedTriage } from '../../../src/advice/adapt-advice.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { parseAnswer } from '../../../src/probe/prober.ts';
import { SAVED_ANSWERS_FORMAT } from '../../../src/probe/saved-answers.ts';

/** `z.array` would keep an error for every wrong line, of which a file can have millions. */
const LINES = z.custom<string[]>((lines) => Array.isArray(lines) && lines.every((line) => typeof line === 'string'));

const PART = z
  .union([z.object({ code: z.int(), lines: LINES }), z.object({ code: z.int(), base64: z.string() })])
  .transform(({ code, lines, base64 }) => ({
    code,
    bytes: lines === undefined ? Buffer.from(base64, 'base64') : Buffer.from(lines.join('\n')),
  }));

const FRAME = z.looseObject({
  parts: z.record(z.string(), PART).transform((parts) => new Map(Object.entries(parts))),
});

const MEMBER = z.looseObject({ name: z.string(), host: z.string(), port: z.int() });

const ANSWER = z.object({
  member: MEMBER,
  sentAt: z.number(),
  receivedAt: z.number(),
  frame: z.discriminatedUnion('ok', [
    z.object({ ok: z.literal(true), value: FRAME }),
    z.object({ ok: z.literal(false), error: z.looseObject({ kind: z.string() }) }),
  ]),
  cephFrame: FRAME.optional(),
});

const CLUSTER = z
  .object({
    access: z.string(),
    run: z.looseObject({}).nullable(),
    context: z.looseObject({ cluster: z.string(), configured: z.array(MEMBER), endedAt: z.number() }),
    answers: z.array(ANSWER),
  })
  .refine(({ context, answers }) => answers.length === context.configured.length, "A member's answer is missing");

const FILE = z.object({
  format: z.literal(SAVED_ANSWERS_FORMAT),
  version: z.string(),
  installation: z.string().nullable(),
  clusters: z.array(CLUSTER).min(1),
});

/** Returns one result per cluster, as `lockstep explain --json` does. Commands are spelled as in chat. */
export function replaySavedAnswers(json: unknown) {
  const parsed = FILE.safeParse(json);
  if (!parsed.success) {
    const [{ message, path }] = parsed.error.issues;
    throw new Error(`It is damaged, or from a newer Lockstep. At ${path.join('.')}: ${message}.`);
  }
  const { version, installation, clusters } = parsed.data;
  const parseContext = {
    knownBinaries: new Map(),
    releases,
    patterns: logPatterns,
    ...(installation && { installation }),
  };
  const results = clusters.map(({ access, run, context, answers }) => {
    const observation = { ...context, members: answers.map((answer) => parseAnswer(answer, parseContext).observation) };
    const cluster = { name: context.cluster, ssh: { access } };
    const diagnosis = diagnose(observation, releases);
    return explanationData(cluster.name, buildReportedTriage({ cluster, observation, releases, diagnosis }, run));
  });
  return { savedBy: version, results };
}
