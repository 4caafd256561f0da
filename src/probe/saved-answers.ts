/** The file that `lockstep explain --save` writes and `npm run case` replays, and the redaction of what goes into it. */
import { parseJson } from '../domain/common/json.ts';
import { redactJson, redactOutput } from '../domain/common/redact-secrets.ts';
import { ok } from '../domain/common/result.ts';
import type { ActiveRun } from '../domain/plan/actions.ts';
import type { AccessMode } from '../domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import type { ProbeFrame } from '../lxd/parse/frame.ts';
import type { ProbePart } from '../lxd/parse/part.ts';
import type { MemberAnswer } from './prober.ts';

export const SAVED_ANSWERS_FORMAT = 'lockstep-answers-1';
export const MAX_SAVED_ANSWERS_MIB = 128;

export interface ProbedCluster {
  readonly access: AccessMode;
  readonly run: ActiveRun | null;
  readonly observation: ClusterObservation;
  readonly answers: readonly MemberAnswer[];
}

interface Origin {
  /** The version of Lockstep. */
  readonly version: string;
  readonly installation: string | null;
}

/** Parts are lines of text where possible, so that people can read what they are about to share. */
type SavedPart = Pick<ProbePart, 'code'> & ({ readonly lines: readonly string[] } | { readonly base64: string });
type SavedFrame = Omit<ProbeFrame, 'parts'> & { readonly parts: Readonly<Record<string, SavedPart>> };

/** These parts hold bytes of the daemon's binary, from which its API extensions are read. */
const BINARY_PART = /^binary-\d+$/;
const CERTIFICATE = /(-----BEGIN CERTIFICATE-----[\sA-Za-z0-9+/=]+-----END CERTIFICATE-----)/;

export function formatSavedAnswers(origin: Origin, probed: readonly ProbedCluster[]): string {
  const clusters = probed.map(({ access, run, observation: { members: _parsed, ...context }, answers }) => ({
    access,
    run,
    context: redactJson(context),
    answers: answers.map(toSavedAnswer),
  }));
  return `${JSON.stringify({ format: SAVED_ANSWERS_FORMAT, ...origin, clusters }, null, 1)}\n`;
}

function toSavedAnswer({ frame, cephFrame, ...rest }: MemberAnswer): object {
  return {
    ...rest,
    frame: frame.ok ? ok(toSavedFrame(frame.value)) : redactJson(frame),
    ...(cephFrame !== undefined && { cephFrame: toSavedFrame(cephFrame) }),
  };
}

function toSavedFrame({ parts, ...head }: ProbeFrame): SavedFrame {
  return { ...head, parts: Object.fromEntries([...parts].map(([name, part]) => [name, toSavedPart(name, part)])) };
}

function toSavedPart(name: string, { code, bytes }: ProbePart): SavedPart {
  const content = Buffer.from(bytes);
  if (BINARY_PART.test(name)) return { code, base64: content.toString('base64') };
  return { code, lines: redactPart(content.toString()).split('\n') };
}

/** JSON must stay valid. A certificate is public and is diagnosed, but its lines look like those of a private key. */
function redactPart(text: string): string {
  const json = parseJson(text);
  if (typeof json === 'object' && json !== null) return JSON.stringify(redactJson(json));
  const pieces = text.split(CERTIFICATE);
  return pieces.map((piece) => (CERTIFICATE.test(piece) ? piece : redactOutput(piece))).join('');
}
